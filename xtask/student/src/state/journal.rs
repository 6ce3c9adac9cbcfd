//! Stores the record in files called `progress/CHECKSUM.jsonl`, with one entry on each line.
//!
//! Each file is named after its content and never changes, so merges cannot conflict and commands
//! need no lock. To get one file per commit instead of one per command, a new file absorbs those
//! that git does not track yet. They are deleted only once the new file is safely on disk.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use formats::exported::checksum;

use super::record::Entry;
use super::{file, git, migrate};
use crate::exit::Failure;
use crate::input;

const FOLDER: &str = "progress";
const EXTENSION: &str = ".jsonl";
/// Files of this size are no longer absorbed, which limits how much a command has to write.
const MAX_ABSORBED_BYTES: usize = 256 << 10;
/// How many times we list the folder while concurrent commands keep replacing its files.
const MAX_LISTINGS: usize = 100;

pub struct Journal {
    folder: PathBuf,
    /// The text of each file, by name.
    files: BTreeMap<String, String>,
}

/// The journal's files that the next write will absorb.
pub struct Uncommitted<'a> {
    folder: &'a Path,
    files: Vec<(&'a String, &'a String)>,
    /// The ids of the entries in these files.
    ids: HashSet<String>,
}

impl Journal {
    pub fn read(root: &Path) -> Result<Self, Failure> {
        let folder = root.join(FOLDER);
        let mut files = BTreeMap::new();
        let mut size = 0;
        for _ in 0..MAX_LISTINGS {
            let mut is_complete = true;
            for name in list_files(&folder)? {
                if files.contains_key(&name) {
                    continue;
                }
                let path = format!("{FOLDER}/{name}");
                let Some(text) = file::read_text(root, &path, file::MAX_RECORD_BYTES)? else {
                    // Another command has just absorbed this file, so list the folder again.
                    is_complete = false;
                    continue;
                };
                size += text.len() as u64;
                if size > file::MAX_RECORD_BYTES {
                    let limit = file::MAX_RECORD_BYTES >> 20;
                    let cause = format!("with it, {FOLDER}/ is over the limit of {limit} MiB");
                    return Err(input::refuse(path, &cause));
                }
                files.insert(name, text);
            }
            if is_complete {
                break;
            }
        }
        Ok(Self { folder, files })
    }

    pub fn entries(&self) -> Result<Vec<Entry>, Failure> {
        let mut entries = Vec::new();
        for (name, text) in &self.files {
            let lines = file::json_lines(&format!("{FOLDER}/{name}"), text)?;
            entries.extend(lines.into_iter().map(|(_, entry)| entry));
        }
        Ok(entries)
    }

    /// Selects the files to absorb. Edited files are excluded, and so are all files if git fails.
    pub fn uncommitted(&self) -> Uncommitted<'_> {
        let mut files = Vec::new();
        if !self.files.is_empty()
            && let Some(tracked) = tracked_files(&self.folder)
        {
            files.extend(self.files.iter().filter(|(name, text)| {
                !tracked.contains(*name)
                    && text.len() < MAX_ABSORBED_BYTES
                    && **name == name_for(text)
            }));
        }
        let lines = files.iter().flat_map(|(_, text)| text.lines());
        let entries = lines.filter_map(|line| serde_json::from_str::<Entry>(line).ok());
        Uncommitted {
            folder: &self.folder,
            ids: entries.map(|entry| entry.id).collect(),
            files,
        }
    }
}

impl Uncommitted<'_> {
    pub fn contains(&self, entry: &Entry) -> bool {
        self.ids.contains(&entry.id)
    }

    /// Replaces the files by one that also has these entries.
    pub fn rewrite_with(self, entries: &[Entry]) -> Result<(), Failure> {
        // Remove duplicates, which arise when concurrent commands absorb the same file.
        let mut seen = HashSet::new();
        let lines = self.files.iter().flat_map(|(_, text)| text.lines());
        let mut text: String = lines
            .filter(|line| seen.insert(*line))
            .flat_map(|line| [line, "\n"])
            .collect();
        for entry in entries {
            text += &serde_json::to_string(entry).map_err(Failure::bug)?;
            text.push('\n');
        }
        file::replace_durably(&self.folder.join(name_for(&text)), text.as_bytes())?;
        for (name, _) in self.files {
            // A leftover file only holds duplicates, and the next command will try again.
            let _ = std::fs::remove_file(self.folder.join(name));
        }
        Ok(())
    }
}

fn name_for(text: &str) -> String {
    checksum(text.as_bytes()) + EXTENSION
}

fn list_files(folder: &Path) -> Result<Vec<String>, Failure> {
    let unreadable = |error| Failure::setup(format!("cannot read {}: {error}", folder.display()));
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(unreadable)?,
    };
    let mut names = Vec::new();
    for entry in entries {
        let path = entry.map_err(unreadable)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // On some drives, macOS puts a binary `._NAME` beside each file.
        if name.ends_with(EXTENSION) && !name.starts_with('.') && !migrate::is_old_file(&path) {
            names.push(name.into_owned());
        }
    }
    Ok(names)
}

/// Returns the names of the committed or staged files in `folder`, or `None` if git fails.
fn tracked_files(folder: &Path) -> Option<BTreeSet<String>> {
    if !git::is_in_repository(folder) {
        return Some(BTreeSet::new());
    }
    let names = git::output(folder, &["ls-files"])?;
    Some(names.lines().map(str::to_owned).collect())
}
