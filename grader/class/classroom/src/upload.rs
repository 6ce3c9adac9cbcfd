//! Fills grades into a platform's file without overwriting what an instructor entered there.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use gradebook::calculation::Lateness;
use gradebook::{Gradebook, GradebookError, Rules, Standing, StudentKey};
use jiff::Timestamp;
use platforms::grades::{self, Filled, Grade, Records, Timing};
use platforms::table::Table;
use verdict::score::Points;

use crate::doubt::Kind;
use crate::standings::Standings;
use crate::tables::{GradesError, GradesFile};

/// The students whose grades and comments on the platform are replaced, whatever they are.
#[derive(Debug, Clone)]
pub enum Overwrite {
    /// Only these students.
    Students(BTreeSet<StudentKey>),
    /// Every student.
    All,
}

impl Overwrite {
    pub(crate) fn includes(&self, student: StudentKey) -> bool {
        match self {
            Self::Students(named) => named.contains(&student),
            Self::All => true,
        }
    }
}

/// Returns when `file` was downloaded, judging by its modification time.
///
/// Callers have just read the file, so this time is missing only if the system does not provide a
/// usable one. The file then counts as downloaded now.
pub(crate) fn saved_at(file: &Path) -> Timestamp {
    let time = file.metadata().and_then(|file| file.modified()).ok();
    let time = time.and_then(|time| Timestamp::try_from(time).ok());
    time.unwrap_or_else(Timestamp::now)
}

/// Fills the grades into a platform's `file`, replacing only values that `records` shows to be ours
/// and leaving out the students whose points are open. The new values are added to `records`, which
/// the caller must store in the gradebook before writing the file.
///
/// Fails if the file cannot be read or does not accept these grades, or if `standings` covers
/// several exercises.
pub fn fill_grades(
    file: &Path,
    column: Option<&str>,
    standings: &[Standings],
    rules: &Rules,
    overwrite: &Overwrite,
    records: &mut Records,
) -> Result<Filled, GradesError> {
    let grades_file = GradesFile::read(file, column, standings, rules)?;
    let rows = grades_file.rows();

    // `update` identifies a student by their index in `rows`.
    let grades = rows.iter().map(|row| Grade {
        timing: row.standing.map_or(Timing::NotLate, timing),
        // `update` itself compares a grade with the platform's, and may be told to overwrite that.
        is_open: (standings[0].open.get(&row.student)).is_some_and(|it| *it != Kind::OnPlatform),
        ..row.grade.clone()
    });
    let grades: Vec<Grade> = grades.collect();
    let filled = grades::update(
        grades_file.table.clone(),
        grades_file.column.as_ref(),
        saved_at(file),
        &grades,
        grades_file.scale.maximum,
        &|index| overwrite.includes(rows[index].student),
        records,
    );
    let mut filled = filled.map_err(|error| grades_file.wrap_error(error))?;
    filled.notes.extend(grades_file.note_on_maximum());
    Ok(filled)
}

/// Stores what these `files` show for the grades that earlier runs have written into a platform's
/// files: changes by hand, excuses, and Canvas's late penalties. Other files are ignored.
pub fn note_exports<'a>(
    gradebook: &mut Gradebook,
    files: impl IntoIterator<Item = &'a PathBuf>,
) -> Result<(), GradebookError> {
    let exercises = gradebook.exercises()?;
    // A pipe can be read only once, and is needed as the roster.
    for file in files.into_iter().filter(|file| file.is_file()) {
        let table = LazyCell::new(|| Table::read(file));
        let mut changed = Vec::new();
        for exercise in &exercises {
            let before = gradebook.upload_records(exercise)?;
            let mut records = before.clone();
            if !before.is_empty()
                && let Ok(table) = &*table
                && grades::note_scores(table, saved_at(file), &mut records)
            {
                records.retain(|key, record| before[key] != *record);
                changed.push((exercise, records));
            }
        }
        // A worksheet holds one assignment, which only its participant numbers identify.
        if changed.len() > 1 && table.as_ref().is_ok_and(grades::is_worksheet) {
            continue;
        }
        for (exercise, records) in changed {
            gradebook.keep_upload_records(exercise, &records)?;
        }
    }
    Ok(())
}

/// Returns whether the student was late, and if so, whether our grade already includes a penalty.
///
/// The platform judges the latest submission by its own deadline, whichever attempt counts here.
fn timing(standing: &Standing) -> Timing {
    let is_penalized = match standing.lateness {
        Lateness::Late(_, cost) => cost > Points::ZERO && standing.correction.is_none(),
        _ => false,
    };
    match standing.latest.late {
        Some(false) => Timing::NotLate,
        _ if is_penalized => Timing::Penalized,
        Some(true) => Timing::Late,
        None => Timing::NotLate,
    }
}
