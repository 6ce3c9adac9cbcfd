//! Records what the platform's worksheets and exported gradebooks show: the scale, grades by hand,
//! excuses, and Canvas's late penalties.

use std::path::{Path, PathBuf};

use base64::Engine;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use gradebook::{Gradebook, GradebookError};
use jiff::Timestamp;
use platforms::grades::{self, Assignment, FillError, Records};
use platforms::table::Table;
use sha2::{Digest, Sha256};

use crate::error::ClassError;
use crate::setup::Setup;

/// A file that was downloaded from the platform, and may accept grades.
#[derive(Debug, Clone)]
pub struct Export {
    /// The file.
    pub path: PathBuf,
    /// A digest of its contents.
    pub digest: String,
    pub(crate) table: Table,
    /// When these contents were first read. The date of the file is not used, since copying changes it.
    pub(crate) first_read: Timestamp,
}

impl Export {
    /// Reads the file at `path`, and records that it has been read.
    pub fn read(path: &Path, gradebook: &mut Gradebook) -> Result<Self, ClassError> {
        let table = Table::read(path)?;
        let digest = BASE64_STANDARD_NO_PAD.encode(Sha256::digest(table.to_bytes()));
        Ok(Self {
            path: path.to_owned(),
            first_read: gradebook.first_read(&digest)?,
            digest,
            table,
        })
    }

    /// Reads those of the `rosters` that are files. A pipe can be read only once.
    pub fn among(rosters: &[PathBuf], gradebook: &mut Gradebook) -> Result<Vec<Self>, ClassError> {
        let files = rosters.iter().filter(|path| path.is_file());
        files.map(|path| Self::read(path, gradebook)).collect()
    }

    /// Returns whether this is a platform's gradebook with several assignments.
    fn has_several_assignments(&self) -> bool {
        matches!(
            grades::maximum(&self.table, None),
            Err(FillError::WhichAssignment { .. })
        )
    }

    /// Returns whether this is a file that a platform can import grades from.
    pub fn accepts_grades(&self) -> bool {
        grades::maximum(&self.table, None).is_ok() || self.has_several_assignments()
    }

    /// Returns the only exercise whose section of the rules names this file, if it is a worksheet.
    fn worksheet_of<'a>(&self, setup: &'a Setup) -> Option<&'a str> {
        let rules = setup.rules();
        let mut users = rules
            .listed_exercises()
            .filter(|name| rules.rosters(name).contains(&self.path));
        let first = users.next().filter(|_| grades::is_worksheet(&self.table));
        first.filter(|_| users.next().is_none())
    }

    /// Finds the assignment that belongs to `exercise`, if that is beyond doubt. The inner value is
    /// `None` if the file has only this one.
    ///
    /// The only assignment is not taken if the file `is_shared` with other exercises, or if it is known
    /// to belong to another.
    pub fn column_of(
        &self,
        exercise: &str,
        is_shared: bool,
        setup: &Setup,
        gradebook: &Gradebook,
    ) -> Result<Option<Option<String>>, GradebookError> {
        if !is_shared && self.worksheet_of(setup) == Some(exercise) {
            return Ok(Some(None));
        }
        let has = |title: &str| {
            !grades::is_worksheet(&self.table)
                && self.keys(Some(title), &mut Records::new()).is_some()
        };
        if let Some(title) = setup
            .rules()
            .column(exercise)
            .into_iter()
            .chain([exercise])
            .find(|it| has(it))
        {
            return Ok(Some(Some(title.to_owned())));
        }
        let keys = self.keys(None, &mut Records::new());
        let Some(keys) = keys.filter(|_| !is_shared && setup.rules().column(exercise).is_none())
        else {
            return Ok(None);
        };
        let own = gradebook.upload_records(exercise)?;
        if keys.iter().any(|key| own.contains_key(key)) {
            return Ok(Some(None));
        }
        for other in setup
            .course()
            .written()
            .into_iter()
            .filter(|it| *it != exercise)
        {
            let theirs = gradebook.upload_records(other)?;
            if has(other) || keys.iter().any(|key| theirs.contains_key(key)) {
                return Ok(None);
            }
        }
        Ok(Some(None))
    }

    /// Adds the rows of an assignment to `records`, and returns their keys.
    fn keys(&self, column: Option<&str>, records: &mut Records) -> Option<Vec<String>> {
        let column = column.map(Assignment::new);
        grades::note_first_scores(&self.table, column.as_ref(), self.first_read, records).ok()
    }

    /// Stores what the assignment in `column` shows, which belongs to `exercise`.
    pub fn note_assignment(
        &self,
        exercise: &str,
        column: Option<&str>,
        gradebook: &mut Gradebook,
    ) -> Result<(), GradebookError> {
        let before = gradebook.upload_records(exercise)?;
        let mut records = before.clone();
        self.keys(column, &mut records);
        records.retain(|key, record| before.get(key) != Some(record));
        gradebook.keep_upload_records(exercise, &records)?;
        match grades::maximum(&self.table, column.map(Assignment::new).as_ref()) {
            Ok(Some(maximum)) => gradebook.keep_platform_maximum(exercise, maximum),
            _ => Ok(()),
        }
    }

    /// Stores what the file shows for the rows of any exercise that earlier files have identified.
    pub fn note_known_rows(
        &self,
        setup: &Setup,
        gradebook: &mut Gradebook,
    ) -> Result<(), GradebookError> {
        let mut exercises = gradebook.exercises()?;
        if let Some(owner) = self.worksheet_of(setup) {
            exercises.retain(|name| name == owner);
        }
        let mut changed = Vec::new();
        for exercise in exercises {
            let before = gradebook.upload_records(&exercise)?;
            let mut records = before.clone();
            if grades::note_scores(&self.table, self.first_read, &mut records) {
                records.retain(|key, record| before[key] != *record);
                changed.push((exercise, records));
            }
        }
        // A worksheet holds one assignment, which only its participant numbers identify.
        if changed.len() > 1 && grades::is_worksheet(&self.table) {
            return Ok(());
        }
        for (exercise, records) in changed {
            gradebook.keep_upload_records(&exercise, &records)?;
        }
        Ok(())
    }
}
