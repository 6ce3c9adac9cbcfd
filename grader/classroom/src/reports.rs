//! The files that show every report. They take one verdict at a time from the gradebook, so that the standings need
//! no more than [`Detail::Points`](crate::Detail::Points), and a large class need not fit into memory.

use std::io::{self, Write};
use std::path::Path;

use gradebook::{Gradebook, GradebookError};
use grader::report::{html, junit};
use platforms::feedback::FeedbackError;
use platforms::note::Note;

use crate::page::{self, Overview, REPORT_HEADING};
use crate::run::{Question, Run};
use crate::standings::{Entry, Standings};
use crate::{feedback, overview, tables};

/// What stands in the page in place of a report, before its numbers. Any other text of the page has its `<` escaped.
const PLACEHOLDER: &str = "<!--report ";

/// Why the feedback is not written.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    /// The gradebook cannot be read.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// A file cannot be written.
    #[error(transparent)]
    Feedback(#[from] FeedbackError),
}

/// The reports of everybody in some standings.
#[derive(Clone, Copy)]
pub struct Reports<'a> {
    /// The gradebook that the standings were read from.
    pub gradebook: &'a Gradebook,
    /// Whose reports they are.
    pub standings: &'a [Standings],
}

impl Reports<'_> {
    /// As [`overview`](crate::overview()), with placeholders for [`write_page`](Self::write_page) instead of reports.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be read.
    pub fn overview(
        &self,
        title: &str,
        asked: &str,
        open: &[Question],
    ) -> Result<Overview, GradebookError> {
        let exercises = self.standings.iter().enumerate().map(|(exercise, one)| {
            let entries = one.entries.iter().enumerate().map(|(index, entry)| {
                let placeholder = format!("{PLACEHOLDER}{exercise} {index}-->");
                Ok((self.with_details(one, entry)?, placeholder))
            });
            overview::exercise(one, entries)
        });
        let exercises = exercises.collect::<Result<_, _>>()?;
        overview::of_exercises(
            title,
            self.gradebook,
            self.standings,
            exercises,
            asked,
            open,
        )
    }

    /// Writes the page of an [`overview`](Self::overview), with its reports.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be read, or `to` cannot be written.
    pub fn write_page(&self, overview: &Overview, to: &mut dyn Write) -> io::Result<()> {
        let mistakes = self.standings.iter().map(|one| {
            let verdicts = one.entries.iter().map(|it| &it.standing.attempt.verdict);
            page::mistakes::section(verdicts, &one.exercise.folder)
        });
        let page = page::render_with(overview, &mistakes.collect::<Vec<_>>());
        let mut pieces = page.split(PLACEHOLDER);
        to.write_all(pieces.next().unwrap_or_default().as_bytes())?;
        for piece in pieces {
            let (one, entry, rest) = self.named_by(piece).ok_or_else(|| {
                io::Error::other("the overview was built from different standings")
            })?;
            let entry = self.with_details(one, entry).map_err(io::Error::other)?;
            let report = html::fragment(&entry.standing.attempt.verdict, REPORT_HEADING);
            write!(to, "{report}{rest}")?;
        }
        Ok(())
    }

    /// The entry whose numbers `piece` begins with, and the text after the placeholder.
    fn named_by<'p>(&self, piece: &'p str) -> Option<(&Standings, &Entry, &'p str)> {
        let (numbers, rest) = piece.split_once("-->")?;
        let (exercise, index) = numbers.split_once(' ')?;
        let one = self.standings.get(exercise.parse::<usize>().ok()?)?;
        Some((one, one.entries.get(index.parse::<usize>().ok()?)?, rest))
    }

    /// Writes what [`tables::junit`] returns.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be read, or `to` cannot be written.
    pub fn write_junit(&self, to: &mut dyn Write) -> io::Result<()> {
        to.write_all(junit::BEFORE_SUITES.as_bytes())?;
        for one in self.standings {
            for entry in &one.entries {
                let entry = self.with_details(one, entry).map_err(io::Error::other)?;
                let key = tables::key(&entry.student.person);
                to.write_all(junit::suite(&key, &entry.standing.attempt.verdict).as_bytes())?;
            }
        }
        to.write_all(junit::AFTER_SUITES.as_bytes())
    }

    /// As [`write_feedback`](crate::write_feedback).
    ///
    /// # Errors
    ///
    /// [`ReportError`].
    pub fn write_feedback(
        &self,
        run: &Run,
        lists: &[impl AsRef<Path>],
        to: &Path,
    ) -> Result<Vec<Note>, ReportError> {
        let detailed = |one: &Standings, entry: &Entry| Ok(self.with_details(one, entry)?);
        feedback::write(run, self.standings, &detailed, lists, to)
    }

    fn with_details(&self, one: &Standings, entry: &Entry) -> Result<Entry, GradebookError> {
        entry.with_details(self.gradebook, &one.exercise)
    }
}
