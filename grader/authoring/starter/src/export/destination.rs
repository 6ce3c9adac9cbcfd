//! Checks, reads and writes the folder that holds a workspace.

use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use formats::exported::{LARGEST_FILE, Record, read_at_most};
use serde::de::DeserializeOwned;
use source::Files;

use super::error::ExportError;

/// What a folder may hold and still count as empty.
const IGNORED: [&str; 2] = [".git", ".DS_Store"];

const UNREADABLE: &str = "is not a folder that can be read";

/// Checks that `to` is new or empty, and outside the checkout at `root` or in its `target` folder.
pub(super) fn check(root: &Path, to: &Path) -> Result<(), ExportError> {
    // `missing/../work` does not exist now, but is `work` once writing has created `missing`.
    let folder = resolve(to).ok_or_else(|| refusal(to, UNREADABLE))?;
    if folder.symlink_metadata().is_ok() {
        check_empty(&folder).map_err(|trouble| refusal(to, trouble))?;
    }
    if let Ok(root) = root.canonicalize()
        && folder.starts_with(&root)
        && !folder.starts_with(root.join("target"))
    {
        return Err(refusal(
            to,
            "is inside the checkout, where cargo and git would treat it as part of the course",
        ));
    }
    Ok(())
}

fn check_empty(folder: &Path) -> Result<(), &'static str> {
    for entry in fs::read_dir(folder).map_err(|_| UNREADABLE)? {
        let name = entry.map_err(|_| UNREADABLE)?.file_name();
        if !IGNORED.iter().any(|ignored| name == *ignored) {
            return Err("is not empty");
        }
    }
    Ok(())
}

fn refusal(to: &Path, trouble: &str) -> ExportError {
    ExportError::Destination {
        to: to.to_owned(),
        trouble: trouble.to_owned(),
    }
}

/// Returns what [`Path::canonicalize`] will return once the missing folders of `path` exist.
fn resolve(path: &Path) -> Option<PathBuf> {
    let path = std::path::absolute(path).ok()?;
    let existing = path.ancestors().find(|folder| folder.exists())?;
    // Some drives on Windows, such as RAM disks, have no canonical paths.
    let canonical = |path: PathBuf| path.canonicalize().unwrap_or(path);
    let mut resolved = canonical(existing.to_owned());
    for part in path.strip_prefix(existing).ok()?.components() {
        if part == Component::ParentDir {
            resolved.pop();
        } else {
            // After a `..`, the path may lead through symbolic links again.
            resolved = canonical(resolved.join(part));
        }
    }
    Some(resolved)
}

/// Returns the path of `target` relative to the workspace, with `/` as its separator. The path is
/// absolute if `target` is on another drive.
pub(super) fn relative_path(workspace: &Path, target: &Path) -> Option<String> {
    let real = resolve(target)?;
    let mut path = PathBuf::new();
    for folder in resolve(workspace)?.ancestors() {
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
    let is_new = resolve(to).is_some_and(|folder| !folder.exists());
    // `components` drops a final `/.`, with which a new folder could not be created.
    fs::create_dir_all(to.components()).map_err(|error| ExportError::Write {
        path: to.to_owned(),
        error,
    })?;
    // Files may have appeared since `check`, while the workspace was being assembled.
    check_empty(to).map_err(|trouble| refusal(to, trouble))?;

    // Write the record first, so that another export can resume after an interruption.
    let mut in_order: Vec<_> = files.iter().collect();
    in_order.sort_by_key(|(path, _)| *path != Record::PATH);
    for (path, text) in in_order {
        let path = to.join(path);
        if let Err(error) = replace(&path, text) {
            remove_written(to, files);
            if is_new {
                let _ = fs::remove_dir(to);
            }
            return Err(ExportError::Write { path, error });
        }
    }
    Ok(())
}

/// Removes `files` from `to`, along with the subfolders that become empty. Errors are ignored,
/// since some of the files were never written.
fn remove_written(to: &Path, files: &Files) {
    for path in files.keys() {
        let path = to.join(path);
        let _ = fs::remove_file(&path);
        for folder in path.ancestors().skip(1).take_while(|folder| *folder != to) {
            let _ = fs::remove_dir(folder);
        }
    }
}

/// Whether a stored `path` stays inside the workspace.
pub(super) fn is_inside(path: &str) -> bool {
    let is_name = |part: Component<'_>| matches!(part, Component::Normal(_));
    Path::new(path).components().all(is_name)
}

/// Writes a file atomically, creating its folder if necessary.
pub(super) fn replace(path: &Path, text: &str) -> io::Result<()> {
    create_parent(path)?;
    let temporary = temporary_for(path);
    let written = fs::write(&temporary, text);
    #[cfg(test)]
    super::tests::interruptions::before_write()?;
    let written = written.and_then(|()| fs::rename(&temporary, path));
    written.inspect_err(|_| drop(fs::remove_file(&temporary)))
}

/// Moves a file, creating its new folder if necessary.
pub(super) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    #[cfg(test)]
    super::tests::interruptions::before_write()?;
    create_parent(to)?;
    fs::rename(from, to)
}

/// Removes a file, and the folders that become empty.
pub(super) fn remove(path: &Path) -> io::Result<()> {
    #[cfg(test)]
    super::tests::interruptions::before_write()?;
    fs::remove_file(path)?;
    remove_empty_folders(path);
    Ok(())
}

/// Removes whatever an interrupted [`replace`] of this file has left behind.
pub(super) fn remove_leftovers(path: &Path) {
    let _ = fs::remove_file(temporary_for(path));
    remove_empty_folders(path);
}

fn temporary_for(path: &Path) -> PathBuf {
    path.with_extension("export.tmp")
}

fn create_parent(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path.parent().expect("it is in the workspace's folder"))
}

fn remove_empty_folders(file: &Path) {
    for folder in file.ancestors().skip(1) {
        if fs::remove_dir(folder).is_err() {
            break;
        }
    }
}

/// Reads a file of the workspace. An oversized one gives [`io::ErrorKind::FileTooLarge`].
pub(super) fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    read_at_most(path, LARGEST_FILE)
}

/// Reads a file of the workspace. Returns `None` if it is missing, too large or not text.
pub(super) fn read_text(path: &Path) -> Option<String> {
    formats::text::decode(&read_bytes(path).ok()?).ok()
}

/// Reads a file of the workspace. Returns `None` unless it is JSON of this type.
pub(super) fn read_json<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_str(&read_text(path)?).ok()
}

pub(super) fn record_text(record: &Record) -> String {
    serde_json::to_string_pretty(record).expect("a record is JSON") + "\n"
}

pub(super) fn write_record(workspace: &Path, record: &Record) -> Result<(), ExportError> {
    let path = workspace.join(Record::PATH);
    let text = record_text(record);
    if read_text(&path).is_some_and(|old| old == text) {
        return Ok(());
    }
    replace(&path, &text).map_err(update_error(workspace, Record::PATH))
}

pub(super) fn update_error(
    workspace: &Path,
    path: &str,
) -> impl FnOnce(std::io::Error) -> ExportError {
    let path = workspace.join(path);
    move |error| ExportError::Update { path, error }
}
