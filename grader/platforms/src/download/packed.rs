//! A download that is still a zip: its index is read once, whatever number of hand-ins it holds.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use zip::ZipArchive;
use zip::result::ZipError;

/// What cannot be taken, with the reason.
pub(super) type Refused = Vec<(String, &'static str)>;

/// How deep folders may lie in a download: a path of thousands of parts is no student's work.
const DEEPEST: usize = 64;
/// The index of all files and folders is kept in memory.
const MOST_ENTRIES: usize = 500_000;

/// An open archive.
#[derive(Debug)]
pub(super) struct Archive {
    /// What each folder holds, by the folder's path; the top is the empty path.
    folders: BTreeMap<String, BTreeMap<String, Node>>,
    reader: Mutex<ZipArchive<BufReader<File>>>,
}

/// What a name in an archive stands for.
#[derive(Debug, Clone)]
pub(super) enum Node {
    /// A file, by its number in the archive.
    File(usize),
    /// A folder, by its path.
    Folder(String),
}

impl Archive {
    /// Reads the index. The second part of the answer is what cannot be taken, with the reason.
    pub(super) fn open(path: &Path) -> Result<(Self, Refused), ZipError> {
        let reader = ZipArchive::new(BufReader::new(File::open(path)?))?;
        if reader.len() > MOST_ENTRIES {
            let text = format!(
                "it has more than {MOST_ENTRIES} files and folders; unpack it, and pass the folder"
            );
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, text).into());
        }
        let mut folders = BTreeMap::from([(String::new(), BTreeMap::new())]);
        let mut refused = Vec::new();
        for index in 0..reader.len() {
            let data = reader.by_index_data(index)?;
            // Many programs write UTF-8 and do not say so.
            let name = match (std::str::from_utf8(data.name_raw()), data.name()) {
                (Ok(name), _) => name.to_owned(),
                (_, Ok(name)) => name.into_owned(),
                _ => String::from_utf8_lossy(data.name_raw()).into_owned(),
            };
            let name = name.replace('\\', "/");
            let is_folder = name.ends_with('/');
            match parts(&name) {
                Err(why) => refused.push((name, why)),
                Ok(_) if data.is_symlink() => {
                    refused.push((name, "is a link, and links are not followed"));
                }
                Ok(parts) => add(&mut folders, &parts, is_folder, index),
            }
        }
        let reader = Mutex::new(reader);
        Ok((Self { folders, reader }, refused))
    }

    /// What lies in a folder.
    pub(super) fn inside(&self, folder: &str) -> impl Iterator<Item = (&str, Node)> {
        let found = self.folders.get(folder).into_iter().flatten();
        found.map(|(name, node)| (name.as_str(), node.clone()))
    }

    /// Unpacks at most `limit` bytes of a file. Its claimed size is not asked.
    pub(super) fn copy(
        &self,
        index: usize,
        limit: u64,
        to: &mut impl io::Write,
    ) -> io::Result<u64> {
        // A panic elsewhere leaves the archive as usable as before: each file is sought anew.
        let mut reader = self.reader.lock().unwrap_or_else(PoisonError::into_inner);
        let file = reader.by_index(index)?;
        io::copy(&mut file.take(limit), to)
    }
}

/// The parts of an entry's name, if it stays inside the archive.
fn parts(name: &str) -> Result<Vec<&str>, &'static str> {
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
    if parts.len() > DEEPEST {
        return Err("is nested in too many folders");
    }
    Ok(parts)
}

fn add(
    folders: &mut BTreeMap<String, BTreeMap<String, Node>>,
    parts: &[&str],
    is_folder: bool,
    index: usize,
) {
    let mut path = String::new();
    for (depth, part) in parts.iter().enumerate() {
        let around = path.clone();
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
        let named = folders.entry(around).or_default();
        // A name that is both a file and a folder stays a folder: it holds more.
        if !(is_file && matches!(named.get(*part), Some(Node::Folder(_)))) {
            named.insert((*part).to_owned(), node);
        }
    }
}
