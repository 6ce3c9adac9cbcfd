//! The report as Markdown, for a pull request or a learning platform.
//!
//! Text that a submission can influence goes into code blocks and code spans, where it cannot
//! become markup, a link or a mention. All other text is escaped.

use super::essential;
use super::failures::{self, Reason, ShownFailures};
use super::markup::code_span;
use super::sanitize::{self, Limit};
use super::terminal;
use super::unfinished;
use super::words::{self, Mark};
use crate::score::{Row, TestResult, Verdict};

/// Renders every verdict. If there are several, an overview table comes first.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    within(verdicts, usize::MAX)
}

/// Renders as many whole blocks of the report as fit into `bytes`, followed by a note if any are
/// missing. Returns an empty string if even the note does not fit.
pub(super) fn within(verdicts: &[Verdict], bytes: usize) -> String {
    const CUT: &str = "**The report is too long to fit here, so the rest is left out.**\n";
    let blocks = blocks(verdicts);
    let full = blocks.join("\n\n") + "\n";
    if full.len() <= bytes {
        return full;
    }
    let Some(room) = bytes.checked_sub(CUT.len()) else {
        return String::new();
    };
    let mut text = String::new();
    for block in blocks {
        if text.len() + block.len() + 2 > room {
            break;
        }
        text += &block;
        text += "\n\n";
    }
    text + CUT
}

fn blocks(verdicts: &[Verdict]) -> Vec<String> {
    let mut blocks = Vec::new();
    if verdicts.len() != 1 {
        blocks.push(overview(verdicts));
    }
    for verdict in verdicts {
        add_verdict(&mut blocks, verdict);
    }
    blocks
}

fn overview(verdicts: &[Verdict]) -> String {
    let mut lines = vec![
        "| Id | Exercise | Points | To pass | Result |".to_owned(),
        "|---|---|---:|---:|---|".to_owned(),
    ];
    lines.extend(verdicts.iter().map(|verdict| {
        format!(
            "| {} | {} | {} | {} | {} |",
            prose(&verdict.id),
            prose(&verdict.title),
            words::points(verdict),
            verdict.passing_score,
            words::verdict(verdict).to_lowercase()
        )
    }));
    lines.join("\n")
}

fn add_verdict(blocks: &mut Vec<String>, verdict: &Verdict) {
    blocks.push(format!(
        "## {} {}",
        prose(&verdict.id),
        prose(&verdict.title)
    ));
    blocks.push(origin(verdict));
    let word = words::verdict(verdict);
    let line = format!(
        "**{word}**: {}. {}",
        words::score(verdict),
        summary(verdict)
    );
    blocks.push(line.trim_end().to_owned());
    add_details(blocks, verdict, words::cap_explanation(verdict));
}

/// Renders a report without its title, result and cap, for a text that explains a grade of its own.
pub fn markdown_details(verdict: &Verdict) -> String {
    let mut blocks = vec![origin(verdict), summary(verdict)];
    blocks.retain(|block| !block.is_empty());
    add_details(&mut blocks, verdict, None);
    blocks.join("\n\n")
}

fn origin(verdict: &Verdict) -> String {
    let provenance = words::provenance(verdict).map_or(String::new(), |said| format!(", {said}"));
    format!(
        "{} from {}{}",
        prose(&verdict.exercise),
        code(words::origin(verdict)),
        prose(&provenance)
    )
}

fn summary(verdict: &Verdict) -> String {
    escaped(&sanitize::long_line(&words::summary(verdict)))
}

/// Adds everything that follows the result. `cap` explains a cap.
fn add_details(blocks: &mut Vec<String>, verdict: &Verdict, cap: Option<String>) {
    if let Some(entries) = unfinished::entries(verdict) {
        let mut text = format!("{}\n", unfinished::HEADING);
        for entry in entries {
            text += &format!("\n- {} {}", entry.sign, prose_with_code(&entry.text));
        }
        blocks.push(text);
    }
    for section in essential::sections(verdict) {
        let mut text = format!("{}\n", section.heading);
        for entry in &section.entries {
            let rule = prose_with_code(&entry.rule);
            text += &format!("\n- ✗ **{rule}** {}", prose_with_code(&entry.evidence));
        }
        blocks.push(text);
    }
    blocks.extend(cap);
    if !verdict.shown_findings().is_empty() {
        blocks.push(fenced(&terminal::listing(&verdict.shown_findings()), ""));
    }
    let rows = words::rows_to_show(verdict);
    if !rows.is_empty() {
        blocks.push(criteria(&rows));
    }
    if let Some(measured) = words::measurements(verdict) {
        blocks.push(fenced(&measured, ""));
    }
    let mut shown_failures = ShownFailures::after_findings(verdict);
    for row in rows.into_iter().filter(|row| Mark::of(row) != Mark::Full) {
        add_loss(blocks, row, &mut shown_failures);
    }
    if !verdict.ignored.is_empty() {
        blocks.push(prose(&words::ignored(&verdict.ignored)));
    }
    blocks.push(format!("<sub>{}</sub>", prose(&words::times(verdict))));
}

fn criteria(rows: &[&Row]) -> String {
    let mut lines = vec![
        "| Result | Criterion | Category | Points |".to_owned(),
        "|---|---|---|---:|".to_owned(),
    ];
    lines.extend(rows.iter().map(|row| {
        format!(
            "| {} | {} | {} | {} / {} |",
            Mark::of(row).sign(),
            prose(&row.name),
            prose(&row.category),
            row.points,
            row.max
        )
    }));
    lines.join("\n")
}

