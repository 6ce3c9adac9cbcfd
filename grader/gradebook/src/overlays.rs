//! Copies of an instructor's own tests and specs, by exercise.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use grader::source::Files;
use rusqlite::params;

use crate::error::GradebookError;
use crate::store::Gradebook;

/// What precedes an overlay's folder in the provenance of a result.
const IN_PROVENANCE: &str = ", the tests and specs in ";

/// The part of an overlay that belongs to one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Overlay {
    /// The absolute path of the folder that it was read from; none for an exercise that was graded without an overlay.
    pub folder: Option<PathBuf>,
    /// By their paths in that folder.
    pub files: Files,
    /// Whether grades depend on it.
    pub is_used: bool,
}

impl Gradebook {
    /// The overlay of each exercise.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn overlays(&self) -> Result<BTreeMap<String, Overlay>, GradebookError> {
        let sql = "SELECT exercise, folder, files, is_used FROM overlay";
        let rows: Vec<(String, Option<String>, String, bool)> =
            self.select(sql, [], |row| row.try_into())?;
        let around = self.folder();
        let overlays = rows.into_iter().map(|(exercise, folder, files, is_used)| {
            let overlay = Overlay {
                folder: folder.map(|folder| around.join(folder)),
                files: self.parse(&files)?,
                is_used,
            };
            Ok((exercise, overlay))
        });
        overlays.collect()
    }

    /// Stores these overlays in place of those of the same exercises. A folder beside the gradebook, or further down, moves
    /// with it.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn keep_overlays(
        &mut self,
        overlays: &BTreeMap<String, Overlay>,
    ) -> Result<(), GradebookError> {
        let around = self.folder();
        self.in_one_step(|step| {
            for (exercise, overlay) in overlays {
                let folder = overlay.folder.as_deref();
                let folder = folder.map(|folder| folder.strip_prefix(&around).unwrap_or(folder));
                step.execute(
                    "INSERT OR REPLACE INTO overlay (exercise, folder, files, is_used) VALUES (?, ?, ?, ?)",
                    params![
                        exercise,
                        folder.map(Path::to_string_lossy),
                        serde_json::to_string(&overlay.files).expect("texts are JSON"),
                        overlay.is_used
                    ],
                )?;
            }
            Ok(())
        })
    }

    /// The exercises that have attempts but no used [`Overlay`], as in the formats 1 and 2; each with the folder that its
    /// latest result names as its overlay, if it names one.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn unrecorded_overlays(&self) -> Result<BTreeMap<String, Option<PathBuf>>, GradebookError> {
        let sql = "SELECT attempt.exercise, course, max(graded_at) FROM attempt JOIN result USING (fingerprint) \
             WHERE attempt.exercise NOT IN (SELECT exercise FROM overlay WHERE is_used) GROUP BY 1";
        self.select(sql, [], |row| {
            let course: String = row.get(1)?;
            let folder = course.split_once(IN_PROVENANCE);
            Ok((row.get(0)?, folder.map(|(_, folder)| folder.into())))
        })
    }

    fn folder(&self) -> PathBuf {
        let path = self.path().canonicalize().unwrap_or_default();
        path.parent().map(Path::to_owned).unwrap_or_default()
    }
}
