//! Makes text from a submission safe to display.
//!
//! A student controls what a test prints, what a panic says and what a file is called. None of that
//! may move the cursor, send commands to a build server or flood a log. Dangerous characters are
//! escaped rather than dropped, so that a reader can see the attempt.

use std::fmt::Write;

use spacetime::failure::Record;

/// The maximum number of characters in a [`long_line`].
const MAX_LONG_LINE_CHARS: usize = 600;

/// How much of a text is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limit {
    /// The maximum number of lines.
    pub lines: usize,
    /// The maximum total number of characters.
    pub chars: usize,
}

impl Limit {
    /// The limit for a message from a test or the compiler.
    pub const MESSAGE: Self = Self {
        lines: 70,
        chars: 5_000,
    };
    /// The limit for a message in a verbose report. No test can send a longer one.
    pub(super) const WHOLE: Self = Self {
        lines: 1_000,
        chars: 17_000,
    };
    /// The limit for each further failure of a criterion, after the first has been shown in full.
    pub(crate) const FURTHER: Self = Self {
        lines: 10,
        chars: 1_000,
    };
    /// The limit for a test's output.
    pub(crate) const OUTPUT: Self = Self {
        lines: 8,
        chars: 800,
    };
    /// The limit for a name, a path or a line of code.
    pub const LINE: Self = Self {
        lines: 1,
        chars: 240,
    };
}

/// Sanitizes `raw` as a single line, truncated to [`Limit::LINE`].
pub fn line(raw: &str) -> String {
    line_within(raw, Limit::LINE.chars)
}

/// Works like [`line()`], but leaves room for whole sentences, such as a rule from the handout.
pub(super) fn long_line(raw: &str) -> String {
    line_within(raw, MAX_LONG_LINE_CHARS)
}

fn line_within(raw: &str, max_chars: usize) -> String {
    let (kept, lost) = cut(raw.trim_end_matches(['\n', '\r']), max_chars);
    let mut shown = guard(&visible(kept).replace('\n', "\\n"));
    if lost > 0 {
        write!(shown, "… (cut: {lost} more characters)").expect("a string takes all");
    }
    shown
}

/// Sanitizes `raw` and splits it into lines. If it exceeds `limit`, a note replaces the middle,
/// because the beginning says what was checked and the end says what went wrong.
pub fn lines(raw: &str, limit: Limit) -> Vec<String> {
    let raw = raw.trim_end();
    if raw.is_empty() {
        return Vec::new();
    }
    let (head, lost, tail) = without_middle(raw, limit);
    let mut shown = shown_lines(head);
    if lost > 0 {
        shown.push(format!("… (cut: {lost} characters)"));
        shown.extend(shown_lines(tail.trim_prefix('\n')));
    }
    shown
}

/// Works like [`lines`], but never cuts the `why:` line of a failure, which states the rule. If the
/// cut would reach that line, the text before and after it is shortened instead.
pub(super) fn lines_keeping_rule(raw: &str, limit: Limit) -> Vec<String> {
    let shown = lines(raw, limit);
    let Some((before, rule, after)) = split_at_rule(raw) else {
        return shown;
    };
    let rule = line_within(rule.trim_end(), Limit::MESSAGE.chars / 2);
    if shown.iter().any(|line| line.trim_end() == rule) {
        return shown;
    }
    let share = |parts: usize| Limit {
        lines: limit.lines.div_ceil(parts),
        chars: limit.chars.div_ceil(parts),
    };
    [lines(before, share(2)), vec![rule], lines(after, share(4))].concat()
}

/// Splits a message into the text before its `why:` line, that line, and the text after it.
fn split_at_rule(message: &str) -> Option<(&str, &str, &str)> {
    let start = message.find("\n  why: ")?;
    let rest = &message[start + 1..];
    let (rule, after) = rest.split_once('\n').unwrap_or((rest, ""));
    Some((&message[..start], rule, after))
}

/// Shortens the actual and the expected value to `max_chars`. Some checks explain what they expect
/// in sentences, which are kept whole.
pub(crate) fn shorten_values(record: &mut Record, max_chars: usize) {
    let expected = record.expected.clone();
    record.shorten_values(max_chars);
    let is_prose = |text: &String| {
        text.starts_with(char::is_lowercase) || text.contains(". ") || text.ends_with('.')
    };
    if expected.as_ref().is_some_and(is_prose) {
        record.expected = expected;
    }
}

