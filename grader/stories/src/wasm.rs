//! A simulation in the book. It answers one request of the page, and has no other command.

use std::io;
use std::path::Path;
use std::process::ExitCode;

use crate::page;
use crate::playable::Playable;
use crate::steered::Protocol;

/// The program of one exercise.
pub struct Program(Protocol);

impl Program {
    /// The folder of the package is not used, since the page sends the stories.
    #[must_use]
    pub fn new<P: Playable>(_package: &Path) -> Self {
        Self(Protocol::new::<P>())
    }

    /// Reads the request from the standard input.
    #[must_use]
    pub fn main(&self) -> ExitCode {
        match page::respond(
            &self.0,
            Path::new(""),
            &mut io::stdin().lock(),
            &mut io::stdout(),
        ) {
            // The page reads a refusal from the answer, and takes any other exit code for a crash.
            Ok(_) => ExitCode::SUCCESS,
            Err(_) => ExitCode::FAILURE,
        }
    }
}
