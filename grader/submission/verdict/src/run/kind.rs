//! Classifies test failures.
//!
//! The kind of a failure differs from the test's status, which only says how its process ended. For
//! example, a comparison with the reference catches the submission's panic, and then fails with an
//! assertion of its own.

use spacetime::failure::Kind;

use super::result::TestResult;

/// Why a test failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailureKind {
    /// The submission panicked.
    Panic,
    /// A call did not return. The test ran out of time, stack or memory.
    Hang,
    /// Every call returned, but the system stopped making progress.
    Stall,
    /// The test saw a wrong value or a broken guarantee in the behaviour that it checks.
    Assertion,
    /// The test saw a wrong value while it was still setting up.
    Setup,
    /// The test's process ended in some other way.
    Other,
}

impl TestResult {
    /// Returns the kind of failure, or `None` if the test passed or did not run.
    pub fn failure_kind(&self) -> Option<FailureKind> {
        Some(match self.failure.as_ref()?.kind {
            Kind::Panic => FailureKind::Panic,
            Kind::Hang => FailureKind::Hang,
            Kind::Stall | Kind::Unreached => FailureKind::Stall,
            Kind::WrongValue | Kind::BrokenGuarantee => FailureKind::Assertion,
            Kind::Setup => FailureKind::Setup,
            Kind::Other => FailureKind::Other,
        })
    }

    /// Whether the test failed in a simulation or a comparison with the reference. Those use the
    /// clock only to detect a hang.
    pub(crate) fn is_deterministic_failure(&self) -> bool {
        self.failure.as_ref().is_some_and(|failure| {
            failure.kind == Kind::BrokenGuarantee
                || self.picture.is_some()
                || !failure.calls.is_empty()
        })
    }
}
