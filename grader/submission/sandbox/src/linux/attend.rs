//! Helpers shared by the workers that run tests and commands.

use std::ffi::CString;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use super::super::error::{During, Trouble};
use super::super::supervise::{Streams, supervise};
use super::super::watched::{Bounds, Watched};
use super::super::wire::{self, Reply};
use super::child;

/// Converts environment variables to the form that `execve` takes.
pub(crate) fn c_environment(variables: &[(String, String)]) -> Result<Vec<CString>, Trouble> {
    c_strings(
        variables
            .iter()
            .map(|(name, value)| format!("{name}={value}")),
    )
}

/// Converts strings to the form that `execve` takes.
pub(crate) fn c_strings(texts: impl Iterator<Item = String>) -> Result<Vec<CString>, Trouble> {
    texts
        .map(CString::new)
        .collect::<Result<_, _>>()
        .map_err(|error| Trouble::new("passing arguments", error))
}

/// Supervises a process until it ends or the grader disconnects.
pub(crate) fn watch(
    grader: &UnixStream,
    mut child: child::Child,
    proof: Option<OwnedFd>,
    bounds: Bounds,
) -> Result<Watched, Trouble> {
    let streams = Streams {
        proof,
        stdout: child.stdout,
        stderr: child.stderr,
        exit: child.exit,
        grader: Some(grader.as_fd()),
    };
    let extend = || {
        let mut grader = grader;
        wire::send(&mut grader, &Reply::Overdue)
            .and_then(|()| wire::receive(&mut grader))
            .unwrap_or(Duration::ZERO)
    };
    supervise(&mut child.process, streams, bounds, extend).during("watching a process")
}
