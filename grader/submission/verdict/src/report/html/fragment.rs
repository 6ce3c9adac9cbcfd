//! Renders one verdict as an HTML fragment.

use super::findings;
use super::message::{add_message, prose};
use super::picture::picture;
use crate::report::essential;
use crate::report::failures::{self, Reason, ShownFailures};
use crate::report::markup::{add, escaped, text};
use crate::report::sanitize::{self, Limit};
use crate::report::terminal::findings_cover_all_failures;
use crate::report::unfinished;
use crate::report::words::{self, Mark};
use crate::score::{Outcome, Row, TestResult, Verdict};

/// Renders the body of `verdict` without its title, using headings of level `heading` (2 to 6).
///
/// The fragment has no ids, so a page can contain any number of them. It needs [`super::STYLE`].
pub fn fragment(verdict: &Verdict, heading: u8) -> String {
    let mut html = String::from("<div class=\"verdict\">\n");
    add_result(&mut html, verdict);
    finish(html, verdict, heading, words::cap_explanation(verdict))
}

/// Works like [`fragment`], but leaves out the result and the cap, for a page that explains a grade
/// of its own.
pub fn details(verdict: &Verdict, heading: u8) -> String {
    finish(
        String::from("<div class=\"verdict\">\n"),
        verdict,
        heading,
        None,
    )
}

/// Adds everything that follows the result to a fragment's `html`. `cap` explains a cap.
fn finish(mut html: String, verdict: &Verdict, heading: u8, cap: Option<String>) -> String {
    let provenance = words::provenance(verdict).map_or(String::new(), |said| format!(", {said}"));
    add!(
        html,
        "<p class=\"quiet\">{} from <code>{}</code>{}</p>",
        text(&verdict.exercise),
        text(words::origin(verdict)),
        text(&provenance)
    );
    add_unfinished(&mut html, verdict);
    for section in essential::sections(verdict) {
        add!(
            html,
            "<div class=\"rules\"><p>{}</p>\n<ul>",
            section.heading
        );
        for entry in &section.entries {
            let rule = prose(&entry.rule);
            add!(
                html,
                "<li><strong>{rule}</strong> {}</li>",
                prose(&entry.evidence)
            );
        }
        html.push_str("</ul></div>\n");
    }
    for remark in [Some(words::summary(verdict)), cap] {
        add_paragraph(&mut html, &remark.unwrap_or_default());
    }
    let illustrated = findings::add_findings(&mut html, verdict);
    let rows = words::rows_to_show(verdict);
    if !rows.is_empty() {
        add_criteria(&mut html, &rows);
    }
    if let Some(measured) = words::measurements(verdict) {
        add!(html, "<p class=\"lines\">{}</p>", escaped(&measured));
    }
    add_losses(&mut html, verdict, heading.clamp(2, 6), illustrated);
    html.push_str("<footer class=\"quiet\">\n");
    if !verdict.ignored.is_empty() {
        add_paragraph(&mut html, &words::ignored(&verdict.ignored));
    }
    add_paragraph(&mut html, &words::times(verdict));
    html.push_str("</footer>\n</div>\n");
    html
}

/// Adds the result, the points, and a bar with a mark at the passing score.
fn add_result(html: &mut String, verdict: &Verdict) {
    let tone = match (verdict.passed, verdict.outcome.is_our_fault()) {
        (_, true) => "half",
        (true, false) => "good",
        (false, false) => "bad",
    };
    add!(
        html,
        "<p class=\"result {tone}\"><strong>{}</strong> {}</p>",
        words::verdict(verdict),
        words::score(verdict)
    );
    if let (Some(points), Outcome::Graded) = (verdict.points, verdict.outcome) {
        // Screen readers skip the bar, because the text above has the same information.
        add!(
            html,
            "<svg class=\"bar {tone}\" viewBox=\"0 0 100 3\" preserveAspectRatio=\"none\" \
                 aria-hidden=\"true\"><rect class=\"all\" width=\"100\" height=\"3\"/>\
                 <rect width=\"{points}\" height=\"3\"/>\
                 <rect class=\"stroke\" x=\"{}\" width=\"0.4\" height=\"3\"/></svg>",
            verdict.passing_score.min(100)
        );
    }
}

fn add_unfinished(html: &mut String, verdict: &Verdict) {
    let Some(entries) = unfinished::entries(verdict) else {
        return;
    };
    add!(
        html,
        "<div class=\"rules unfinished\"><p><strong>{}</strong></p>\n<ul>",
        unfinished::HEADING
    );
    for entry in entries {
        add!(html, "<li>{}</li>", prose(&entry.text));
    }
    html.push_str("</ul></div>\n");
}

