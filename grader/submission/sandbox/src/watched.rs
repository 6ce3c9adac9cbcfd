//! The limits and the results of a supervised process.

use std::time::Duration;

use super::limits::Limits;
use super::outcome::{Captured, Ending, Output};

/// The maximum number of bytes that a test may send on its channel.
pub(super) const MAX_CHANNEL_BYTES: usize = 1024 * 1024;

/// Says how much longer a process may run, whenever its deadline has passed. Zero kills the
/// process. The argument is the process's id, if the system reveals it.
pub(super) type Extender<'a> = &'a mut dyn FnMut(Option<u32>) -> Duration;

/// The limits that the supervisor enforces.
#[derive(Debug, Clone, Copy)]
pub(super) struct Bounds {
    pub(super) deadline: Duration,
    pub(super) output_bytes: usize,
}

impl Bounds {
    pub(super) fn new(limits: &Limits, deadline: Duration) -> Self {
        Self {
            deadline,
            output_bytes: usize::try_from(limits.output_kib * 1024).unwrap_or(usize::MAX),
        }
    }
}

/// The raw results of a supervised process.
pub(super) struct Watched {
    pub(super) ending: Ending,
    pub(super) channel: Vec<u8>,
    pub(super) stdout: Captured,
    pub(super) stderr: Captured,
    pub(super) elapsed: Duration,
}

impl Watched {
    /// Converts these results to a command's output, which has no channel.
    pub(super) fn into_output(self) -> Output {
        Output {
            ending: self.ending,
            stdout: self.stdout,
            stderr: self.stderr,
            elapsed: self.elapsed,
        }
    }
}
