//! Keeps a command from overwriting one of its own inputs or outputs.

use std::fs;
use std::path::{Component, Path, PathBuf};

use course::Course;

use crate::exit::Failure;

/// The extensions of the files that may be read in a submission or a download. Reports are often
/// written into such a folder, and must remain replaceable.
const SOURCE_EXTENSIONS: &[&str] = &["rs", "toml", "lock", "yml", "zip", "tar", "gz", "tgz"];
/// The extensions of the files that may be read in the course's own folders or an overlay.
const COURSE_EXTENSIONS: &[&str] = &["rs", "toml", "json", "patch", "story"];

/// The files that a command reads and writes, each with the flag or setting that names it.
#[derive(Debug, Default)]
pub struct FileRoles {
    inputs: Vec<(&'static str, PathBuf)>,
    input_folders: Vec<InputFolder>,
    outputs: Vec<(&'static str, PathBuf)>,
}

/// A folder in which a command reads the files with certain extensions.
#[derive(Debug)]
struct InputFolder {
    flag: &'static str,
    path: PathBuf,
    extensions: &'static [&'static str],
}

impl InputFolder {
    /// Whether `file` is an existing input, or a link to one.
    fn has(&self, file: &Path) -> bool {
        let file = without_detours(file);
        let (Ok(folder), Ok(target)) = (self.path.canonicalize(), file.canonicalize()) else {
            return false;
        };
        // The folder may in turn hold a link to a file elsewhere.
        let is_folder = |path: &Path| path.canonicalize().is_ok_and(|path| path == folder);
        let is_inside = target.starts_with(&folder)
            || file
                .ancestors()
                .take_while(|path| !path.ends_with(".."))
                .any(is_folder);
        let extension = target.extension().unwrap_or_default();
        is_inside
            && self
                .extensions
                .iter()
                .any(|known| extension.eq_ignore_ascii_case(known))
    }
}

impl FileRoles {
    /// Adds files that must not be replaced.
    pub fn reads(&mut self, flag: &'static str, paths: impl IntoIterator<Item: Into<PathBuf>>) {
        self.inputs
            .extend(paths.into_iter().map(|path| (flag, path.into())));
    }

    /// Adds a submission or a download, which may be a file, a folder, or a folder in an archive.
    pub fn reads_sources(&mut self, flag: &'static str, path: Option<&Path>) {
        if let Some(path) = path {
            self.reads_below(flag, path, SOURCE_EXTENSIONS);
        }
    }

    /// Adds the exercises, specs and overlays of `course`.
    pub fn reads_course(&mut self, course: &Course) {
        for folder in ["crates", "spec"] {
            self.reads_below("grading", &course.root().join(folder), COURSE_EXTENSIONS);
        }
        let of_exercises = course.exercise_overlays().map(|(_, path)| path);
        for path in of_exercises.chain(course.overlay()) {
            let flag = if path.is_file() {
                "--spec"
            } else {
                "--overlay"
            };
            self.reads_below(flag, path, COURSE_EXTENSIONS);
        }
    }

    fn reads_below(&mut self, flag: &'static str, path: &Path, extensions: &'static [&str]) {
        // One of the ancestors may be an archive.
        self.reads(flag, path.ancestors());
        self.input_folders.push(InputFolder {
            flag,
            path: path.to_owned(),
            extensions,
        });
    }

    /// Adds a file that the command replaces, if its flag was given.
    pub fn writes(&mut self, flag: &'static str, path: Option<impl Into<PathBuf>>) {
        if let Some(path) = path {
            self.outputs.push((flag, path.into()));
        }
    }

    /// Fails with a usage error if an output is the same file as an input or another output.
    pub fn check(&self) -> Result<(), Failure> {
        for (index, (flag, path)) in self.outputs.iter().enumerate() {
            let Some(file) = identity(path) else { continue };
            let is_same = |(_, other): &&(&str, PathBuf)| identity(other).as_ref() == Some(&file);
            let input = self.inputs.iter().find(is_same).map(|(flag, _)| *flag);
            let folder = self.input_folders.iter().find(|folder| folder.has(path));
            let path = path.display();
            if let Some(other) = input.or(folder.map(|folder| folder.flag)) {
                return Err(Failure::usage(format!(
                    "{flag} would replace {path}, which is the input for {other}; name another file"
                )));
            }
            if let Some((other, _)) = self.outputs[..index].iter().find(is_same) {
                return Err(Failure::usage(format!(
                    "{other} and {flag} would both write {path}; name another file for {flag}"
                )));
            }
        }
        Ok(())
    }
}

/// Shortens `missing/../work` to `work` if the folder `missing` does not exist. A check of the long
/// path would find nothing there, but a command that creates its folders would write to `work`.
pub fn without_detours(path: &Path) -> PathBuf {
    let mut direct = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir && direct.file_name().is_some() && !direct.exists() {
            direct.pop();
        } else {
            direct.push(part);
        }
    }
    if direct.as_os_str().is_empty() {
        PathBuf::from(".")
    } else {
        direct
    }
}

/// Returns the same path for every spelling of a file, even one that does not exist yet. Folders
/// and devices such as `/dev/stdout` give `None`, because writing does not replace them.
fn identity(path: &Path) -> Option<PathBuf> {
    let path = &without_detours(path);
    let is_stream = ["/dev/stdout", "/dev/stderr", "/dev/fd"]
        .iter()
        .any(|stream| path.starts_with(stream));
    if is_stream || fs::metadata(path).is_ok_and(|found| !found.is_file()) {
        return None;
    }
    // For a file that does not exist yet, or a link to one, resolve the folder that will hold it.
    let resolved = path.canonicalize().ok().or_else(|| {
        let mut path = std::path::absolute(path).ok()?;
        if let Ok(target) = fs::read_link(&path) {
            path = path.parent()?.join(target);
        }
        Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?))
    })?;
    // The usual file systems of these two ignore case.
    if cfg!(any(windows, target_os = "macos")) {
        return Some(resolved.to_string_lossy().to_lowercase().into());
    }
    Some(resolved)
}

#[cfg(all(test, unix))]
mod tests {
    use std::path::Path;

    use super::{FileRoles, without_detours};

    #[test]
    fn only_a_detour_through_a_missing_folder_is_removed() {
        for (path, expected) in [
            ("missing/../work", "work"),
            ("missing/deeper/../../../work", "../work"),
            ("missing/..", "."),
            ("missing/work", "missing/work"),
            ("src/../work", "src/../work"),
        ] {
            assert_eq!(without_detours(Path::new(path)), Path::new(expected));
        }
    }

    #[test]
    fn two_spellings_of_one_file_clash_but_devices_and_folders_do_not() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        std::fs::create_dir(path("sub")).unwrap();
        std::os::unix::fs::symlink("new.csv", path("link.csv")).unwrap();
        for (first, second, clashes) in [
            ("new.csv", "sub/../new.csv", true),
            ("new.csv", "missing/../new.csv", true),
            ("new.csv", "link.csv", true),
            ("new.csv", "sub/new.csv", false),
            ("sub", "sub", false),
            ("/dev/null", "/dev/null", false),
        ] {
            let mut files = FileRoles::default();
            files.writes("--csv", Some(path(first)));
            files.writes("--html", Some(path(second)));
            assert_eq!(files.check().is_err(), clashes, "{first} and {second}");
        }
    }
}
