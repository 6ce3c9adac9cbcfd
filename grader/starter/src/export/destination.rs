//! Checks, reads and writes the folder that holds a workspace.

use std::path::{Path, PathBuf};

use super::error::ExportError;
use rules::exported::{LARGEST_FILE, Record, read_at_most};
use rules::source::Files;

/// What a folder may hold and still count as empty.
const IGNORED: [&str; 2] = [".git", ".DS_Store"];

/// Checks that `to` is new or empty, and outside the checkout at `root`.
pub(super) fn check(root: &Path, to: &Path) -> Result<(), ExportError> {
    let refuse = |trouble: &str| {
        Err(ExportError::Destination {
            to: to.to_owned(),
            trouble: trouble.to_owned(),
        })
    };
    let exists = to.symlink_metadata().is_ok();
    match contents(to).map(|paths| !paths.is_empty()) {
        Err(_) if exists => refuse("is not a folder that can be read"),
        Ok(true) => refuse("is not empty"),
        _ if is_part_of_course(root, to) => refuse(
            "is inside the checkout, where cargo and git would treat it as part of the course",
        ),
        _ => Ok(()),
    }
}

fn contents(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        paths.push(entry?.path());
    }
    paths.retain(|path| !IGNORED.iter().any(|name| path.ends_with(name)));
    Ok(paths)
}

/// Whether `to` is inside the checkout, but not in its `target` folder.
fn is_part_of_course(root: &Path, to: &Path) -> bool {
    let (Ok(root), Some(to)) = (root.canonicalize(), resolved(to)) else {
        return false;
    };
    to.starts_with(&root) && !to.starts_with(root.join("target"))
}

/// Like [`Path::canonicalize`], but the last components need not exist.
fn resolved(path: &Path) -> Option<PathBuf> {
    let path = std::path::absolute(path).ok()?;
    let existing = path.ancestors().find(|folder| folder.exists())?;
    let rest = path.strip_prefix(existing).ok()?;
    Some(existing.canonicalize().ok()?.join(rest))
}

/// Returns the path of `target` relative to the workspace, with `/` as its separator. The path is
/// absolute if `target` is on another drive.
pub(super) fn relative_path(workspace: &Path, target: &Path) -> Option<String> {
    let real = resolved(target)?;
    let mut path = PathBuf::new();
    for folder in resolved(workspace)?.ancestors() {
        if let Ok(rest) = real.strip_prefix(folder) {
            return Some(
                path.join(rest)
                    .to_string_lossy()
                    .replace(std::path::MAIN_SEPARATOR, "/"),
            );
        }
        path.push("..");
    }
    Some(std::path::absolute(target).ok()?.display().to_string())
}

/// Writes `files` into the empty folder `to`, and removes them again on failure.
pub(super) fn write(to: &Path, files: &Files) -> Result<(), ExportError> {
    let was_there = to.exists();
    let mut files: Vec<_> = files.iter().collect();
    // Write the record first, so that another export can resume after an interruption.
    files.sort_by_key(|(path, _)| *path != Record::PATH);
    let written = files.into_iter().try_for_each(|(path, text)| {
        let path = to.join(path);
        replace(&path, text).map_err(|error| ExportError::Write { path, error })
    });
    written.inspect_err(|_| {
        // Ignore errors while cleaning up, so that the original error is the one reported.
        for path in contents(to).unwrap_or_default() {
            drop(std::fs::remove_dir_all(&path).or_else(|_| std::fs::remove_file(&path)));
        }
        if !was_there {
            drop(std::fs::remove_dir(to));
        }
    })
}

/// Writes a file atomically, creating its folder if necessary.
pub(super) fn replace(path: &Path, text: &str) -> std::io::Result<()> {
    std::fs::create_dir_all(path.parent().expect("it is in the workspace's folder"))?;
    let temporary = path.with_extension("export.tmp");
    let written = std::fs::write(&temporary, text).and_then(|()| std::fs::rename(&temporary, path));
    written.inspect_err(|_| drop(std::fs::remove_file(&temporary)))
}

/// Reads a file of the workspace. Returns `None` if it is missing, too large or not text.
pub(super) fn read_text(path: &Path) -> Option<String> {
    rules::text::decode(&read_at_most(path, LARGEST_FILE).ok()?).ok()
}
