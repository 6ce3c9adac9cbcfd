//! Runs a command that has already been parsed.

use super::adapter::Adapter;
use super::program::Program;
use super::types::{Invocation, Verb};
use crate::args::Command;
use crate::dispatch;
use crate::exit::Failure;

/// Runs the requested command and returns its exit code.
///
/// # Errors
///
/// Fails if the command could not do its work.
pub fn run_invocation(invocation: &Invocation, program: &dyn Program) -> Result<u8, Failure> {
    dispatch::run(&invocation.to_command(), &Adapter(program))
}

/// Like [`run_invocation`], with default values for the flags that are not part of `verb`, except
/// that a report shows every failure.
///
/// # Errors
///
/// Fails if the command could not do its work.
pub fn run(verb: &Verb, program: &dyn Program) -> Result<u8, Failure> {
    match verb {
        Verb::Grade(arguments) if arguments.whole.class.is_some() => program.grade_class(arguments),
        Verb::Similar(arguments) => program.find_similar(arguments),
        _ => {
            let mut command = verb.to_command();
            if let Command::Grade(arguments) = &mut command {
                arguments.verbose = true;
            }
            dispatch::run(&command, &Adapter(program))
        }
    }
}
