//! What kind of failure a test saw. The status says how its process ended, which is not the same: a comparison catches a
//! panic of the submission, and fails by an assertion of its own.

use spacetime::phrase::{IN_SETUP, NO_PROGRESS, NOT_RETURNED, PANICS};

use super::explain::STACK_OVERFLOWED;
use super::result::TestResult;
use super::status::Status;

/// Why a test failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FailureKind {
    /// The submission panicked.
    Panic,
    /// A call did not return: the test ran out of time, stack or memory in it, or it printed without end.
    Hang,
    /// Every call returned, but what had to happen did not.
    Stall,
    /// The test saw a wrong value or a broken guarantee in what it is about.
    Assertion,
    /// The test saw a wrong value in a step that only prepares it.
    Setup,
    /// Its process ended in another way.
    Other,
}

impl TestResult {
    /// None if the test passed or did not run.
    #[must_use]
    pub fn failure_kind(&self) -> Option<FailureKind> {
        let says = |phrase| self.message.as_ref().is_some_and(|it| it.contains(phrase));
        Some(match self.status {
            Status::Passed | Status::NotRun => return None,
            Status::Panicked => FailureKind::Panic,
            Status::Failed | Status::TimedOut if says(PANICS) => FailureKind::Panic,
            Status::TimedOut | Status::OutOfMemory | Status::Flooded => FailureKind::Hang,
            Status::Crashed if says(STACK_OVERFLOWED) => FailureKind::Hang,
            Status::Failed if says(NOT_RETURNED) => FailureKind::Hang,
            Status::Failed if self.place.is_some() => FailureKind::Panic,
            Status::Failed if says(NO_PROGRESS) => FailureKind::Stall,
            Status::Failed if says(IN_SETUP) => FailureKind::Setup,
            Status::Failed | Status::Swallowed => FailureKind::Assertion,
            _ => FailureKind::Other,
        })
    }
}
