//! Takes back an update that was interrupted, so that the next one starts from a whole workspace.
//!
//! Before an update changes anything, it lists its changes in a folder, beside copies of the old
//! files. The list is valid for as long as the workspace has the update's interim record.

use std::path::Path;
use std::{fs, io};

use formats::exported::{Record, checksum};
use formats::version::Version;
use serde::{Deserialize, Serialize};

use super::destination::{
    self, is_inside, read_bytes, read_json, record_text, replace, update_error, write_record,
};
use super::error::ExportError;

const FOLDER: &str = ".unfinished-update";
const LIST: &str = ".unfinished-update/changes.json";

#[derive(Serialize, Deserialize)]
struct List {
    /// The checksum of the interim record.
    record: String,
    changes: Vec<Change>,
}

/// The checksums of a file before and after an update. A missing file has none.
#[derive(Serialize, Deserialize)]
struct Change {
    path: String,
    before: Option<String>,
    after: Option<String>,
}

/// Whether an update has begun that has not finished, even if it has been taken back since.
pub(super) fn has_begun(workspace: &Path) -> bool {
    workspace.join(FOLDER).is_dir()
}

/// Returns the version of an exercise's recorded files. In an interim record, that need not be the
/// version that the user has asked for.
pub(super) fn exported_version(record: &Record, exercise: &str) -> Option<Version> {
    let recorded = record
        .files
        .get(&format!("crates/{exercise}/{}", Version::FILE))?;
    let mut versions = [Version::Full, Version::Syllabus].into_iter();
    versions.find(|version| checksum(format!("{version}\n").as_bytes()) == *recorded)
}

/// Saves what is needed to take back the `changes`, and then writes the `interim` record. Each
/// change is a path with its new text, or `None` if the file is to be removed.
pub(super) fn begin(
    workspace: &Path,
    interim: &Record,
    changes: &[(&str, Option<String>)],
) -> Result<(), ExportError> {
    let write = |path: &str, text: &str| {
        replace(&workspace.join(path), text).map_err(update_error(workspace, path))
    };
    write(&format!("{FOLDER}/.gitignore"), "*\n")?;

    let mut list = List {
        record: checksum(record_text(interim).as_bytes()),
        changes: Vec::new(),
    };
    for (number, (path, text)) in changes.iter().enumerate() {
        let before = current_checksum(workspace, path)?;
        if before.is_some() {
            fs::copy(workspace.join(path), workspace.join(copy_path(number)))
                .map_err(update_error(workspace, path))?;
        }
        list.changes.push(Change {
            path: (*path).to_owned(),
            before,
            after: text.as_ref().map(|text| checksum(text.as_bytes())),
        });
    }
    write(LIST, &serde_json::to_string(&list).expect("a list is JSON"))?;
    write_record(workspace, interim)
}

/// Discards what [`begin`] has saved.
pub(super) fn finish(workspace: &Path) -> Result<(), ExportError> {
    discard_list(workspace)?;
    fs::remove_dir_all(workspace.join(FOLDER)).map_err(update_error(workspace, FOLDER))
}

/// Restores the files that an interrupted update has changed, unless they have been edited since.
/// The interim record stays, because it says which versions the user has asked for.
pub(super) fn take_back(workspace: &Path) -> Result<(), ExportError> {
    destination::remove_leftovers(&workspace.join(Record::PATH));
    let list: Option<List> = read_json(&workspace.join(LIST));
    if let Some(list) = list
        && current_checksum(workspace, Record::PATH)? == Some(list.record)
        && list.changes.iter().all(|change| is_inside(&change.path))
        && let Some(mut record) = read_json::<Record>(&workspace.join(Record::PATH))
    {
        // We cannot know which text the student has edited, and no file has an empty checksum.
        for path in restore(workspace, &list.changes)? {
            record.files.insert(path.to_owned(), String::new());
        }
        write_record(workspace, &record)?;
    }
    discard_list(workspace)
}

/// Restores what it can, and returns the paths of the other files.
fn restore<'a>(workspace: &Path, changes: &'a [Change]) -> Result<Vec<&'a str>, ExportError> {
    let mut changed = Vec::new();
    let mut edited = Vec::new();
    for (number, change) in changes.iter().enumerate() {
        destination::remove_leftovers(&workspace.join(&change.path));
        match current_checksum(workspace, &change.path)? {
            now if now == change.before => {}
            now if now == change.after => changed.push((number, change)),
            _ => edited.push(change.path.as_str()),
        }
    }

    // The sources of an exercise depend on each other, so they all stay if one has been edited.
    let started: Vec<&str> = edited.iter().copied().filter_map(source_folder).collect();
    for (number, Change { path, before, .. }) in changed {
        let file = workspace.join(path);
        let result = match before {
            _ if source_folder(path).is_some_and(|folder| started.contains(&folder)) => {
                edited.push(path);
                continue;
            }
            Some(_) => destination::rename(&workspace.join(copy_path(number)), &file),
            None => destination::remove(&file),
        };
        result.map_err(update_error(workspace, path))?;
    }
    Ok(edited)
}

/// Returns the folder of the package, if `path` is in its `src/`.
fn source_folder(path: &str) -> Option<&str> {
    let (name, inside) = path.strip_prefix("crates/")?.split_once('/')?;
    inside.starts_with("src/").then_some(name)
}

/// The copies have no extension, so that the grader does not mistake them for a second solution.
fn copy_path(number: usize) -> String {
    format!("{FOLDER}/{number}")
}

fn discard_list(workspace: &Path) -> Result<(), ExportError> {
    let path = workspace.join(LIST);
    if !path.exists() {
        return Ok(());
    }
    destination::remove(&path).map_err(update_error(workspace, LIST))
}

fn current_checksum(workspace: &Path, path: &str) -> Result<Option<String>, ExportError> {
    match read_bytes(&workspace.join(path)) {
        Ok(bytes) => Ok(Some(checksum(&bytes))),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(update_error(workspace, path)(error)),
    }
}
