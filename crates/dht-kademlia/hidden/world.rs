//! The scripted transport of `world_side.rs`, compiled for both the submission and the reference.

testbed::sides!(#[allow(dead_code)] pub(crate) "world_side.rs");
