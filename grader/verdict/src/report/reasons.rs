//! Why points were lost, as plain text, for reports that other programs show.

use super::failures;
use super::sanitize::{self, Limit};
use super::terminal;
use super::words;
use crate::score::{TestResult, Verdict};

/// What is to be said of `verdict` beside its points and its tests: lines, the first things first.
pub(super) fn of_verdict(verdict: &Verdict) -> String {
    let mut paragraphs = Vec::new();
    let rules = words::broken_rules(verdict);
    if !rules.is_empty() {
        let lines = rules
            .iter()
            .map(|rule| format!("\n✗ {}", sanitize::line(rule)));
        paragraphs.push("An essential rule is broken:".to_owned() + &lines.collect::<String>());
    }
    paragraphs.extend(words::held_back(verdict));
    let summary = sanitize::line(&words::summary(verdict));
    paragraphs.extend(Some(summary).filter(|summary| !summary.is_empty()));
    if !verdict.findings.is_empty() {
        paragraphs.push(terminal::listing(&verdict.shown_findings()));
    }
    paragraphs.join("\n\n")
}

/// Why `test` failed: lines without its name.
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

/// One line for each test of a group that fails for one reason.
pub(super) fn names(group: &[&TestResult]) -> Vec<String> {
    let names = group
        .iter()
        .map(|test| sanitize::line(&words::failed(test)));
    names.map(|name| format!("✗ {name}")).collect()
}
