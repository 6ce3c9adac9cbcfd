//! The wording with which a report on unfinished work begins: what works, and what to do next.

use std::collections::{BTreeMap, BTreeSet};

use super::sanitize;
use super::words::Mark;
use crate::score::{Outcome, TestResult, Verdict};

pub(super) const HEADING: &str = "This solution is not finished yet.";

/// The maximum number of functions that a report names.
const MAX_FUNCTIONS: usize = 24;

/// A sanitized sentence under the [`HEADING`].
pub(super) struct Entry {
    pub(super) sign: &'static str,
    pub(super) text: String,
}

/// Returns what works and what to do next, or `None` if no test failed because of unfinished work.
pub(super) fn entries(verdict: &Verdict) -> Option<Vec<Entry>> {
    let is_unfinished = verdict.graded_tests().any(TestResult::is_unfinished)
        || !verdict.needed_functions().is_empty();
    if verdict.outcome != Outcome::Graded || !is_unfinished {
        return None;
    }
    let works = what_works(verdict).map(|text| Entry { sign: "✓", text });
    let advice = next_step_lines(verdict).into_iter();
    let entries: Vec<Entry> = works
        .into_iter()
        .chain(advice.map(|text| Entry { sign: "→", text }))
        .collect();
    (!entries.is_empty()).then_some(entries)
}

/// Returns a line about the lesson's next step, and one about the functions that a pass needs, as
/// far as they are known.
pub fn next_step_lines(verdict: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(step) = verdict.next_step() {
        let advice = if !verdict.broken_rules.is_empty() {
            "Fix the broken rule first, and then continue with"
        } else if step.number == 1 {
            "Start with"
        } else {
            "Continue with"
        };
        lines.push(format!(
            "{advice} step {} of the lesson: {}",
            step.number, step.title
        ));
    }
    let needed = verdict.needed_functions();
    if !needed.is_empty() {
        lines.push(format!(
            "To pass, you still have to write at least {}.",
            functions(&needed)
        ));
    }
    lines.iter().map(|line| sanitize::long_line(line)).collect()
}

fn what_works(verdict: &Verdict) -> Option<String> {
    let tests = verdict.graded_tests();
    let total = tests.clone().count();
    let mut text = match tests.filter(|test| test.passed()).count() {
        0 => return None,
        1 => format!("One of {total} tests passes"),
        passed => format!("{passed} of {total} tests pass"),
    };
    let full = verdict
        .graded_criteria()
        .filter(|row| Mark::of(row) == Mark::Full);
    let names: Vec<String> = full.map(|row| format!("\"{}\"", row.name)).collect();
    if !names.is_empty() {
        text += &format!(", with full points for {}", list(&names));
    }
    Some(sanitize::long_line(&format!("{text}.")))
}

/// Lists functions, with those of one type together as in a `use` declaration.
fn functions(names: &BTreeSet<String>) -> String {
    let mut by_type: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for name in names.iter().take(MAX_FUNCTIONS) {
        let (owner, function) = name.split_once("::").unwrap_or((name, ""));
        by_type.entry(owner).or_default().push(function);
    }
    let mut items = Vec::new();
    for (owner, functions) in by_type {
        items.push(match functions.as_slice() {
            [""] => format!("`{owner}`"),
            [function] => format!("`{owner}::{function}`"),
            _ => format!("`{owner}::{{{}}}`", functions.join(", ")),
        });
    }
    if let Some(more @ 1..) = names.len().checked_sub(MAX_FUNCTIONS) {
        items.push(format!("{more} more"));
    }
    list(&items)
}

fn list(items: &[String]) -> String {
    match items.split_last() {
        Some((last, others @ [_, ..])) => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}
