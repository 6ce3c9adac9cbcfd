//! Extracts one submission from a download, so that it can be graded.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Component, Path, PathBuf};

use super::error::DownloadError;
use super::item::Item;
use super::naming::stem;

/// The names of the folders that builds and other tools fill.
pub(super) const GENERATED: [&str; 4] = ["target", "node_modules", "venv", "__pycache__"];

/// The limit on the files of one submission, not counting build output.
pub(super) const MAX_FILES: usize = 20_000;
/// The limit on the extracted size of one submission.
pub(super) const MAX_TOTAL_MIB: u64 = 1024;
/// In a submission with several files, each that is not an archive is truncated to this size. That
/// is above the grader's own limit, so the grader still sees that the file is too large.
const MAX_FILE_MIB: u64 = 33;
const MAX_DEPTH: usize = 64;

/// The files and folders of a submission.
#[derive(Debug, Clone)]
pub(super) struct Content {
    /// The submission's position in the download, counted from 1.
    pub(super) number: usize,
    pub(super) pieces: Vec<Piece>,
}

/// A file or folder with its original name. If a folder's name is empty, its contents go at the top
/// level of the submission.
#[derive(Debug, Clone)]
pub(super) struct Piece {
    pub(super) name: String,
    pub(super) item: Item,
}

impl Content {
    /// Returns the submission's path if it needs neither extracting nor renaming.
    pub(super) fn in_place(&self) -> Option<&Path> {
        let [piece] = &*self.pieces else {
            return None;
        };
        let has_original_name = piece.name.is_empty() || piece.name == piece.item.name;
        if has_original_name {
            piece.item.path()
        } else {
            None
        }
    }

    /// Creates or empties the submission's own folder in `scratch`.
    pub(super) fn empty_folder(&self, scratch: &Path) -> Result<PathBuf, DownloadError> {
        let folder = scratch.join(format!("hand-in-{}", self.number));
        let unwritable = |cause| DownloadError::unwritable(&folder, cause);
        match std::fs::remove_dir_all(&folder) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(unwritable(error)),
            _ => std::fs::create_dir_all(&folder).map_err(unwritable)?,
        }
        Ok(folder)
    }
}

pub(super) fn lay_out(
    label: &str,
    content: &Content,
    scratch: &Path,
) -> Result<PathBuf, DownloadError> {
    if content.pieces.is_empty() {
        return Err(DownloadError::HandInMissing(label.to_owned()));
    }
    if let Some(path) = content.in_place() {
        return Ok(single_file(&Item::on_disk(path)).unwrap_or_else(|| path.to_owned()));
    }

    let folder = content.empty_folder(scratch)?;
    if let Err(error) = extract(label, content, &folder) {
        // The other submissions need the space. If this fails, `scratch` is removed later anyway.
        let _ = std::fs::remove_dir_all(&folder);
        return Err(error);
    }
    Ok(single_file(&Item::on_disk(&folder)).unwrap_or(folder))
}

fn extract(label: &str, content: &Content, folder: &Path) -> Result<(), DownloadError> {
    let files = list_files(label, content)?;
    let is_single = files.len() == 1;
    let mut remaining = MAX_TOTAL_MIB << 20;
    for (name, item) in files {
        let Some(path) = join_within(folder, &name) else {
            continue;
        };
        let is_archive = stem(&name).is_some() && !name.ends_with(".rs");
        let limit = if is_single || is_archive {
            remaining + 1
        } else {
            (remaining + 1).min(MAX_FILE_MIB << 20)
        };
        let written = std::fs::create_dir_all(path.parent().unwrap_or(folder))
            .and_then(|()| item.copy(limit, &mut File::create(&path)?))
            .map_err(|cause| match cause.kind() {
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge => {
                    DownloadError::unwritable(&path, cause)
                }
                _ => damaged(label, &name, cause),
            })?;
        remaining = remaining
            .checked_sub(written)
            .ok_or_else(|| too_large(label, &format!("{MAX_TOTAL_MIB} MiB")))?;
    }
    Ok(())
}

/// If `folder` contains just one source file or archive, returns that file to be graded instead.
fn single_file(folder: &Item) -> Option<PathBuf> {
    let listing = folder.list().ok()?;
    match &*listing.items {
        [only] if !only.is_folder && listing.refused.is_empty() && stem(&only.name).is_some() => {
            only.path().map(Path::to_owned)
        }
        _ => None,
    }
}

/// Lists the files of a submission with their relative paths, skipping generated folders.
fn list_files(label: &str, content: &Content) -> Result<Vec<(String, Item)>, DownloadError> {
    let mut files = Vec::new();
    let mut pending: Vec<(String, usize, Item)> = content
        .pieces
        .iter()
        .map(|piece| (piece.name.clone(), 0, piece.item.clone()))
        .collect();
    while let Some((name, depth, item)) = pending.pop() {
        if !item.is_folder {
            files.push((name, item));
            if files.len() > MAX_FILES {
                return Err(too_large(label, &format!("{MAX_FILES} files")));
            }
            continue;
        }
        if depth > MAX_DEPTH || (depth > 0 && is_generated(&name)) {
            continue;
        }
        let listing = item.list().map_err(|cause| damaged(label, &name, cause))?;
        for item in listing.items {
            pending.push((join(&name, &item.name), depth + 1, item));
        }
    }
    Ok(files)
}

/// Returns the path of `name` in the `folder` of a submission, which is empty for the top level.
pub(super) fn join(folder: &str, name: &str) -> String {
    match folder {
        "" => name.to_owned(),
        _ => format!("{folder}/{name}"),
    }
}

/// Checks for a folder of build output or installed packages. Inside `src`, a folder with such a
/// name is an ordinary module.
pub(super) fn is_generated(path: &str) -> bool {
    let mut parts = path.split('/').rev();
    let name = parts.next().unwrap_or_default();
    GENERATED.contains(&name) && !parts.any(|part| part == "src")
}

/// Joins `name` to `folder`. Returns `None` if the result could lead out of the folder.
fn join_within(folder: &Path, name: &str) -> Option<PathBuf> {
    let mut path = folder.to_owned();
    for part in name.split('/') {
        let mut components = Path::new(part).components();
        match (components.next(), components.next()) {
            (Some(Component::Normal(normal)), None) if normal == part => path.push(part),
            _ => return None,
        }
    }
    Some(path)
}

pub(super) fn too_large(label: &str, limit: &str) -> DownloadError {
    DownloadError::HandInTooLarge {
        label: label.to_owned(),
        limit: limit.to_owned(),
    }
}

fn damaged(label: &str, file: &str, cause: std::io::Error) -> DownloadError {
    DownloadError::HandInDamaged {
        label: label.to_owned(),
        file: file.to_owned(),
        cause,
    }
}
