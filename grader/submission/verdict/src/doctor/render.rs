//! Formats the doctor's findings for the terminal.

use formats::text::fill;

use super::finding::{Finding, State, is_fit};

/// The width of the output, in columns.
const WIDTH: usize = 80;

/// Formats `findings` as the output of `cargo xtask doctor`.
pub fn render(findings: &[Finding]) -> String {
    let column = findings
        .iter()
        .map(|finding| finding.what.chars().count())
        .max()
        .unwrap_or(0);
    let indent = " ".repeat("missing".len() + column + 4);
    let mut page = String::new();
    for finding in findings {
        let word = match finding.state {
            State::Good => "good",
            State::Weak => "weak",
            State::Missing => "MISSING",
        };
        let said = wrap(&printable(&finding.said), &indent);
        page += &format!("{word:<7}  {:<column$}  {said}\n", finding.what);
        if !finding.remedy.is_empty() {
            let remedy = wrap(&format!("-> {}", finding.remedy), &indent);
            page += &format!("{indent}{remedy}\n");
        }
    }
    page.push_str(conclusion(findings));
    page
}

fn conclusion(findings: &[Finding]) -> &'static str {
    if !is_fit(findings) {
        "\nThis machine cannot grade other people's code: fix what is marked MISSING.\n"
    } else if findings.iter().any(|finding| finding.state == State::Weak) {
        "\nThis machine can grade, with the limitations listed above.\n"
    } else {
        "\nThis machine is ready to grade.\n"
    }
}

/// Replaces the line breaks and control characters in a tool's output with spaces.
pub(super) fn printable(text: &str) -> String {
    let spaced = text.replace(char::is_control, " ");
    spaced.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Wraps `text` at spaces, and indents all but the first line with `indent`. Long words are not
/// broken.
fn wrap(text: &str, indent: &str) -> String {
    fill(text.split(' '), WIDTH - indent.len()).join(&format!("\n{indent}"))
}
