//! The result of a check.

use rules::catalogue::{Exercise, PublicTest};

use super::cause::Cause;
use crate::state::Score;

pub struct Checked {
    pub outcome: Outcome,
    /// Further remarks for the student. Notes with several lines are not wrapped.
    pub notes: Vec<String>,
    /// The compiler's warnings about the student's code.
    pub warnings: Vec<String>,
}

impl From<Outcome> for Checked {
    fn from(outcome: Outcome) -> Self {
        Self::with_notes(outcome, Vec::new())
    }
}

impl Checked {
    pub fn with_notes(outcome: Outcome, notes: Vec<String>) -> Self {
        Self {
            outcome,
            notes,
            warnings: Vec::new(),
        }
    }
}

/// The stage at which a check ended, with the problems that it found.
pub enum Outcome {
    /// A file is missing or cannot be read.
    Unreadable(Vec<String>),
    Refused(Vec<String>),
    PrototypeBroken(Vec<String>),
    DoesNotCompile(Vec<String>),
    /// The grader can build the code, but not with the student's own solution of an earlier
    /// exercise.
    EarlierExerciseBroken(Vec<String>),
    Tested {
        /// The failed tests, in the order in which the student should work on them.
        failed: Vec<FailedTest>,
        /// Whether the sources differ from the starter.
        is_started: bool,
        story_fails: bool,
    },
}

#[derive(Clone)]
pub struct FailedTest {
    pub test: PublicTest,
    pub cause: Cause,
    pub printed: Vec<String>,
}

impl Outcome {
    pub fn is_success(&self) -> bool {
        matches!(self, Self::Tested { failed, story_fails: false, .. } if failed.is_empty())
    }

    pub fn story_fails(&self) -> bool {
        match self {
            Self::Tested { story_fails, .. } => *story_fails,
            _ => false,
        }
    }

    /// Whether the grader would get as far as its tests.
    pub fn can_be_graded(&self) -> bool {
        matches!(self, Self::Tested { .. } | Self::EarlierExerciseBroken(_))
    }

    pub fn first_failure(&self) -> Option<&FailedTest> {
        match self {
            Self::Tested { failed, .. } => failed.first(),
            _ => None,
        }
    }

    /// How many of the public tests pass.
    pub fn score(&self, exercise: &Exercise) -> Score {
        let total = exercise.public_tests.len();
        let passed = match self {
            Self::Tested { failed, .. } => total - failed.len(),
            _ => 0,
        };
        Score { passed, total }
    }
}
