//! The terminal report.

use super::essential;
use super::failures::{self, ShownFailures};
use super::format::Style;
use super::page::{Page, Tone};
use super::sanitize;
use super::unfinished;
use super::words;
use crate::score::{FailureKind, Finding, FindingKind, Outcome, Verdict};

mod criteria;
mod findings;
mod summary;

pub(super) use findings::{MAX_FINDINGS, code_and_columns_before, listing};

/// The width of the bar that shows the points, in columns.
const BAR_WIDTH: usize = 50;

/// A brief report includes a related failure only if it then has at most this many lines. A
/// workspace prints up to seven more.
const MAX_BRIEF_LINES: usize = 60;
/// The maximum number of essential rules that a brief report lists.
const MAX_BRIEF_RULES: usize = 3;

/// Which of a verdict's failures are shown in full.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    All,
    Simplest,
    SimplestAndRelated,
}

/// Renders the verdicts. If there are several, only those that lost points are shown in detail,
/// followed by a summary table of all of them.
pub(super) fn render(verdicts: &[Verdict], style: &Style, is_brief: bool) -> String {
    let alone = verdicts.len() == 1;
    let mut text = String::new();
    for verdict in verdicts
        .iter()
        .filter(|verdict| alone || !verdict.is_full())
    {
        text += &if is_brief && findings_cover_all_failures(verdict) {
            render_brief(verdict, style)
        } else {
            render_verdict(verdict, style, Shown::All)
        };
        if !alone {
            text.push('\n');
        }
    }
    if !alone {
        let mut page = Page::new(style);
        summary::table(&mut page, verdicts);
        text += &page.finish();
    }
    text
}

fn render_brief(verdict: &Verdict, style: &Style) -> String {
    let with_related = render_verdict(verdict, style, Shown::SimplestAndRelated);
    if with_related.lines().count() <= MAX_BRIEF_LINES {
        return with_related;
    }
    render_verdict(verdict, style, Shown::Simplest)
}

pub(super) fn render_details(verdict: &Verdict, style: &Style) -> String {
    let mut page = Page::new(style);
    add_unfinished(&mut page, verdict);
    add_essential_rules(&mut page, verdict, Shown::All);
    add_all_failures(&mut page, verdict);
    page.paragraph("  ", "  ", Tone::Plain, &words::summary(verdict));
    page.finish()
}

fn render_verdict(verdict: &Verdict, style: &Style, shown: Shown) -> String {
    let mut page = Page::new(style);
    add_heading(&mut page, verdict);
    add_unfinished(&mut page, verdict);
    add_essential_rules(&mut page, verdict, shown);
    if shown == Shown::All {
        add_all_failures(&mut page, verdict);
    } else {
        add_simplest_failure(&mut page, verdict, shown);
    }
    if let Some(measured) = words::measurements(verdict) {
        page.paragraph("  ", "  ", Tone::Plain, &measured);
        page.blank();
    }
    add_conclusion(&mut page, verdict);
    page.finish()
}

fn add_all_failures(page: &mut Page, verdict: &Verdict) {
    findings::add_findings(page, &verdict.shown_findings());
    let rows = words::rows_to_show(verdict);
    if !rows.is_empty() {
        criteria::table(page, &rows, ShownFailures::after_findings(verdict));
        page.blank();
    }
}

/// Returns whether the findings cover every kind of failure. A test whose process ended in an
/// unusual way has no finding, and appears only in the full table.
pub(super) fn findings_cover_all_failures(verdict: &Verdict) -> bool {
    let mut tests = verdict.graded_tests();
    verdict
        .findings
        .first()
        .is_some_and(Finding::is_about_failed_tests)
        && tests.all(|test| test.failure_kind() != Some(FailureKind::Other))
}

/// Adds the first finding with its picture and its rule from the handout, followed by a short entry
/// for each other failure.
fn add_simplest_failure(page: &mut Page, verdict: &Verdict, shown: Shown) {
    let mut others = verdict.shown_findings();
    let mut first = others.remove(0);
    let groups = verdict.failure_groups();
    if let Some((group, further)) = groups.split_first() {
        if let Some(run) = &group.example.picture {
            first.message += &format!("\n{}", run.text());
        }
        let mut rows = verdict.criteria.iter();
        if let Some(row) = rows.find(|row| row.tests.contains(group.example))
            && failures::is_rule_relevant(row)
        {
            first.message += &format!("\n{}", words::passage(row));
        }
        // The findings start with one for each group, in the same order.
        let related = group
            .related_among(further)
            .filter(|index| *index < others.len());
        if shown == Shown::SimplestAndRelated
            && let Some(index) = related
        {
            let related = others.remove(index).message;
            first.message +=
                &format!("\nThe following wrong value may have the same cause. {related}");
        }
    }
    findings::add_finding(page, &first);
    page.blank();
    let (whole, in_lines): (Vec<_>, Vec<_>) = others
        .into_iter()
        .partition(|finding| finding.kind == FindingKind::Other);
    // The student needs to see only the next step of the lesson.
    let next_step = verdict.next_step();
    let is_for_later = |finding: &Finding| {
        let mut later = groups
            .iter()
            .filter(|group| group.record.step.as_ref() > next_step);
        later.any(|group| finding.shows(&group.example.name))
    };
    for finding in in_lines.iter().filter(|finding| !is_for_later(finding)) {
        findings::add_headline(page, finding);
    }
    let remark = if in_lines.iter().any(is_for_later) {
        "`--verbose` shows every failure in full, including those of later steps."
    } else {
        "`--verbose` shows every failure in full."
    };
    page.paragraph("  ", "  ", Tone::Quiet, remark);
    page.blank();
    findings::add_findings(page, &whole);
    criteria::losses(page, &verdict.criteria);
    page.blank();
}

