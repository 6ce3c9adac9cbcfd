//! From what a submission's way came to, to its verdict.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Instant;

use super::options::Options;
use super::stopped::Stopped;
use super::wording;
use crate::score::{
    self, Finding, Outcome, Points, Status, StudentTests, TestResult, Times, Verdict,
};
use rules::spec::Spec;

/// The verdict on what was handed in at `origin`. `way` goes through the stages and says what the
/// tests showed, or what stopped it.
pub(super) fn verdict(
    spec: &Spec,
    origin: &Path,
    options: &Options,
    way: impl FnOnce(&mut Times) -> Result<Vec<TestResult>, Stopped>,
) -> Verdict {
    let began = Instant::now();
    let mut times = Times::default();
    let (outcome, findings, results) = match way(&mut times) {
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

/// An earlier verdict under the spec of today: other weights, rules and passing score, the same
/// results of the same tests.
#[must_use]
pub fn scored_anew(spec: &Spec, earlier: &Verdict) -> Verdict {
    let results = earlier.criteria.iter().flat_map(|row| &row.tests);
    scored(spec, earlier.clone(), results.cloned().collect())
}

/// `verdict` with what came of the student's own tests: their score of 100 and where they fall short, or the fault
/// of the course or the machine that kept them from being graded.
#[must_use]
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
        Err(fault) => {
            verdict.outcome = Outcome::GraderFault;
            verdict.findings = Stopped::fault(&fault).findings;
        }
    }
    scored_anew(spec, &verdict)
}

/// `verdict` with all that follows from the spec and the tests' results.
fn scored(spec: &Spec, verdict: Verdict, results: Vec<TestResult>) -> Verdict {
    let outcome = verdict.outcome;
    let results = by_name(results);
    let rows = score::rows(spec, &results);
    let unproven = match outcome {
        Outcome::Graded => score::broken_rules(spec, &results),
        _ => Vec::new(),
    };
    // The score is kept while a spec does not ask for it, so that it can count again.
    let student_tests = verdict.student_tests.map(|tests| StudentTests {
        percent: spec.student_tests_percent.unwrap_or_default(),
        ..tests
    });
    let sum = score::total_with(&rows, student_tests);
    // A forger keeps no point, also not for tests that were passed honestly.
    let points = match outcome {
        Outcome::Graded => Some(score::capped(spec, sum, &unproven)),
        Outcome::GraderFault => None,
        _ => Some(Points::ZERO),
    };
    let mut summary = wording::summary(outcome, points, spec.passing_score);
    let is_capped = points.is_some_and(|points| points < sum) && !unproven.is_empty();
    let broken_rules = score::seen_broken(unproven, &results);
    if is_capped && broken_rules.is_empty() {
        summary.push_str(", since an essential rule could not be checked");
    } else if is_capped {
        summary.push_str(", since an essential rule is broken");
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
}

/// A verdict that says nothing yet.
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

/// The verdict on what got nowhere.
pub(super) fn stopped(spec: &Spec, origin: &Path, options: &Options, why: Stopped) -> Verdict {
    verdict(spec, origin, options, |_| Err(why))
}

/// The verdict for an exercise whose spec is at fault, so that nothing is known of its points.
pub(super) fn without_a_spec(name: &str, origin: &Path, why: &str, options: &Options) -> Verdict {
    let mut findings = Stopped::fault(why).findings;
    for finding in &mut findings {
        // The fault itself says what to fix, and in which file.
        finding.remedy = None;
    }
    Verdict {
        exercise: name.to_owned(),
        findings,
        ..empty(Outcome::GraderFault, origin, options)
    }
}

/// One forged result makes all of them worthless.
fn outcome(results: &[TestResult]) -> Outcome {
    let forged = |result: &TestResult| result.status == Status::Forged;
    if results.iter().any(forged) {
        Outcome::Forged
    } else {
        Outcome::Graded
    }
}

fn by_name(results: Vec<TestResult>) -> BTreeMap<String, TestResult> {
    let named = results.into_iter();
    named.map(|result| (result.name.clone(), result)).collect()
}

pub(super) fn milliseconds(since: Instant) -> f64 {
    // Whole microseconds: more digits would only be noise.
    (since.elapsed().as_secs_f64() * 1_000_000.0).round() / 1_000.0
}
