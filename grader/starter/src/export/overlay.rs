//! A workspace remembers the overlay and the single specs that it was exported with, so that an
//! update does not undo the instructor's rubric.

use std::path::{Path, PathBuf};

use course::{Course, CourseError};
use rules::exported::Record;

use super::destination::relative_path;

/// Records the course's overlay, unless it is empty, and its single specs. The paths are relative
/// to the workspace, so that students see as little as possible of the instructor's folders.
pub(super) fn remember(course: &Course, record: &mut Record, workspace: &Path) {
    let has_files = |folder: &&Path| folder.read_dir().is_ok_and(|files| files.count() > 0);
    let overlay = course.overlay().filter(has_files);
    record.overlay = overlay.and_then(|folder| relative_path(workspace, folder));
    record.specs = course
        .exercise_overlays()
        .filter_map(|(name, file)| Some((name.to_owned(), relative_path(workspace, file)?)))
        .collect();
}

/// Applies what the workspace has recorded to the course. An overlay that the user has named
/// replaces all of it, whereas a single spec replaces only that of its exercise.
pub(super) fn recall(
    course: &Course,
    record: &Record,
    workspace: &Path,
) -> Result<Course, CourseError> {
    let mut course = course.clone();
    if course.overlay().is_some() {
        return Ok(course);
    }
    if let Some(folder) = &record.overlay {
        let advice = "pass its new location with `--overlay`, or pass an empty folder to stop \
                      using it";
        course = course.with_overlay(&locate(workspace.join(folder), "the overlay", advice)?)?;
    }
    for (name, file) in &record.specs {
        if course.exercise_overlays().all(|(named, _)| named != name) {
            let advice = format!(
                "put it back, or run `export {name} --to {} --spec FILE` with its new location",
                workspace.display()
            );
            let file = locate(workspace.join(file), "a spec", &advice)?;
            course = course.with_overlay_for(name, &file, &file);
        }
    }
    Ok(course)
}

fn locate(path: PathBuf, what: &str, advice: &str) -> Result<PathBuf, CourseError> {
    path.canonicalize()
        .map_err(|error| CourseError::Unreadable {
            path,
            fault: format!(
                "is {what} of this workspace, but cannot be read ({error}), so nothing was \
                 changed; {advice}"
            ),
        })
}