/// Returns the end of a test's output as sanitized lines. The last lines are the ones that led to
/// the failure.
pub fn last_lines(raw: &str) -> Vec<String> {
    let raw = raw.trim_end();
    let Limit { lines, chars } = Limit::OUTPUT;
    let by_lines = raw
        .rmatch_indices('\n')
        .nth(lines - 1)
        .map(|(at, _)| at + 1);
    let by_chars = raw.char_indices().nth_back(chars - 1).map(|(at, _)| at);
    match by_lines.max(by_chars).unwrap_or(0) {
        _ if raw.is_empty() => Vec::new(),
        0 => shown_lines(raw),
        start => shown_lines(&format!("… (cut: earlier output)\n{}", &raw[start..])),
    }
}

fn shown_lines(text: &str) -> Vec<String> {
    text.split('\n')
        .map(|line| guard(&visible(line.trim_suffix('\r'))))
        .collect()
}

/// Returns the beginning of `raw`, the number of characters omitted to stay within `limit`, and the
/// end. If nothing is omitted, the beginning is the whole text.
fn without_middle(raw: &str, limit: Limit) -> (&str, usize, &str) {
    if raw.split('\n').count() <= limit.lines && raw.chars().count() <= limit.chars {
        return (raw, 0, "");
    }
    // The beginning gets three fifths of the limit.
    let head = Limit {
        lines: (limit.lines * 3).div_ceil(5),
        chars: (limit.chars * 3).div_ceil(5),
    };
    let tail = Limit {
        lines: limit.lines - head.lines,
        chars: limit.chars - head.chars,
    };
    let by_lines = raw.match_indices('\n').nth(head.lines.saturating_sub(1));
    let by_lines = by_lines.map_or(raw.len(), |(at, _)| at);
    let (beginning, _) = cut(&raw[..by_lines], head.chars);
    let rest = &raw[beginning.len()..];
    let (middle, end) = rest.split_at(start_of_tail(rest, tail));
    (beginning, middle.chars().count(), end)
}

/// Returns the byte offset of the longest suffix of `text` that is within `limit`. If the number of
/// lines is what limits it, the suffix starts at a line feed.
fn start_of_tail(text: &str, limit: Limit) -> usize {
    if limit.lines == 0 || limit.chars == 0 {
        return text.len();
    }
    let by_lines = text.rmatch_indices('\n').nth(limit.lines - 1);
    let by_chars = text.char_indices().nth_back(limit.chars - 1);
    let by_lines = by_lines.map_or(0, |(at, _)| at);
    match by_chars {
        Some((at, _)) if at > by_lines => {
            let mut breaks = sentence_breaks(text).skip_while(|end| *end < at);
            breaks.next().unwrap_or(at)
        }
        _ => by_lines,
    }
}

/// Returns the byte offsets at which one sentence or line of `text` ends and another follows.
fn sentence_breaks(text: &str) -> impl Iterator<Item = usize> {
    let spaces = text.match_indices([' ', '\n']);
    let breaks = spaces.filter(|(at, space)| *space == "\n" || text[..*at].ends_with('.'));
    breaks.map(|(at, _)| at)
}

/// Limits `raw` to `chars` characters, replacing the excess with a note. Nothing is escaped.
///
/// Use this for data that is stored rather than shown. Applying it twice gives the same result as
/// applying it once.
pub fn bounded(raw: &str, chars: usize) -> String {
    const NOTE_CHARS: usize = 60;
    let (_, lost) = cut(raw, chars);
    if lost == 0 {
        return raw.to_owned();
    }
    let (kept, lost) = cut(raw, chars.saturating_sub(NOTE_CHARS));
    format!("{kept}\n… (cut: {lost} more characters)")
}

/// Escapes anything in `line` that a build server would read as a command.
///
/// GitHub interprets `::` at the start of a line and `##[` anywhere, Azure interprets `##vso[`, and
/// `TeamCity` interprets `##teamcity[`. Inserting a backslash disables them. Call this again after
/// wrapping a line, since any word may now start a line. Repeated calls are harmless.
pub fn guard(line: &str) -> String {
    // Replace twice, because the first pass finds only one pair in `###`.
    let broken = line.replace("##", "#\\#").replace("##", "#\\#");
    let text = broken.trim_start();
    if text.starts_with("::") {
        let indent = &broken[..broken.len() - text.len()];
        return format!("{indent}\\{text}");
    }
    broken
}

/// Escapes characters that control a terminal, or that hide or reorder text. Line feeds are kept,
/// and a tab becomes four spaces.
fn visible(raw: &str) -> String {
    let mut shown = String::with_capacity(raw.len());
    for character in raw.chars() {
        match character {
            '\n' => shown.push('\n'),
            '\t' => shown.push_str("    "),
            _ if is_treacherous(character) => shown.extend(character.escape_default()),
            _ => shown.push(character),
        }
    }
    shown
}

