//! Items that Splitbrain no longer uses, kept for programs written against earlier releases.

use crate::error::GradebookError;
use crate::store::Gradebook;

impl Gradebook {
    /// Returns whether a group with this name has submitted anything, ignoring ASCII case.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn has_group(&self, name: &str) -> Result<bool, GradebookError> {
        let sql = "SELECT 1 FROM attempt WHERE lower(handed_in_by) = lower(?)";
        self.exists(sql, name.trim())
    }
}