fn add_loss<'a>(blocks: &mut Vec<String>, row: &'a Row, shown_failures: &mut ShownFailures<'a>) {
    blocks.push(format!(
        "### {}: {} of {} points",
        prose(&row.name),
        row.points,
        row.max
    ));
    blocks.push(words::other_rule(row).unwrap_or_else(|| {
        format!(
            "Handout, \"{}\": {}",
            prose(&row.passage),
            prose_with_code(&row.expect)
        )
    }));
    for reason in shown_failures.reasons(row) {
        match reason {
            Reason::Remark(remark) => blocks.push(prose_with_code(&remark)),
            Reason::Failed(group, limit) => add_failure(blocks, &group, limit),
        }
    }
    blocks.extend(failures::not_run(row));
}

/// Adds a list of tests that failed in the same way, followed by their failure.
fn add_failure(blocks: &mut Vec<String>, group: &[&TestResult], limit: Limit) {
    let first = group[0];
    let mut items: Vec<String> = group
        .iter()
        .map(|test| format!("- ✗ **{}** (failed)", prose(&words::sentence(&test.name))))
        .collect();
    let mut remarks = Vec::new();
    if let Some(remark) = words::remark(first) {
        remarks.push(remark.to_owned());
    }
    if let Some(place) = &first.place {
        remarks.push(format!("at {}", code(&place.to_string())));
    }
    if !remarks.is_empty()
        && let Some(last) = items.last_mut()
    {
        last.push_str(&format!(": {}", remarks.join(", ")));
    }
    blocks.push(items.join("\n"));
    let message = failures::message(first, limit);
    if !message.is_empty() {
        blocks.push(fenced(&message.join("\n"), "  "));
    }
    let output = first.printed();
    if !output.trim().is_empty() {
        blocks.push("  It printed:".to_owned());
        blocks.push(fenced(&sanitize::last_lines(output).join("\n"), "  "));
    }
}

/// Escapes `raw` as a single line of plain text, so that it cannot become markup, a link or a
/// mention.
fn prose(raw: &str) -> String {
    escaped(&sanitize::line(raw))
}

/// Works like [`prose`], but keeps the spans in backticks as code.
fn prose_with_code(raw: &str) -> String {
    markdown_text(&sanitize::long_line(raw))
}

/// Escapes a sanitized `line`, so that only its spans in backticks are read as Markdown.
pub fn markdown_text(line: &str) -> String {
    // Two adjacent spans would run together, and an escaped `@` is a span too.
    if line.contains('@') || line.contains("``") {
        return escaped(line);
    }
    let mut text = String::new();
    let mut rest = line;
    while let Some((before, code, after)) = code_span(rest) {
        text += &format!("{}`{code}`", escaped(before));
        rest = after;
    }
    text + &escaped(rest)
}

fn escaped(sanitized: &str) -> String {
    let mut text = String::new();
    for character in sanitized.chars() {
        match character {
            '&' => text.push_str("&amp;"),
            '<' => text.push_str("&lt;"),
            '>' => text.push_str("&gt;"),
            // With only a backslash, it could still be read as part of a later code span.
            '`' => text.push_str("&#96;"),
            // Mentions are detected after rendering, so a backslash would not prevent one.
            '@' => text.push_str("`@`"),
            '\\' | '*' | '_' | '[' | ']' | '|' | '~' | '#' | '$' | '{' | '}' | '!' => {
                text.push('\\');
                text.push(character);
            }
            _ => text.push(character),
        }
    }
    text.replace("://", ":\\//").replace("www.", "www\\.")
}

/// Formats `raw` as a code span that is also safe inside a table.
fn code(raw: &str) -> String {
    let text = sanitize::line(raw).replace('|', "\\|");
    let ticks = "`".repeat(longest_backtick_run(&text) + 1);
    format!("{ticks} {text} {ticks}")
}

/// Formats sanitized `text` as a code block, with a fence that none of its lines can close.
fn fenced(text: &str, indent: &str) -> String {
    let fence = "`".repeat(longest_backtick_run(text).max(2) + 1);
    let mut block = format!("{indent}{fence}text\n");
    for line in text.lines() {
        block = block + format!("{indent}{line}").trim_end() + "\n";
    }
    block + indent + &fence
}

fn longest_backtick_run(text: &str) -> usize {
    text.split(|character| character != '`')
        .map(str::len)
        .max()
        .unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::{code, fenced, prose, prose_with_code};

    #[track_caller]
    fn check(raw: &str, expect: &str) {
        assert_eq!(prose(raw), expect);
    }

    #[test]
    fn text_is_no_markup() {
        check(
            "a *b* _c_ [d](e) |f|",
            "a \\*b\\* \\_c\\_ \\[d\\](e) \\|f\\|",
        );
        check("<script>&amp;", "&lt;script&gt;&amp;amp;");
        check("thanks @teacher", "thanks `@`teacher");
        check("see https://x.example", "see https:\\//x.example");
        check(
            "a plain sentence: 2 of 3 (so far).",
            "a plain sentence: 2 of 3 (so far).",
        );
    }

    #[test]
    fn only_whole_spans_stay_code() {
        assert_eq!(
            prose_with_code("the `todo!()` `!"),
            "the `todo!()` &#96;\\!"
        );
        assert_eq!(prose_with_code("@`<b>`"), "`@`&#96;&lt;b&gt;&#96;");
    }

    #[test]
    fn code_spans_hold_any_text() {
        assert_eq!(code("src/lib.rs:1:2"), "` src/lib.rs:1:2 `");
        assert_eq!(code("a`b``c|d"), "``` a`b``c\\|d ```");
    }

    #[test]
    fn no_line_ends_a_code_block() {
        assert_eq!(
            fenced("a\n````\n<b>", "  "),
            "  `````text\n  a\n  ````\n  <b>\n  `````"
        );
    }
}
