//! The wording that all report formats share.

use formats::catalogue::section_number;
use formats::citation::cited_sections;
use formats::spec::Credit;

use super::sanitize;
use crate::score::{
    FailureKind, Outcome, Place, Points, Row, Status, TestResult, Verdict, VersionNote,
};

pub use crate::score::sentence;

/// Returns a failed test's [`sentence`], followed by "(failed)". The name states a rule, so without
/// that word only a symbol would show that the rule does not hold.
pub(crate) fn failed(test: &TestResult) -> String {
    format!("{} (failed)", sentence(&test.name))
}

/// Returns the measurements from the tests that passed, under a heading.
pub(super) fn measurements(verdict: &Verdict) -> Option<String> {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let messages = tests.filter(|test| test.passed());
    let lines = messages.flat_map(|test| test.message.as_deref().unwrap_or_default().lines());
    let text: String = lines
        .map(|line| format!("\n  {}", sanitize::line(line)))
        .collect();
    (!text.is_empty()).then(|| format!("{}{text}", spacetime::measurement::HEADING))
}

/// Describes how a test ended, if it has no message that does so.
pub(crate) fn remark(test: &TestResult) -> Option<&'static str> {
    let message = test.message.as_deref().unwrap_or_default();
    if !message.trim().is_empty() {
        return None;
    }
    match test.status {
        Status::Passed => None,
        Status::Failed => Some("failed"),
        Status::Panicked => Some("your code panicked"),
        Status::TimedOut => Some("did not finish in time"),
        Status::OutOfMemory => Some("ran out of memory"),
        Status::Crashed => Some("crashed"),
        Status::LeftEarly => Some("exited before the test finished"),
        Status::Swallowed => Some("the code caught a failed assertion"),
        Status::Garbled => Some("the grader's channel was tampered with"),
        Status::Forged => Some("was reported as passed, but cannot pass"),
        Status::Flooded => Some("printed too much"),
        Status::NotRun => Some("was not run"),
    }
}

/// Returns the headline for a verdict, such as "PASSED".
pub(crate) fn verdict(verdict: &Verdict) -> &'static str {
    match verdict.outcome {
        Outcome::Graded if verdict.passed => "PASSED",
        Outcome::Graded => "NOT PASSED",
        Outcome::Unusable => "NOTHING TO GRADE",
        Outcome::Refused => "REFUSED",
        Outcome::ContractBroken => "CONTRACT BROKEN",
        Outcome::DoesNotCompile => "DOES NOT COMPILE",
        Outcome::Forged => "FORGED RESULTS",
        Outcome::GraderFault => "NO VERDICT",
        Outcome::OtherVersion => "OTHER VERSION",
    }
}

/// Returns the folder that was graded, or the submission's path if no folder was found.
pub(crate) fn origin(verdict: &Verdict) -> &str {
    verdict.folder.as_deref().unwrap_or(&verdict.submission)
}

/// Returns the path of the file in `place`, relative to the grader's working directory.
pub(crate) fn path(verdict: &Verdict, place: &Place) -> String {
    let folder = verdict.folder.as_deref().unwrap_or_default();
    let folder = folder.strip_prefix("./").unwrap_or(folder);
    match folder.trim_end_matches('/') {
        "" | "." => place.file.clone(),
        folder => format!("{folder}/{}", place.file),
    }
}

/// Describes when the submission was graded, and with which versions.
pub(crate) fn provenance(verdict: &Verdict) -> Option<String> {
    let provenance = verdict.provenance.as_ref()?;
    // Leave out the compiler's commit.
    let toolchain = provenance.toolchain.split(" (").next()?;
    // Shorten a timestamp like `2026-01-31T23:59:59Z` to the day and the minute.
    let (day, time) = provenance.graded_at.split_once('T').unwrap_or_default();
    let minute = time.get(..5).unwrap_or(time);
    Some(format!(
        "graded {day} {minute} UTC with {} and {}",
        provenance.course, toolchain
    ))
}

