//! Which version of an exercise the class takes. Attempts that were graded with the other version
//! stay in the file, but do not count.

use rusqlite::params;

use crate::error::GradebookError;
use crate::store::Gradebook;

#[doc(hidden)]
impl Gradebook {
    /// Returns whether the class takes the syllabus version of an exercise, or `None` if no version
    /// was ever chosen.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn chosen_version(&self, exercise: &str) -> Result<Option<bool>, GradebookError> {
        let sql = "SELECT is_syllabus FROM version WHERE exercise = ?";
        let mut versions: Vec<bool> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(versions.pop())
    }

    /// Stores the version that an exercise was graded with.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn keep_version(
        &mut self,
        exercise: &str,
        is_syllabus: bool,
    ) -> Result<(), GradebookError> {
        let sql = "INSERT OR REPLACE INTO version (exercise, is_syllabus) VALUES (?, ?)";
        self.transaction(|tx| tx.execute(sql, params![exercise, is_syllabus]).map(drop))
    }

    /// Counts the attempts at an exercise that were graded with its other version.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn count_other_version(&self, exercise: &str) -> Result<usize, GradebookError> {
        let sql = "SELECT 1 FROM attempt WHERE exercise = ?";
        let all: Vec<bool> = self.select(sql, [exercise], |row| row.get(0))?;
        let counting = self.scored_attempts(exercise, |_| None)?;
        Ok(all.len() - counting.values().flatten().count())
    }
}
