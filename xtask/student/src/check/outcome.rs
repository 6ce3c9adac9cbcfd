//! The result of a check.

use formats::catalogue::{Exercise, PublicTest, section_number};
use formats::citation::cited_sections;
use serde::{Deserialize, Serialize};

use super::cause::{Cause, Kind};
use crate::history::Change;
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
#[derive(Clone, Serialize, Deserialize)]
pub enum Outcome {
    /// A file is missing or cannot be read.
    Unreadable(Vec<String>),
    /// The code breaks the grader's rules, and the tests cannot run on it either.
    Refused(Vec<String>),
    PrototypeBroken(Vec<String>),
    DoesNotCompile(Vec<String>),
    /// The grader can build the code, but not with the student's own solution of an earlier
    /// exercise.
    EarlierExerciseBroken(Vec<String>),
    Tested {
        /// The lines for which the grader would refuse the code, although it compiles.
        refusals: Vec<String>,
        /// The failed tests, in the order in which the student should work on them.
        failed: Vec<FailedTest>,
        /// Whether the sources differ from the starter.
        is_started: bool,
        failed_run: Option<FailedRun>,
        /// The number of the lesson's step that the student has reached.
        step: Option<usize>,
    },
}

/// A run of the exercise's simulation that has failed.
#[derive(Clone, Serialize, Deserialize)]
pub enum FailedRun {
    /// A story, with its name unless the stories have crashed or do not compile.
    Story(Option<String>),
    /// A run with random faults, with its report. All stories pass.
    Random(String),
}

#[derive(Clone, Serialize, Deserialize)]
pub struct FailedTest {
    pub test: PublicTest,
    pub cause: Cause,
    pub printed: Vec<String>,
    /// The formatted backtrace of a panic or a hang. Only the first failure has one.
    pub backtrace: Option<String>,
    /// What has changed since the test last passed. Only the first failure has this.
    pub changes: Option<Vec<Change>>,
}

impl FailedTest {
    /// Returns the heading of the handout's section that the failure is about. A test may check
    /// several rules, so its own label counts only if the message cites that section or none.
    pub fn section<'a>(&'a self, exercise: &'a Exercise) -> Option<&'a str> {
        let label = self.test.section.as_deref();
        let cited = cited_sections(&self.cause.message);
        if self.cause.kind != Kind::Assertion
            || cited.is_empty()
            || label.is_some_and(|label| cited.contains(&section_number(label)))
        {
            return label;
        }
        // Prefer a section that has hints, which is one with a criterion.
        let passages = exercise.spec.criteria.iter().map(|it| &it.passage);
        let labels = exercise.public_tests.iter().flat_map(|it| &it.section);
        let mut headings = passages.chain(labels).map(String::as_str);
        let heading = headings.find(|heading| cited.contains(&section_number(heading)));
        Some(heading.unwrap_or(cited[0]))
    }
}

impl Outcome {
    pub fn is_success(&self) -> bool {
        matches!(self, Self::Tested { failed, failed_run: None, .. } if failed.is_empty())
            && self.refusals().is_empty()
    }

    pub fn failed_run(&self) -> Option<&FailedRun> {
        match self {
            Self::Tested { failed_run, .. } => failed_run.as_ref(),
            _ => None,
        }
    }

    pub fn refusals(&self) -> &[String] {
        match self {
            Self::Refused(refusals) | Self::Tested { refusals, .. } => refusals,
            _ => &[],
        }
    }

    /// Whether the grader would get as far as its tests.
    pub fn can_be_graded(&self) -> bool {
        matches!(self, Self::Tested { .. } | Self::EarlierExerciseBroken(_))
            && self.refusals().is_empty()
    }

    pub fn failures(&self) -> &[FailedTest] {
        match self {
            Self::Tested { failed, .. } => failed,
            _ => &[],
        }
    }

    pub fn first_failure(&self) -> Option<&FailedTest> {
        self.failures().first()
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
