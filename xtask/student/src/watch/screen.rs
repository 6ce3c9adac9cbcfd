//! Lays out a screen of `watch`, so that nothing scrolls out of the window.

use std::time::Duration;

use anstyle::Reset;
use unicode_width::UnicodeWidthStr;

use super::keyboard::Keyboard;
use crate::excerpt;
use crate::terminal::{self, BAD, BOLD, FAINT, Size};

/// An excerpt with fewer rows would say nothing. In a tiny window, the screen scrolls instead.
const MIN_EXCERPT_ROWS: usize = 6;

/// The parts of a screen, from top to bottom. Each text is empty or ends with a line break.
#[derive(Default)]
pub struct Screen {
    pub header: String,
    /// Versions of the result, from the fullest to the shortest. The first that fits is shown.
    pub results: Vec<String>,
    /// Texts that get the rows which the result leaves.
    pub notes: Vec<String>,
    pub footer: String,
}

impl Screen {
    /// Shows the compiler's warnings after a success, and otherwise only counts them.
    pub fn add_warnings(&mut self, warnings: &[String], is_success: bool) {
        let count = match warnings.len() {
            0 => return,
            1 => "1 warning. Press a to see it",
            count => &format!("{count} warnings. Press a to see them"),
        };
        self.footer
            .insert_str(0, &format!("The compiler has {count}.\n"));
        if is_success {
            self.notes
                .extend(warnings.iter().map(|warning| format!("{warning}\n")));
        }
    }

    /// Replaces the window's contents with this screen.
    pub fn show(&self) {
        terminal::clear();
        self.append();
    }

    /// Prints this screen below what is already in the window.
    pub fn append(&self) {
        let unlimited = Size {
            columns: usize::MAX,
            rows: usize::MAX,
        };
        terminal::print(&self.layout(terminal::screen_size().unwrap_or(unlimited)));
    }

    fn layout(&self, size: Size) -> String {
        let rows = |text: &str| count_rows(text, size.columns);
        // The cursor needs a row too.
        let fixed = rows(&self.header) + rows(&self.footer) + 1;
        let room = size.rows.saturating_sub(fixed).max(MIN_EXCERPT_ROWS);

        let fitting = self.results.iter().find(|result| rows(result) <= room);
        let result = fitting.or(self.results.last()).map_or("", String::as_str);
        let mut body = shorten(result, room, size.columns);
        for note in &self.notes {
            let left = room.saturating_sub(rows(&body));
            if rows(note) <= left || left >= MIN_EXCERPT_ROWS {
                body += &shorten(note, left, size.columns);
            }
        }
        format!("{}{body}{}", self.header, self.footer)
    }
}

/// Returns the last lines of a screen. `keys` are listed before those that always work.
pub fn prompt(keyboard: &Keyboard, folder: &str, time: Duration, keys: &[(&str, &str)]) -> String {
    let common = [("a", "show all"), ("Enter", "rerun"), ("q", "quit")];
    let keys: Vec<String> = keys
        .iter()
        .chain(&common)
        .map(|(key, effect)| format!("{BOLD}{key}{BOLD:#} {effect}"))
        .collect();
    let advice = if keyboard.needs_enter {
        " Press Enter after each key."
    } else {
        ""
    };
    format!(
        "\n{FAINT}Checked in {:.1} s. Watching {folder}.{advice}{FAINT:#}\n{}\n",
        time.as_secs_f64(),
        keys.join(" · ")
    )
}

/// Returns an error as a part of the screen. Without a screen, it goes to standard error instead.
pub fn show_error(message: &str) -> String {
    if terminal::is_screen() {
        return format!("{BAD}error:{BAD:#} {message}\n");
    }
    terminal::error(message);
    String::new()
}

/// Counts the rows that the text takes once the terminal has wrapped its long lines.
fn count_rows(text: &str, columns: usize) -> usize {
    let plain = anstream::adapter::strip_str(text).to_string();
    plain
        .replace('\t', "        ")
        .lines()
        .map(|line| line.width().div_ceil(columns).max(1))
        .sum()
}

/// Cuts the middle out of a text that needs more than `max_rows`. Its beginning says what has
/// happened, and its end often has the expected value or the next step.
fn shorten(text: &str, max_rows: usize, columns: usize) -> String {
    if count_rows(text, columns) <= max_rows {
        return text.to_owned();
    }
    let gap = format!("{Reset}{FAINT}  … (press a to see the rest){FAINT:#}\n");
    let mut lines = text.split_inclusive('\n');
    let room = max_rows.saturating_sub(count_rows(&gap, columns));
    // The end gets up to two fifths of the room, and the beginning gets the rest.
    let mut end = take_rows(lines.by_ref().rev(), room * 2 / 5, columns);
    end.reverse();
    let end = end.concat();
    let mut start = take_rows(lines, room - count_rows(&end, columns), columns);
    if start.len() > 1 {
        start.pop_if(|line| excerpt::is_heading(line));
    }
    start.concat() + &gap + &end
}

fn take_rows<'a>(
    lines: impl Iterator<Item = &'a str>,
    max_rows: usize,
    columns: usize,
) -> Vec<&'a str> {
    let mut used = 0;
    let fitting = lines.take_while(|line| {
        used += count_rows(line, columns);
        used <= max_rows
    });
    fitting.collect()
}

#[cfg(test)]
mod tests {
    use super::{Screen, Size, count_rows};

    #[test]
    fn rows_are_counted_as_the_terminal_wraps_them() {
        assert_eq!(count_rows("\x1b[1mabcd\x1b[0m\n\n", 4), 2);
        assert_eq!(count_rows("語語語\n", 4), 2);
    }

    #[test]
    fn a_heading_is_never_the_last_line_before_a_gap() {
        let moves = "    a move\n".repeat(30);
        let screen = Screen {
            results: vec![format!("failed\nfirst\nsecond\nThe moves:\n{moves}")],
            ..Screen::default()
        };
        for rows in 7..40 {
            let text = screen.layout(Size { columns: 80, rows });
            let is_followed = text.contains("The moves:\n    a move");
            assert_eq!(text.contains("The moves:"), is_followed, "{text}");
        }
    }

    #[test]
    fn a_long_result_keeps_both_ends_in_a_window_of_any_height() {
        let middle = format!("{}\n", "x".repeat(150)).repeat(20);
        let screen = Screen {
            header: "header\n".to_owned(),
            results: vec![format!("failed\n{middle}expected\n")],
            notes: vec![middle],
            footer: "keys\n".to_owned(),
        };
        for rows in 9..100 {
            let text = screen.layout(Size { columns: 100, rows });
            assert!(count_rows(&text, 100) < rows, "{rows} rows:\n{text}");
            assert!(text.starts_with("header\nfailed\n"), "{text}");
            assert!(text.contains("expected\n"), "{text}");
        }
    }
}
