//! Tells a learner's workspace where the course is on this computer.

use std::path::Path;

use super::destination::{replace, seen_from};
use super::error::ExportError;
use course::Course;
use rules::exported::CourseLink;

/// The relative link holds when the workspace moves together with the course, and the absolute one when it moves alone.
pub(super) fn write(
    course: &Course,
    workspace: &Path,
    program: Option<&Path>,
) -> Result<(), ExportError> {
    let links = [
        link(course, program, |path| seen_from(workspace, path)),
        link(course, program, absolute),
    ];
    let ignore = workspace.join(CourseLink::FOLDER).join(".gitignore");
    for (path, text) in [
        (ignore, "*\n".to_owned()),
        (workspace.join(CourseLink::PATH), text(&links)),
    ] {
        replace(&path, &text).map_err(|error| ExportError::Update { path, error })?;
    }
    Ok(())
}

/// Lets new clones of this user's workspaces find the course. If the file cannot be written, a clone asks for `start`.
pub fn remember_course(course: &Course, program: Option<&Path>) {
    if let Some(path) = CourseLink::path_for_user(course.title()) {
        let _ = replace(&path, &text(&[link(course, program, absolute)]));
    }
}

fn link(
    course: &Course,
    program: Option<&Path>,
    spell: impl Fn(&Path) -> Option<String>,
) -> CourseLink {
    let mut link = CourseLink::default();
    link.checkout = spell(course.root()).filter(|_| course.is_checkout());
    link.program = program.and_then(spell);
    link
}

fn absolute(path: &Path) -> Option<String> {
    Some(std::path::absolute(path).ok()?.display().to_string())
}

fn text(links: &[CourseLink]) -> String {
    serde_json::to_string_pretty(links).expect("paths are JSON") + "\n"
}
