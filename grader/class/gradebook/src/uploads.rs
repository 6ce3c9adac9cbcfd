//! Records the grades that were written into upload files for a platform.

use jiff::Timestamp;
use platforms::grades::Records;
use rusqlite::params;

use crate::error::GradebookError;
use crate::store::Gradebook;

/// Identifies the inputs of the last upload file that was written for an exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedExport {
    /// Identifies the platform's file that was filled in.
    pub export: String,
    /// A digest of the grades that went into it.
    pub grades: String,
}

impl Gradebook {
    /// Returns when a platform's file with this `digest` was first read, which is now if it is new.
    /// That orders exports that have no times of their own.
    pub fn first_read(&mut self, digest: &str) -> Result<Timestamp, GradebookError> {
        let sql = "INSERT INTO export (digest, second) \
                   VALUES (?, max(unixepoch(), coalesce((SELECT max(second) + 60 FROM export), 0))) \
                   ON CONFLICT DO UPDATE SET second = second RETURNING second";
        let second = self.transaction(|tx| tx.query_row(sql, [digest], |row| row.get(0)))?;
        Timestamp::from_second(second).map_err(|error| self.damaged(error))
    }

    /// Returns the maximum grade that the platform has shown for an exercise.
    pub fn platform_maximum(&self, exercise: &str) -> Result<Option<f64>, GradebookError> {
        let sql = "SELECT maximum FROM platform_maximum WHERE exercise = ?";
        let mut rows: Vec<f64> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(rows.pop())
    }

    /// Stores the value of [`platform_maximum`](Self::platform_maximum).
    pub fn keep_platform_maximum(
        &mut self,
        exercise: &str,
        maximum: f64,
    ) -> Result<(), GradebookError> {
        let sql = "REPLACE INTO platform_maximum (exercise, maximum) VALUES (?, ?)";
        self.transaction(|tx| tx.execute(sql, params![exercise, maximum]).map(drop))
    }

    /// Returns the exports from which uploads were made for an exercise, oldest first.
    pub fn used_exports(&self, exercise: &str) -> Result<Vec<UsedExport>, GradebookError> {
        let sql = "SELECT export, grades FROM used_export WHERE exercise = ? ORDER BY rowid";
        self.select(sql, [exercise], |row| {
            Ok(UsedExport {
                export: row.get("export")?,
                grades: row.get("grades")?,
            })
        })
    }

    /// Adds an entry to the [`used_exports`](Self::used_exports).
    pub fn keep_used_export(
        &mut self,
        exercise: &str,
        used: &UsedExport,
    ) -> Result<(), GradebookError> {
        let sql = "INSERT INTO used_export (exercise, export, grades) VALUES (?, ?, ?)";
        let values = params![exercise, used.export, used.grades];
        self.transaction(|tx| tx.execute(sql, values).map(drop))
    }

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
