//! The program that grades one submission for `cargo xtask`. It is kept small, because the first
//! grade has to wait for it to compile. The launcher sends most other commands to `splitbrain`.

use std::process::ExitCode;

use commands::dispatch::{self, Program};

fn main() -> ExitCode {
    dispatch::main(&Program {
        name: "cargo xtask",
        version: None,
        has_verify: false,
        find_course: commands::session::find_checkout,
        run: |command, session| dispatch::run(command, session, None),
    })
}
