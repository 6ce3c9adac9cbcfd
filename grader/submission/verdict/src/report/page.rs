//! Lays out terminal text in lines of a given width, with or without colour.

use anstyle::{AnsiColor, Style as Colours};
use formats::text::fill;
use unicode_width::UnicodeWidthStr;

use super::format::Style;
use super::sanitize::{self, Limit};

/// The minimum page width. A narrower terminal wraps the lines itself.
const MIN_WIDTH: usize = 60;
/// The maximum page width, since longer lines are hard to read.
const MAX_WIDTH: usize = 100;
const MAX_LABEL_LEN: usize = "expected:".len();

/// The role of a piece of text, which determines its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Strong,
    Quiet,
    Good,
    Half,
    Bad,
    Place,
}

impl Tone {
    fn colours(self) -> Colours {
        let coloured = |colour: AnsiColor| Colours::new().fg_color(Some(colour.into()));
        match self {
            Self::Plain => Colours::new(),
            Self::Strong => Colours::new().bold(),
            Self::Quiet => Colours::new().dimmed(),
            Self::Good => coloured(AnsiColor::Green),
            Self::Half => coloured(AnsiColor::Yellow),
            Self::Bad => coloured(AnsiColor::Red),
            Self::Place => coloured(AnsiColor::Cyan),
        }
    }
}

/// A buffer in which a terminal report is laid out.
pub(super) struct Page {
    text: String,
    colour: bool,
    width: usize,
}

impl Page {
    pub(super) fn new(style: &Style) -> Self {
        Self {
            text: String::new(),
            colour: style.colour,
            width: style.width.clamp(MIN_WIDTH, MAX_WIDTH),
        }
    }

    pub(super) fn width(&self) -> usize {
        self.width
    }

    /// Returns `text` in the colour of `tone`, or unchanged if colour is off.
    pub(super) fn paint(&self, tone: Tone, text: &str) -> String {
        if !self.colour || tone == Tone::Plain || text.is_empty() {
            return text.to_owned();
        }
        let colours = tone.colours();
        format!("{colours}{text}{colours:#}")
    }

    /// Adds one line as it is, without wrapping it.
    pub(super) fn line(&mut self, line: &str) {
        self.text.push_str(line.trim_end());
        self.text.push('\n');
    }

    pub(super) fn blank(&mut self) {
        self.text.push('\n');
    }

    /// Sanitizes `text`, wraps it and adds it. The first line is prefixed with `first`, and the
    /// others with `rest`. The prefixes are used as they are, and may contain colour.
    pub(super) fn paragraph(&mut self, first: &str, rest: &str, tone: Tone, text: &str) {
        let lines = sanitize::lines_keeping_rule(text, Limit::MESSAGE);
        self.sanitized_lines(first, rest, tone, &lines);
    }

    /// Works like [`Self::paragraph`], for lines that are already sanitized and limited.
    pub(super) fn sanitized_lines(
        &mut self,
        first: &str,
        rest: &str,
        tone: Tone,
        lines: &[String],
    ) {
        let room = self
            .width
            .saturating_sub(width(first).max(width(rest)))
            .max(MIN_WIDTH / 2);
        let mut prefix = first;
        for raw in lines {
            for line in wrap(raw, room) {
                let line = self.paint(tone, &sanitize::guard(&line));
                self.line(&format!("{prefix}{line}"));
                prefix = rest;
            }
        }
    }

    pub(super) fn finish(self) -> String {
        self.text
    }
}

/// Returns the width of `text` in columns, ignoring colour codes.
pub(super) fn width(text: &str) -> usize {
    anstream::adapter::strip_str(text).map(str::width).sum()
}

/// Sanitizes the texts of one table row and wraps each to the width of its column. Returns the
/// row's lines, of which there is at least one, with every cell padded to its width.
pub(super) fn wrap_cells<const N: usize>(cells: [(&str, usize); N]) -> Vec<[String; N]> {
    let cells = cells.map(|(raw, columns)| (wrap(sanitize::line(raw).trim(), columns), columns));
    let height = cells.iter().map(|(lines, _)| lines.len()).max();
    let line = |index: usize| {
        cells.each_ref().map(|(lines, columns)| {
            let text = sanitize::guard(lines.get(index).map_or("", String::as_str));
            pad_right(&text, *columns)
        })
    };
    (0..height.unwrap_or(1)).map(line).collect()
}

