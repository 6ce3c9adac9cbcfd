//! Records what each exercise was graded with, and keeps its two versions apart. Attempts that were
//! graded with the version that the class does not take stay in the file, but do not count.

use std::collections::BTreeMap;

use formats::version::Version;
use rusqlite::params;

use crate::error::GradebookError;
use crate::graded_with::GradedWith;
use crate::identity::StudentKey;
use crate::store::Gradebook;
use crate::ungraded::Ungraded;

/// What is stored with a result about the versions of its exercise.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GradedAs {
    /// The version whose tests ran.
    pub version: Version,
    /// Whether the submission was written for the other version.
    pub is_for_other_version: bool,
}

impl Gradebook {
    /// Returns the students with an attempt that was graded with another `version`, or whose latest
    /// submission was written for it.
    pub fn with_other_version(
        &self,
        exercise: &str,
        version: Version,
    ) -> Result<BTreeMap<StudentKey, Ungraded>, GradebookError> {
        let sql = "SELECT student, NOT min(is_syllabus = ?2 OR was_replaced) \
                   OR NOT max(is_syllabus = ?2) AS is_hidden \
                   FROM attempt JOIN result USING (fingerprint) WHERE attempt.exercise = ?1 \
                   GROUP BY student HAVING is_hidden OR max(is_current AND is_for_other_version)";
        self.select(
            sql,
            params![exercise, version == Version::Syllabus],
            |row| {
                let reason = match row.get("is_hidden")? {
                    true => Ungraded::GradedAsOtherVersion,
                    false => Ungraded::ForOtherVersion,
                };
                Ok((row.get("student")?, reason))
            },
        )
    }

    /// Returns the settings of each exercise's last run.
    pub fn graded_with(&self) -> Result<BTreeMap<String, GradedWith>, GradebookError> {
        let rows: Vec<_> = self.select("SELECT * FROM graded_with", [], |row| {
            let settings = GradedWith {
                version: Version::syllabus_if(row.get("is_syllabus")?),
                files: row.get("files")?,
                seed: row.get("seed")?,
                selection: None,
            };
            let selection: Option<String> = row.get("selection")?;
            Ok((row.get("exercise")?, settings, selection))
        })?;
        rows.into_iter()
            .map(|(exercise, mut settings, selection)| {
                settings.selection = selection.map(|json| self.parse(&json)).transpose()?;
                Ok((exercise, settings))
            })
            .collect()
    }

    /// Records that an exercise has been graded with these `settings`.
    pub fn keep_graded_with(
        &mut self,
        exercise: &str,
        settings: &GradedWith,
    ) -> Result<(), GradebookError> {
        let sql = "REPLACE INTO graded_with (exercise, is_syllabus, files, seed, selection) \
                   VALUES (?, ?, ?, ?, ?)";
        let is_syllabus = settings.version == Version::Syllabus;
        let selection = settings.selection.as_ref();
        let selection = selection.map(|it| serde_json::to_string(it).expect("a selection is JSON"));
        let values = params![
            exercise,
            is_syllabus,
            settings.files,
            settings.seed,
            selection
        ];
        self.transaction(|tx| tx.execute(sql, values).map(drop))
    }
}
