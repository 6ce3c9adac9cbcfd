//! Parses the command line into types that stay the same in later versions.

use clap::error::ErrorKind;

pub use super::types::*;
use crate::args;
pub use crate::args::{BookArgs, Decimal, ExamArgs, Platform, ResultsArgs, Shard};

/// Parses this process's arguments. Exits the process if they are invalid or ask for help.
///
/// `name` is what the user types to start this program, and `version` is the text for `--version`,
/// if there is one.
pub fn parse(name: &'static str, version: Option<&'static str>) -> Cli {
    args::parse(name, version)
}

/// Like [`parse`], but also accepts the flags that [`Cli`] does not have.
pub fn parse_invocation(name: &'static str, version: Option<&'static str>) -> Invocation {
    Invocation::from_command(&args::parse(name, version)).unwrap_or_else(|| {
        let message = "this program does not have that command\n";
        clap::Error::raw(ErrorKind::InvalidSubcommand, message).exit()
    })
}
