//! The verdict on one submission, which is the data behind every report.

use formats::reader::Reader;
use formats::spec::Credit;
use serde::{Deserialize, Serialize};

use super::finding::{Finding, FindingKind, VersionNote};
use super::points::Points;
use crate::run::{Status, TestResult};

/// The result of grading one submission for one exercise.
///
/// Grading the same submission again gives the same verdict, except for [`Provenance`], [`Times`]
/// and the `elapsed_ms` of each test.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Verdict {
    /// The name of the exercise's package.
    pub exercise: String,
    /// The exercise's number in the course, such as `EX00`.
    pub id: String,
    /// The exercise's title.
    pub title: String,
    /// The path that the submission was read from.
    pub submission: String,
    /// The folder within the submission that was graded, if any sources were found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// When the submission was graded, and with which versions of the course and the compiler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provenance: Option<Provenance>,
    /// Whether the tests ran and, if not, why.
    pub outcome: Outcome,
    /// One sentence that says what the outcome means for this submission.
    pub summary: String,
    /// The points earned, or `null` if the course, the grader or the machine was at fault, or if the
    /// submission was written for the other version of the exercise.
    pub points: Option<Points>,
    /// The minimum number of points needed to pass.
    pub passing_score: u32,
    /// Whether the submission passed.
    pub passed: bool,
    /// The essential rules that a test saw broken. A submission that breaks one does not pass: its
    /// `points` are capped below `passing_score`, whatever the criteria add up to. The cap also
    /// applies if a test of an essential rule ended in a panic, a hang or a stall, or waits for a
    /// later step of the lesson, but that rule is in the test's `unproven_rules` instead.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub broken_rules: Vec<BrokenRule>,
    /// The points for each criterion, in the spec's order.
    pub criteria: Vec<Row>,
    /// The score of the tests that the student has written, if the spec asks for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub student_tests: Option<StudentTests>,
    /// The problems to show to the student. If the tests did not run, these are policy violations,
    /// differences from the contract or compiler errors. If tests failed, there is one finding for
    /// each distinct reason, with its simplest failure.
    pub findings: Vec<Finding>,
    /// The submitted files that do not affect the grade, such as a build script.
    pub ignored: Vec<String>,
    /// The sandbox profile that the code was compiled and run in.
    pub profile: String,
    /// How long the stages took.
    pub times: Times,
}

impl Verdict {
    /// Drops the details that only a report needs, and keeps what a table of grades needs: the
    /// criteria that lost points, and the tests that timed out, leave an essential rule unproven or
    /// say what to write next.
    ///
    /// This saves memory when grading a large class. The gradebook still has the complete verdicts.
    pub fn drop_details(&mut self) {
        let mut next_step = self.next_step().cloned();
        self.criteria.retain_mut(|row| {
            (row.category, row.given, row.expect, row.passage) = Default::default();
            row.tests.retain(|test| {
                let is_first_of_next_step = row.max > 0
                    && next_step
                        .take_if(|next| test.awaited_step() == Some(next))
                        .is_some();
                is_first_of_next_step
                    || test.status == Status::TimedOut
                    || !test.unproven_rules.is_empty()
                    || !test.needed_functions().is_empty()
            });
            row.tests.shrink_to_fit();
            !row.points.reaches(row.max) || !row.tests.is_empty()
        });
        self.criteria.shrink_to_fit();
    }

    /// Records `paths` as submitted but unused. The student's tests are left out of the list if
    /// they were graded.
    pub fn set_ignored(&mut self, mut paths: Vec<String>) {
        paths.retain(|path| self.student_tests.is_none() || !path.starts_with("tests/"));
        self.ignored = paths;
    }

    /// Rewrites the commands that the findings suggest, so that they work where the `reader` is.
    pub fn address_to(&mut self, reader: Reader) {
        for finding in &mut self.findings {
            finding.address_to(reader);
        }
    }

