//! Reads what the previous export recorded in a workspace.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

use course::Course;
use formats::catalogue;
use formats::exported::{Given, Record};
use serde::Deserialize;

use super::destination::{is_inside, read_bytes, read_json, read_text};
use super::error::ExportError;
use super::{migrate, undo};

/// Whether an export has written the folder, or has begun to.
pub(super) fn is_workspace(folder: &Path) -> bool {
    folder.join(Record::PATH).is_file() || migrate::is_unrecorded_workspace(folder)
}

/// The state in which the previous export left a workspace.
pub(super) struct Earlier {
    /// The stored record, or a reconstruction if the workspace has none.
    pub(super) record: Record,
    pub(super) given: Given,
    /// The [`catalogue::checksum`] of each exercise's starter.
    pub(super) starters: BTreeMap<String, String>,
}

impl Earlier {
    /// Reads the workspace, after taking back any update that was interrupted.
    pub(super) fn read(course: &Course, workspace: &Path) -> Result<Self, ExportError> {
        // A missing record is tolerated below, but an oversized one must be reported.
        let path = workspace.join(Record::PATH);
        if let Err(error) = read_bytes(&path)
            && error.kind() == ErrorKind::FileTooLarge
        {
            return Err(ExportError::Update { path, error });
        }

        undo::take_back(workspace)?;
        let starters =
            starter_checksums(&read_text(&workspace.join(catalogue::PATH)).unwrap_or_default());
        let mut record =
            read_json(&path).unwrap_or_else(|| migrate::reconstruct_record(workspace, &starters));
        // An update may delete the recorded files, so ignore paths that leave the workspace.
        record.files.retain(|path, _| is_inside(path));
        let mut earlier = Self {
            record,
            given: read_json(&workspace.join(Given::PATH)).unwrap_or_default(),
            starters,
        };

        migrate::add_manifest(&mut earlier.record, &earlier.given);
        let missing = earlier.unknown_exercises(course, workspace);
        migrate::add_left_out(&mut earlier.record, workspace, missing, &earlier.given);
        Ok(earlier)
    }

    /// Returns the course's exercises that the workspace has, except those whose folder was
    /// deleted.
    pub(super) fn present_exercises(&self, course: &Course, workspace: &Path) -> Vec<String> {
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
        // If the export was interrupted, or no exercise is left, restore all that it recorded.
        if self.record.is_unfinished || !names.iter().any(|name| is_there(name)) {
            names.retain(|name| is_recorded(name));
        } else {
            names.retain(|name| is_there(name));
        }
        names.into_iter().map(str::to_owned).collect()
    }

    /// Returns the exercises of the course that the workspace neither has, nor has left out on
    /// purpose.
    pub(super) fn unknown_exercises(&self, course: &Course, workspace: &Path) -> Vec<String> {
        let present = self.present_exercises(course, workspace);
        course
            .written()
            .into_iter()
            .map(str::to_owned)
            .filter(|name| !present.contains(name) && !self.starters.contains_key(name))
            .filter(|name| !self.record.left_out.contains(name))
            .collect()
    }
}

/// Reads the starters' checksums from a catalogue. All other fields are ignored, since another
/// release may have written them.
pub(super) fn starter_checksums(catalogue: &str) -> BTreeMap<String, String> {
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
    catalogue
        .exercises
        .into_iter()
        .filter_map(|exercise| Some((exercise.spec.package, exercise.starter?)))
        .collect()
}