fn add_heading(page: &mut Page, verdict: &Verdict) {
    let id = super::page::fit(&sanitize::line(&verdict.id), 12);
    let indent = " ".repeat(super::page::width(&id) + 2);
    let id = format!("{}  ", page.paint(Tone::Strong, &id));
    page.paragraph(&id, &indent, Tone::Strong, &sanitize::line(&verdict.title));
    let from = format!("{} from {}", verdict.exercise, words::origin(verdict));
    page.paragraph(&indent, &indent, Tone::Quiet, &sanitize::line(&from));
    if let Some(provenance) = words::provenance(verdict) {
        page.paragraph(&indent, &indent, Tone::Quiet, &sanitize::line(&provenance));
    }
    page.line(&page.paint(Tone::Quiet, &"─".repeat(page.width())));
    page.blank();
}

fn add_unfinished(page: &mut Page, verdict: &Verdict) {
    let Some(entries) = unfinished::entries(verdict) else {
        return;
    };
    page.paragraph("  ", "  ", Tone::Strong, unfinished::HEADING);
    for entry in entries {
        let sign = page.paint(Tone::Good, &format!("  {} ", entry.sign));
        page.paragraph(&sign, "    ", Tone::Plain, &entry.text);
    }
    page.blank();
}

/// Lists the essential rules that are not met. They precede the findings because they matter most.
fn add_essential_rules(page: &mut Page, verdict: &Verdict, shown: Shown) {
    let sections = essential::sections(verdict);
    let count: usize = sections.iter().map(|it| it.entries.len()).sum();
    let listed = if shown == Shown::All {
        count
    } else {
        count.min(MAX_BRIEF_RULES)
    };
    let mut room = listed;
    for section in sections {
        if room > 0 {
            page.line(&page.paint(Tone::Bad, &format!("  {}", section.heading)));
        }
        for entry in section.entries.iter().take(room) {
            let sign = page.paint(Tone::Bad, "  ✗ ");
            page.paragraph(
                &sign,
                "    ",
                Tone::Strong,
                &sanitize::long_line(&entry.rule),
            );
            page.paragraph(
                "    ",
                "    ",
                Tone::Plain,
                &sanitize::long_line(&entry.evidence),
            );
            room -= 1;
        }
    }
    if count > listed {
        page.line(&format!("  `--verbose` lists {} more.", count - listed));
    }
    if count > 0 {
        page.blank();
    }
}

fn add_conclusion(page: &mut Page, verdict: &Verdict) {
    let tone = tone_of(verdict);
    let word = page.paint(tone, words::verdict(verdict));
    page.line(&format!("  {word}  {}", words::score(verdict)));
    if let (Some(points), Outcome::Graded) = (verdict.points, verdict.outcome) {
        add_bar(page, tone, f64::from(points), verdict.passing_score);
    }
    page.paragraph("  ", "  ", Tone::Plain, &words::summary(verdict));
    if let Some(why) = words::cap_explanation(verdict) {
        page.paragraph("  ", "  ", Tone::Plain, &why);
    }
    if !verdict.ignored.is_empty() {
        page.paragraph("  ", "  ", Tone::Quiet, &words::ignored(&verdict.ignored));
    }
    page.paragraph("  ", "  ", Tone::Quiet, &words::times(verdict));
}

fn tone_of(verdict: &Verdict) -> Tone {
    match verdict.outcome {
        Outcome::GraderFault | Outcome::OtherVersion => Tone::Half,
        _ if verdict.passed => Tone::Good,
        _ => Tone::Bad,
    }
}

/// Draws a bar for 100 points, with the earned part in bold and a mark at the passing score.
fn add_bar(page: &mut Page, tone: Tone, points: f64, passing_score: u32) {
    let cells = |points: f64| ((points / 100.0 * BAR_WIDTH as f64) as usize).min(BAR_WIDTH);
    let earned = cells(points);
    let passing = cells(f64::from(passing_score)).min(BAR_WIDTH - 1);
    let mut line = String::from("  ");
    for (from, to) in [(0, passing), (passing + 1, BAR_WIDTH)] {
        let heavy = earned.clamp(from, to) - from;
        line += &page.paint(tone, &"━".repeat(heavy));
        line += &page.paint(Tone::Quiet, &"╌".repeat(to - from - heavy));
        if to == passing {
            line += &page.paint(Tone::Strong, "┃");
        }
    }
    page.line(&line);
}
