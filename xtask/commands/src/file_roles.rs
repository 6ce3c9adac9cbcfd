//! Keeps a command from overwriting one of its own inputs or outputs.

use std::fs;
use std::path::{Component, Path, PathBuf};

use crate::exit::Failure;

/// The files that a command reads and writes, each with the flag or setting that names it.
#[derive(Debug, Default)]
pub struct FileRoles {
    inputs: Vec<(&'static str, PathBuf)>,
    outputs: Vec<(&'static str, PathBuf)>,
}

impl FileRoles {
    /// Adds files that must not be replaced.
    pub fn reads(&mut self, flag: &'static str, paths: impl IntoIterator<Item: Into<PathBuf>>) {
        self.inputs
            .extend(paths.into_iter().map(|path| (flag, path.into())));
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
            let path = path.display();
            if let Some((other, _)) = self.inputs.iter().find(is_same) {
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
#[must_use]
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
