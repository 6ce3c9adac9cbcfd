//! Classifies test failures.
//!
//! The kind of a failure differs from the test's status, which only says how its process ended. For
//! example, a comparison with the reference catches the submission's panic, and then fails with an
//! assertion of its own.

use spacetime::failure::{Kind, Record};

use super::compat;
use super::result::TestResult;
use super::status::Status;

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
    pub(crate) fn failure_kind(&self) -> Option<FailureKind> {
        Some(match self.failure()?.kind {
            Kind::Panic => FailureKind::Panic,
            Kind::Hang => FailureKind::Hang,
            Kind::Stall | Kind::Unreached => FailureKind::Stall,
            Kind::WrongValue | Kind::BrokenGuarantee => FailureKind::Assertion,
            Kind::Setup => FailureKind::Setup,
            _ => FailureKind::Other,
        })
    }

    /// Whether the test failed in a simulation or a comparison with the reference. Those use the
    /// clock only to detect a hang.
    pub(crate) fn is_deterministic_failure(&self) -> bool {
        self.failure().is_some_and(|failure| {
            failure.kind == Kind::BrokenGuarantee
                || self.picture.is_some()
                || !failure.calls.is_empty()
        })
    }

    /// Returns the details of the failure, or `None` if the test passed or did not run. For a
    /// result that was stored without a record, only the kind and the message are filled in.
    pub fn failure(&self) -> Option<Record> {
        if matches!(self.status, Status::Passed | Status::NotRun) {
            return None;
        }
        self.details()
            .failure
            .or_else(|| Some(compat::record_from_message(self)))
    }
}
