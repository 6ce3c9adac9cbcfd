//! Computes the final marks of a class from the gradebook, the marking scheme and external results.

mod columns;
mod exercises;
mod explanation;
mod output;
mod rosters;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use course::WhoseFault;
use gradebook::scheme::{Exact, Mark, Score, Weighting};
use gradebook::{GradebookError, Student};
use platforms::roster::ScoresError;

use self::columns::Tables;
pub use self::rosters::enter_rosters;
use crate::doubt::{Doubts, Kind};
use crate::error::ClassError;
use crate::people::display_name;
use crate::results::Results;
use crate::setup::Setup;
use crate::summary;

/// An error that prevents computing any marks.
#[derive(Debug, thiserror::Error)]
pub enum TermError {
    /// The gradebook, the course or a roster cannot be used.
    #[error(transparent)]
    Class(#[from] ClassError),
    /// A table of results cannot be read.
    #[error(transparent)]
    Scores(#[from] ScoresError),
    /// A file has invalid contents.
    #[error("{}: {fault}", path.display())]
    Input {
        /// The path of the invalid file.
        path: PathBuf,
        /// What is wrong, and what to do.
        fault: String,
    },
}

impl From<GradebookError> for TermError {
    fn from(error: GradebookError) -> Self {
        Self::Class(error.into())
    }
}

impl WhoseFault for TermError {
    fn is_usage(&self) -> bool {
        match self {
            Self::Class(error) => error.is_usage(),
            _ => true,
        }
    }
}

impl TermError {
    fn input(path: &Path, error: impl Into<String>) -> Self {
        Self::Input {
            path: path.to_owned(),
            fault: error.into(),
        }
    }
}

/// The marks of all students who have not left.
#[derive(Debug)]
pub struct Term<'a> {
    weighting: Weighting<'a>,
    /// The students' rows, sorted by name.
    rows: Vec<Row>,
    notes: Notes,
}

#[derive(Debug)]
struct Row {
    student: Student,
    /// The student's result for each item's name.
    cells: BTreeMap<String, Cell>,
    mark: Mark,
}

/// One student's result in one exercise or column.
#[derive(Debug, Clone)]
struct Cell {
    score: Score,
    /// The raw points from a column's file. Exercises have only a percentage.
    points: Option<Exact>,
    /// Notes for the student's explanation, such as a late penalty.
    remarks: Vec<String>,
}

impl From<Score> for Cell {
    fn from(score: Score) -> Self {
        Self {
            score,
            points: None,
            remarks: Vec::new(),
        }
    }
}

/// The headings of the information that asks for no action, in the order of the summary.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Changed,
    Missing,
    BelowMinimum,
    Left,
    NotInScheme,
    UnknownIds,
    Redundant,
}

/// What the summary says besides the statistics.
#[derive(Debug)]
struct Notes {
    doubts: Doubts,
    information: BTreeMap<Topic, Vec<String>>,
}

impl Notes {
    fn add(&mut self, topic: Topic, line: String) {
        self.information.entry(topic).or_default().push(line);
    }
}

