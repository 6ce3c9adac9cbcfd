//! The program behind `cargo xtask play`, `why` and `replay` for this exercise.

mod play;
#[path = "mod.rs"]
mod simulation;

use raft_core::*;

stories::main!(simulation::node::Node);
