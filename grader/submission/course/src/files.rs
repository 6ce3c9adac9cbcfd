//! Lists the files of a checkout, so that they can be bundled with the installed program.
//!
//! That program's build script includes this file, so it may use only the standard library and
//! `walkdir`.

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
const COURSE_PARTS: [&str; 14] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE",
    "README.md",
    "SECURITY.md",
    "crates",
    "docs",
    "grader",
    "rust-toolchain",
    "rust-toolchain.toml",
    "rustfmt.toml",
    "spec",
    "xtask",
];

/// Returns the sorted paths of the course's own files, relative to `root` and with `/` as the
/// separator. In a repository, git must also track them. Build results and the simulator's
/// benchmark are left out.
///
/// Fails if a folder cannot be read, or if git cannot list the repository that contains `root`.
pub fn of_checkout(root: &Path) -> io::Result<Vec<String>> {
    let asks_git = repository_around(root).is_some() && !root.join(MADE_BY_CARGO).exists();
    let mut files = if asks_git {
        tracked_files(root)?
    } else {
        Vec::new()
    };
    let manifest = std::fs::read_to_string(root.join("Cargo.toml")).unwrap_or_default();
    let parts: Vec<&str> = package_paths(&manifest)
        .map(top_level)
        .chain(COURSE_PARTS)
        .collect();
    let is_part = |path: &str| parts.contains(&top_level(path));
    // The course may be an untracked folder in an unrelated repository.
    if !files.iter().any(|path| path == "Cargo.toml") {
        files = walk(root, is_part)?;
    }
    files.retain(|path| is_part(path) && !path.starts_with(BENCHMARK) && root.join(path).is_file());
    files.sort();
    Ok(files)
}

fn top_level(path: &str) -> &str {
    let path = path.trim_start_matches("./");
    path.split_once('/').map_or(path, |(top, _)| top)
}

/// Returns the `members` and the `path` values of the workspace's manifest. They include any
/// packages that an instructor has added.
fn package_paths(manifest: &str) -> impl Iterator<Item = &str> {
    let after = |key| manifest.split(key).skip(1);
    let members = after("members = [").filter_map(|rest| rest.split(']').next());
    let members = members.flat_map(|list| list.split('"').skip(1).step_by(2));
    members.chain(after("path = \"").filter_map(|rest| rest.split('"').next()))
}

/// Returns the nearest folder at or above `folder` that has a `.git`. We cannot ask git, because it
/// fails in the same way for a missing repository and for one that it refuses to read.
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
/// Fails if git cannot be started or reports an error. The error includes git's own message.
pub fn run_git(root: &Path, arguments: &[&str]) -> io::Result<String> {
    let output = git(root).args(arguments).stderr(Stdio::piped()).output();
    let output =
        output.map_err(|error| io::Error::other(format!("git could not be started: {error}")))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(message.trim().to_owned()));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}

fn tracked_files(root: &Path) -> io::Result<Vec<String>> {
    let listed = run_git(root, &["ls-files", "-z"]).map_err(|error| {
        io::Error::other(format!(
            "git cannot list the files of {}. Without that list, untracked files could be packed \
             with the course. Fix this error, and try again:\n{error}",
            root.display()
        ))
    })?;
    Ok(listed.split_terminator('\0').map(str::to_owned).collect())
}

/// Returns the paths below `root`, except for `.git` and build results. `is_part` selects among the
/// entries of `root` itself.
fn walk(root: &Path, is_part: impl Fn(&str) -> bool) -> io::Result<Vec<String>> {
    let is_wanted = |entry: &walkdir::DirEntry| {
        let is_built = entry.path().join(CACHE_TAG).exists();
        let name = entry.file_name().to_str();
        !is_built && name.is_some_and(|name| name != ".git" && (entry.depth() > 1 || is_part(name)))
    };
    let mut paths = Vec::new();
    let entries = walkdir::WalkDir::new(root).min_depth(1).into_iter();
    for entry in entries.filter_entry(is_wanted) {
        let path = entry?.into_path();
        let inner = path.trim_prefix(root).to_string_lossy();
        paths.push(inner.replace(std::path::MAIN_SEPARATOR, "/"));
    }
    Ok(paths)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::{COURSE_PARTS, of_checkout, run_git};

    const COURSE: [&str; 3] = ["Cargo.toml", "crates/quorum/src/lib.rs", "own/tool/main.rs"];

    const MANIFEST: &str = r#"
        members = ["crates/*", "own/tool"]
        exclude = ["hand-in/ada"]
    "#;

    /// Writes a course in which an instructor has graded a class.
    fn write_course(root: &Path) {
        let private = ["gradebook.db", "hand-in/ada/src/lib.rs", "grades.csv"];
        for path in COURSE.iter().chain(&private).map(|path| root.join(path)) {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, MANIFEST).unwrap();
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
        run_git(&root, &["add", "--all"]).unwrap();
        assert_eq!(of_checkout(&root).unwrap(), COURSE, "all are tracked");
    }

    #[test]
    fn git_ignores_a_class_in_the_clone_but_no_part_of_the_course() {
        let root = tempfile::tempdir().unwrap();
        let root = root.path();
        write_course(root);
        let ignore = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../.gitignore");
        fs::copy(ignore, root.join(".gitignore")).unwrap();
        run_git(root, &["init"]).unwrap();
        run_git(root, &["add", "--all"]).unwrap();
        let tracked = run_git(root, &["ls-files"]).unwrap();
        assert_eq!(
            tracked,
            ".gitignore\nCargo.toml\ncrates/quorum/src/lib.rs\n"
        );

        let check = [&["check-ignore"], &COURSE_PARTS[..]].concat();
        assert_eq!(run_git(root, &check).unwrap_or_default(), "");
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
