//! The result of a check.

use rules::catalogue::{Exercise, PublicTest};

use super::cause::Cause;
use crate::state::Share;

pub struct Checked {
    pub outcome: Outcome,
    /// What else the student should know. A note of several lines is printed as it is.
    pub notes: Vec<String>,
    /// The compiler's, about the student's code.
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

/// The stage at which a check ended, with its faults.
pub enum Outcome {
    /// A file is missing or cannot be read.
    Unreadable(Vec<String>),
    Refused(Vec<String>),
    PrototypeBroken(Vec<String>),
    DoesNotCompile(Vec<String>),
    /// The grader can build the code, but not with the student's own solution of an earlier exercise.
    EarlierExerciseBroken(Vec<String>),
    Tested {
        /// In the order of the handout.
        failed: Vec<FailedTest>,
        /// Whether the sources differ from the starter.
        is_started: bool,
        story_fails: bool,
    },
}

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
    pub fn share(&self, exercise: &Exercise) -> Share {
        let total = exercise.public_tests.len();
        let passed = match self {
            Self::Tested { failed, .. } => total - failed.len(),
            _ => 0,
        };
        Share { passed, total }
    }
}
