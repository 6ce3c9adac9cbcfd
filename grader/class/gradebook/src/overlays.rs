//! Copies of an instructor's own tests and specs, by exercise.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use rusqlite::params;
use source::Files;

use crate::error::GradebookError;
use crate::store::Gradebook;

/// The part of an overlay that belongs to one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Overlay {
    /// The absolute path of the folder that it was read from; none for an exercise that was graded
    /// without an overlay.
    pub folder: Option<PathBuf>,
    /// The contents of its files, by relative path.
    pub files: Files,
    /// Whether grades depend on it.
    pub is_used: bool,
}

impl Gradebook {
    /// Returns the stored overlay of each exercise.
    pub fn overlays(&self) -> Result<BTreeMap<String, Overlay>, GradebookError> {
        let sql = "SELECT exercise, folder, files, is_used FROM overlay";
        let rows: Vec<(String, Option<String>, String, bool)> =
            self.select(sql, [], |row| row.try_into())?;
        let base = self.folder();
        let overlays = rows.into_iter().map(|(exercise, folder, files, is_used)| {
            let overlay = Overlay {
                folder: folder.map(|folder| base.join(folder)),
                files: self.parse(&files)?,
                is_used,
            };
            Ok((exercise, overlay))
        });
        overlays.collect()
    }

    /// Returns the exercises that were graded with an overlay of which there is no copy. Each comes
    /// with the overlay's folder, as it was named then.
    pub fn unknown_overlays(&self) -> Result<BTreeMap<String, PathBuf>, GradebookError> {
        let sql = "SELECT exercise, folder FROM unknown_overlay \
                   WHERE exercise NOT IN (SELECT exercise FROM overlay WHERE is_used)";
        self.select(sql, [], |row| {
            Ok((row.get(0)?, row.get::<_, String>(1)?.into()))
        })
    }

    /// Replaces the overlays of the given exercises. Paths inside the gradebook's folder are stored
    /// as relative paths, so that the folder can be moved.
    pub fn keep_overlays(
        &mut self,
        overlays: &BTreeMap<String, Overlay>,
    ) -> Result<(), GradebookError> {
        let base = self.folder();
        self.transaction(|tx| {
            for (exercise, overlay) in overlays {
                let folder = overlay.folder.as_deref();
                let folder = folder.map(|folder| folder.strip_prefix(&base).unwrap_or(folder));
                tx.execute(
                    "INSERT OR REPLACE INTO overlay (exercise, folder, files, is_used) VALUES \
                     (?, ?, ?, ?)",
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

    fn folder(&self) -> PathBuf {
        let path = self.path().canonicalize().unwrap_or_default();
        path.parent().map(Path::to_owned).unwrap_or_default()
    }
}