    /// Returns the findings that reports for people show. This omits the finding about broken
    /// essential rules, because those reports already list the rules at the top. What a pass does
    /// not show is part of their summary instead.
    pub(crate) fn shown_findings(&self) -> Vec<Finding> {
        let mut findings = self.findings.clone();
        findings.retain(|finding| finding.kind != FindingKind::EssentialRule);
        findings.retain(|finding| finding.version_note != Some(VersionNote::NotShown));
        findings
    }

    /// Returns the criteria that count. One with 0 points is left out, although its results are
    /// stored.
    pub fn graded_criteria(&self) -> impl Iterator<Item = &Row> + Clone {
        self.criteria.iter().filter(|row| row.max > 0)
    }

    /// Returns whether the submission earned all 100 points.
    pub fn is_full(&self) -> bool {
        self.points == Some(Points::whole(100))
    }
}

/// The score of the tests that a student wrote. The verdict's findings describe what those tests
/// miss.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StudentTests {
    /// The score out of 100. It is the share of wrong solutions that the tests reject, weighted by
    /// the cost of each mistake.
    pub score: u32,
    /// The percentage of the verdict's points that comes from this score. If it is 0, the score is
    /// only reported separately.
    pub percent: u32,
}

impl StudentTests {
    /// Returns the weighted total out of 100, rounded down, for a submission whose criteria add up
    /// to `criteria`.
    pub(crate) fn combined_with(self, criteria: Points) -> Points {
        let percent = self.percent.min(100);
        criteria.percent(100 - percent) + Points::whole(self.score.min(100)).percent(percent)
    }
}

/// An essential rule that the submission breaks, which prevents it from passing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BrokenRule {
    /// The text of the rule.
    pub rule: String,
    /// The tests that saw the rule broken.
    pub tests: Vec<String>,
}

/// When a verdict was produced, and with which versions of the course and the compiler.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Provenance {
    /// The time in UTC, in RFC 3339 format, such as `2026-01-31T23:59:59Z`.
    pub graded_at: String,
    /// The course's title and version, and its commit if that is known.
    pub course: String,
    /// The version of the compiler.
    pub toolchain: String,
}

/// How far a submission got through the pipeline.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The tests ran, and their results determine the points.
    Graded,
    /// The submission contains no sources that can be graded.
    Unusable,
    /// The sources contain something that the policy forbids.
    Refused,
    /// An item of the contract is missing or altered.
    ContractBroken,
    /// The compiler rejects the sources.
    DoesNotCompile,
    /// The submission forged its results: a control test that cannot pass was reported as passed.
    Forged,
    /// The course, the grader or the machine failed. This says nothing about the submission.
    GraderFault,
    /// The submission was written for the exercise's other version, and so has no score.
    OtherVersion,
}

impl Outcome {
    /// Returns whether the problem lies with the course, the grader or the machine rather than with
    /// the student.
    pub fn is_our_fault(self) -> bool {
        self == Self::GraderFault
    }
}

/// The result for one grading criterion.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Row {
    /// The criterion's name.
    pub name: String,
    /// The category that the criterion belongs to.
    pub category: String,
    /// The points that the submission earned for this criterion.
    pub points: Points,
    /// The maximum points for this criterion.
    pub max: u32,
    /// Whether the criterion gives partial credit.
    pub credit: Credit,
    /// The situation that the tests set up.
    pub given: String,
    /// The rule that the tests check.
    pub expect: String,
    /// The heading of the handout's section that states the rule.
    pub passage: String,
    /// The results of the criterion's tests.
    pub tests: Vec<TestResult>,
}

/// How long the stages took, in milliseconds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Times {
    /// The time spent checking the policy and the contract.
    pub check_ms: f64,
    /// The time spent staging and compiling.
    pub compile_ms: f64,
    /// The time spent running the tests and their negative controls.
    pub run_ms: f64,
    /// The total time.
    pub total_ms: f64,
}