impl<'a> Term<'a> {
    /// Combines the `results` with the external ones.
    ///
    /// Fails if the rules have no valid `[final]` section or name an unknown student, or if a table of
    /// results cannot be used.
    pub fn new(setup: &'a Setup, results: &Results) -> Result<Self, TermError> {
        let rules = setup.rules();
        let in_rules = |error: String| TermError::input(rules.path(), error);
        let scheme = rules
            .scheme()
            .ok_or_else(|| in_rules(NO_SCHEME.to_owned()))?;
        let weighting = scheme.resolve(setup.course()).map_err(in_rules)?;
        if let Some(error) = &results.error_for_final_marks {
            return Err(in_rules(error.clone()));
        }

        let mut notes = Notes {
            doubts: results.doubts_where(|_, name| weighting.has_item(name)),
            information: BTreeMap::from([
                (Topic::Changed, summary::changes(results)),
                (Topic::Redundant, results.redundant.clone()),
            ]),
        };
        let (counted, unused): (Vec<_>, Vec<_>) = results
            .exercises
            .iter()
            .partition(|it| weighting.has_item(&it.exercise.name));
        for standings in unused {
            notes.add(Topic::NotInScheme, standings.exercise.name.clone());
        }

        let mut columns = BTreeMap::new();
        let mut tables = Tables::new(results, rules.path());
        for group in &weighting.groups {
            for item in &group.items {
                if let Some(column) = scheme.columns.get(&item.name) {
                    let cells = tables.cells(&item.name, column, group.is_bonus, &mut notes)?;
                    columns.insert(item.name.clone(), cells);
                }
            }
        }

        // Compute each student's mark.
        let mut rows = Vec::new();
        for (index, student) in results.students.iter().enumerate() {
            if results.left.contains(&student.key) {
                notes.add(Topic::Left, display_name(&student.person));
                continue;
            }
            let of_columns = columns
                .iter_mut()
                .filter_map(|(name, cells)| Some((name.clone(), cells.remove(&student.key)?)));
            let of_exercises = counted.iter().map(|it| {
                (
                    it.exercise.name.clone(),
                    exercises::cell(&it.entries[index]),
                )
            });
            let mut cells: BTreeMap<String, Cell> = of_columns.chain(of_exercises).collect();
            for item in weighting.items() {
                let cell = cells.entry(item.name.clone());
                cell.or_insert_with(|| Score::Excused.into());
            }
            let mark = weighting.mark(|name| cells[name].score.clone());
            let row = Row {
                student: student.clone(),
                cells,
                mark,
            };
            row.add_notes(&weighting, &mut notes);
            rows.push(row);
        }
        Ok(Self {
            weighting,
            rows,
            notes,
        })
    }

    /// Whether every student has a final mark.
    pub fn is_complete(&self) -> bool {
        self.rows.iter().all(|row| row.mark.is_final)
    }

    /// Returns the doubts that keep marks open, or that otherwise need attention.
    pub fn doubts(&self) -> &Doubts {
        &self.notes.doubts
    }
}

const NO_SCHEME: &str = "there is no scheme for the final mark. To use the scheme of a course \
                         plan, add these two lines:\n\n[[final.groups]]\nplan = \"6-weeks\"";

impl Row {
    /// The mark for the platform, if it is lower than the student's own.
    fn lowered_mark(&self) -> Option<&Exact> {
        let mark = self.mark.for_platform.as_ref();
        if mark == self.mark.rounded.as_ref() {
            None
        } else {
            mark
        }
    }

    fn add_notes(&self, weighting: &Weighting<'_>, notes: &mut Notes) {
        let name = display_name(&self.student.person);
        let mut missing = Vec::new();
        let mut failed = Vec::new();
        for (group, result) in weighting.groups.iter().zip(&self.mark.groups) {
            for (index, item) in group.items.iter().enumerate() {
                let counts = !group.is_bonus && !result.dropped.contains(&index);
                if counts && self.cells[&item.name].score == Score::Missing {
                    missing.push(item.name.as_str());
                }
            }
            if result.is_failed {
                failed.push(group.name.as_str());
            }
        }

        if !failed.is_empty() {
            let lowered = self
                .lowered_mark()
                .map(|mark| format!("; the platform gets {mark}"));
            let line = format!(
                "{name}: {}{}",
                failed.join(", "),
                lowered.unwrap_or_default()
            );
            notes.add(Topic::BelowMinimum, line);
        }
        if !missing.is_empty() {
            notes.add(Topic::Missing, format!("{name}: {}", missing.join(", ")));
        }
        let is_open = self.cells.values().any(|cell| cell.score.is_open());
        if self.mark.exact.is_none() && !is_open {
            let detail =
                "excused from everything that counts; remove an excuse, or add them to `left`";
            notes
                .doubts
                .add(Kind::Setting, "", detail, [self.student.key]);
        }
    }
}
