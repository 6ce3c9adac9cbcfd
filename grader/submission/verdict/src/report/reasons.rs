//! Explains lost points in plain text, for reports that other programs display.

use super::essential;
use super::failures;
use super::sanitize::{self, Limit};
use super::terminal;
use super::unfinished;
use super::words;
use crate::score::{TestResult, Verdict};

/// Returns the essential rules, the summary and the findings of `verdict`, with the most important
/// first.
pub(super) fn of_verdict(verdict: &Verdict) -> String {
    let mut paragraphs = without_findings(verdict);
    if !verdict.shown_findings().is_empty() {
        paragraphs.push(terminal::listing(&verdict.shown_findings()));
    }
    paragraphs.join("\n\n")
}

/// Returns the paragraphs of [`of_verdict`] that come before the findings.
pub(super) fn without_findings(verdict: &Verdict) -> Vec<String> {
    let mut paragraphs = Vec::new();
    if let Some(entries) = unfinished::entries(verdict) {
        let mut text = unfinished::HEADING.to_owned();
        for entry in entries {
            text += &format!("\n{} {}", entry.sign, entry.text);
        }
        paragraphs.push(text);
    }
    for section in essential::sections(verdict) {
        let mut text = section.heading.to_owned();
        for entry in &section.entries {
            text += &format!("\n✗ {}", sanitize::long_line(&entry.rule));
            text += &format!("\n  {}", sanitize::long_line(&entry.evidence));
        }
        paragraphs.push(text);
    }
    paragraphs.extend(words::cap_explanation(verdict));
    let summary = sanitize::long_line(&words::summary(verdict));
    if !summary.is_empty() {
        paragraphs.push(summary);
    }
    paragraphs
}

/// Returns the lines that explain why `test` failed, without its name.
pub(super) fn of_test(test: &TestResult, limit: Limit) -> Vec<String> {
    let mut lines: Vec<String> = words::remark(test).map(str::to_owned).into_iter().collect();
    lines.extend(failures::message(test, limit));
    if let Some(place) = &test.place {
        lines.push(format!("at {}", sanitize::line(&place.to_string())));
    }
    let output = test.printed();
    if !output.trim().is_empty() {
        lines.push("it printed:".to_owned());
        let printed = sanitize::last_lines(output);
        lines.extend(printed.into_iter().map(|line| format!("  {line}")));
    }
    lines
}

/// Returns one line with the name of each test in `group`.
pub(super) fn names(group: &[&TestResult]) -> Vec<String> {
    let names = group
        .iter()
        .map(|test| sanitize::line(&words::failed(test)));
    names.map(|name| format!("✗ {name}")).collect()
}
