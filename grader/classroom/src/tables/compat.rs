//! Items that Splitbrain no longer uses, kept for programs written against earlier releases.

use std::path::Path;

use gradebook::Rules;
use platforms::grades::{self, Filled, Grade};

use super::{GradesError, GradesFile};
use crate::standings::Standings;

/// Fills the grades into a platform's worksheet or gradebook, using the file's maximum unless the
/// rules set one. Unlike [`Upload`](crate::Upload), this may overwrite grades that were entered on
/// the platform.
///
/// # Errors
///
/// Fails if the file cannot be read or does not accept these grades, or if `standings` covers
/// several exercises.
pub fn fill_grades(
    file: &Path,
    column: Option<&str>,
    standings: &[Standings],
    rules: &Rules,
) -> Result<Filled, GradesError> {
    let grades_file = GradesFile::read(file, column, standings, rules)?;
    let grades = grades_file.rows().into_iter().map(|row| row.grade);
    let grades: Vec<Grade> = grades.filter(|grade| grade.points.is_some()).collect();
    let filled = grades::fill(
        grades_file.table.clone(),
        grades_file.column.as_ref(),
        &grades,
    );
    let mut filled = filled.map_err(|error| grades_file.wrap_error(error))?;
    filled.notes.extend(grades_file.note_on_maximum());
    Ok(filled)
}
