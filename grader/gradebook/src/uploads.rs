//! What was written into the files that platforms take grades from.

use platforms::grades::Records;
use rusqlite::params;

use crate::error::GradebookError;
use crate::store::Gradebook;

impl Gradebook {
    /// What earlier runs have written for each student in an exercise. Gradebooks of the formats 1 and 2 have no records.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn upload_records(&self, exercise: &str) -> Result<Records, GradebookError> {
        let sql = "SELECT platform_row, record FROM upload WHERE exercise = ?";
        let rows: Vec<(String, String)> = self.select(sql, [exercise], |row| row.try_into())?;
        rows.into_iter()
            .map(|(row, record)| Ok((row, self.parse(&record)?)))
            .collect()
    }

    /// Stores these records in place of those for the same rows.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn keep_upload_records(
        &mut self,
        exercise: &str,
        records: &Records,
    ) -> Result<(), GradebookError> {
        self.in_one_step(|step| {
            let mut insert = step.prepare(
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