/// Returns the points as text, or a dash if the submission could not be graded.
pub(crate) fn points(verdict: &Verdict) -> String {
    verdict
        .points
        .map_or_else(|| "–".to_owned(), |points| points.to_string())
}

/// Returns the points together with the maximum and the passing score.
pub(crate) fn score(verdict: &Verdict) -> String {
    match verdict.points {
        Some(points) => format!("{points} of 100 points, {} to pass", verdict.passing_score),
        None => "no points awarded or deducted".to_owned(),
    }
}

/// Explains why the points are lower than the sum of the criteria, if they are.
pub(crate) fn cap_explanation(verdict: &Verdict) -> Option<String> {
    let sum = crate::score::total_with(&verdict.criteria, verdict.student_tests);
    let is_capped =
        verdict.outcome == Outcome::Graded && verdict.points.is_some_and(|points| points < sum);
    let why = if verdict.broken_rules.is_empty() {
        "one of the failed tests checks an essential rule, so the submission does not pass"
    } else {
        "a submission that breaks an essential rule does not pass"
    };
    is_capped.then(|| format!("The criteria sum to {sum}, but {why}."))
}

/// Explains the outcome. If the tests ran, this adds only what the points and the criteria do not
/// already show.
pub(crate) fn summary(verdict: &Verdict) -> String {
    let mut letters = verdict.summary.chars();
    match (verdict.outcome, letters.next()) {
        (Outcome::Graded, _) => student_tests(verdict)
            .or_else(|| not_shown(verdict))
            .unwrap_or_default(),
        (_, None) => String::new(),
        (_, Some(first)) => first.to_uppercase().chain(letters).collect(),
    }
}

/// Says what a pass in a syllabus version does not show.
fn not_shown(verdict: &Verdict) -> Option<String> {
    let mut findings = verdict.findings.iter();
    let note = findings.find(|it| it.version_note == Some(VersionNote::NotShown))?;
    verdict.passed.then(|| sanitize::long_line(&note.message))
}

/// Explains how the student's own tests affect the points.
fn student_tests(verdict: &Verdict) -> Option<String> {
    let crate::score::StudentTests { score, percent } = verdict.student_tests?;
    let criteria = crate::score::total(&verdict.criteria);
    Some(match percent {
        0 => format!("Your own tests score {score} of 100, which does not change the points."),
        _ => format!(
            "Your solution scores {criteria} and counts for {}% of the points. Your own tests \
             score {score} and count for {percent}%.",
            100_u32.saturating_sub(percent)
        ),
    })
}

/// Lists the submitted files that do not affect the grade.
pub(crate) fn ignored(paths: &[String]) -> String {
    const MAX_LISTED: usize = 5;
    let shown: Vec<String> = paths
        .iter()
        .take(MAX_LISTED)
        .map(|path| sanitize::line(path))
        .collect();
    let more = match paths.len().saturating_sub(MAX_LISTED) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    format!("Submitted, but not used: {}{more}", shown.join(", "))
}

/// How much of a criterion's points the submission earned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mark {
    /// All of the points.
    Full,
    /// Some of the points.
    Part,
    /// None of the points.
    None,
}

impl Mark {
    pub(crate) fn of(row: &Row) -> Self {
        if row.points.reaches(row.max) {
            Self::Full
        } else if row.points > crate::score::Points::ZERO {
            Self::Part
        } else {
            Self::None
        }
    }

    /// Returns the symbol for this mark. The symbols differ in shape, so they work without colour.
    pub(crate) fn sign(self) -> &'static str {
        match self {
            Self::Full => "✓",
            Self::Part => "◐",
            Self::None => "✗",
        }
    }
}

/// Says how many tests of `row` passed, and whether the criterion is all or nothing.
pub(crate) fn passed_tests(row: &Row) -> String {
    let passed = row
        .tests
        .iter()
        .filter(|test| test.status == Status::Passed);
    let tests = match row.tests.len() {
        1 => "test",
        _ => "tests",
    };
    let count = format!("{} of {} {tests} passed", passed.count(), row.tests.len());
    match row.credit {
        Credit::Proportional => count,
        Credit::AllOrNothing => format!("{count}, all or nothing"),
    }
}

