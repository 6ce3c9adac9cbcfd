//! Builds a verdict from the results of the pipeline.

use std::path::Path;
use std::time::Instant;

use formats::spec::Spec;

use super::options::Options;
use super::stopped::Stopped;
use super::wording;
use crate::score::{
    self, Finding, Outcome, Points, Status, StudentTests, TestResult, Times, Verdict, VersionNote,
};

/// Builds the verdict for the submission at `origin`. `stages` runs the pipeline, and returns
/// either the test results or the reason why it stopped.
pub(super) fn verdict(
    spec: &Spec,
    origin: &Path,
    options: &Options,
    stages: impl FnOnce(&mut Times) -> Result<Vec<TestResult>, Stopped>,
) -> Verdict {
    let began = Instant::now();
    let mut times = Times::default();
    let (outcome, findings, results) = match stages(&mut times) {
        Ok(results) => (outcome(&results), Vec::new(), results),
        Err(stopped) => (stopped.outcome, stopped.findings, Vec::new()),
    };
    times.total_ms = milliseconds(began);
    let unscored = Verdict {
        findings,
        times,
        ..empty(outcome, origin, options)
    };
    scored(spec, unscored, results)
}

/// Scores an earlier verdict again under the current spec. The test results stay the same, but the
/// weights, the essential rules and the passing score may have changed.
pub fn scored_anew(spec: &Spec, earlier: &Verdict) -> Verdict {
    let results = earlier.criteria.iter().flat_map(|row| &row.tests);
    scored(spec, earlier.clone(), results.cloned().collect())
}

/// Adds the result of grading the student's own tests to `verdict`.
///
/// `tests` holds either their score out of 100 with findings about their gaps, or an error of the
/// course or the machine that prevented grading them.
pub fn with_student_tests(
    spec: &Spec,
    mut verdict: Verdict,
    tests: Result<(u32, Vec<Finding>), String>,
) -> Verdict {
    match tests {
        Ok((score, findings)) => {
            verdict.student_tests = Some(StudentTests { score, percent: 0 });
            verdict.findings.extend(findings);
            verdict.set_ignored(verdict.ignored.clone());
        }
        Err(error) => {
            verdict.outcome = Outcome::GraderFault;
            verdict.findings = Stopped::grader_error(&error).findings;
        }
    }
    scored_anew(spec, &verdict)
}

/// Takes the score from a `verdict` on work for the exercise's other version.
pub(super) fn for_other_version(spec: &Spec, mut verdict: Verdict) -> Verdict {
    // The failures of this version's checks say nothing about the work.
    let is_note = |finding: &Finding| finding.version_note == Some(VersionNote::OtherVersion);
    verdict.findings.retain(is_note);
    verdict.outcome = Outcome::OtherVersion;
    scored(spec, verdict, Vec::new())
}

/// Fills in the parts of `verdict` that follow from the spec and the test results.
fn scored(spec: &Spec, verdict: Verdict, results: Vec<TestResult>) -> Verdict {
    let outcome = verdict.outcome;
    let results = results
        .into_iter()
        .map(|it| (it.name.clone(), it))
        .collect();
    let rows = score::rows(spec, &results);
    let unmet = score::broken_rules(spec, &results);
    // Keep the score even if the spec does not ask for it now, since the spec may change back.
    let student_tests = verdict.student_tests.map(|tests| StudentTests {
        percent: spec.student_tests_percent.unwrap_or_default(),
        ..tests
    });
    let sum = score::total_with(&rows, student_tests);
    // A submission that forges results gets no points, even for tests that it really passed.
    let points = match outcome {
        Outcome::Graded => Some(score::capped(spec, sum, &unmet)),
        Outcome::GraderFault | Outcome::OtherVersion => None,
        _ => Some(Points::ZERO),
    };
    let mut summary = wording::summary(outcome, points, spec.passing_score);
    let is_capped = outcome == Outcome::Graded && points < Some(sum);
    let broken_rules = match outcome {
        Outcome::Graded => score::confirmed_broken(unmet.clone(), &results),
        _ => Vec::new(),
    };
    if is_capped {
        summary.push_str(if !broken_rules.is_empty() {
            ", since an essential rule is broken"
        } else if score::has_hang_or_stall(&unmet, &results) {
            ", since the code hangs or stalls in a test of an essential rule"
        } else {
            ", since an essential rule could not be checked"
        });
    }
    if let Some(tests) = student_tests {
        summary.push_str(&format!("; your own tests score {} of 100", tests.score));
    }
    Verdict {
        exercise: spec.package.clone(),
        id: spec.id.clone(),
        title: spec.title.clone(),
        summary,
        points,
        passing_score: spec.passing_score,
        passed: points.is_some_and(|points| points.reaches(spec.passing_score)),
        broken_rules,
        criteria: rows,
        student_tests,
        ..verdict
    }
    .with_unproven_rules(&unmet, is_capped)
}

/// Returns a verdict that has an outcome, but no exercise, points or findings yet.
fn empty(outcome: Outcome, origin: &Path, options: &Options) -> Verdict {
    Verdict {
        exercise: String::new(),
        id: String::new(),
        title: String::new(),
        submission: origin.display().to_string(),
        folder: None,
        provenance: None,
        outcome,
        summary: wording::summary(outcome, None, 0),
        points: None,
        passing_score: 0,
        passed: false,
        broken_rules: Vec::new(),
        criteria: Vec::new(),
        student_tests: None,
        findings: Vec::new(),
        ignored: Vec::new(),
        profile: options.profile.to_string(),
        times: Times::default(),
    }
}

/// Returns the verdict for a submission that was stopped before any stage ran.
pub(super) fn stopped(spec: &Spec, origin: &Path, options: &Options, why: Stopped) -> Verdict {
    verdict(spec, origin, options, |_| Err(why))
}

/// Returns the verdict for an exercise whose spec cannot be loaded, so that its criteria are
/// unknown.
pub(super) fn verdict_without_spec(
    name: &str,
    origin: &Path,
    why: &str,
    options: &Options,
) -> Verdict {
    let mut findings = Stopped::grader_error(why).findings;
    for finding in &mut findings {
        // The error message already says what to fix, and in which file.
        finding.remedy = None;
    }
    Verdict {
        exercise: name.to_owned(),
        findings,
        ..empty(Outcome::GraderFault, origin, options)
    }
}

/// Derives the outcome from the test results. A single forged result invalidates all of them.
fn outcome(results: &[TestResult]) -> Outcome {
    let forged = |result: &TestResult| result.status == Status::Forged;
    if results.iter().any(forged) {
        Outcome::Forged
    } else {
        Outcome::Graded
    }
}

pub(super) fn milliseconds(since: Instant) -> f64 {
    // Round to whole microseconds, since more digits would only be noise.
    (since.elapsed().as_secs_f64() * 1_000_000.0).round() / 1_000.0
}
