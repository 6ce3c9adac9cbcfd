//! The reason why grading stopped early.

use crate::score::{Finding, Outcome};
use sandbox::tools::command;

/// The reason why grading stopped before the submission's tests could run.
#[derive(Debug, Clone)]
pub struct Stopped {
    pub(super) outcome: Outcome,
    pub(super) findings: Vec<Finding>,
}

impl Stopped {
    pub(super) fn new(outcome: Outcome, findings: Vec<Finding>) -> Self {
        Self { outcome, findings }
    }

    /// Stops because the submission could not be read.
    pub(super) fn unusable(why: &str) -> Self {
        Self::new(
            Outcome::Unusable,
            vec![Finding::new("submission", why, None)],
        )
    }

    /// Stops because the machine or the grader failed.
    pub(super) fn fault(why: &str) -> Self {
        let remedy = format!(
            "run `{} doctor`, and run the command again when `doctor` reports no problem",
            command()
        );
        Self::new(
            Outcome::GraderFault,
            vec![Finding::new("grader", why, Some(&remedy))],
        )
    }

    /// Stops because the exercise itself is broken.
    pub(super) fn course_error(why: &str, remedy: &str) -> Self {
        Self::new(
            Outcome::GraderFault,
            vec![Finding::new("course", why, Some(remedy))],
        )
    }
}
