//! A workspace remembers the overlay that it was exported with, so that an update does not undo the
//! instructor's specs.

use std::path::Path;

use course::{Course, CourseError};
use rules::exported::Record;

use super::destination::relative_path;

/// Returns the overlay's path, or `None` if there is no overlay or it is empty. The path is
/// relative to the workspace, so that students see as little as possible of the instructor's
/// folders.
pub(super) fn path_to_record(course: &Course, workspace: &Path) -> Option<String> {
    let overlay = course.overlay()?;
    let _first_entry = std::fs::read_dir(overlay).ok()?.next()?.ok()?;
    relative_path(workspace, overlay)
}

/// Applies the recorded overlay to the course, unless the user has named one.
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
