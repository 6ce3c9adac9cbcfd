//! A common interface to the files and folders of a download, whether on disk or in a zip.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::packed::{Archive, Node, Refused};

/// A file or folder of a download.
#[derive(Debug, Clone)]
pub(super) struct Item {
    /// The last component of its path.
    pub(super) name: String,
    pub(super) is_folder: bool,
    location: Location,
}

#[derive(Debug, Clone)]
enum Location {
    Disk(PathBuf),
    Packed(Arc<Archive>, Node),
}

/// The contents of a folder.
#[derive(Debug, Default)]
pub(super) struct Listing {
    pub(super) items: Vec<Item>,
    pub(super) refused: Refused,
}

impl Item {
    /// Returns the folder at `path`.
    pub(super) fn on_disk(path: &Path) -> Self {
        Self {
            name: name_of(path),
            is_folder: true,
            location: Location::Disk(path.to_owned()),
        }
    }

    /// Returns a folder that has only a name, so that the name can be parsed.
    pub(super) fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            is_folder: true,
            location: Location::Disk(PathBuf::new()),
        }
    }

    /// Returns the root folder of `archive`.
    pub(super) fn packed(archive: Archive) -> Self {
        Self {
            name: String::new(),
            is_folder: true,
            location: Location::Packed(Arc::new(archive), Node::Folder(String::new())),
        }
    }

    /// Returns the path on disk, or `None` for an item in a zip.
    pub(super) fn path(&self) -> Option<&Path> {
        match &self.location {
            Location::Disk(path) => Some(path),
            Location::Packed(..) => None,
        }
    }

    /// Lists this folder in order of name, skipping hidden and system files. For a file, the
    /// listing is empty.
    pub(super) fn list(&self) -> io::Result<Listing> {
        self.list_with(|_| false)
    }

    /// Works like [`Item::list`], but keeps the hidden items that satisfy `is_wanted`.
    pub(super) fn list_with(&self, is_wanted: impl Fn(&Self) -> bool) -> io::Result<Listing> {
        let mut listing = match &self.location {
            _ if !self.is_folder => Listing::default(),
            Location::Disk(path) => read_folder(path)?,
            Location::Packed(archive, Node::Folder(folder)) => Listing {
                items: archive
                    .list(folder)
                    .map(|(name, node)| Self {
                        name: name.to_owned(),
                        is_folder: matches!(node, Node::Folder(_)),
                        location: Location::Packed(Arc::clone(archive), node),
                    })
                    .collect(),
                refused: Vec::new(),
            },
            Location::Packed(_, Node::File(_)) => Listing::default(),
        };
        listing
            .items
            .retain(|item| !is_noise(&item.name) || is_wanted(item));
        listing
            .items
            .sort_by(|one, other| one.name.cmp(&other.name));
        Ok(listing)
    }

    /// Checks whether this folder has an entry called `name`, even a hidden one.
    pub(super) fn contains(&self, name: &str) -> bool {
        match &self.location {
            Location::Disk(path) => path.join(name).symlink_metadata().is_ok(),
            Location::Packed(archive, Node::Folder(folder)) => {
                archive.list(folder).any(|(found, _)| found == name)
            }
            Location::Packed(_, Node::File(_)) => false,
        }
    }

    /// Copies at most `limit` bytes of this file to `to`, and returns how many were copied.
    pub(super) fn copy(&self, limit: u64, to: &mut impl io::Write) -> io::Result<u64> {
        match &self.location {
            Location::Disk(path) => io::copy(&mut File::open(path)?.take(limit), to),
            Location::Packed(archive, Node::File(number)) => archive.copy(*number, limit, to),
            Location::Packed(_, Node::Folder(_)) => Err(io::ErrorKind::IsADirectory.into()),
        }
    }

    /// Reads the first `limit` bytes of this file.
    pub(super) fn read_up_to(&self, limit: u64) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        self.copy(limit, &mut bytes)?;
        Ok(bytes)
    }
}

fn read_folder(path: &Path) -> io::Result<Listing> {
    let mut listing = Listing::default();
    for entry in std::fs::read_dir(path)? {
        let entry = entry?;
        let kind = entry.file_type()?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if kind.is_dir() || kind.is_file() {
            listing.items.push(Item {
                name,
                is_folder: kind.is_dir(),
                location: Location::Disk(entry.path()),
            });
        } else if !is_noise(&name) {
            let why = "is a link, and links are not followed; put the files themselves there";
            listing.refused.push((name, why));
        }
    }
    listing.refused.sort();
    Ok(listing)
}

/// Returns the last component of `path`, after resolving `.` and `..`.
fn name_of(path: &Path) -> String {
    let whole = std::fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let name = whole.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

/// Checks for hidden files, and for those that operating systems and office programs leave behind.
fn is_noise(name: &str) -> bool {
    name.starts_with('.')
        || name.starts_with("~$")
        || ["__MACOSX", "Thumbs.db", "desktop.ini"]
            .iter()
            .any(|noise| name.eq_ignore_ascii_case(noise))
}
