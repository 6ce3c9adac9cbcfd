//! Reads the report of an exercise's last grade on this computer.

use std::path::PathBuf;

use formats::catalogue::{self, Exercise};
use serde::Deserialize;
use source::Files;

use crate::exit::Failure;
use crate::history::History;
use crate::state::{self, State};
use crate::terminal::{mark_failed, wrap};
use crate::workspace::Workspace;
use crate::{input, sources};

const FULL_POINTS: f64 = 100.0;

#[derive(Deserialize)]
struct Report {
    verdicts: Vec<LastGrade>,
}

#[derive(Deserialize)]
pub struct LastGrade {
    points: f64,
    #[serde(default)]
    pub findings: Vec<Finding>,
    #[serde(default)]
    pub criteria: Vec<CriterionResult>,
    #[serde(default)]
    broken_rules: Vec<BrokenRule>,
    /// Whether the code is still the one that was graded.
    #[serde(skip)]
    pub is_current: bool,
}

#[derive(Deserialize)]
pub struct Finding {
    #[serde(default)]
    pub kind: String,
    pub subject: String,
    pub message: String,
    pub remedy: Option<String>,
    /// The hidden test whose failure the finding shows.
    test: Option<String>,
}

impl Finding {
    /// Formats the subject, the message and the remedy.
    pub fn describe(&self) -> String {
        mark_failed(&self.subject)
            + &wrap(&self.message, "  ")
            + &wrap(self.remedy.as_deref().unwrap_or_default(), "  ")
    }
}

#[derive(Deserialize)]
pub struct CriterionResult {
    pub name: String,
    pub tests: Vec<TestResult>,
}

#[derive(Deserialize)]
pub struct TestResult {
    pub name: String,
    pub status: String,
    pub message: Option<String>,
    failure: Option<FailureRecord>,
    #[serde(default)]
    unproven_rules: Vec<String>,
}

#[derive(Deserialize)]
struct FailureRecord {
    seed: Option<String>,
}

#[derive(Deserialize)]
struct BrokenRule {
    rule: String,
    tests: Vec<String>,
}

impl LastGrade {
    /// Returns `None` if the report is missing or damaged.
    pub fn read(workspace: &Workspace, exercise: &Exercise) -> Option<Self> {
        let text = input::read_optional(&report_path(workspace, exercise))?;
        serde_json::from_str::<Report>(&text).ok()?.verdicts.pop()
    }

    /// Returns the last grade if it lost points, unless one from another computer has replaced it.
    pub fn with_losses(workspace: &Workspace, exercise: &Exercise, state: &State) -> Option<Self> {
        let mut grade = Self::read(workspace, exercise)?;
        let recorded = state.progress(&exercise.spec.package).graded?;
        if grade.points >= FULL_POINTS || grade.points != recorded.points {
            return None;
        }

        // These findings only point to stories, and the grader does not print them either.
        grade
            .findings
            .retain(|finding| finding.kind != "essential_rule");
        grade.is_current = input::read_optional(&checksum_path(workspace, exercise))
            == Some(checksum(workspace, exercise));
        Some(grade)
    }

    /// Returns the hidden test of the first finding, if that is about a test.
    pub fn test(&self) -> Option<&str> {
        self.findings.first()?.test.as_deref()
    }

    /// Returns the first hidden test that any finding is about.
    pub fn failed_test(&self) -> Option<&str> {
        self.findings.iter().find_map(|it| it.test.as_deref())
    }

    /// Returns the seed of the first simulation that failed.
    pub fn seed(&self) -> Option<&str> {
        self.test_results()
            .find_map(|test| test.failure.as_ref()?.seed.as_deref())
    }

    pub fn test_results(&self) -> impl Iterator<Item = &TestResult> {
        self.criteria.iter().flat_map(|criterion| &criterion.tests)
    }

    pub fn known_mistakes(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|it| it.kind == "known_mistake")
    }

    pub fn breaks_a_rule(&self) -> bool {
        !self.broken_rules.is_empty()
    }

    /// Returns the essential rule that the first finding breaks.
    pub fn broken_rule(&self) -> Option<&str> {
        let test = self.test()?.to_owned();
        let broken = self
            .broken_rules
            .iter()
            .find(|broken| broken.tests.contains(&test))?;
        Some(&broken.rule)
    }

    /// Returns an essential rule that the first finding's test ended too early to check.
    pub fn unproven_rule(&self) -> Option<&str> {
        let test = self.test()?;
        let result = self.test_results().find(|result| result.name == test)?;
        result.unproven_rules.first().map(String::as_str)
    }
}

pub fn report_path(workspace: &Workspace, exercise: &Exercise) -> PathBuf {
    let path = format!("target/reports/{}.json", exercise.spec.package);
    workspace.root().join(path)
}

/// Adds the hidden tests that have just passed on the `graded` code to the history.
pub fn remember_passes(
    workspace: &Workspace,
    exercise: &Exercise,
    graded: &Files,
) -> Result<(), Failure> {
    let Some(grade) = LastGrade::read(workspace, exercise) else {
        return Ok(());
    };
    let passed = grade.test_results().filter(|it| it.status == "passed");
    let keys: Vec<String> = passed.map(|it| catalogue::test_key(&it.name)).collect();
    let mut history = History::load(workspace, exercise);
    history.add_passes(keys.iter().map(String::as_str), graded);
    history.store(workspace, exercise)
}

/// Notes which code is about to be graded.
pub fn remember_sources(workspace: &Workspace, exercise: &Exercise) -> Result<(), Failure> {
    let checksum = checksum(workspace, exercise);
    state::replace(&checksum_path(workspace, exercise), checksum.as_bytes())
}

fn checksum_path(workspace: &Workspace, exercise: &Exercise) -> PathBuf {
    report_path(workspace, exercise).with_extension("checksum")
}

fn checksum(workspace: &Workspace, exercise: &Exercise) -> String {
    sources::rust_files(&workspace.folder(exercise))
        .map(|found| catalogue::checksum(&found.files))
        .unwrap_or_default()
}
