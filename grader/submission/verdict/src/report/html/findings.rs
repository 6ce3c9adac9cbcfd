//! Renders findings as HTML, each with its line of code.

use super::message::{add_message, prose, with_code};
use super::picture::picture;
use crate::report::failures::is_rule_relevant;
use crate::report::markup::{add, escaped, text};
use crate::report::sanitize::{self, Limit};
use crate::report::terminal::{MAX_FINDINGS, code_and_columns_before};
use crate::report::words;
use crate::score::{Finding, Place, TestResult, Verdict};

/// Adds the findings, with the likely mistake first. As in the terminal, only the simplest failure
/// is shown in full. Returns its test, whose picture the page then has.
pub(super) fn add_findings<'a>(html: &mut String, verdict: &'a Verdict) -> Option<&'a TestResult> {
    let mut findings = verdict.shown_findings();
    findings.sort_by_key(|finding| finding.mistake.is_none());
    let simplest = findings.iter().position(Finding::is_about_failed_tests);

    let mut illustrated = None;
    for (index, finding) in findings.iter().take(MAX_FINDINGS).enumerate() {
        let subject = prose(&finding.subject);
        if let Some(tests) = finding.failed_tests()
            && Some(index) != simplest
        {
            let tests = text(tests);
            add!(html, "<details class=\"failure\">");
            add!(
                html,
                "<summary><strong>{subject}.</strong> {tests}</summary>"
            );
            let (_, details) = finding.message.split_once('\n').unwrap_or_default();
            add_body(html, finding, details);
            html.push_str("</details>\n");
            continue;
        }

        let class = finding
            .mistake
            .as_ref()
            .map_or("failure", |_| "failure likely");
        add!(
            html,
            "<div class=\"{class}\">\n<p><strong>{subject}</strong></p>"
        );
        add_body(html, finding, &finding.message);
        if Some(index) == simplest {
            illustrated = add_run_and_rule(html, verdict, finding);
        }
        html.push_str("</div>\n");
    }
    if let Some(more @ 1..) = findings.len().checked_sub(MAX_FINDINGS) {
        add!(html, "<p>{}</p>", text(&words::more_findings(more)));
    }
    illustrated
}

/// Adds the picture and the handout's rule for the test that `finding` shows, and returns the test.
fn add_run_and_rule<'a>(
    html: &mut String,
    verdict: &'a Verdict,
    finding: &Finding,
) -> Option<&'a TestResult> {
    let (row, test) = verdict.graded_criteria().find_map(|row| {
        let mut failed = row.tests.iter().filter(|test| !test.passed());
        Some((row, failed.find(|test| finding.shows(&test.name))?))
    })?;
    if let Some(run) = &test.picture {
        picture(html, run);
    }
    if is_rule_relevant(row) {
        add!(html, "<p>{}</p>", with_code(&words::passage(row)));
    }
    Some(test)
}

fn add_body(html: &mut String, finding: &Finding, message: &str) {
    add_message(html, &sanitize::lines(message, Limit::MESSAGE));
    if let Some(place) = &finding.place {
        let at = text(&place.to_string());
        add!(html, "<p>at <code>{at}</code></p>");
        add_excerpt(html, place, finding.source_line.as_deref());
    }
    if let Some(remedy) = &finding.remedy {
        let remedy = sanitize::lines(remedy, Limit::MESSAGE).join("\n");
        add!(html, "<p class=\"lines\">→ {}</p>", with_code(&remedy));
    }
}

/// Adds the line of code, with a caret under the column of `place`.
fn add_excerpt(html: &mut String, place: &Place, code: Option<&str>) {
    let Some(code) = code.filter(|code| !code.trim().is_empty()) else {
        return;
    };
    let (code, before) = code_and_columns_before(code, place.column);
    let caret = before.map_or(String::new(), |before| {
        format!("\n{}<b>^</b>", " ".repeat(before))
    });
    add!(
        html,
        "<pre class=\"code\" tabindex=\"0\">{}{caret}</pre>",
        escaped(&code)
    );
}
