//! Runs a `Caller` on a network that follows a script, and records each call.

testbed::sides!(pub(super) "scripted_network_side.rs");
