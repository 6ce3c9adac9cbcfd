//! Stores when each exercise was last downloaded, and the extensions on its roster. Together they
//! show whether a submission may still be missing. Format 4 introduced these tables.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// What the roster of an exercise says about one student's deadline.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Enrolment {
    /// The student's group, which may have an extension.
    pub group: Option<String>,
    /// The end of the extension that was granted on the platform.
    pub extended_until: Option<Timestamp>,
}

impl Gradebook {
    /// Returns the time of the newest download that was graded for an exercise.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn downloaded_at(&self, exercise: &str) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT saved_at FROM download WHERE exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.first().and_then(|time| time.parse().ok()))
    }

    /// Returns when the tests last ran on any of the submissions for an exercise.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn graded_at(&self, exercise: &str) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT DISTINCT graded_at FROM attempt JOIN result USING (fingerprint) WHERE \
                   attempt.exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.iter().filter_map(|time| time.parse().ok()).max())
    }

    /// Returns the enrolments of the students who have a group or an extension in an exercise.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn enrolments(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Enrolment>, GradebookError> {
        let sql = "SELECT student, group_name, extended_until FROM enrolment WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let time: Option<String> = row.get(2)?;
            let enrolment = Enrolment {
                group: row.get(1)?,
                extended_until: time.and_then(|time| time.parse().ok()),
            };
            Ok((row.get(0)?, enrolment))
        })
    }

    /// Returns the names of all groups that appear in a submission or a roster.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn groups(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT handed_in_by FROM attempt WHERE handed_in_by IS NOT NULL \
             UNION SELECT group_name FROM enrolment WHERE group_name IS NOT NULL";
        self.select(sql, [], |row| row.get(0))
    }

    /// Records that a download from `saved_at` was graded, and replaces the given students'
    /// `enrolments`.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn keep_download(
        &mut self,
        exercise: &str,
        saved_at: Timestamp,
        enrolments: &BTreeMap<StudentKey, Enrolment>,
    ) -> Result<(), GradebookError> {
        let newest = self
            .downloaded_at(exercise)?
            .unwrap_or(saved_at)
            .max(saved_at);
        self.transaction(|tx| {
            tx.execute(
                "INSERT OR REPLACE INTO download (exercise, saved_at) VALUES (?, ?)",
                params![exercise, newest.to_string()],
            )?;
            let mut delete =
                tx.prepare("DELETE FROM enrolment WHERE student = ? AND exercise = ?")?;
            let mut insert = tx.prepare(
                "INSERT INTO enrolment (student, exercise, group_name, extended_until) VALUES \
                 (?, ?, ?, ?)",
            )?;
            for (student, enrolment) in enrolments {
                delete.execute(params![student, exercise])?;
                if *enrolment != Enrolment::default() {
                    let time = enrolment.extended_until.map(|time| time.to_string());
                    insert.execute(params![student, exercise, enrolment.group, time])?;
                }
            }
            Ok(())
        })
    }
}
