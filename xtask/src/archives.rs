//! `xtask` with the feature `archives`. It has a name of its own, since cargo builds it while `xtask` is running.

use std::process::ExitCode;

fn main() -> ExitCode {
    commands::main(&xtask::Xtask)
}
