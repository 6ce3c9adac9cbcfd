//! The seeds that an instructor has chosen, by exercise.

use crate::error::GradebookError;
use crate::store::Gradebook;

impl Gradebook {
    /// Returns the seed that is stored for an exercise.
    pub fn seed(&self, exercise: &str) -> Result<Option<String>, GradebookError> {
        let sql = "SELECT text FROM seed WHERE exercise = ?";
        let mut seeds: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(seeds.pop())
    }

    /// Returns the seed that was stored last, unless `exercise` has already been graded.
    pub fn inherited_seed(&self, exercise: &str) -> Result<Option<String>, GradebookError> {
        let sql = "SELECT text FROM seed \
                   WHERE NOT EXISTS (SELECT 1 FROM attempt WHERE attempt.exercise = ?) ORDER BY id";
        let mut seeds: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(seeds.pop())
    }

    /// Stores the seed that an exercise was graded with.
    pub fn keep_seed(&mut self, exercise: &str, seed: &str) -> Result<(), GradebookError> {
        let sql = "INSERT OR REPLACE INTO seed (exercise, text) VALUES (?, ?)";
        self.transaction(|tx| tx.execute(sql, [exercise, seed]).map(drop))
    }
}
