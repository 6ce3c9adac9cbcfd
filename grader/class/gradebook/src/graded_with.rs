//! Records which of the instructor's settings an exercise's results come from. This is never applied
//! as a setting. It only shows whether the results still fit `class.toml`.

use std::collections::BTreeMap;

use formats::version::Version;
use rusqlite::params;
use source::Files;
use verdict::grade::digest_of;

use crate::error::GradebookError;
use crate::store::Gradebook;

/// What an instructor has chosen for the tests of an exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GradedWith {
    /// The version of the exercise.
    pub version: Version,
    /// A digest of the instructor's own spec and tests, if there are any.
    pub files: Option<String>,
    /// The private seed, if there is one.
    pub seed: Option<String>,
}

impl GradedWith {
    /// Returns the value of [`files`](Self::files) for an exercise's part of an overlay.
    pub fn digest(files: &Files) -> Option<String> {
        // A spec can be `NAME.json` or `NAME/spec.json`.
        let files = files.iter().map(|(path, text)| {
            let name = if path.ends_with(".json") {
                "spec"
            } else {
                path
            };
            (name.to_owned(), text.clone())
        });
        let files: Files = files.collect();
        (!files.is_empty()).then(|| digest_of(&files))
    }
}

impl Gradebook {
    /// Returns the settings of each exercise's last run.
    pub fn graded_with(&self) -> Result<BTreeMap<String, GradedWith>, GradebookError> {
        self.select("SELECT * FROM graded_with", [], |row| {
            let settings = GradedWith {
                version: Version::syllabus_if(row.get("is_syllabus")?),
                files: row.get("files")?,
                seed: row.get("seed")?,
            };
            Ok((row.get("exercise")?, settings))
        })
    }

    /// Records that an exercise has been graded with these `settings`.
    pub fn keep_graded_with(
        &mut self,
        exercise: &str,
        settings: &GradedWith,
    ) -> Result<(), GradebookError> {
        let sql =
            "REPLACE INTO graded_with (exercise, is_syllabus, files, seed) VALUES (?, ?, ?, ?)";
        let is_syllabus = settings.version == Version::Syllabus;
        let values = params![exercise, is_syllabus, settings.files, settings.seed];
        self.transaction(|tx| tx.execute(sql, values).map(drop))
    }
}