/// Pads `text` with spaces on the right to a width of `columns`.
pub(super) fn pad_right(text: &str, columns: usize) -> String {
    format!("{text}{}", " ".repeat(columns.saturating_sub(width(text))))
}

/// Pads `text` with spaces on the left to a width of `columns`.
pub(super) fn pad_left(text: &str, columns: usize) -> String {
    format!("{}{text}", " ".repeat(columns.saturating_sub(width(text))))
}

/// Truncates `text` with an ellipsis if it is wider than `columns`.
pub(super) fn fit(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }
    let (kept, _) = split_at_width(text, columns.saturating_sub(1));
    format!("{}…", kept.trim_end())
}

/// Breaks one line into lines of at most `room` columns, between words if possible. An indented
/// line continues with a hanging indent, which aligns with the text after its label if it has one,
/// such as `got:` or `why:`.
fn wrap(line: &str, room: usize) -> Vec<String> {
    if line.width() <= room {
        return vec![line.to_owned()];
    }
    let mut text = line.trim_start_matches(' ');
    let mut hang = 0;
    if text.len() < line.len() {
        match text.split_once(' ') {
            Some((label, rest)) if label.ends_with(':') && label.len() <= MAX_LABEL_LEN => {
                text = rest.trim_start_matches(' ');
            }
            _ => hang = 2,
        }
    }
    let mut start = fit(&line[..line.len() - text.len()], room / 2);
    let indent = start.width() + hang;
    let words = text.split(' ').filter(|word| !word.is_empty());
    let mut lines = fill(
        words.flat_map(|word| pieces(word, room - indent)),
        room - indent,
    );
    for line in &mut lines {
        line.insert_str(0, &std::mem::replace(&mut start, " ".repeat(indent)));
    }
    lines
}

/// Splits `word` into pieces of at most `room` columns.
fn pieces(mut word: &str, room: usize) -> Vec<&str> {
    let mut pieces = Vec::new();
    while word.width() > room {
        let (head, tail) = split_at_width(word, room);
        pieces.push(head);
        word = tail;
    }
    pieces.push(word);
    pieces
}

/// Splits `text` after the longest prefix that fits into `columns`. The prefix has at least one
/// character.
fn split_at_width(text: &str, columns: usize) -> (&str, &str) {
    let end = text
        .char_indices()
        .skip(1)
        .map(|(at, _)| at)
        .take_while(|at| text[..*at].width() <= columns)
        .last()
        .or_else(|| text.chars().next().map(char::len_utf8));
    text.split_at(end.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::{Page, Style, Tone, fit, pad_left, width, wrap};

    #[track_caller]
    fn check(line: &str, room: usize, expect: &[&str]) {
        let lines = wrap(line, room);
        assert_eq!(lines, expect);
        assert!(
            lines.iter().all(|line| width(line) <= room),
            "{lines:?} in {room} columns"
        );
    }

    #[test]
    fn lines_break_between_words() {
        check("one two three", 7, &["one two", "three"]);
        check("fits", 7, &["fits"]);
        check("a  b   kept as it fits", 40, &["a  b   kept as it fits"]);
    }

    #[test]
    fn an_indented_line_goes_on_further_to_the_right() {
        check("  tick(one, two)", 14, &["  tick(one,", "    two)"]);
        check(
            "  got:  1 and 2 and 3",
            16,
            &["  got:  1 and 2", "        and 3"],
        );
    }

    #[test]
    fn a_word_too_long_is_broken_and_wide_characters_count_twice() {
        check("abcdefghij", 4, &["abcd", "efgh", "ij"]);
        check("漢字漢字", 5, &["漢字", "漢字"]);
        check("x 漢字漢字漢", 6, &["x", "漢字漢", "字漢"]);
    }

    #[test]
    fn colour_takes_no_columns_and_is_left_out_where_there_is_none() {
        let coloured = Page::new(&Style {
            colour: true,
            width: 80,
        });
        let plain = Page::new(&Style::default());
        assert_eq!(width(&coloured.paint(Tone::Bad, "abc")), 3);
        assert_ne!(coloured.paint(Tone::Bad, "abc"), "abc");
        assert_eq!(plain.paint(Tone::Bad, "abc"), "abc");
        assert_eq!(width(&pad_left(&coloured.paint(Tone::Bad, "abc"), 8)), 8);
    }

    #[test]
    fn what_does_not_fit_ends_in_an_ellipsis() {
        assert_eq!(fit("vector clock", 8), "vector…");
        assert_eq!(fit("vector", 6), "vector");
    }
}
