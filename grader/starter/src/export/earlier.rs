//! What a workspace tells about the export that wrote it.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io::ErrorKind;
use std::path::{Component, Path};

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::error::ExportError;
use course::Course;
use rules::catalogue;
use rules::exported::{Given, LARGEST_FILE, Record, read_at_most};
use rules::source::{Files, ROOT_FILE, read_modules};

/// How the first line of the README ends. Workspaces of version 0.1.0 have no catalogue to know them by.
const TITLE_END: &str = ": your workspace";

/// Whether an export has written the folder, or has begun to.
pub(super) fn is_workspace(folder: &Path) -> bool {
    let readme = read(&folder.join("README.md")).unwrap_or_default();
    let title = readme.lines().next().unwrap_or_default();
    let has_catalogue = folder.join(catalogue::PATH).is_file();
    folder.join(Record::PATH).is_file()
        || folder.join("crates").is_dir() && (title.ends_with(TITLE_END) || has_catalogue)
}

pub(super) struct Earlier {
    /// For a workspace without a record, it has only the files that can be shown to be untouched.
    pub(super) record: Record,
    pub(super) given: Given,
    /// The [`catalogue::checksum`] of each exercise's starter.
    pub(super) starters: BTreeMap<String, String>,
}

impl Earlier {
    pub(super) fn read(workspace: &Path) -> Result<Self, ExportError> {
        // Without the record an update goes on, so one that is too large must not pass for a missing one.
        let path = workspace.join(Record::PATH);
        if let Err(error) = read_at_most(&path, LARGEST_FILE)
            && error.kind() == ErrorKind::FileTooLarge
        {
            return Err(ExportError::Update { path, error });
        }
        let starters = starters(&read(&workspace.join(catalogue::PATH)).unwrap_or_default());
        let mut record = read_json(&workspace.join(Record::PATH))
            .unwrap_or_else(|| reconstruct(workspace, &starters));
        // An update removes files that the record names.
        let is_name = |part: Component<'_>| matches!(part, Component::Normal(_));
        let files = &mut record.files;
        files.retain(|path, _| Path::new(path).components().all(is_name));
        Ok(Self {
            record,
            given: read_json(&workspace.join(Given::PATH)).unwrap_or_default(),
            starters,
        })
    }

    /// The exercises of the course that the workspace has. Removing the folder of one withdraws it.
    pub(super) fn exercises(&self, course: &Course, workspace: &Path) -> Vec<String> {
        let folder = |name: &str| workspace.join("crates").join(name);
        let is_recorded = |name: &str| {
            let manifest = format!("crates/{name}/Cargo.toml");
            self.record.files.contains_key(&manifest)
        };
        let is_there = |name: &str| {
            let was_exported = is_recorded(name) || self.starters.contains_key(name);
            folder(name).join("src").is_dir() || was_exported && folder(name).is_dir()
        };
        let mut names = course.written();
        if self.record.is_unfinished || !names.iter().any(|name| is_there(name)) {
            names.retain(|name| is_recorded(name));
        } else {
            names.retain(|name| is_there(name));
        }
        names.into_iter().map(str::to_owned).collect()
    }

    /// Returns the exercises of the course that the workspace neither has, nor has left out on purpose.
    pub(super) fn unknown_exercises(&self, course: &Course, workspace: &Path) -> Vec<String> {
        let present = self.exercises(course, workspace);
        let names = course.written().into_iter().map(str::to_owned);
        names
            .filter(|name| !present.contains(name) && !self.starters.contains_key(name))
            .filter(|name| !self.record.left_out.contains(name))
            .collect()
    }
}

/// The checksums of the starters in the text of a catalogue. The rest of it may have the format of another version.
pub(super) fn starters(catalogue: &str) -> BTreeMap<String, String> {
    #[derive(Default, Deserialize)]
    struct Catalogue {
        exercises: Vec<Exercise>,
    }
    #[derive(Deserialize)]
    struct Exercise {
        spec: Spec,
        starter: Option<String>,
    }
    #[derive(Deserialize)]
    struct Spec {
        #[serde(rename = "crate")]
        package: String,
    }
    let catalogue: Catalogue = serde_json::from_str(catalogue).unwrap_or_default();
    let exercises = catalogue.exercises.into_iter();
    exercises
        .filter_map(|exercise| Some((exercise.spec.package, exercise.starter?)))
        .collect()
}

/// The record of a workspace that has none: only its catalogue can show that a starter is untouched.
fn reconstruct(workspace: &Path, starters: &BTreeMap<String, String>) -> Record {
    let (mut untouched, mut record) = (Files::new(), Record::default());
    for (name, starter) in starters {
        let folder = format!("crates/{name}");
        let Ok(library) = read_modules(ROOT_FILE, |path| {
            Ok::<_, Infallible>(read(&workspace.join(&folder).join(path)))
        });
        if catalogue::checksum(&library) == *starter {
            let files = library.into_iter();
            untouched.extend(files.map(|(path, text)| (format!("{folder}/{path}"), text)));
        }
        let mut tests = files_below(workspace, &format!("{folder}/public"));
        tests.extend(files_below(workspace, &catalogue::contract_path(name)));
        record.set_files(&tests);
        let tests = record.tests_of(name);
        record.earlier_tests.insert(name.clone(), tests);
    }
    record.set_files(&untouched);
    // Sources of the tools were exported, but with an unknown text.
    for package in super::tools::PACKAGES.as_flattened() {
        let sources = files_below(workspace, &format!("tools/{package}/src")).into_keys();
        record
            .files
            .extend(sources.map(|path| (path, String::new())));
    }
    record
}

/// The texts at or below a path, by their path in the workspace.
fn files_below(workspace: &Path, path: &str) -> Files {
    let entries = walkdir::WalkDir::new(workspace.join(path)).into_iter();
    entries
        .flatten()
        .filter_map(|entry| {
            let inner = entry.path().strip_prefix(workspace).ok()?.to_str()?;
            Some((inner.replace('\\', "/"), read(entry.path())?))
        })
        .collect()
}

fn read_json<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_str(&read(path)?).ok()
}

pub(super) fn read(path: &Path) -> Option<String> {
    rules::text::decode(&read_at_most(path, LARGEST_FILE).ok()?).ok()
}
