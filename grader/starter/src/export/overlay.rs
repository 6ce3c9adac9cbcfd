//! A workspace remembers the overlay that it was exported with, so that an update does not undo the instructor's specs.

use std::path::Path;

use super::destination::seen_from;
use course::{Course, CourseError};
use rules::exported::Record;

/// The course's overlay as seen from the workspace: students get the record, so it names no more folders than it must.
/// An empty overlay counts as none.
pub(super) fn path_to_record(course: &Course, workspace: &Path) -> Option<String> {
    let overlay = course.overlay()?;
    std::fs::read_dir(overlay).ok()?.next()?.ok()?;
    seen_from(workspace, overlay)
}

/// The course with the overlay of the record, unless it has one already.
pub(super) fn recall(
    course: &Course,
    record: &Record,
    workspace: &Path,
) -> Result<Course, CourseError> {
    let (None, Some(recorded)) = (course.overlay(), &record.overlay) else {
        return Ok(course.clone());
    };
    let path = workspace.join(recorded);
    match path.canonicalize() {
        Ok(overlay) => course.clone().with_overlay(&overlay),
        Err(error) => Err(CourseError::Unreadable {
            path,
            fault: format!(
                "is the overlay of this workspace, but cannot be read ({error}), so nothing was \
                 changed; pass its new location with `--overlay`, or pass an empty folder to stop \
                 using it"
            ),
        }),
    }
}
