//! The program behind `cargo xtask play`, `why` and `replay` for this exercise.

mod play;
#[allow(dead_code, reason = "the hidden tests use more of the simulation")]
#[path = "mod.rs"]
mod simulation;

use std::process::ExitCode;

use sharded_store::*;

mod steered {
    stories::main!(crate::simulation::node::Node);

    pub(super) fn run() -> std::process::ExitCode {
        main()
    }
}

/// `replay` passes a seed, `--all` or nothing. It has a program of its own, which also shrinks
/// requests and counts costs.
fn main() -> ExitCode {
    let first = std::env::args().nth(1).unwrap_or_default();
    let is_command = first.starts_with(char::is_alphabetic);
    if is_command || cfg!(target_family = "wasm") {
        steered::run()
    } else {
        play::replay::main()
    }
}
