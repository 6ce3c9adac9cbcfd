//! Implements `check --github`, which turns the problems into annotations for GitHub Actions.

use formats::catalogue::{self, Exercise};

use super::render;
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::workspace::Workspace;
use crate::{sources, terminal};

/// Checks the `named` exercise, or else every exercise that the student has started.
pub fn command(workspace: &Workspace, named: Option<&Exercise>) -> Result<u8, Failure> {
    let mut exercises = named.into_iter().collect::<Vec<_>>();
    if named.is_none() {
        for exercise in workspace.exercises() {
            if is_started(workspace, exercise)? {
                exercises.push(exercise);
            }
        }
    }
    if exercises.is_empty() {
        terminal::print("No exercise has been started, so there is nothing to check.\n");
    }

    let mut code = SUCCESS;
    for exercise in exercises {
        let checked = super::run(workspace, exercise, &|| false)?;
        terminal::print(&render::findings(exercise, &checked, true));
        if checked.outcome.is_success() {
            continue;
        }
        code = FINDINGS;
        let mut problems = render::problems(exercise, &checked.outcome, 0);
        if problems.is_empty() {
            // A failing story is described in the notes.
            problems.push(render::findings(exercise, &checked, false));
        }
        for problem in problems {
            terminal::print(&annotation(&exercise.spec.package, &problem));
        }
    }
    Ok(code)
}

/// Returns whether an exercise's folder is there, and has other code than the starter.
fn is_started(workspace: &Workspace, exercise: &Exercise) -> Result<bool, Failure> {
    let folder = workspace.folder(exercise);
    if !folder.is_dir() {
        return Ok(false);
    }
    let library = sources::library(&folder)?;
    Ok(!library.is_ok_and(|files| catalogue::checksum(&files) == exercise.starter))
}

/// Formats a `problem` as a workflow command, which points at the first line of code that it names.
fn annotation(package: &str, problem: &str) -> String {
    let text = anstream::adapter::strip_str(problem.trim_end()).to_string();
    let place = match text.split_whitespace().find_map(place_in) {
        Some((file, line)) => format!("file={},line={line},", escape(file).replace(',', "%2C")),
        None => String::new(),
    };
    format!("::error {place}title={package}::{}\n", escape(&text))
}

/// Reads the file and the line from a word such as `crates/quorum/src/lib.rs:12:5`.
fn place_in(word: &str) -> Option<(&str, u32)> {
    let mut parts = word.split(':');
    let file = parts.next().filter(|file| file.starts_with("crates/"))?;
    Some((file, parts.next()?.parse().ok()?))
}

/// Encodes the characters that would end a workflow command.
fn escape(text: &str) -> String {
    text.replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
}
