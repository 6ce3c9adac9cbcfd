//! Lists the files of a checkout, so that they can be bundled with the installed program.
//!
//! That program's build script includes this file, so it may use only the standard library.

use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Git sets these while it runs a hook. If we inherited them, git might read the wrong repository.
const HOOK_VARIABLES: [&str; 3] = ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"];
/// Marks a folder of build results.
const CACHE_TAG: &str = "CACHEDIR.TAG";
/// Marks a checkout made by `cargo install --git`. Such a checkout has no untracked files, and git
/// may not even be installed.
const MADE_BY_CARGO: &str = ".cargo-ok";
/// The simulator's benchmark is a separate workspace, and not part of the course.
const BENCHMARK: &str = "grader/testbed/real-bugs/";
/// The course's top-level files and folders. Anything else may hold submissions or grades.
const COURSE_PARTS: [&str; 12] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE",
    "README.md",
    "SECURITY.md",
    "crates",
    "docs",
    "grader",
    "rustfmt.toml",
    "spec",
    "xtask",
];

/// Returns the sorted paths of the files that git tracks, relative to `root` and with `/` as the
/// separator. Outside a repository, it lists the course's own folders instead, skipping build
/// results. The simulator's benchmark is always left out.
///
/// # Errors
///
/// Fails if a folder cannot be read, or if git cannot list the repository that contains `root`.
pub fn of_checkout(root: &Path) -> io::Result<Vec<String>> {
    let asks_git = repository_around(root).is_some() && !root.join(MADE_BY_CARGO).exists();
    let mut files = if asks_git {
        tracked_files(root)?
    } else {
        Vec::new()
    };
    // The course may be an untracked folder in an unrelated repository.
    if !files.iter().any(|path| path == "Cargo.toml") {
        files.clear();
        let manifest = std::fs::read_to_string(root.join("Cargo.toml")).unwrap_or_default();
        let has_packages = |name: &str| manifest.contains(&format!("\"{name}/"));
        let is_part = |name: &str| COURSE_PARTS.contains(&name) || has_packages(name);
        walk(root, "", &is_part, &mut files)?;
    }
    files.retain(|path| !path.starts_with(BENCHMARK) && root.join(path).is_file());
    files.sort();
    Ok(files)
}

/// Returns the nearest folder at or above `folder` that has a `.git`. We cannot ask git, because it
/// fails in the same way for a missing repository and for one that it refuses to read.
#[must_use]
pub fn repository_around(folder: &Path) -> Option<PathBuf> {
    let folder = folder.canonicalize().ok()?;
    let top = folder
        .ancestors()
        .find(|above| above.join(".git").exists())?;
    Some(top.to_owned())
}

/// Returns a git command for the checkout at `root`, to which the caller adds arguments.
pub fn git(root: &Path) -> Command {
    let mut git = Command::new("git");
    git.arg("-C")
        .arg(root)
        .stdin(Stdio::null())
        .stderr(Stdio::null());
    for variable in HOOK_VARIABLES {
        git.env_remove(variable);
    }
    git
}

/// Runs git in `root`, and returns its output.
///
/// # Errors
///
/// Fails if git cannot be started or reports an error. The error includes git's own message.
pub fn run_git(root: &Path, arguments: &[&str]) -> io::Result<String> {
    let output = git(root).args(arguments).stderr(Stdio::piped()).output();
    let output =
        output.map_err(|error| io::Error::other(format!("git could not be started: {error}")))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(message.trim().to_owned()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn tracked_files(root: &Path) -> io::Result<Vec<String>> {
    let listed = run_git(root, &["ls-files", "-z"]).map_err(|error| {
        io::Error::other(format!(
            "git cannot list the files of {}. Without that list, any submissions or grades in \
             that folder could be packed with the course. Fix this error, and try again:\n{error}",
            root.display()
        ))
    })?;
    Ok(listed.split_terminator('\0').map(str::to_owned).collect())
}

/// Adds the files below the folder `inner` of `root` to `found`. `is_wanted` selects among that
/// folder's own entries; further down, only `.git` and build results are skipped.
fn walk(
    root: &Path,
    inner: &str,
    is_wanted: &dyn Fn(&str) -> bool,
    found: &mut Vec<String>,
) -> io::Result<()> {
    let folder = root.join(inner);
    if folder.join(CACHE_TAG).exists() {
        return Ok(());
    }
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name();
        let Some(name) = name.to_str().filter(|name| is_wanted(name)) else {
            continue;
        };
        let path = if inner.is_empty() {
            name.to_owned()
        } else {
            format!("{inner}/{name}")
        };
        if entry.file_type()?.is_dir() {
            walk(root, &path, &|name| name != ".git", found)?;
        } else {
            found.push(path);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::{of_checkout, run_git};

    const COURSE: [&str; 3] = ["Cargo.toml", "crates/quorum/src/lib.rs", "own/tool/main.rs"];

    /// Writes a course in which an instructor has graded a class.
    fn write_course(root: &Path) {
        let private = ["gradebook.db", "hand-in/ada/src/lib.rs", "grades.csv"];
        for path in COURSE.iter().chain(&private).map(|path| root.join(path)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "members = [\"crates/*\", \"own/tool\"]").unwrap();
        }
    }

    #[test]
    fn submissions_and_grades_are_left_out_with_and_without_a_repository() {
        let outer = tempfile::tempdir().unwrap();
        let root = outer.path().join("course");
        write_course(&root);
        assert_eq!(of_checkout(&root).unwrap(), COURSE, "in no repository");
        run_git(outer.path(), &["init"]).unwrap();
        assert_eq!(of_checkout(&root).unwrap(), COURSE, "untracked");
        run_git(&root, &["init"]).unwrap();
        run_git(&root, &["add", "Cargo.toml", "own"]).unwrap();
        assert_eq!(of_checkout(&root).unwrap(), [COURSE[0], COURSE[2]]);
    }

    #[test]
    fn the_simulator_benchmark_is_left_out() {
        let root = tempfile::tempdir().unwrap();
        write_course(root.path());
        let benchmark = root.path().join("grader/testbed/real-bugs");
        fs::create_dir_all(&benchmark).unwrap();
        fs::write(benchmark.join("Cargo.lock"), "").unwrap();
        assert_eq!(of_checkout(root.path()).unwrap(), COURSE);
    }

    #[test]
    fn a_repository_that_git_refuses_is_an_error_that_quotes_git() {
        let outer = tempfile::tempdir().unwrap();
        let root = outer.path().join("course");
        write_course(&root);
        for repository in [outer.path(), &root] {
            run_git(repository, &["init"]).unwrap();
            fs::write(repository.join(".git/config"), "[damaged").unwrap();
            let error = of_checkout(&root).unwrap_err().to_string();
            assert!(error.contains("git cannot list"), "{error}");
            assert!(error.contains(".git/config"), "{error}");
            fs::remove_dir_all(repository.join(".git")).unwrap();
        }
    }
}
