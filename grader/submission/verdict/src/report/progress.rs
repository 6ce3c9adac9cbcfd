//! A one-line progress display for the terminal.

use std::io::Write;

use super::page::fit;
use super::sanitize;

/// Shows which exercise is being graded, and at which stage. It writes nothing unless the output is
/// a terminal.
///
/// The line is erased by [`Progress::clear`] and on drop, so that the report begins on a clean
/// line.
pub struct Progress<W: Write> {
    out: W,
    columns: Option<usize>,
    shown: bool,
}

impl<W: Write> Progress<W> {
    /// Creates a display for a terminal that is `columns` wide, or a silent one if `columns` is
    /// `None`. Pass standard error as `out`, so that a report on standard output can be redirected.
    pub fn new(out: W, columns: Option<usize>) -> Self {
        Self {
            out,
            columns,
            shown: false,
        }
    }

    /// Shows that item `number` of `total`, called `what`, is at `stage`.
    pub fn show(&mut self, number: usize, total: usize, what: &str, stage: &str) {
        let Some(columns) = self.columns else { return };
        let count = if total > 1 {
            format!("[{number}/{total}] ")
        } else {
            String::new()
        };
        let text = format!("{count}{}: {}", sanitize::line(what), sanitize::line(stage));
        // Leave the last column empty, because writing there makes some terminals start a new line.
        let text = fit(&text, columns.saturating_sub(1).max(1));
        // Keep grading even if the progress cannot be shown.
        let _ = write!(self.out, "\r\x1b[2K{text}").and_then(|()| self.out.flush());
        self.shown = true;
    }

    /// Erases the progress line.
    pub fn clear(&mut self) {
        if std::mem::take(&mut self.shown) {
            let _ = write!(self.out, "\r\x1b[2K").and_then(|()| self.out.flush());
        }
    }
}

impl<W: Write> Drop for Progress<W> {
    fn drop(&mut self) {
        self.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::Progress;

    fn written(columns: Option<usize>, stages: &[&str]) -> String {
        let mut out = Vec::new();
        let mut progress = Progress::new(&mut out, columns);
        for stage in stages {
            progress.show(2, 3, "vector-clock", stage);
        }
        drop(progress);
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn each_stage_overwrites_the_one_before_and_the_line_is_taken_away() {
        assert_eq!(
            written(Some(80), &["compile", "run"]),
            "\r\x1b[2K[2/3] vector-clock: compile\r\x1b[2K[2/3] vector-clock: run\r\x1b[2K"
        );
    }

    #[test]
    fn off_a_terminal_nothing_is_written() {
        assert_eq!(written(None, &["compile", "run"]), "");
        assert_eq!(written(Some(80), &[]), "");
    }

    #[test]
    fn a_line_never_wraps_nor_obeys_what_it_shows() {
        assert_eq!(
            written(Some(12), &["compile"]),
            "\r\x1b[2K[2/3] vect…\r\x1b[2K"
        );
        assert!(!written(Some(80), &["a\x1b[2Jb\nc"]).contains("\x1b[2J"));
    }
}
