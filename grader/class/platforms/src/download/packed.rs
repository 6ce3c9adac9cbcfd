//! Reads a zipped download. Its index is read once and shared by all submissions.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use zip::ZipArchive;
use zip::result::ZipError;

/// The paths of the entries that were refused, each with the reason.
pub(super) type Refused = Vec<(String, &'static str)>;

const MAX_DEPTH: usize = 64;
/// This limits the index, which is kept in memory.
const MAX_ENTRIES: usize = 500_000;

/// An open archive.
#[derive(Debug)]
pub(super) struct Archive {
    /// The entries of each folder, keyed by its path. The root's path is empty.
    folders: BTreeMap<String, BTreeMap<String, Node>>,
    reader: Mutex<ZipArchive<BufReader<File>>>,
}

/// An entry of a folder in the archive.
#[derive(Debug, Clone)]
pub(super) enum Node {
    /// A file, by its number in the archive.
    File(usize),
    /// A folder, by its path.
    Folder(String),
}

impl Archive {
    /// Reads the index, and also returns the entries that are unsafe to extract.
    pub(super) fn open(path: &Path) -> Result<(Self, Refused), ZipError> {
        let reader = ZipArchive::new(BufReader::new(File::open(path)?))?;
        if reader.len() > MAX_ENTRIES {
            let text = format!(
                "it has more than {MAX_ENTRIES} files and folders; unpack it, and pass the folder"
            );
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, text).into());
        }

        let mut folders = BTreeMap::from([(String::new(), BTreeMap::new())]);
        let mut refused = Vec::new();
        for index in 0..reader.len() {
            let data = reader.by_index_data(index)?;
            // Many programs write names in UTF-8 without setting the flag for it.
            let name = match (std::str::from_utf8(data.name_raw()), data.name()) {
                (Ok(name), _) => name.to_owned(),
                (_, Ok(name)) => name.into_owned(),
                _ => String::from_utf8_lossy(data.name_raw()).into_owned(),
            };
            let name = name.replace('\\', "/");
            let is_folder = name.ends_with('/');
            match split_path(&name) {
                Err(why) => refused.push((name, why)),
                Ok(_) if data.is_symlink() => {
                    refused.push((name, "is a link, and links are not followed"));
                }
                Ok(parts) => add_entry(&mut folders, &parts, is_folder, index),
            }
        }
        let reader = Mutex::new(reader);
        Ok((Self { folders, reader }, refused))
    }

    /// Lists the entries of `folder`.
    pub(super) fn list(&self, folder: &str) -> impl Iterator<Item = (&str, Node)> {
        let found = self.folders.get(folder).into_iter().flatten();
        found.map(|(name, node)| (name.as_str(), node.clone()))
    }

    /// Extracts at most `limit` bytes of a file, whatever size the index claims for it.
    pub(super) fn copy(
        &self,
        index: usize,
        limit: u64,
        to: &mut impl io::Write,
    ) -> io::Result<u64> {
        // A poisoned lock is harmless, because every read starts by seeking to its file.
        let mut reader = self.reader.lock().unwrap_or_else(PoisonError::into_inner);
        let file = reader.by_index(index)?;
        io::copy(&mut file.take(limit), to)
    }
}

/// Splits an entry's path into components, refusing paths that escape or are too deep.
fn split_path(name: &str) -> Result<Vec<&str>, &'static str> {
    const ESCAPES: &str = "has a path that leads out of the download";
    if name.starts_with('/') || name.contains('\0') {
        return Err(ESCAPES);
    }
    let parts: Vec<&str> = name
        .split('/')
        .filter(|part| !matches!(*part, "" | "."))
        .collect();
    if parts.contains(&"..") {
        return Err(ESCAPES);
    }
    if parts.len() > MAX_DEPTH {
        return Err("is nested in too many folders");
    }
    Ok(parts)
}

/// Adds an entry and all its parent folders to the index.
fn add_entry(
    folders: &mut BTreeMap<String, BTreeMap<String, Node>>,
    parts: &[&str],
    is_folder: bool,
    index: usize,
) {
    let mut path = String::new();
    for (depth, part) in parts.iter().enumerate() {
        let parent = path.clone();
        if !path.is_empty() {
            path.push('/');
        }
        path.push_str(part);
        let is_file = depth + 1 == parts.len() && !is_folder;
        let node = if is_file {
            Node::File(index)
        } else {
            folders.entry(path.clone()).or_default();
            Node::Folder(path.clone())
        };
        let named = folders.entry(parent).or_default();
        // If a file and a folder have the same name, keep the folder.
        if !(is_file && matches!(named.get(*part), Some(Node::Folder(_)))) {
            named.insert((*part).to_owned(), node);
        }
    }
}