fn add_criteria(html: &mut String, rows: &[&Row]) {
    html.push_str(
        "<div class=\"wide\" tabindex=\"0\"><table>\n<thead><tr><th scope=\"col\">Criterion</th>\
         <th scope=\"col\">Category</th>\
         <th scope=\"col\" class=\"number\">Points</th></tr></thead>\n\
         <tbody>\n",
    );
    for row in rows {
        add!(
            html,
            "<tr><th scope=\"row\">{} {}</th><td>{}</td><td class=\"number\">{} / {}</td></tr>",
            sign(Mark::of(row)),
            text(&row.name),
            text(&row.category),
            row.points,
            row.max
        );
    }
    html.push_str("</tbody>\n</table></div>\n");
}

fn sign(mark: Mark) -> String {
    let tone = match mark {
        Mark::Full => "good",
        Mark::Part => "half",
        Mark::None => "bad",
    };
    // Screen readers skip the sign, because the points next to it have the same information.
    format!(
        "<span class=\"{tone}\" aria-hidden=\"true\">{}</span>",
        mark.sign()
    )
}

/// Explains each criterion that lost points. This is folded away if the findings already cover
/// every failure. The page has the picture of the `illustrated` test further up.
fn add_losses(html: &mut String, verdict: &Verdict, heading: u8, illustrated: Option<&TestResult>) {
    let is_folded = findings_cover_all_failures(verdict);
    if is_folded {
        html.push_str("<details>\n<summary>All failed tests, by criterion</summary>\n");
    }
    let mut shown_failures = ShownFailures::after_findings(verdict);
    let rows = words::rows_to_show(verdict).into_iter();
    for row in rows.filter(|row| Mark::of(row) != Mark::Full) {
        add_heading_of_loss(html, row, heading);
        for reason in shown_failures.reasons(row) {
            match reason {
                Reason::Remark(remark) => add_paragraph(html, &remark),
                Reason::Failed(group, limit) => add_failure(html, &group, limit, illustrated),
            }
        }
        add_paragraph(html, &failures::not_run(row).unwrap_or_default());
    }
    if is_folded {
        html.push_str("</details>\n");
    }
}

fn add_heading_of_loss(html: &mut String, row: &Row, heading: u8) {
    add!(
        html,
        "<h{heading}>{} {}: {} of {} points</h{heading}>",
        sign(Mark::of(row)),
        text(&row.name),
        row.points,
        row.max
    );
    let rule = words::other_rule(row).unwrap_or_else(|| {
        format!(
            "Handout, <q>{}</q>: {}",
            prose(&row.passage),
            prose(&row.expect)
        )
    });
    add!(html, "<p>{}. {rule}</p>", words::passed_tests(row));
}

/// Adds the names of tests that failed in the same way, followed by their failure.
fn add_failure(
    html: &mut String,
    group: &[&TestResult],
    limit: Limit,
    illustrated: Option<&TestResult>,
) {
    let first = group[0];
    html.push_str("<div class=\"failure\">\n<ul>\n");
    for test in group {
        add!(html, "<li>{}</li>", text(&words::failed(test)));
    }
    html.push_str("</ul>\n");
    add_paragraph(html, words::remark(first).unwrap_or_default());
    add_message(
        html,
        &sanitize::lines_keeping_rule(&first.message_without_picture(), limit),
    );
    if limit == Limit::MESSAGE
        && illustrated != Some(first)
        && let Some(run) = &first.picture
    {
        picture(html, run);
    }
    if let Some(place) = &first.place {
        let place = text(&place.to_string());
        add!(html, "<p>at <code>{place}</code></p>");
    }
    let output = first.printed();
    if !output.trim().is_empty() {
        add_paragraph(html, "It printed:");
        add_preformatted(html, &sanitize::last_lines(output));
    }
    html.push_str("</div>\n");
}

/// Adds `lines` as preformatted text, unless there are none.
fn add_preformatted(html: &mut String, lines: &[String]) {
    if !lines.is_empty() {
        add!(html, "<pre>{}</pre>", escaped(&lines.join("\n")));
    }
}

/// Adds a paragraph, unless `raw` is blank.
fn add_paragraph(html: &mut String, raw: &str) {
    if !raw.trim().is_empty() {
        add!(html, "<p>{}</p>", prose(raw));
    }
}
