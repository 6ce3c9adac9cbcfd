//! The table of criteria, with the reasons for lost points.

use crate::report::failures::{self, Reason, ShownFailures};
use crate::report::page::{Page, Tone, pad_left, width, wrap_cells};
use crate::report::sanitize::{self, Limit};
use crate::report::words::{self, Mark};
use crate::score::{Row, TestResult};

/// The maximum width of the name column.
const MAX_NAME_WIDTH: usize = 40;
/// The maximum width of the category column.
const MAX_CATEGORY_WIDTH: usize = 20;

/// The widths of the columns.
struct Columns {
    name: usize,
    category: usize,
    points: usize,
}

/// Adds a row for each criterion, followed by the reasons if it lost points.
pub(super) fn table<'a>(page: &mut Page, rows: &[&'a Row], mut shown_failures: ShownFailures<'a>) {
    let columns = Columns::measure(rows, page.width());
    let mut after_details = false;
    for row in rows {
        if after_details {
            page.blank();
        }
        add_row(page, row, &columns);
        after_details = Mark::of(row) != Mark::Full;
        if after_details {
            add_loss(page, row, &mut shown_failures);
        }
    }
}

/// Adds a row for each criterion that lost points, and a single row for all the others.
pub(super) fn losses(page: &mut Page, rows: &[Row]) {
    let lost: Vec<_> = rows
        .iter()
        .filter(|row| Mark::of(row) != Mark::Full)
        .collect();
    let columns = Columns::measure(&lost, page.width());
    for row in &lost {
        add_row(page, row, &columns);
    }
    let others = match rows.len() - lost.len() {
        0 => return,
        1 => "the other criterion".to_owned(),
        count => format!("the {count} other criteria"),
    };
    page.line(&format!(
        "  {} {others}",
        page.paint(Tone::Good, Mark::Full.sign())
    ));
}

impl Columns {
    fn measure(rows: &[&Row], page_width: usize) -> Self {
        let widest =
            |text: fn(&Row) -> String| rows.iter().map(|row| width(&text(row))).max().unwrap_or(0);
        let points = widest(score);
        let category = widest(|row| sanitize::line(&row.category)).min(MAX_CATEGORY_WIDTH);
        let room = page_width.saturating_sub(category + points + 10);
        let name = widest(|row| sanitize::line(&row.name))
            .min(MAX_NAME_WIDTH)
            .min(room);
        Self {
            name,
            category,
            points,
        }
    }
}

fn score(row: &Row) -> String {
    format!("{} / {:>2}", row.points, row.max)
}

fn add_row(page: &mut Page, row: &Row, columns: &Columns) {
    let mark = Mark::of(row);
    let tone = match mark {
        Mark::Full => Tone::Good,
        Mark::Part => Tone::Half,
        Mark::None => Tone::Bad,
    };
    let cells = wrap_cells([(&row.name, columns.name), (&row.category, columns.category)]);
    let [name, category] = &cells[0];
    let line = format!(
        "  {} {}  {}  {}",
        page.paint(tone, mark.sign()),
        page.paint(Tone::Strong, name),
        page.paint(Tone::Quiet, category),
        page.paint(tone, &pad_left(&score(row), columns.points)),
    );
    let remark = words::passed_tests(row);
    if mark == Mark::Full || width(&line) + 3 + remark.len() > page.width() {
        page.line(&line);
    } else {
        page.line(&format!("{line}   {}", page.paint(Tone::Quiet, &remark)));
    }
    for [name, category] in &cells[1..] {
        let name = page.paint(Tone::Strong, name);
        let category = page.paint(Tone::Quiet, category.trim_end());
        page.line(&format!("    {name}  {category}"));
    }
}

fn add_loss<'a>(page: &mut Page, row: &'a Row, shown_failures: &mut ShownFailures<'a>) {
    let bar = page.paint(Tone::Quiet, "    │");
    let edge = format!("{bar} ");
    for (at, reason) in shown_failures.reasons(row).into_iter().enumerate() {
        if at > 0 {
            page.line(&bar);
        }
        match reason {
            Reason::Remark(remark) => page.paragraph(&edge, &edge, Tone::Plain, &remark),
            Reason::Failed(group, _) => add_failure(page, &edge, &group),
        }
    }
    if let Some(remark) = failures::not_run(row) {
        page.paragraph(&edge, &edge, Tone::Quiet, &remark);
    }
    if !failures::is_rule_relevant(row) {
        return;
    }
    let corner = page.paint(Tone::Quiet, "    └ ");
    page.paragraph(&corner, "      ", Tone::Plain, &words::passage(row));
}

/// Adds the names of tests that failed in the same way, followed by their whole message.
fn add_failure(page: &mut Page, edge: &str, group: &[&TestResult]) {
    let inner = format!("{edge}  ");
    let first = group[0];
    for test in group {
        let sign = page.paint(Tone::Bad, "✗");
        page.paragraph(
            &format!("{edge}{sign} "),
            &inner,
            Tone::Strong,
            &words::failed(test),
        );
    }
    if let Some(remark) = words::remark(first) {
        page.paragraph(&inner, &inner, Tone::Bad, remark);
    }
    let message = failures::message(first, Limit::WHOLE);
    page.sanitized_lines(&inner, &inner, Tone::Plain, &message);
    if let Some(place) = &first.place {
        let place = sanitize::line(&place.to_string());
        page.paragraph(&format!("{inner}at "), &inner, Tone::Place, &place);
    }
    let output = first.printed();
    if !output.trim().is_empty() {
        page.paragraph(&inner, &inner, Tone::Quiet, "it printed:");
        let quoted = sanitize::lines(output, Limit::WHOLE).join("\n");
        let indent = format!("{inner}  ");
        page.paragraph(&indent, &indent, Tone::Quiet, &quoted);
    }
}
