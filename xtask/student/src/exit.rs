//! Exit codes. They mean the same as those of the grader.

use std::process::ExitStatus;

/// The command did its work; for `check`, all public tests pass.
pub const SUCCESS: u8 = 0;
/// The student's code is at fault.
pub const FINDINGS: u8 = 1;
pub const USAGE: u8 = 2;
const SETUP_ERROR: u8 = 3;
const BUG: u8 = 70;
/// The exit code of a Rust program that panics, and of cargo if it cannot build the program.
const PANIC: u8 = 101;

/// Returns the exit code that another program has chosen, or `None` if it panicked or crashed.
pub fn chosen_code(status: ExitStatus) -> Option<u8> {
    let code = u8::try_from(status.code()?).ok()?;
    if code == PANIC { None } else { Some(code) }
}

/// Why a command could not do its work.
#[derive(Debug)]
pub struct Failure {
    pub code: u8,
    /// What happened and what to do.
    pub message: String,
}

impl Failure {
    /// The student's files prevent the command from running.
    pub fn findings(message: impl ToString) -> Self {
        Self::new(FINDINGS, message)
    }

    /// The command line is wrong, or an input is above its limit.
    pub fn usage(message: impl ToString) -> Self {
        Self::new(USAGE, message)
    }

    /// The machine or the workspace is at fault.
    pub fn setup(message: impl ToString) -> Self {
        Self::new(SETUP_ERROR, message)
    }

    /// This program is at fault.
    pub fn bug(message: impl ToString) -> Self {
        Self::new(BUG, message)
    }

    fn new(code: u8, message: impl ToString) -> Self {
        let message = message.to_string();
        Self { code, message }
    }
}
