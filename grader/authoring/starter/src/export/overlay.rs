//! A workspace remembers the overlay and the single specs that it was exported with, so that an
//! update does not undo the instructor's rubric.

use std::path::{Path, PathBuf};

use course::{Course, CourseError};
use formats::exported::Record;

use super::destination::relative_path;

/// Records the course's overlay, unless it is empty, and its single specs. The paths are relative
/// to the workspace, so that students see as little as possible of the instructor's folders.
/// What the class's rules name is not recorded, so that it ends when its line is removed.
pub(super) fn remember(course: &Course, record: &mut Record, workspace: &Path) {
    if let Some(rules) = course.class_rules() {
        record.rules = relative_path(workspace, rules);
    }
    let overlay = course
        .overlay()
        .filter(|folder| has_files(folder) && !course.is_class_file(folder));
    record.overlay = overlay.and_then(|folder| relative_path(workspace, folder));
    record.specs = course
        .exercise_overlays()
        .filter(|(_, file)| !course.is_class_file(file))
        .filter_map(|(name, file)| Some((name.to_owned(), relative_path(workspace, file)?)))
        .collect();
}

/// Applies what the workspace has recorded to the course. An overlay that the user has named
/// replaces the recorded overlay, but of the single specs only those for which it has one too. An
/// empty overlay replaces everything.
pub(super) fn recall(
    course: &Course,
    record: &Record,
    workspace: &Path,
) -> Result<Course, CourseError> {
    let mut course = course.clone();
    let named = course.overlay().map(Path::to_owned);
    if named.as_deref().is_some_and(|folder| !has_files(folder)) {
        return Ok(course);
    }
    if let (None, Some(folder)) = (&named, &record.overlay) {
        let advice = "pass its new location with `--overlay`, or pass an empty folder to stop \
                      using it";
        course = course.with_overlay(&locate(workspace.join(folder), "the overlay", advice)?)?;
    }
    for (name, file) in &record.specs {
        let is_in_overlay = named
            .as_ref()
            .is_some_and(|folder| course.spec_path_of(name).starts_with(folder));
        if !is_in_overlay && course.exercise_overlays().all(|(other, _)| other != name) {
            let advice = format!(
                "put it back, or run `export {name} --to {} --spec FILE` with its new location. To \
                 stop using all specs, pass an empty folder with `--overlay`",
                workspace.display()
            );
            let file = locate(workspace.join(file), "a spec", &advice)?;
            course = course.with_overlay_for(name, &file, &file);
        }
    }
    Ok(course)
}

fn has_files(folder: &Path) -> bool {
    folder.read_dir().is_ok_and(|files| files.count() > 0)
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
