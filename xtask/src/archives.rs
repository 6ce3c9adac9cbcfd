//! `xtask` built with the feature `archives`. The binary needs a different name, because cargo
//! builds it while `xtask` is running.

use std::process::ExitCode;

fn main() -> ExitCode {
    commands::dispatch::main(&xtask::Xtask)
}
