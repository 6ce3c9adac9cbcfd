//! Writes the files that contain every report. Verdicts are loaded one at a time, so a large class
//! need not fit in memory.

use std::io::{self, Write};
use std::path::Path;

use gradebook::{Attempt, Gradebook, GradebookError};
use platforms::note::Note;
use verdict::report::{html, junit};

use crate::feedback::{self, ReportError};
use crate::page::{self, Overview, REPORT_HEADING};
use crate::results::{Results, Standings};
use crate::run::Run;
use crate::{overview, people};

/// Starts a report's placeholder in the page. Users' text cannot contain it, because `<` is
/// escaped.
const PLACEHOLDER: &str = "<!--report ";

/// Streams the students' reports from the gradebook.
#[derive(Clone, Copy)]
pub struct Reports<'a> {
    /// The gradebook that the results were calculated from.
    pub gradebook: &'a Gradebook,
    /// The results to report on.
    pub results: &'a Results,
}

impl Reports<'_> {
    /// Builds the data for the class page, with placeholders that [`write_page`](Self::write_page)
    /// replaces with the reports.
    pub fn overview(&self, title: &str) -> Result<Overview, GradebookError> {
        let placeholder = |exercise, entry| format!("{PLACEHOLDER}{exercise} {entry}-->");
        overview::build(title, self.gradebook, self.results, placeholder)
    }

    /// Writes the page of an [`overview`](Self::overview), with its reports.
    pub fn write_page(&self, overview: &Overview, to: &mut dyn Write) -> io::Result<()> {
        let page = page::render(overview);
        let mut pieces = page.split(PLACEHOLDER);
        to.write_all(pieces.next().unwrap_or_default().as_bytes())?;
        for piece in pieces {
            let (standings, attempt, rest) = self
                .parse_placeholder(piece)
                .ok_or_else(|| io::Error::other("the overview was built from different results"))?;
            let verdict = standings.report(self.gradebook, attempt);
            let report = html::details(&verdict.map_err(io::Error::other)?, REPORT_HEADING);
            write!(to, "{report}{rest}")?;
        }
        Ok(())
    }

    /// Parses the indices of a placeholder at the start of `piece`. Returns its attempt and the
    /// remaining text.
    fn parse_placeholder<'p>(&self, piece: &'p str) -> Option<(&Standings, &Attempt, &'p str)> {
        let (numbers, rest) = piece.split_once("-->")?;
        let (exercise, index) = numbers.split_once(' ')?;
        let standings = self
            .results
            .exercises
            .get(exercise.parse::<usize>().ok()?)?;
        let entry = standings.entries.get(index.parse::<usize>().ok()?)?;
        Some((standings, &entry.standing()?.attempt, rest))
    }

    /// Writes all students' test results in the exercises of these `runs` as `JUnit` XML.
    pub fn write_junit(&self, runs: &[Run], to: &mut dyn Write) -> io::Result<()> {
        to.write_all(junit::BEFORE_SUITES.as_bytes())?;
        for standings in runs.iter().flat_map(|run| self.standings_of(run)) {
            for (entry, standing) in standings.submitted() {
                let verdict = standings.report(self.gradebook, &standing.attempt);
                let key = people::key(&entry.student.person);
                to.write_all(junit::suite(&key, &verdict.map_err(io::Error::other)?).as_bytes())?;
            }
        }
        to.write_all(junit::AFTER_SUITES.as_bytes())
    }

    /// Writes all feedback to a folder or zip in the layout that the platform imports. If one of the
    /// `lists` is Moodle's worksheet, it supplies the folder names.
    ///
    /// Fails if the gradebook cannot be read, or a file cannot be written.
    pub fn write_feedback(
        &self,
        run: &Run,
        lists: &[impl AsRef<Path>],
        to: &Path,
    ) -> Result<Vec<Note>, ReportError> {
        feedback::write(run, &self.standings_of(run), self.gradebook, lists, to)
    }

    fn standings_of(&self, run: &Run) -> Vec<&Standings> {
        let graded = self.results.graded();
        graded
            .filter(|it| run.has_graded(&it.exercise.name))
            .collect()
    }
}
