//! The summary table, with one row for each exercise.

use crate::report::page::{Page, Tone, pad_left, pad_right, width, wrap_cells};
use crate::report::sanitize;
use crate::report::words;
use crate::score::Verdict;

/// The width of a row without the exercise's id and title, for the longest result.
const FIXED_COLUMNS_WIDTH: usize = 41;

/// Adds the table, followed by the number of exercises that passed.
pub(super) fn table(page: &mut Page, verdicts: &[Verdict]) {
    let widest = |text: fn(&Verdict) -> &str| {
        let lines = verdicts.iter().map(|verdict| sanitize::line(text(verdict)));
        lines.map(|line| width(&line)).max().unwrap_or(0)
    };
    let id_width = widest(|verdict| &verdict.id).clamp(2, 8);
    let room = page.width().saturating_sub(FIXED_COLUMNS_WIDTH + id_width);
    let title_width = widest(|verdict| &verdict.title).min(room).max(8);
    let head = format!(
        "  {}  {}  points  to pass  result",
        pad_right("", id_width),
        pad_right("exercise", title_width)
    );
    page.line(&page.paint(Tone::Quiet, &head));
    for verdict in verdicts {
        let tone = super::tone_of(verdict);
        let sign = match tone {
            Tone::Good => "✓",
            Tone::Bad => "✗",
            _ => "!",
        };
        let to_pass = pad_left(&verdict.passing_score.to_string(), 7);
        let result = format!("{sign} {}", words::verdict(verdict).to_lowercase());
        let cells = wrap_cells([(&verdict.id, id_width), (&verdict.title, title_width)]);
        let [id, title] = &cells[0];
        page.line(&format!(
            "  {}  {title}  {}  {}  {}",
            page.paint(Tone::Strong, id),
            pad_left(&words::points(verdict), 6),
            page.paint(Tone::Quiet, &to_pass),
            page.paint(tone, &result),
        ));
        for [id, title] in &cells[1..] {
            page.line(&format!("  {}  {title}", page.paint(Tone::Strong, id)));
        }
    }
    page.blank();
    let passed = verdicts.iter().filter(|verdict| verdict.passed).count();
    page.line(&format!("  {passed} of {} passed", verdicts.len()));
}
