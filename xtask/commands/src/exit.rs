//! Exit codes and error reporting.

use std::io::Write;
use std::panic::{self, AssertUnwindSafe};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

use course::WhoseFault;

/// The command succeeded.
pub const SUCCESS: u8 = 0;
/// A submission is below its passing score, a mark is open, or a check of `verify` failed.
pub const FINDINGS: u8 = 1;
/// The command line is invalid.
pub const USAGE: u8 = 2;
/// The reference solution or the machine is at fault.
pub const SETUP_FAULT: u8 = 3;
/// The grader has a bug.
pub const BUG: u8 = 70;

/// An error that stops a command.
#[derive(Debug)]
pub struct Failure {
    /// The exit code of the process.
    pub code: u8,
    /// Explains what happened and what to do next.
    pub message: String,
}

impl Failure {
    /// Creates a usage error, such as for an unknown exercise or flag.
    pub fn usage(message: impl ToString) -> Self {
        Self {
            code: USAGE,
            message: message.to_string(),
        }
    }

    /// Creates an error for which the course or the machine is at fault.
    pub fn setup(message: impl ToString) -> Self {
        Self {
            code: SETUP_FAULT,
            message: message.to_string(),
        }
    }
}

impl<E: WhoseFault> From<E> for Failure {
    fn from(error: E) -> Self {
        if error.is_usage() {
            Self::usage(error)
        } else {
            Self::setup(error)
        }
    }
}

/// Whether any thread has panicked. The other results are still reported, but the exit code becomes
/// [`BUG`].
static PANICKED: AtomicBool = AtomicBool::new(false);

/// Runs a command and returns the exit code for the process. A failure is printed to standard
/// error.
pub(crate) fn code_of(verb: impl FnOnce() -> Result<u8, Failure>) -> ExitCode {
    let result = panic::catch_unwind(AssertUnwindSafe(verb));
    if let Ok(Err(failure)) = &result {
        print_error(&format!("error: {}", failure.message));
    }
    ExitCode::from(match result {
        _ if PANICKED.load(Ordering::Relaxed) => BUG,
        Ok(Ok(code)) => code,
        Ok(Err(failure)) => failure.code,
        Err(_) => BUG,
    })
}

/// Installs a panic hook that asks the user to report the bug, and makes the process exit with
/// [`BUG`].
pub(crate) fn report_panics() {
    let default = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        default(info);
        PANICKED.store(true, Ordering::Relaxed);
        print_error(
            "error: this is a bug in the grader, not a problem with a submission; please report \
             it with the lines above",
        );
    }));
}

/// Prints a line to standard error. A write error is ignored, since there is nowhere to report it.
fn print_error(line: &str) {
    let _ = writeln!(anstream::stderr(), "{line}");
}