/// Quotes the handout's rule that the tests of `row` check, with the heading of its section, unless
/// they have seen [another](other_rule) broken.
pub(super) fn passage(row: &Row) -> String {
    let own = || sanitize::long_line(&format!("Handout, \"{}\": {}", row.passage, row.expect));
    other_rule(row).unwrap_or_else(own)
}

/// Refers to the sections that the failures of `row` cite, if its own is not among them. A random
/// history checks many rules, but belongs to only one criterion.
pub(super) fn other_rule(row: &Row) -> Option<String> {
    const MAX_SECTIONS: usize = 3;
    let failed = row
        .tests
        .iter()
        .filter(|it| it.failure_kind() == Some(FailureKind::Assertion));
    let mut sections = Vec::new();
    for test in failed {
        let cited = cited_sections(test.message.as_deref().unwrap_or_default());
        if cited.is_empty() || cited.contains(&section_number(&row.passage)) {
            return None;
        }
        for section in cited {
            if !sections.contains(&section) && sections.len() < MAX_SECTIONS {
                sections.push(section);
            }
        }
    }
    Some(match sections.split_last()? {
        (only, []) => format!("The rule that broke is in section {only} of the handout."),
        (last, others) => format!(
            "The rules that broke are in sections {} and {last} of the handout.",
            others.join(", ")
        ),
    })
}

/// Returns the note about findings that are not shown.
pub(crate) fn more_findings(more: usize) -> String {
    format!("… and {more} more; fixing the first ones often fixes these too")
}

/// Returns the criteria that a report should list. If the tests determined the points, these are
/// all criteria. If the grader failed, there are none. Otherwise, they are the criteria with a
/// failed test.
pub(crate) fn rows_to_show(verdict: &Verdict) -> Vec<&Row> {
    let rows = verdict.graded_criteria();
    let is_explained = verdict
        .findings
        .first()
        .is_some_and(|finding| !finding.is_about_failed_tests());
    match verdict.outcome {
        // The first finding already explains the zero, and every criterion would repeat it.
        Outcome::Graded if verdict.points == Some(Points::ZERO) && is_explained => Vec::new(),
        Outcome::Graded => rows.collect(),
        Outcome::GraderFault => Vec::new(),
        _ => rows
            .filter(|row| row.tests.iter().any(|test| test.failure_kind().is_some()))
            .collect(),
    }
}

/// Describes how long grading took, and which sandbox profile was used.
pub(crate) fn times(verdict: &Verdict) -> String {
    let times = verdict.times;
    let mut parts = Vec::new();
    for (what, spent_ms) in [
        ("checks", times.check_ms),
        ("compile", times.compile_ms),
        ("tests", times.run_ms),
    ] {
        if spent_ms > 0.0 {
            parts.push(format!("{what} {}", duration(spent_ms)));
        }
    }
    let detail = if parts.is_empty() {
        String::new()
    } else {
        format!(" ({})", parts.join(", "))
    };
    format!(
        "{} in all{detail}, sandbox: {}",
        duration(times.total_ms),
        verdict.profile
    )
}

fn duration(milliseconds: f64) -> String {
    if milliseconds < 1_000.0 {
        format!("{milliseconds:.0} ms")
    } else {
        format!("{:.1} s", milliseconds / 1_000.0)
    }
}

#[cfg(test)]
mod tests {
    use super::{duration, sentence};

    #[test]
    fn a_test_name_reads_as_a_sentence() {
        assert_eq!(
            sentence("merge::a_receive_dominates_the_message"),
            "a receive dominates the message"
        );
        assert_eq!(sentence("alone"), "alone");
    }

    #[test]
    fn times_have_the_unit_that_fits() {
        assert_eq!(duration(0.4), "0 ms");
        assert_eq!(duration(812.3), "812 ms");
        assert_eq!(duration(61_240.0), "61.2 s");
    }
}
