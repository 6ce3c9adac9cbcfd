//! Tells a learner's workspace where the course is on this computer.

use std::path::Path;

use course::Course;
use formats::exported::CourseLink;

use super::destination::{relative_path, replace};
use super::error::ExportError;

/// Stores the course's location twice. The relative path still works if the workspace and the
/// course move together, and the absolute one if the workspace moves alone.
pub(super) fn write(
    course: &Course,
    workspace: &Path,
    program: Option<&Path>,
) -> Result<(), ExportError> {
    let links = [
        link(course, program, |path| relative_path(workspace, path)),
        link(course, program, absolute),
    ];
    let ignore = workspace.join(CourseLink::FOLDER).join(".gitignore");
    for (path, text) in [
        (ignore, "*\n".to_owned()),
        (workspace.join(CourseLink::PATH), to_json(&links)),
    ] {
        replace(&path, &text).map_err(|error| ExportError::Update { path, error })?;
    }
    Ok(())
}

/// Lets new clones of this user's workspaces find the course. If the file cannot be written, a
/// clone asks for `start`.
pub fn remember_course(course: &Course, program: Option<&Path>) {
    if let Some(path) = CourseLink::path_for_user(course.title()) {
        let _ = replace(&path, &to_json(&[link(course, program, absolute)]));
    }
}

fn link(
    course: &Course,
    program: Option<&Path>,
    format_path: impl Fn(&Path) -> Option<String>,
) -> CourseLink {
    let mut link = CourseLink::default();
    if course.is_checkout() {
        link.checkout = format_path(course.root());
    }
    link.program = program.and_then(format_path);
    link
}

fn absolute(path: &Path) -> Option<String> {
    Some(std::path::absolute(path).ok()?.display().to_string())
}

fn to_json(links: &[CourseLink]) -> String {
    serde_json::to_string_pretty(links).expect("paths are JSON") + "\n"
}
