//! What the public tests of all exercises share. You can use it in your own tests too.
//!
//! A test with the attribute [`test_kit::test`](macro@test) has a time limit. Once it has made no
//! progress for 30 seconds, `cargo test` names it and stops. The environment variable
//! `SPLITBRAIN_STEP_SECONDS` changes that limit, and 0 turns off all limits.

mod hang;
mod run;
mod stopwatch;

pub use hang::{TimeLimit, watch_steps};
pub use run::{Run, for_seeds, shrink};
pub use test_kit_macros::test;
