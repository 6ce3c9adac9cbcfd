//! Prints messages and reads input. Colours are used only if the output is a terminal.

use std::io::{BufRead, IsTerminal, Read, Write};

use anstyle::{AnsiColor, Style};

use crate::exit::Failure;

pub const BAD: Style = AnsiColor::Red.on_default().bold();
pub const GOOD: Style = AnsiColor::Green.on_default().bold();
pub const BOLD: Style = Style::new().bold();
pub const FAINT: Style = Style::new().dimmed();

/// The maximum width of wrapped text, which is also used for files and pipes.
const MAX_WIDTH: usize = 100;
/// Even in a tiny window, a wrapped line has room for a few words.
const MIN_WIDTH: usize = 20;

/// The maximum length of one line of input.
const MAX_INPUT_BYTES: u64 = 64 << 10;

/// Prints to standard output, ignoring errors such as a pipe that `head` has closed.
pub fn print(text: &str) {
    let mut stdout = anstream::stdout().lock();
    let _ = stdout
        .write_all(text.as_bytes())
        .and_then(|()| stdout.flush());
}

pub fn note(text: &str) {
    let _ = writeln!(anstream::stderr(), "note: {text}");
}

pub fn error(text: &str) {
    let _ = writeln!(anstream::stderr(), "{BAD}error:{BAD:#} {text}");
}

/// A progress line that overwrites itself, and is erased when dropped. Without a terminal, it
/// prints a single note instead.
#[derive(Default)]
pub struct StatusLine {
    /// The length of the line that was shown last, if any.
    width: Option<usize>,
}

impl StatusLine {
    pub fn show(&mut self, activity: &str, count: &str) {
        // The line has to cover the previous one, and must not wrap.
        let width = self.width.unwrap_or(0);
        let columns = screen_size().map_or(MAX_WIDTH, |size| size.columns - 1);
        let line = format!("{activity}: {count}");
        let line = format!("{line:width$.columns$}");
        if std::io::stderr().is_terminal() {
            let _ = write!(std::io::stderr(), "\r{line}");
        } else if self.width.is_none() {
            note(activity);
        }
        self.width = Some(line.len());
    }
}

impl Drop for StatusLine {
    fn drop(&mut self) {
        if let Some(width) = self.width
            && std::io::stderr().is_terminal()
        {
            let _ = write!(std::io::stderr(), "\r{}\r", " ".repeat(width));
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub struct Size {
    pub columns: usize,
    pub rows: usize,
}

/// Whether the output is a terminal that obeys escape codes.
pub fn is_screen() -> bool {
    let is_dumb = std::env::var_os("TERM").is_some_and(|terminal| terminal == "dumb");
    std::io::stdout().is_terminal() && !is_dumb
}

/// Returns the size of the window, if the output is a screen that reports one.
pub fn screen_size() -> Option<Size> {
    let (width, height) = terminal_size::terminal_size_of(std::io::stdout())?;
    is_screen().then_some(Size {
        columns: width.0.into(),
        rows: height.0.into(),
    })
}

/// Empties the screen. Other outputs get an empty line.
pub fn clear() {
    if is_screen() {
        send_escape_code("\x1b[2J\x1b[H");
    } else {
        print("\n");
    }
}

/// Moves the screen's contents into the terminal's history, where [`clear`] does not erase them.
pub fn scroll_away() {
    if let Some(size) = screen_size() {
        print(&"\n".repeat(size.rows - 1));
    }
}

/// Empties the line of the screen that the cursor is in.
pub fn clear_line() {
    if is_screen() {
        send_escape_code("\r\x1b[K");
    }
}

/// Unlike [`print()`], this keeps the code even if the user has turned colours off.
fn send_escape_code(code: &str) {
    let mut stdout = anstream::AutoStream::always(std::io::stdout());
    let _ = write!(stdout, "{code}").and_then(|()| stdout.flush());
}

/// Indents each line of `text`, and wraps it to the terminal's width. Short lines keep their
/// spacing, and long ones their own indentation.
pub fn wrap(text: &str, indent: &str) -> String {
    let columns = terminal_size::terminal_size_of(std::io::stdout());
    let width = columns.map_or(MAX_WIDTH, |(width, _)| MAX_WIDTH.min(width.0.into()));
    let room = width.saturating_sub(indent.len()).max(MIN_WIDTH);
    let lines = text.lines().flat_map(|line| {
        if line.chars().count() <= room {
            vec![line.to_owned()]
        } else {
            let own = (line.len() - line.trim_start().len()).min(room / 2);
            let parts = formats::text::fill(line.split_whitespace(), room - own);
            parts.iter().map(|part| " ".repeat(own) + part).collect()
        }
    });
    lines.map(|line| format!("{indent}{line}\n")).collect()
}

/// Wraps the description of a problem, and puts a red cross before it.
pub fn mark_failed(text: &str) -> String {
    format!("{BAD}✗{BAD:#} {}", wrap(text, "  ").trim_start())
}

/// Reads a line, trimmed and in lower case. Returns `None` at the end of the input.
pub fn read_line() -> Result<Option<String>, Failure> {
    let mut line = Vec::new();
    let mut input = std::io::stdin().lock().take(MAX_INPUT_BYTES + 1);
    match input.read_until(b'\n', &mut line) {
        Ok(0) | Err(_) => Ok(None),
        Ok(_) if input.limit() == 0 => Err(Failure::usage(format!(
            "a line of the input is longer than the limit of {} KiB; type one letter, and then \
             Enter",
            MAX_INPUT_BYTES >> 10
        ))),
        Ok(_) => Ok(Some(String::from_utf8_lossy(&line).trim().to_lowercase())),
    }
}
