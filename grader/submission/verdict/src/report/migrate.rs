//! The one migration of stored verdicts, which runs whenever a JSON report is read.
//!
//! Releases up to 0.6.0 wrote some facts only as text, and this module recovers them. It quotes the
//! wording of those releases, so its phrases must stay the same when today's are reworded.

use spacetime::failure::{Kind, Record};

use crate::score::{Finding, FindingKind, Row, Status, TestResult, Verdict, VersionNote, sentence};

const KNOWN_MISTAKE: &str = "This looks like a known mistake: ";
/// How the subject of each kind of finding begins.
const KINDS: [(&str, FindingKind); 8] = [
    ("A broken guarantee", FindingKind::BrokenGuarantee),
    ("Your code panics", FindingKind::Panic),
    ("A call does not return", FindingKind::Hang),
    ("A stall: your code makes no progress", FindingKind::Stall),
    ("A wrong value", FindingKind::WrongValue),
    ("Your code reaches a `todo!()`", FindingKind::Todo),
    (KNOWN_MISTAKE, FindingKind::KnownMistake),
    ("essential rule", FindingKind::EssentialRule),
];

/// Fills in the fields that `verdict` lacks. Its points and its texts do not change.
pub(super) fn fill_in(verdict: &mut Verdict) {
    for test in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        if !matches!(test.status, Status::Passed | Status::NotRun) {
            fill_in_failure(test);
        }
    }
    for finding in &mut verdict.findings {
        fill_in_finding(finding, &verdict.criteria);
    }
}

fn fill_in_failure(test: &mut TestResult) {
    let message = test.message.as_deref().unwrap_or_default();
    if test.picture.is_some() && test.picture_lines.is_none() {
        test.picture_lines = find_picture(message);
    }
    if test.failure.is_none() {
        let what = test.message_without_picture();
        test.failure = Some(Record {
            kind: kind_of_failure(test, &what),
            what,
            ..Record::default()
        });
    }
    if let Some(record @ Record { seed: None, .. }) = &mut test.failure {
        record.seed = message.lines().find_map(|line| {
            let rest = line.strip_prefix("seed ")?;
            Some(rest.strip_suffix(" brings this run back")?.to_owned())
        });
    }
}

fn kind_of_failure(test: &TestResult, message: &str) -> Kind {
    let says = |phrase| message.contains(phrase);
    match test.status {
        Status::Panicked => Kind::Panic,
        Status::Failed | Status::TimedOut if says("the submission panics: ") => Kind::Panic,
        Status::TimedOut | Status::OutOfMemory | Status::Flooded => Kind::Hang,
        Status::Crashed if says("the stack overflowed") => Kind::Hang,
        Status::Failed if says("has not returned") => Kind::Hang,
        Status::Failed if test.place.is_some() => Kind::Panic,
        Status::Failed if says("no progress: ") => Kind::Stall,
        Status::Failed if says("while the test was being set up: ") => Kind::Setup,
        Status::Failed if message.starts_with("broken: ") => Kind::BrokenGuarantee,
        Status::Failed | Status::Swallowed => Kind::WrongValue,
        _ => Kind::Other,
    }
}

/// Finds the lines of a text diagram by its shape, since each release drew it a little differently.
fn find_picture(message: &str) -> Option<(usize, usize)> {
    const KEY: &str = "✗: the rule breaks here. ●: a new state.";
    const LEGEND_INDENT: &str = "       ";
    let lines: Vec<&str> = message.lines().collect();
    let key = lines
        .iter()
        .position(|line| line.trim_end().ends_with(KEY))?;

    // Walk up from the key, past the rows, the heading and the legend.
    let is_row = |line: &&str| line.contains(['│', '●', '○', '✗']);
    let heading = lines[..key].iter().rposition(|line| !is_row(line));
    let above = &lines[..heading.unwrap_or(0)];
    let before = above
        .iter()
        .rposition(|line| !line.starts_with(LEGEND_INDENT));
    Some((before.map_or(0, |before| before + 1), key + 1))
}

fn fill_in_finding(finding: &mut Finding, criteria: &[Row]) {
    if finding.kind == FindingKind::Other
        && let Some((_, kind)) = KINDS.iter().find(|(it, _)| finding.subject.starts_with(it))
    {
        finding.kind = *kind;
    }
    if finding.test.is_none() {
        finding.test = example_of(finding, criteria);
    }
    if finding.mistake.is_none() {
        finding.mistake = finding.subject.strip_prefix(KNOWN_MISTAKE).map(Into::into);
    }
    finding.version_note = finding.version_note.or(match finding.subject.as_str() {
        "What a pass does not show" => Some(VersionNote::NotShown),
        "The course asks for more than the syllabus" => Some(VersionNote::Other),
        "This was written for the other version of the exercise" => Some(VersionNote::OtherVersion),
        _ => None,
    });

    let (None, Some(remedy)) = (&finding.command, &finding.remedy) else {
        return;
    };
    if let Some((_, rest)) = remedy.split_once(" To see why the rule is needed, run `") {
        let command = rest.trim_end_matches('`');
        finding.story = command.rsplit(' ').next().map(Into::into);
        finding.command = Some(command.to_owned());
    } else if finding.kind == FindingKind::EssentialRule
        || finding.version_note.is_some()
        || remedy.starts_with("cargo xtask replay ")
    {
        finding.command = Some(remedy.clone());
    }
}

/// Returns the name of the failed test that the first line of `finding` quotes.
fn example_of(finding: &Finding, criteria: &[Row]) -> Option<String> {
    let first_line = finding.failed_tests()?;
    let mut tests = criteria.iter().flat_map(|row| &row.tests);
    let example = tests.find(|test| {
        !test.passed() && first_line.ends_with(&format!("\"{}\"", sentence(&test.name)))
    })?;
    Some(example.name.clone())
}
