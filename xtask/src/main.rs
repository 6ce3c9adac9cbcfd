//! `cargo xtask`.

use std::process::ExitCode;

fn main() -> ExitCode {
    commands::dispatch::main(&xtask::Xtask)
}
