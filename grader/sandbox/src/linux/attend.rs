//! What running a test and running a command have in common.

use std::ffi::CString;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;

use super::super::error::{During, Trouble};
use super::super::supervise::{Streams, supervise};
use super::super::watched::{Bounds, Watched};
use super::child;

/// An environment as `execve` takes it.
pub(crate) fn environment(variables: &[(String, String)]) -> Result<Vec<CString>, Trouble> {
    texts(
        variables
            .iter()
            .map(|(name, value)| format!("{name}={value}")),
    )
}

/// Texts as `execve` takes them.
pub(crate) fn texts(texts: impl Iterator<Item = String>) -> Result<Vec<CString>, Trouble> {
    texts
        .map(CString::new)
        .collect::<Result<_, _>>()
        .map_err(|error| Trouble::new("passing arguments", error))
}

/// Watches a process to its end, or to the owner's.
pub(crate) fn watch(
    owner: &UnixStream,
    child: child::Child,
    proof: Option<OwnedFd>,
    bounds: Bounds,
) -> Result<Watched, Trouble> {
    let child::Child {
        mut process,
        stdout,
        stderr,
        exit,
    } = child;
    let streams = Streams {
        proof,
        stdout,
        stderr,
        exit,
        owner: Some(owner.as_fd()),
    };
    supervise(&mut process, streams, bounds).during("watching a process")
}
