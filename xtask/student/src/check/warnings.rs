//! Selects the compiler warnings that may point to a mistake. Others arise only because the
//! solution is unfinished, or because `check` removes the student's tests and lint attributes.

use source::{Enclosing, Files, Place, ROOT_FILE};

use crate::cargo::Diagnostic;

const TODO: &str = "todo!(";

/// Returns the warnings to show. `library` has the sources as the student wrote them, and `built`
/// has the same sources with the tests blanked out.
pub fn worth_showing(
    warnings: Vec<Diagnostic>,
    package: &str,
    library: &Files,
    built: &Files,
) -> Vec<String> {
    let folder = format!("crates/{package}/");
    let is_unfinished = built.values().any(|text| text.contains(TODO));
    let is_worth_it = |warning: &Diagnostic| {
        let path = warning.file.strip_prefix(&folder).unwrap_or_default();
        let (Some(text), Some(written)) = (built.get(path), library.get(path)) else {
            return false;
        };
        if is_allowed(written, &warning.lint) || is_allowed(&library[ROOT_FILE], &warning.lint) {
            return false;
        }
        match warning.lint.as_str() {
            "dead_code" => !is_unfinished,
            // An import may serve a test in the same file.
            "unused_imports" => !is_unfinished && !written.contains("test]"),
            _ => !is_beside_a_todo(text, warning.line),
        }
    };
    let shown = warnings.into_iter().filter(is_worth_it);
    shown.map(|warning| warning.rendered).collect()
}

/// Whether an attribute anywhere in `text` turns the lint off.
fn is_allowed(text: &str, lint: &str) -> bool {
    let is_unused = lint.starts_with("unused") || lint == "dead_code";
    let attributes = text
        .lines()
        .filter(|line| line.trim_start().starts_with('#'));
    let lists =
        attributes.filter_map(|line| line.split_once("allow(").or(line.split_once("expect(")));
    let mut names = lists
        .flat_map(|(_, list)| list.split([',', ' ', ')']))
        .filter(|name| !name.is_empty());
    names.any(|name| name == lint || name == "warnings" || name == "unused" && is_unused)
}

/// Whether the function around `line` still has a `todo!()`.
fn is_beside_a_todo(text: &str, line: usize) -> bool {
    let function_at = |line| Enclosing::of(text, &Place::new("", line, 1)).function;
    let Some((_, start)) = function_at(line) else {
        return false;
    };
    // Find the first `todo!()` from the function's start, and see whether it is still inside.
    (1..)
        .zip(text.lines())
        .skip(start.line as usize - 1)
        .find(|(_, text)| text.contains(TODO))
        .and_then(|(line, _)| function_at(line))
        .is_some_and(|(_, other)| other == start)
}

#[cfg(test)]
mod tests {
    use super::is_allowed;

    #[test]
    fn a_list_of_allowed_lints_does_not_hide_a_warning_without_a_lint() {
        let text = "#![allow(dead_code, unused_mut)]";
        assert!(is_allowed(text, "unused_mut"));
        assert!(!is_allowed(text, ""));
    }
}
