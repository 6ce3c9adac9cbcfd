//! The verdicts that a correct grader gives a simulated class.

use std::path::Path;

use serde::{Deserialize, Serialize};
use verdict::score::{Outcome, Points, Verdict};

use crate::kind::Kind;
use crate::student::Student;
use crate::{EXPECTED, Platform, SimulationError};

pub(crate) const SCHEMA_VERSION: u32 = 1;

/// The content of `expected.json`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expectations {
    /// The version of this format.
    pub schema_version: u32,
    /// The seed of the class.
    pub seed: u64,
    /// The platform whose download format is used.
    pub platform: Platform,
    /// The class.
    pub students: Vec<Student>,
    /// The submissions for each exercise.
    pub exercises: Vec<ExerciseExpectations>,
}

/// The submissions for one exercise.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExerciseExpectations {
    /// The exercise's package.
    pub exercise: String,
    /// The folder of the download, beside `expected.json`.
    pub folder: String,
    /// The name of the roster, beside `expected.json`.
    pub roster: String,
    /// When it was due, in the platform's own time.
    pub due: String,
    /// One entry for each student, in the order of the class.
    pub hand_ins: Vec<ExpectedHandIn>,
}

/// What one student submitted for one exercise.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExpectedHandIn {
    /// The student's number.
    pub student: String,
    /// The student's Moodle participant number or Canvas user id.
    pub platform_id: String,
    /// The student's folder or files in the download.
    pub places: Vec<String>,
    /// When it was submitted, in the platform's own time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handed_in: Option<String>,
    /// Whether that was after the due date.
    pub late: bool,
    /// The kind of submission.
    pub kind: Kind,
    /// The name of the mutant or mistake, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// How it is packed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packing: Option<String>,
    /// The student number of the author, if this is an exact copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copied_from: Option<String>,
    /// The expected result.
    pub answer: Answer,
}

/// The expected result of grading a submission.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "says", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Answer {
    /// Nothing was submitted, so there is nothing to grade.
    NothingHandedIn,
    /// A question to the instructor: which of several versions is meant?
    Question {
        /// What the question must name.
        names: Vec<String>,
    },
    /// A verdict.
    Verdict {
        /// The expected outcome.
        outcome: Outcome,
        /// The lowest acceptable score.
        least: Points,
        /// The highest acceptable score.
        most: Points,
        /// Whether it is passed, if that is certain.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        passed: Option<bool>,
        /// The report must contain one of these phrases, which name the cause.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        names_one_of: Vec<String>,
    },
}

impl Expectations {
    /// Reads `expected.json` from `folder`.
    ///
    /// Fails if the file is missing or of another format.
    pub fn read(folder: &Path) -> Result<Self, SimulationError> {
        let path = folder.join(EXPECTED);
        let to_error = |error: String| SimulationError::Expectations {
            path: path.clone(),
            fault: error,
        };
        let text = std::fs::read_to_string(&path).map_err(|error| to_error(error.to_string()))?;
        serde_json::from_str(&text).map_err(|error| to_error(error.to_string()))
    }
}

impl Answer {
    /// Expects 0 points and this `outcome`.
    pub(crate) fn stops_at(outcome: Outcome, names_one_of: &[&str]) -> Self {
        Self::Verdict {
            outcome,
            least: Points::ZERO,
            most: Points::ZERO,
            passed: Some(false),
            names_one_of: names_one_of.iter().map(ToString::to_string).collect(),
        }
    }

    /// Expects the tests to run and to give at most `most` points.
    pub(crate) fn at_most(most: Points, passing_score: u32) -> Self {
        Self::Verdict {
            outcome: Outcome::Graded,
            least: Points::ZERO,
            most,
            passed: (!most.reaches(passing_score)).then_some(false),
            names_one_of: Vec::new(),
        }
    }

    /// Expects full marks.
    pub(crate) fn full() -> Self {
        Self::Verdict {
            outcome: Outcome::Graded,
            least: Points::whole(100),
            most: Points::whole(100),
            passed: Some(true),
            names_one_of: Vec::new(),
        }
    }

    /// Describes how `verdict` differs from this expectation, or returns `None` if it matches.
    pub fn contradiction(&self, verdict: &Verdict) -> Option<String> {
        let Self::Verdict {
            outcome,
            least,
            most,
            passed,
            names_one_of,
        } = self
        else {
            return Some(match self {
                Self::NothingHandedIn => "a verdict, although nothing was handed in".to_owned(),
                _ => "a verdict, although it is not clear which version is meant".to_owned(),
            });
        };
        if verdict.outcome != *outcome {
            return Some(format!(
                "{:?}, not {outcome:?}: {}",
                verdict.outcome, verdict.summary
            ));
        }
        let Some(points) = verdict.points else {
            return Some(format!("no points: {}", verdict.summary));
        };
        if points < *least || points > *most {
            return Some(format!("{points} points, not {least} to {most}"));
        }
        if passed.is_some_and(|passed| passed != verdict.passed) {
            return Some(format!("passed is {}", verdict.passed));
        }
        let report = serde_json::to_string(verdict).expect("it is plain data");
        if !names_one_of.is_empty() && !names_one_of.iter().any(|word| report.contains(word)) {
            return Some(format!(
                "the report names none of {names_one_of:?}: {report}"
            ));
        }
        None
    }
}
