//! `cargo xtask start`: a learner's workspace.

use std::path::Path;

use authoring::export;
use verdict::course::files::{repository_around, run_git};

use crate::exit::{Failure, SUCCESS};
use crate::output;
use crate::program::Program;
use crate::renewal::{describe, failure};
use crate::session::Session;

pub fn run(to: &Path, program: &dyn Program) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let course = session.course();
    // Cargo can build the program of a checkout again; any other is called by its path.
    let is_built_by_cargo = program.version().is_none() && course.root().join("xtask").is_dir();
    let path = (!is_built_by_cargo).then(std::env::current_exe).transpose();
    let path = path
        .map_err(|error| Failure::setup(format!("cannot find this program's own path: {error}")))?;
    anstream::eprintln!("Preparing starters, lessons and tests…");
    let (exported, renewal) = export::start(course, to, path.as_deref()).map_err(failure)?;
    if let Err(note) = make_repository(to) {
        anstream::eprintln!("note: {note}");
    }
    let (news, command) = match (renewal, exported.exercises.first()) {
        (None, Some(first)) => {
            let has_lesson = exported
                .files
                .contains(&format!("crates/{first}/LESSON.md"));
            let page = if has_lesson { "LESSON.md" } else { "README.md" };
            let news = format!(
                "Your workspace is ready, and its README.md explains the commands.\n\
                 Begin with crates/{first}/{page}. Its tests fail until you write the code:\n"
            );
            (news, format!("cargo test -p {first}"))
        }
        (renewal, _) => (
            renewal.map(|it| describe(&it, to)).unwrap_or_default(),
            "cargo xtask next".to_owned(),
        ),
    };
    output::print(&format!("{news}\n    cd {}\n    {command}\n", quoted(to)))?;
    Ok(SUCCESS)
}

pub fn write_solution(exercise: &str, to: &Path, program: &dyn Program) -> Result<u8, Failure> {
    export::write_solution(Session::open(program)?.course(), exercise, to).map_err(failure)?;
    Ok(SUCCESS)
}

/// Puts the workspace under version control, or returns a note that says why it has not.
fn make_repository(folder: &Path) -> Result<(), String> {
    if folder.join(".git").exists() {
        return Ok(());
    }
    // Git would record only a link to an inner repository, and none of the learner's files.
    if let Some(outer) = repository_around(folder)
        && run_git(folder, &["check-ignore", "--quiet", "Cargo.toml"]).is_err()
    {
        return Err(format!(
            "the workspace lies in the git repository {}, so it gets none of its own; commit your work there",
            outer.display()
        ));
    }
    // The course is the author of the first commit, so git needs no name of the learner yet, and runs none of their hooks.
    let settings = [
        "user.name=Splitbrain",
        "user.email=",
        "commit.gpgsign=false",
        "core.hooksPath=.git/no-hooks",
    ]
    .map(|it| ["-c", it]);
    let steps: [&[&str]; 3] = [
        &["init"],
        &["add", "--all"],
        &["commit", "--message=Start the course"],
    ];
    let run = |step| run_git(folder, &[settings.as_flattened(), step].concat()).map(drop);
    steps.into_iter().try_for_each(run).map_err(|error| {
        // This folder was made just now. Without it, the next `start` tries again.
        let _ = std::fs::remove_dir_all(folder.join(".git"));
        format!(
            "git has not made the first commit. The workspace works without it; to get one, fix this and run \
             `start` again:\n{error}"
        )
    })
}

/// The path as it is typed in a shell.
fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    let is_plain =
        |it: char| it.is_alphanumeric() || std::path::is_separator(it) || "._-:".contains(it);
    if text.chars().all(is_plain) {
        text
    } else if cfg!(windows) {
        format!("\"{text}\"")
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}
