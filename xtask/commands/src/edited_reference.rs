//! Warns when a reference solution has uncommitted changes. Many hidden tests compare the graded
//! code with the reference, so they cannot see a bug that is in both.

use std::path::Path;

use sandbox::tools::{command, first_line};
use verdict::course::Course;
use verdict::score::Verdict;

/// Prints a warning for each of the `verdicts` whose exercise has an edited reference.
pub fn warn(course: &Course, verdicts: &[Verdict]) {
    for Verdict { exercise, .. } in verdicts {
        let Some(file) = edited_file(&course.folder_of(exercise)) else {
            continue;
        };
        anstream::eprintln!(
            "
warning: the reference solution was edited, so these points may be wrong
  {file} differs from the last commit.
  Many tests compare the graded code with the reference, and miss a bug that is in both.
  To grade the edit, copy it and restore the reference. In {root}, run:
    cp -R crates/{exercise}/. ../edited-{exercise}
    git stash push crates/{exercise}/src
    {command} grade {exercise} --submission ../edited-{exercise}",
            root = course.root().display(),
            command = command()
        );
    }
}

/// Returns the first source file of the exercise in `folder` that differs from the last commit.
fn edited_file(folder: &Path) -> Option<String> {
    // Added files do not count, because a new exercise has no earlier version to compare with.
    let diff = ["diff", "--name-only", "--diff-filter=M", "HEAD", "src"];
    first_line("git", &diff, folder)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::process::Command;

    #[test]
    fn only_a_change_to_committed_sources_is_an_edit() {
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().join("crates/quorum");
        let write = |file, text| fs::write(folder.join(file), text).unwrap();
        let edited = || super::edited_file(&folder);
        let git = |arguments: &str| {
            let mut git = Command::new("git");
            let output = git.args(arguments.split(' ')).current_dir(&root).output();
            assert!(output.unwrap().status.success(), "git {arguments} failed");
        };
        fs::create_dir_all(folder.join("src")).unwrap();
        write("src/lib.rs", "right");
        write("README.md", "old");
        assert_eq!(edited(), None, "there is no repository");

        git("init");
        git("add --all");
        git("-c user.name=Ada -c user.email=ada@example.org commit --no-gpg-sign -m start");
        write("README.md", "new");
        assert_eq!(edited(), None, "only the handout has changed");

        write("src/lib.rs", "wrong");
        assert_eq!(edited().as_deref(), Some("crates/quorum/src/lib.rs"));
        git("add --all");
        assert!(edited().is_some(), "a staged change is an edit too");

        git("-c user.name=Ada -c user.email=ada@example.org stash push crates/quorum/src");
        assert_eq!(edited(), None, "the advice restores the reference");
    }
}
