//! Renders findings in the style of compiler errors.

use crate::report::format::Style;
use crate::report::page::{Page, Tone, fit, pad_left, width};
use crate::report::sanitize;
use crate::report::words;
use crate::score::{Finding, Place};

/// The maximum number of findings that are shown. The JSON report has all of them.
pub(crate) const MAX_FINDINGS: usize = 20;

/// Adds `findings`, with a blank line after each.
pub(super) fn add_findings(page: &mut Page, findings: &[Finding]) {
    for finding in findings.iter().take(MAX_FINDINGS) {
        add_finding(page, finding);
        page.blank();
    }
    if let Some(more @ 1..) = findings.len().checked_sub(MAX_FINDINGS) {
        page.line(&format!("  {}", words::more_findings(more)));
        page.blank();
    }
}

/// Renders `findings` as plain text, for use in other report formats.
pub(crate) fn listing(findings: &[Finding]) -> String {
    let mut page = Page::new(&Style {
        colour: false,
        width: usize::MAX,
    });
    add_findings(&mut page, findings);
    page.finish().trim_end().to_owned()
}

/// Adds only the subject of `finding` and, if it is about failed tests, the line that names them.
pub(super) fn add_headline(page: &mut Page, finding: &Finding) {
    let mut line = finding.subject.clone();
    if let Some(tests) = finding.failed_tests() {
        line = sanitize::long_line(&format!("{line}. {tests}"));
    }
    page.paragraph(&sign(page, finding), "    ", Tone::Plain, &line);
}

fn sign(page: &Page, finding: &Finding) -> String {
    match finding.mistake {
        Some(_) => page.paint(Tone::Strong, "  ? "),
        None => page.paint(Tone::Bad, "  ✗ "),
    }
}

pub(super) fn add_finding(page: &mut Page, finding: &Finding) {
    let subject = sanitize::line(&finding.subject);
    page.paragraph(&sign(page, finding), "    ", Tone::Strong, &subject);
    page.paragraph("    ", "    ", Tone::Plain, &finding.message);
    if let Some(place) = &finding.place {
        add_excerpt(page, place, finding.source_line.as_deref());
    }
    if let Some(remedy) = &finding.remedy {
        let arrow = page.paint(Tone::Good, "    → ");
        // A command stays on one line, so that it can be copied.
        if finding.command == finding.remedy {
            page.line(&format!("{arrow}{}", sanitize::line(remedy)));
        } else {
            page.paragraph(&arrow, "      ", Tone::Plain, remedy);
        }
    }
}

/// Adds the location, the line of code, and a caret under the column.
fn add_excerpt(page: &mut Page, place: &Place, code: Option<&str>) {
    page.paragraph(
        "    at ",
        "       ",
        Tone::Place,
        &sanitize::line(&place.to_string()),
    );
    let Some(code) = code.filter(|code| !code.trim().is_empty()) else {
        return;
    };
    let (code, before) = code_and_columns_before(code, place.column);
    let gutter = format!("    {} │ ", pad_left(&place.line.to_string(), 4));
    let empty = format!("{} │ ", " ".repeat(width(&gutter) - 3));
    let room = page.width().saturating_sub(width(&gutter));
    let code_shown = fit(&code, room);
    page.line(&format!("{}{code_shown}", page.paint(Tone::Quiet, &gutter)));
    if let Some(before) = before.filter(|before| *before < room.saturating_sub(1)) {
        let caret = format!("{}{}", " ".repeat(before), page.paint(Tone::Bad, "^"));
        page.line(&format!("{}{caret}", page.paint(Tone::Quiet, &empty)));
    }
}

/// Returns the sanitized line without its indentation, and the display width of the text before
/// `column`. `column` counts characters from 1, and the width is `None` if it lies outside the
/// code.
pub(crate) fn code_and_columns_before(code: &str, column: u32) -> (String, Option<usize>) {
    let trimmed = code.trim_start();
    let indent = code.chars().count() - trimmed.chars().count();
    let index = (column as usize).checked_sub(1 + indent);
    let caret = index.and_then(|index| trimmed.char_indices().nth(index));
    let before = caret.map(|(at, _)| width(&visible_start(&trimmed[..at])));
    (sanitize::line(trimmed), before)
}

/// Works like [`sanitize::line`], but keeps the end of the text intact, so that the caret lines up.
fn visible_start(start: &str) -> String {
    let shown = sanitize::line(&format!("{start}|"));
    shown.trim_suffix('|').to_owned()
}

#[cfg(test)]
mod tests {
    use super::code_and_columns_before;

    #[track_caller]
    fn check(code: &str, column: u32, expect: Option<usize>) {
        let (shown, before) = code_and_columns_before(code, column);
        assert_eq!(before, expect, "in {shown:?}");
    }

    #[test]
    fn the_caret_stands_under_its_column() {
        check("let a = b;", 9, Some(8));
        check("    exit(0);", 5, Some(0));
        check("\t\tx = exit(0);", 7, Some(4));
        check("f(\"漢字\", exit(0))", 9, Some(10));
    }

    #[test]
    fn a_column_outside_the_code_has_no_caret() {
        check("    exit(0);", 2, None);
        check("exit(0);", 90, None);
        check("exit(0);", 0, None);
    }
}
