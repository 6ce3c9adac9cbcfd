//! Giving one hand-in a path of its own.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Component, Path, PathBuf};

use super::error::DownloadError;
use super::form::stem;
use super::item::Item;

/// The most files that are written for one hand-in, build results not counted.
const MOST_FILES: usize = 20_000;
/// The most that is written for one hand-in, in MiB.
const LARGEST_MIB: u64 = 1024;
/// The most that is written of one file among others, in MiB: more than is read of any. A larger one is
/// cut, and still found to be too large.
const LARGEST_FILE_MIB: u64 = 33;
/// How deep folders are followed.
const DEEPEST: usize = 64;

/// What a hand-in consists of.
#[derive(Debug, Clone)]
pub(super) struct Content {
    /// Its place among the hand-ins.
    pub(super) number: usize,
    pub(super) pieces: Vec<Piece>,
}

/// A file or folder, and what the student called it. A folder without a name stands for what it holds.
#[derive(Debug, Clone)]
pub(super) struct Piece {
    pub(super) name: String,
    pub(super) item: Item,
}

pub(super) fn lay_out(
    label: &str,
    content: &Content,
    scratch: &Path,
) -> Result<PathBuf, DownloadError> {
    if let Some(path) = in_place(content) {
        return Ok(alone(&Item::on_disk(path)).unwrap_or_else(|| path.to_owned()));
    }
    let folder = scratch.join(format!("hand-in-{}", content.number));
    let unwritable = |cause| DownloadError::unwritable(&folder, cause);
    match std::fs::remove_dir_all(&folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(unwritable(error)),
        _ => std::fs::create_dir_all(&folder).map_err(unwritable)?,
    }
    let files = files(label, content)?;
    let mut left = LARGEST_MIB << 20;
    for (name, item) in &files {
        let Some(path) = below(&folder, name) else {
            continue;
        };
        let around = path.parent().unwrap_or(&folder);
        std::fs::create_dir_all(around).map_err(|cause| DownloadError::unwritable(&path, cause))?;
        let mut file =
            File::create(&path).map_err(|cause| DownloadError::unwritable(&path, cause))?;
        let most = match files.len() {
            1 => left + 1,
            _ => (left + 1).min(LARGEST_FILE_MIB << 20),
        };
        let written = item
            .copy(most, &mut file)
            .map_err(|cause| damaged(label, name, cause))?;
        left = left
            .checked_sub(written)
            .ok_or_else(|| too_large(label, &format!("{LARGEST_MIB} MiB")))?;
    }
    Ok(alone(&Item::on_disk(&folder)).unwrap_or(folder))
}

/// The path of a hand-in that lies on the disk as the student packed it.
fn in_place(content: &Content) -> Option<&Path> {
    let [piece] = &*content.pieces else {
        return None;
    };
    let has_own_name = piece.name.is_empty() || piece.name == piece.item.name;
    piece.item.path().filter(|_| has_own_name)
}

/// The only file in a folder, if it can be a hand-in by itself: it is graded as it would be without the
/// folder.
fn alone(folder: &Item) -> Option<PathBuf> {
    let inside = folder.inside().ok()?;
    match &*inside.items {
        [only] if !only.is_folder && inside.refused.is_empty() && stem(&only.name).is_some() => {
            only.path().map(Path::to_owned)
        }
        _ => None,
    }
}

/// All files of a hand-in with their paths in it, but for what tools make.
fn files(label: &str, content: &Content) -> Result<Vec<(String, Item)>, DownloadError> {
    let mut files = Vec::new();
    let mut open: Vec<(String, usize, Item)> = content
        .pieces
        .iter()
        .map(|piece| (piece.name.clone(), 0, piece.item.clone()))
        .collect();
    while let Some((name, depth, item)) = open.pop() {
        if !item.is_folder {
            files.push((name, item));
            if files.len() > MOST_FILES {
                return Err(too_large(label, &format!("{MOST_FILES} files")));
            }
            continue;
        }
        if depth > DEEPEST || (depth > 0 && is_machine_made(&name)) {
            continue;
        }
        let inside = item
            .inside()
            .map_err(|cause| damaged(label, &name, cause))?;
        open.extend(inside.items.into_iter().map(|item| {
            let path = match &*name {
                "" => item.name.clone(),
                _ => format!("{name}/{}", item.name),
            };
            (path, depth + 1, item)
        }));
    }
    Ok(files)
}

/// Whether a folder holds build results or installed packages. Below `src`, any name is a module's.
fn is_machine_made(path: &str) -> bool {
    let mut parts = path.split('/').rev();
    let name = parts.next().unwrap_or_default();
    matches!(name, "target" | "node_modules" | "venv" | "__pycache__")
        && !parts.any(|part| part == "src")
}

/// The path `name` below `folder`; nothing if it would lead elsewhere.
fn below(folder: &Path, name: &str) -> Option<PathBuf> {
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

fn too_large(label: &str, limit: &str) -> DownloadError {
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
