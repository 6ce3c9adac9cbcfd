//! Records the grades that were written into upload files for a platform.

use platforms::grades::Records;
use rusqlite::params;

use crate::error::GradebookError;
use crate::store::Gradebook;

impl Gradebook {
    /// Returns what earlier runs wrote for each student in an exercise.
    pub fn upload_records(&self, exercise: &str) -> Result<Records, GradebookError> {
        let sql = "SELECT platform_row, record FROM upload WHERE exercise = ?";
        let rows: Vec<(String, String)> = self.select(sql, [exercise], |row| row.try_into())?;
        rows.into_iter()
            .map(|(row, record)| Ok((row, self.parse(&record)?)))
            .collect()
    }

    /// Stores these records in place of those for the same rows.
    pub fn keep_upload_records(
        &mut self,
        exercise: &str,
        records: &Records,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut insert = tx.prepare(
                "INSERT OR REPLACE INTO upload (exercise, platform_row, record) VALUES (?, ?, ?)",
            )?;
            for (row, record) in records {
                let record = serde_json::to_string(record).expect("a record is JSON");
                insert.execute(params![exercise, row, record])?;
            }
            Ok(())
        })
    }
}