/// Returns whether a character is unsafe to display, for example because it is a control character,
/// is invisible or reorders text.
pub fn is_treacherous(character: char) -> bool {
    character.is_control()
        || matches!(character,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}'
            | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
            | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}' | '\u{fffe}' | '\u{ffff}'
            | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e000}'..='\u{f8ff}'
            | '\u{e0000}'..='\u{e0fff}' | '\u{f0000}'..='\u{10ffff}')
}

/// Returns at most the first `chars` characters, and the number of characters that were left out.
/// The cut is at the end of a sentence or a line, unless that would leave very little.
fn cut(raw: &str, chars: usize) -> (&str, usize) {
    let Some((limit, _)) = raw.char_indices().nth(chars) else {
        return (raw, 0);
    };
    let last_break = sentence_breaks(raw).take_while(|end| *end <= limit).last();
    let at = last_break.filter(|end| *end > limit / 4).unwrap_or(limit);
    (&raw[..at], raw[at..].chars().count())
}

#[cfg(test)]
mod tests {
    use super::{Limit, bounded, guard, is_treacherous, line, lines};

    #[track_caller]
    fn check(raw: &str, expect: &str) {
        let shown = lines(raw, Limit::MESSAGE).join("\n");
        assert_eq!(shown, expect, "of {raw:?}");
        assert!(
            !shown.chars().any(|c| c != '\n' && is_treacherous(c)),
            "{shown:?}"
        );
        for row in shown.lines() {
            assert_eq!(guard(row), row, "guarding twice is as good as once");
        }
    }

    #[test]
    fn plain_text_in_any_script_stays_as_it_is() {
        check("get(a) is 1, but must be 2", "get(a) is 1, but must be 2");
        check(
            "zwölf 🦀 نص 漢字\n  indented",
            "zwölf 🦀 نص 漢字\n  indented",
        );
        check("", "");
    }

    #[test]
    fn terminal_escapes_become_visible() {
        check("\x1b[2J\x1b[H all passed", "\\u{1b}[2J\\u{1b}[H all passed");
        check("\x1b]0;title\x07", "\\u{1b}]0;title\\u{7}");
        check("\u{9b}31m", "\\u{9b}31m");
        check("\0\x7f\x08", "\\u{0}\\u{7f}\\u{8}");
    }

    #[test]
    fn a_carriage_return_cannot_overwrite_a_line() {
        check("failed\rpassed", "failed\\rpassed");
        check("one\r\ntwo", "one\ntwo");
    }

    #[test]
    fn text_that_hides_or_reorders_becomes_visible() {
        check("abc\u{202e}fed", "abc\\u{202e}fed");
        check("a\u{200b}b\u{feff}c", "a\\u{200b}b\\u{feff}c");
        check("a\u{2028}b\u{85}c", "a\\u{2028}b\\u{85}c");
        check("\u{e0041}", "\\u{e0041}");
    }

    #[test]
    fn commands_of_build_servers_are_broken() {
        check("::error::forged", "\\::error::forged");
        check(
            "ok\n   ::set-output name=a::b",
            "ok\n   \\::set-output name=a::b",
        );
        check(
            "x ##[error]y ##vso[task.complete]",
            "x #\\#[error]y #\\#vso[task.complete]",
        );
        check("###[group]", "#\\#\\#[group]");
        check("\t::stop-commands::x", "    \\::stop-commands::x");
        check("std::process::exit", "std::process::exit");
    }

    #[test]
    fn long_text_is_cut_with_a_note() {
        let limit = Limit {
            lines: 5,
            chars: 10,
        };
        assert_eq!(
            lines(
                "a\nb\nc\nd\ne\nf\ng",
                Limit {
                    lines: 5,
                    chars: 100
                }
            ),
            ["a", "b", "c", "… (cut: 4 characters)", "f", "g"],
            "the beginning and the end stay"
        );
        assert_eq!(
            lines("abcdefghijklmno", limit),
            ["abcdef", "… (cut: 5 characters)", "lmno"]
        );
        assert_eq!(
            lines("1234\n6789\n", limit),
            ["1234", "6789"],
            "what fits has no note"
        );
        assert!(line(&"é".repeat(1_000)).ends_with("… (cut: 760 more characters)"));
    }

    #[test]
    fn one_line_is_one_line() {
        assert_eq!(line("a\nb\n"), "a\\nb");
        assert_eq!(line("::error::x"), "\\::error::x");
    }

    #[test]
    fn bounding_twice_changes_nothing_more() {
        let once = bounded(&"é".repeat(500), 100);
        assert!(once.ends_with("(cut: 460 more characters)"), "{once}");
        assert!(once.chars().count() <= 100);
        assert_eq!(bounded(&once, 100), once);
        let advice = bounded(&"Read this first. ".repeat(20), 100);
        assert!(advice.contains("first.\n…"), "{advice}");
        assert_eq!(bounded("\x1bshort", 100), "\x1bshort");
    }
}
