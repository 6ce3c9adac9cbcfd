//! Implements `cargo xtask start`, which sets up a learner's workspace.

use std::path::{Path, PathBuf};

use course::Course;
use course::files::{repository_around, run_git};

use crate::export::{self, ExportError, Selection};
use crate::renewal::{describe, describe_versions};

/// Writes or updates the workspace at `to`, and returns the text that tells the learner what to do
/// next. The workspace will call `program` for a grade; without one, it calls `cargo xtask`
/// in the course.
pub fn run(
    course: &Course,
    selection: &Selection,
    to: &Path,
    program: Option<PathBuf>,
) -> Result<String, ExportError> {
    eprintln!("Preparing starters, lessons and tests…");
    let course = &course.clone().or_versions(&export::versions_in(to))?;
    let (exported, renewal) = export::start(course, selection, to, program.as_deref())?;
    export::remember_course(course, program.as_deref());
    if let Err(note) = make_repository(to) {
        eprintln!("note: {note}");
    }

    let versions = describe_versions(course, &exported, to);
    let enter = format!("    cd {}", quoted(to));
    let mut order = match &selection.plan {
        Some(plan) => course.exercises_of(plan)?,
        None => course.written(),
    };
    order.retain(|name| exported.exercises.iter().any(|it| it == name));
    let (None, Some(first)) = (&renewal, order.first()) else {
        let news = renewal
            .map(|renewal| describe(&renewal, to))
            .unwrap_or_default();
        return Ok(format!("{news}{versions}\n{enter}\n    cargo xtask next\n"));
    };
    let has_lesson = exported
        .files
        .contains(&format!("crates/{first}/LESSON.md"));
    let page = if has_lesson { "LESSON.md" } else { "README.md" };
    Ok(format!(
        "{versions}Your workspace is ready, and its README.md explains the commands.\n\
         Begin with crates/{first}/{page}. Its tests fail until you write the code:\n\n\
         {enter}\n    cargo test -p {first}\n\n\
         `cargo xtask watch` runs the same tests whenever you save, and explains their failures.\n\
         It also gives hints, grades your code and takes you to the next exercise.\n"
    ))
}

/// Adds an exercise to the learner's workspace at `to`, and returns the text that says what has
/// changed. Like `start`, this also updates the rest of the workspace.
pub fn add(course: &Course, exercise: &str, to: &Path) -> Result<String, ExportError> {
    let course = &course.clone().or_versions(&export::versions_in(to))?;
    let selection = Selection {
        exercises: vec![exercise.to_owned()],
        ..Selection::default()
    };
    let (_, renewal) = export::extend(course, &selection, to)?;
    Ok(describe(&renewal, to))
}

/// Puts the workspace under version control, or returns a note that says why it has not. If an
/// earlier `start` was interrupted, this finishes its repository.
fn make_repository(folder: &Path) -> Result<(), String> {
    let repository = folder.join(".git");
    let is_new = !repository.exists();
    if !is_new {
        if !is_unfinished(folder) {
            return Ok(());
        }
        // A git that was killed has left its locks behind. If one cannot be removed, git's error
        // names it.
        let is_lock = |path: &PathBuf| path.extension().is_some_and(|end| end == "lock");
        for lock in files_below(&repository).filter(is_lock) {
            let _ = std::fs::remove_file(lock);
        }
    } else if let Some(outer) = repository_around(folder)
        && run_git(folder, &["check-ignore", "--quiet", "Cargo.toml"]).is_err()
    {
        // Git would record only a link to an inner repository, and none of the learner's files.
        return Err(format!(
            "the workspace is inside the git repository {}, so no new repository was created; \
             commit your work there",
            outer.display()
        ));
    }

    // The course makes the first commit, so it must not need the learner's identity or run their
    // hooks.
    let settings = [
        "user.name=Splitbrain",
        "user.email=",
        "commit.gpgsign=false",
        "core.hooksPath=.git/no-hooks",
    ]
    .map(|setting| ["-c", setting]);
    let steps: [&[&str]; 3] = [
        &["init"],
        &["add", "--all"],
        &["commit", "--message=Start the course"],
    ];
    let run = |step| run_git(folder, &[settings.as_flattened(), step].concat()).map(drop);
    steps.into_iter().try_for_each(run).map_err(|error| {
        if is_new {
            let _ = std::fs::remove_dir_all(&repository);
        }
        format!(
            "git could not make the first commit. The workspace works without one. If you want \
             it, fix this error and run `start` again:\n{error}"
        )
    })
}

/// Returns whether the repository in `folder` has neither a commit nor a remote, so that it holds
/// nothing of the learner's.
fn is_unfinished(folder: &Path) -> bool {
    if !folder.join(".git").is_dir() {
        return false;
    }
    // Without `--git-dir`, git would skip an invalid `.git`, and answer for a repository around the
    // workspace.
    let git = |arguments: &[&str]| run_git(folder, &[&["--git-dir=.git"], arguments].concat());
    match (git(&["rev-list", "--all", "-1"]), git(&["remote"])) {
        (Ok(commits), Ok(remotes)) => commits.is_empty() && remotes.is_empty(),
        // Git cannot read a repository whose `git init` was interrupted.
        _ => files_below(&folder.join(".git/objects")).next().is_none(),
    }
}

fn files_below(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = walkdir::WalkDir::new(folder).into_iter().flatten();
    let files = entries.filter(|entry| entry.file_type().is_file());
    files.map(walkdir::DirEntry::into_path)
}

/// Quotes a path for the user's shell, if necessary.
fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    let is_plain = |letter: char| {
        letter.is_alphanumeric() || std::path::is_separator(letter) || "._-:".contains(letter)
    };
    if text.chars().all(is_plain) {
        text
    } else if cfg!(windows) {
        format!("\"{text}\"")
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}
