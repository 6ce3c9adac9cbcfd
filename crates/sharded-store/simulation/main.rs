//! The program behind `cargo xtask replay` for this exercise.

#[path = "play/replay.rs"]
mod replay;
#[allow(dead_code, reason = "the hidden tests use more of the simulation")]
#[path = "mod.rs"]
mod simulation;

use sharded_store::*;

fn main() -> std::process::ExitCode {
    replay::main()
}
