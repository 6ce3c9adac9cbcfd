//! The folder that the workspace is written to.

use std::path::{Path, PathBuf};

use super::error::ExportError;
use rules::exported::{LARGEST_FILE, Record, read_at_most};
use rules::source::Files;

/// What a folder may hold and still count as empty.
const IGNORED: [&str; 2] = [".git", ".DS_Store"];

/// Whether a workspace may be written to `to`.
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

/// Whether `to` lies in the checkout, its target folder aside.
fn is_part_of_course(root: &Path, to: &Path) -> bool {
    let (Ok(root), Some(to)) = (root.canonicalize(), resolved(to)) else {
        return false;
    };
    to.starts_with(&root) && !to.starts_with(root.join("target"))
}

/// The path without links, of which the last parts need not exist.
fn resolved(path: &Path) -> Option<PathBuf> {
    let path = std::path::absolute(path).ok()?;
    let existing = path.ancestors().find(|folder| folder.exists())?;
    let rest = path.strip_prefix(existing).ok()?;
    Some(existing.canonicalize().ok()?.join(rest))
}

/// The way from the workspace to `target`, with `/`; an absolute path only if that lies on another drive.
pub(super) fn seen_from(workspace: &Path, target: &Path) -> Option<String> {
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

/// Writes `files` into the empty folder `to`; if that fails, `to` is as before.
pub(super) fn write(to: &Path, files: &Files) -> Result<(), ExportError> {
    let was_there = to.exists();
    let mut files: Vec<_> = files.iter().collect();
    // With the record, a second export can finish one that was interrupted.
    files.sort_by_key(|(path, _)| *path != Record::PATH);
    let written = files.into_iter().try_for_each(|(path, text)| {
        let path = to.join(path);
        replace(&path, text).map_err(|error| ExportError::Write { path, error })
    });
    written.inspect_err(|_| {
        // What cannot be removed either can stay: the fault that came first is reported.
        for path in contents(to).unwrap_or_default() {
            drop(std::fs::remove_dir_all(&path).or_else(|_| std::fs::remove_file(&path)));
        }
        if !was_there {
            drop(std::fs::remove_dir(to));
        }
    })
}

/// Writes a file in one step.
pub(super) fn replace(path: &Path, text: &str) -> std::io::Result<()> {
    std::fs::create_dir_all(path.parent().expect("it lies in the workspace's folder"))?;
    let temporary = path.with_extension("export.tmp");
    let written = std::fs::write(&temporary, text).and_then(|()| std::fs::rename(&temporary, path));
    written.inspect_err(|_| drop(std::fs::remove_file(&temporary)))
}

/// Reads a file of the workspace. Returns `None` if it is missing, too large or not text.
pub(super) fn read_text(path: &Path) -> Option<String> {
    rules::text::decode(&read_at_most(path, LARGEST_FILE).ok()?).ok()
}
