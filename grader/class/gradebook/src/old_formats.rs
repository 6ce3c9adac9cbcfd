//! Reads what gradebooks in formats 1 and 2 recorded only as text.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::error::GradebookError;
use crate::store::Gradebook;

/// Precedes the overlay's folder in a stored provenance. Formats 1 and 2 recorded the folder
/// nowhere else.
const OVERLAY_MARKER: &str = ", the tests and specs in ";

impl Gradebook {
    /// Returns the exercises that were graded without recording an [`Overlay`](crate::Overlay), as
    /// in formats 1 and 2. Each comes with the overlay folder that its latest result mentions, if
    /// any.
    ///
    /// The file cannot be read.
    pub fn unrecorded_overlays(&self) -> Result<BTreeMap<String, Option<PathBuf>>, GradebookError> {
        let sql = "SELECT attempt.exercise, course, max(graded_at) FROM attempt JOIN result \
                   USING (fingerprint) WHERE attempt.exercise NOT IN (SELECT exercise FROM \
                   overlay WHERE is_used) GROUP BY 1";
        self.select(sql, [], |row| {
            let course: String = row.get(1)?;
            let folder = course.split_once(OVERLAY_MARKER);
            Ok((row.get(0)?, folder.map(|(_, folder)| folder.into())))
        })
    }
}
