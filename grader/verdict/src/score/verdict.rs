//! The verdict on one submission: the data that every report shows.

use serde::{Deserialize, Serialize};

use super::finding_kind::{self, FindingKind};
use super::points::Points;
use crate::run::{Status, TestResult};
use rules::source::Place;
use rules::spec::Credit;

/// What came of one submission for one exercise.
///
/// The same submission gives the same verdict, but for [`Provenance`], [`Times`] and every
/// `elapsed_ms`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Verdict {
    /// The exercise's package.
    pub exercise: String,
    /// Its number in the course.
    pub id: String,
    /// Its title.
    pub title: String,
    /// Where the submission was read from.
    pub submission: String,
    /// The folder in it that was graded, if sources were found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// When and with what it was graded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provenance: Option<Provenance>,
    /// How far the submission came.
    pub outcome: Outcome,
    /// One sentence that says what the outcome means for this submission.
    pub summary: String,
    /// The points earned; none (`null`) if the grader or the machine was at fault.
    pub points: Option<Points>,
    /// The points from which the exercise counts as passed.
    pub passing_score: u32,
    /// Whether it is passed.
    pub passed: bool,
    /// The essential rules that a test saw broken. A submission that breaks one does not pass: its `points` are
    /// then below `passing_score`, whatever the criteria sum to. The same holds if a panic, a hang or a stall kept a test
    /// from checking its rule, but that rule is not listed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub broken_rules: Vec<BrokenRule>,
    /// The table of points, in the spec's order.
    pub criteria: Vec<Row>,
    /// The score of the tests that the student has written, if the spec asks for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub student_tests: Option<StudentTests>,
    /// What a stage before the tests found: refusals, breaches of contract, compiler errors. Where tests have failed: the
    /// simplest failures, each reason once.
    pub findings: Vec<Finding>,
    /// What was handed in but plays no part, such as a manifest.
    pub ignored: Vec<String>,
    /// The sandbox profile that the code was compiled and run in.
    pub profile: String,
    /// How long the stages took.
    pub times: Times,
}

impl Verdict {
    /// Drops what only a report shows, and keeps what a table of grades needs: the criteria that lost points, and of their
    /// tests those that timed out. A large class keeps its verdicts like this, and the whole ones in the gradebook.
    pub fn drop_details(&mut self) {
        self.criteria.retain_mut(|row| {
            (row.category, row.given, row.expect, row.passage) = Default::default();
            row.tests.retain(|test| test.status == Status::TimedOut);
            row.tests.shrink_to_fit();
            !row.points.reaches(row.max) || !row.tests.is_empty()
        });
        self.criteria.shrink_to_fit();
    }

    /// Names what was handed in and plays no part: these `paths`, but not the student's tests if they were graded.
    pub fn set_ignored(&mut self, mut paths: Vec<String>) {
        paths.retain(|path| self.student_tests.is_none() || !path.starts_with("tests/"));
        self.ignored = paths;
    }

    /// The findings for people, whose reports name a broken essential rule in their first lines.
    pub(crate) fn shown_findings(&self) -> Vec<Finding> {
        let mut findings = self.findings.clone();
        findings.retain(|finding| finding.kind() != FindingKind::EssentialRule);
        findings
    }

    /// Whether nothing was lost.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.points == Some(Points::whole(100))
    }
}

/// What the tests of a student are worth. The verdict's findings say where they fall short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct StudentTests {
    /// Of 100: the share of the wrong solutions that they reject, weighted by what each mistake costs.
    pub score: u32,
    /// The percentage of the verdict's points that they give; 0 for a separate score.
    pub percent: u32,
}

impl StudentTests {
    /// The points of 100 of a submission whose criteria sum to `criteria`, rounded down.
    #[must_use]
    pub fn combined_with(self, criteria: Points) -> Points {
        let percent = self.percent.min(100);
        criteria.percent(100 - percent) + Points::whole(self.score.min(100)).percent(percent)
    }
}

/// A broken rule without which the exercise has not been solved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct BrokenRule {
    /// The rule.
    pub rule: String,
    /// The tests that saw it broken.
    pub tests: Vec<String>,
}

/// When and with what a verdict was given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Provenance {
    /// The time, in UTC, as RFC 3339 has it: `2026-01-31T23:59:59Z`.
    pub graded_at: String,
    /// The course, with its version and, in a git checkout, its commit.
    pub course: String,
    /// The compiler.
    pub toolchain: String,
}

/// How far a submission came.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The tests ran, and the points are what they earned.
    Graded,
    /// Nothing could be taken from what was handed in.
    Unusable,
    /// The policy refuses something in the sources.
    Refused,
    /// An item of the contract is missing or altered.
    ContractBroken,
    /// The compiler rejects the sources.
    DoesNotCompile,
    /// A test that cannot pass claimed to have passed: the submission forges results.
    Forged,
    /// The grader or the machine failed; this says nothing about the submission.
    GraderFault,
}

impl Outcome {
    /// Whether the grader, not the student, is to mend something.
    #[must_use]
    pub fn is_our_fault(self) -> bool {
        self == Self::GraderFault
    }
}

/// One criterion, with what it earned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Row {
    /// The criterion's name.
    pub name: String,
    /// Its group.
    pub category: String,
    /// What it earned.
    pub points: Points,
    /// What it is worth.
    pub max: u32,
    /// How failed tests cost points.
    pub credit: Credit,
    /// The situation that the tests set up.
    pub given: String,
    /// The rule that they check.
    pub expect: String,
    /// The handout's heading under which the rule stands.
    pub passage: String,
    /// Its tests.
    pub tests: Vec<TestResult>,
}

/// Something that a stage before the tests found in the submission.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Finding {
    /// The rule, item or compiler code that it is about, such as `no-process` or `E0308`.
    #[serde(flatten, with = "finding_kind")]
    #[cfg_attr(feature = "schema", schemars(with = "finding_kind::Heading"))]
    pub subject: String,
    /// Where it stands, if at one place.
    pub place: Option<Place>,
    /// What was found and why it is at fault.
    pub message: String,
    /// What to do.
    pub remedy: Option<String>,
    /// The line of the submission that it is about.
    pub source_line: Option<String>,
}

impl Finding {
    /// A finding that is about no place in the submission.
    #[must_use]
    pub fn new(subject: &str, message: impl Into<String>, remedy: Option<&str>) -> Self {
        Self {
            subject: subject.to_owned(),
            place: None,
            message: message.into(),
            remedy: remedy.map(str::to_owned),
            source_line: None,
        }
    }

    /// What it is about.
    #[must_use]
    pub fn kind(&self) -> FindingKind {
        FindingKind::of_subject(&self.subject)
    }

    /// Whether it tells how tests have failed: by a panic, a hang, a stall, a broken guarantee or a wrong value.
    #[must_use]
    pub fn is_about_failed_tests(&self) -> bool {
        use FindingKind::{EssentialRule, KnownMistake, Other};
        !matches!(self.kind(), KnownMistake | EssentialRule | Other)
    }
}

/// How long the stages took, in milliseconds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Times {
    /// Policy, contract and staging.
    pub check_ms: f64,
    /// The compiler.
    pub compile_ms: f64,
    /// The tests and their negative controls.
    pub run_ms: f64,
    /// All of it.
    pub total_ms: f64,
}
