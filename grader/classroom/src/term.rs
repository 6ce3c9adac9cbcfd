//! Computes the final marks of a class from the gradebook, the marking scheme and external results.

mod canvas;
mod columns;
mod exercises;
mod explanation;
mod finality;
mod graded;
mod late_days;
mod output;
mod platform;
#[cfg(test)]
mod tests;
mod worksheets;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use gradebook::scheme::{Exact, Mark, Score, Weighting};
use gradebook::{Contradiction, Directory, Gradebook, GradebookError, Rules, Student, StudentKey};
use grader::course::Course;
use platforms::person::Person;
use platforms::roster::{Roster, ScoresError};
use platforms::table::TableError;

use self::columns::Tables;
use self::exercises::Exercises;
use crate::deadlines::unmatched_extensions;
use crate::error::ClassError;
use crate::people;
use crate::settings::ineffective_settings;
use crate::summary::display_name;
use crate::versions;

// The former name, kept for compatibility.
#[doc(hidden)]
pub use TermError as TermFault;

/// An error that prevents computing any marks.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TermError {
    /// The gradebook, the course or a roster cannot be used.
    #[error(transparent)]
    Class(#[from] ClassError),
    /// A table of results cannot be read.
    #[error(transparent)]
    Scores(#[from] ScoresError),
    /// A platform's file cannot be read as a table.
    #[error(transparent)]
    Table(#[from] TableError),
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

impl TermError {
    fn input(path: &Path, error: impl Into<String>) -> Self {
        Self::Input {
            path: path.to_owned(),
            fault: error.into(),
        }
    }
}

/// The marks of all students on the roster.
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

/// The headings under "Needs your attention", most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    NotGraded,
    Open,
    NotDue,
    OldDownload,
    NewExtension,
    OldGradebook,
    AwaitsCanvas,
    MixedVersions,
    UnmatchedExtensions,
    IneffectiveSettings,
    OtherOnPlatform,
    LateWithoutPenalty,
    UnknownIds,
    UndatedDownload,
    Missing,
    BelowMinimum,
    LateDaysMoved,
    Left,
    NotInScheme,
}

#[derive(Debug, Default)]
struct Notes(BTreeMap<Topic, Vec<String>>);

impl Notes {
    fn add(&mut self, topic: Topic, line: String) {
        self.0.entry(topic).or_default().push(line);
    }

    /// Adds a line that is the same for many students, unless the topic has it already.
    fn add_once(&mut self, topic: Topic, line: String) {
        let lines = self.0.entry(topic).or_default();
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
}

/// The inputs that exercises and columns share.
struct Sources<'a> {
    /// All students, including those who have left, sorted by name.
    students: &'a [Student],
    excused: &'a BTreeSet<(StudentKey, &'a str)>,
    rules: &'a Rules,
    rules_path: &'a Path,
}

impl Sources<'_> {
    /// The students whose mark depends on `item`.
    fn concerned<'s>(&'s self, item: &'s str) -> impl Iterator<Item = &'s Student> {
        let students = self.students.iter();
        students.filter(move |student| {
            student.is_listed && !self.excused.contains(&(student.key, item))
        })
    }
}

impl<'a> Term<'a> {
    /// Computes the marks according to `rules`, which were read from `rules_path`. Without
    /// `rosters`, it uses the gradebook's latest roster. Nothing is graded, and the rosters are
    /// stored only if all input is accepted.
    ///
    /// # Errors
    ///
    /// Fails if `rules` has no valid `[final]` section, or if the gradebook, a roster or a table of
    /// results cannot be used.
    pub fn new(
        gradebook: &mut Gradebook,
        course: &Course,
        rules: &'a Rules,
        rules_path: &Path,
        rosters: &[PathBuf],
        contradiction: Contradiction,
    ) -> Result<Self, TermError> {
        gradebook.all_or_nothing(|gradebook| {
            let rosters = enter_rosters(gradebook, rules, rosters, contradiction)?;
            Self::compute(gradebook, course, rules, rules_path, &rosters)
        })?
    }

