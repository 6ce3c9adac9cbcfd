//! Renders findings as HTML, each with its line of code.

use crate::report::markup::{add, escaped, text};
use crate::report::sanitize::{self, Limit};
use crate::report::terminal::{MAX_FINDINGS, code_and_columns_before};
use crate::report::words;
use crate::score::{Finding, Place};

/// Adds `findings` to the page, up to the same limit as in the other reports.
pub(super) fn add_findings(html: &mut String, findings: &[Finding]) {
    for finding in findings.iter().take(MAX_FINDINGS) {
        add_finding(html, finding);
    }
    if let Some(more @ 1..) = findings.len().checked_sub(MAX_FINDINGS) {
        add!(html, "<p>{}</p>", text(&words::more_findings(more)));
    }
}

fn add_finding(html: &mut String, finding: &Finding) {
    add!(
        html,
        "<div class=\"failure\">\n<p><strong>{}</strong></p>",
        text(&finding.subject)
    );
    let message = sanitize::lines(&finding.message, Limit::MESSAGE).join("\n");
    add!(html, "<p class=\"lines\">{}</p>", with_code(&message));
    if let Some(place) = &finding.place {
        let at = text(&place.to_string());
        add!(html, "<p>at <code>{at}</code></p>");
        add_excerpt(html, place, finding.source_line.as_deref());
    }
    if let Some(remedy) = &finding.remedy {
        let remedy = sanitize::lines(remedy, Limit::MESSAGE).join("\n");
        add!(html, "<p class=\"lines\">→ {}</p>", with_code(&remedy));
    }
    html.push_str("</div>\n");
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

/// Escapes sanitized `text`, and turns spans in backticks into `<code>` elements.
fn with_code(text: &str) -> String {
    let mut html = String::new();
    let mut rest = text;
    while let Some((before, code, after)) = code_span(rest) {
        html += &format!("{}<code>{}</code>", escaped(before), escaped(code));
        rest = after;
    }
    html + &escaped(rest)
}

/// Splits `text` into the parts before, inside and after its first code span.
fn code_span(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once('`')?;
    let (code, after) = rest.split_once('`')?;
    (!code.is_empty() && !code.contains('\n')).then_some((before, code, after))
}

#[cfg(test)]
mod tests {
    use super::with_code;

    #[test]
    fn what_stands_between_backticks_is_code_and_nothing_else_is() {
        assert_eq!(
            with_code("`a<b>` is not `c`"),
            "<code>a&lt;b&gt;</code> is not <code>c</code>"
        );
        assert_eq!(with_code("one ` alone"), "one ` alone");
        assert_eq!(with_code("``"), "``");
        assert_eq!(with_code("`two\nlines`"), "`two\nlines`");
    }
}
