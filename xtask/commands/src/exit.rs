//! Exit codes, and how an error is told.

use std::io::Write;
use std::panic::{self, AssertUnwindSafe};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

/// All is well.
pub const SUCCESS: u8 = 0;
/// A submission is below its passing score, a mutant is alive, a law is broken.
pub const FINDINGS: u8 = 1;
/// The command was mistyped.
pub const USAGE: u8 = 2;
/// The reference or the machine is at fault.
pub const SETUP_FAULT: u8 = 3;
/// A bug in the grader.
pub const BUG: u8 = 70;

/// Why a verb could not do its work.
#[derive(Debug)]
pub struct Failure {
    /// The exit code.
    pub code: u8,
    /// What happened and what to do.
    pub message: String,
}

impl Failure {
    /// The command asks for what there is not.
    pub fn usage(message: impl ToString) -> Self {
        Self {
            code: USAGE,
            message: message.to_string(),
        }
    }

    /// One of [`usage`](Self::usage) and [`setup`](Self::setup), for a fault that may be either.
    pub(crate) fn usage_if(is_usage: bool, message: impl ToString) -> Self {
        if is_usage {
            Self::usage(message)
        } else {
            Self::setup(message)
        }
    }

    /// The course or the machine is at fault.
    pub fn setup(message: impl ToString) -> Self {
        Self {
            code: SETUP_FAULT,
            message: message.to_string(),
        }
    }
}

/// Whether anything has panicked: what was graded beside it is reported all the same.
static PANICKED: AtomicBool = AtomicBool::new(false);

/// The process's exit code for what a verb comes to; tells a failure on the error output.
pub fn code_of(verb: impl FnOnce() -> Result<u8, Failure>) -> ExitCode {
    let result = panic::catch_unwind(AssertUnwindSafe(verb));
    if let Ok(Err(failure)) = &result {
        complain(&format!("error: {}", failure.message));
    }
    ExitCode::from(match result {
        _ if PANICKED.load(Ordering::Relaxed) => BUG,
        Ok(Ok(code)) => code,
        Ok(Err(failure)) => failure.code,
        Err(_) => BUG,
    })
}

/// Lets a panic of the grader say that it is a bug of ours, and end in an exit code of its own.
pub fn report_panics() {
    let default = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        default(info);
        PANICKED.store(true, Ordering::Relaxed);
        complain(
            "error: this is a bug in the grader, and says nothing about any submission; please \
             report it with the lines above",
        );
    }));
}

/// Prints a line to standard error; there is nobody to tell if that fails.
fn complain(line: &str) {
    let _ = writeln!(anstream::stderr(), "{line}");
}
