//! Gives the reference solution to a learner who has passed.

use std::path::Path;

use course::Course;
use source::Files;

use super::error::ExportError;
use super::{destination, tools};
use crate::derive::is_marker;

/// Copies the reference's `src/` into the new folder `to`, without its tests and starter markers.
/// Git ignores the folder, so that a learner does not publish it by accident.
///
/// Fails if the exercise is unknown or `to` cannot be used, in which case `to` is unchanged.
pub fn write_solution(course: &Course, name: &str, to: &Path) -> Result<(), ExportError> {
    destination::check(course.root(), to)?;
    let mut files = Files::from([(".gitignore".to_owned(), "*\n".to_owned())]);
    for (path, text) in tools::sources(&course.folder_of(course.package_of(name)?))? {
        let lines = text.split_inclusive('\n').filter(|line| !is_marker(line));
        files.insert(path.replacen("src/", "", 1), lines.collect());
    }
    destination::write(to, &files)
}