    /// Adds `warnings` about settings that have no effect to the summary.
    #[doc(hidden)]
    pub fn add_ineffective_settings(&mut self, warnings: Vec<String>) {
        for line in warnings {
            self.notes.add(Topic::IneffectiveSettings, line);
        }
    }

    fn compute(
        gradebook: &Gradebook,
        course: &Course,
        rules: &'a Rules,
        rules_path: &Path,
        rosters: &[Roster],
    ) -> Result<Self, TermError> {
        let in_rules = |error: String| TermError::input(rules_path, error);
        let scheme = rules
            .scheme()
            .ok_or_else(|| in_rules(NO_SCHEME.to_owned()))?;
        let weighting = scheme.resolve(course).map_err(in_rules)?;
        crate::order::check_names(rules, course)?;

        // Work out who is in the class, and what they are excused from.
        let mut students = gradebook.students()?;
        students.sort_by_cached_key(|student| student.person.name.to_lowercase());
        let leavers = gradebook.leavers()?;
        if students.iter().any(|student| {
            !student.is_listed && student.is_named() && !leavers.contains(&student.key)
        }) {
            let error = "the last roster hides the students' names; use --roster to pass a \
                         roster that shows them";
            return Err(TermError::input(gradebook.path(), error));
        }
        let directory = Directory::new(&students);
        let mut excused = BTreeSet::new();
        for excuse in &scheme.excused {
            let student = directory.find(&excuse.student);
            let key = student
                .map_err(|error| in_rules(format!("[[final.excused]]: {error}")))?
                .key;
            excused.extend(weighting.excused_by(excuse).map(|item| (key, item)));
        }
        let sources = Sources {
            students: &students,
            excused: &excused,
            rules,
            rules_path,
        };

        let mut notes = Notes::default();
        let mut columns = BTreeMap::new();
        // Read the tables first, so that a bad one is rejected before the slow reading of attempts.
        let mut tables = Tables::new(&sources);
        for group in &weighting.groups {
            for item in &group.items {
                if let Some(column) = scheme.columns.get(&item.name) {
                    let cells = tables.cells(&item.name, column, group.is_bonus, &mut notes)?;
                    columns.insert(item.name.clone(), cells);
                }
            }
        }
        let exercises =
            Exercises::new(gradebook, course, &weighting, &sources, rosters, &mut notes)?;
        for id in unmatched_extensions(gradebook, rules)? {
            notes.add(Topic::UnmatchedExtensions, id);
        }
        for line in versions::warnings(gradebook, rules, course)? {
            notes.add(Topic::MixedVersions, line);
        }
        for line in ineffective_settings(gradebook, rules, course)? {
            notes.add(Topic::IneffectiveSettings, line);
        }

        // Compute each student's mark.
        let mut rows = Vec::new();
        for student in &students {
            if !student.is_listed {
                notes.add(Topic::Left, display_name(&student.person));
                continue;
            }
            let column_cells = columns
                .iter_mut()
                .filter_map(|(name, cells)| Some((name.clone(), cells.remove(&student.key)?)));
            let mut cells = exercises.cells(student, &column_cells.collect(), &mut notes);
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
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.rows.iter().all(|row| row.mark.is_final)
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
            notes.add(
                Topic::Open,
                format!("{name} is excused from everything that counts"),
            );
        }
    }
}

/// Reads the `rosters` and, if there are any, stores them as the class's latest roster.
fn enter_rosters(
    gradebook: &mut Gradebook,
    rules: &Rules,
    rosters: &[PathBuf],
    contradiction: Contradiction,
) -> Result<Vec<Roster>, TermError> {
    let parsed = people::read(rosters, &rules.zone()).map_err(ClassError::from)?;
    let Some(roster) = people::merge(parsed.clone()) else {
        return Ok(parsed);
    };
    let people: Vec<Person> = roster.people.into_iter().map(|row| row.person).collect();
    let entered = gradebook.enter(&[], Some(&people), contradiction)?;
    match entered.unclear.first() {
        Some((person, why)) => Err(TermError::input(
            &rosters[0],
            format!("{}: {why}", display_name(person)),
        )),
        None => Ok(parsed),
    }
}
