//! Stores when each exercise was last downloaded, and the extensions on its roster. Together they
//! show whether a submission may still be missing.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::{Gradebook, time_in};

/// What the roster of an exercise says about one student's deadline.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Enrolment {
    /// The student's group, which may have an extension.
    pub group: Option<String>,
    /// The end of the extension that was granted on the platform.
    pub extended_until: Option<Timestamp>,
    /// The time of the newest download that would have had a submission of the student.
    pub downloaded_at: Option<Timestamp>,
}

impl Gradebook {
    /// Returns the time of the newest download of an exercise that was graded without a roster. It
    /// covers the students who have no [time of their own](Enrolment::downloaded_at).
    ///
    /// The file cannot be read.
    pub fn downloaded_at(&self, exercise: &str) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT saved_at FROM download WHERE exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.first().and_then(|time| time.parse().ok()))
    }

    /// Returns when the tests last ran on any of the submissions for an exercise.
    ///
    /// The file cannot be read.
    pub fn graded_at(&self, exercise: &str) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT DISTINCT graded_at FROM attempt JOIN result USING (fingerprint) WHERE \
                   attempt.exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.iter().filter_map(|time| time.parse().ok()).max())
    }

    /// Returns the students' enrolments in an exercise.
    ///
    /// The file cannot be read.
    pub fn enrolments(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Enrolment>, GradebookError> {
        let sql = "SELECT * FROM enrolment WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let enrolment = Enrolment {
                group: row.get("group_name")?,
                extended_until: time_in(row, "extended_until")?,
                downloaded_at: time_in(row, "downloaded_at")?,
            };
            Ok((row.get("student")?, enrolment))
        })
    }

    /// Returns the names of all groups that appear in a submission or a roster.
    ///
    /// The file cannot be read.
    pub fn groups(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT handed_in_by FROM attempt WHERE handed_in_by IS NOT NULL \
             UNION SELECT group_name FROM enrolment WHERE group_name IS NOT NULL";
        self.select(sql, [], |row| row.get(0))
    }

    /// Records that a download from `saved_at` was graded without a roster.
    ///
    /// The file cannot be written.
    pub fn keep_download(
        &mut self,
        exercise: &str,
        saved_at: Timestamp,
    ) -> Result<(), GradebookError> {
        let earlier = self.downloaded_at(exercise)?;
        let newest = earlier.map_or(saved_at, |earlier| earlier.max(saved_at));
        let sql = "INSERT OR REPLACE INTO download (exercise, saved_at) VALUES (?, ?)";
        self.transaction(|tx| tx.execute(sql, [exercise, &newest.to_string()]).map(drop))
    }

    /// Replaces the given students' `enrolments` in an exercise.
    ///
    /// The file cannot be written.
    pub fn keep_enrolments(
        &mut self,
        exercise: &str,
        enrolments: &BTreeMap<StudentKey, Enrolment>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut insert = tx.prepare(
                "INSERT OR REPLACE INTO enrolment (student, exercise, group_name, extended_until, \
                 downloaded_at) VALUES (?, ?, ?, ?, ?)",
            )?;
            for (student, enrolment) in enrolments {
                insert.execute(params![
                    student,
                    exercise,
                    enrolment.group,
                    enrolment.extended_until.map(|time| time.to_string()),
                    enrolment.downloaded_at.map(|time| time.to_string()),
                ])?;
            }
            Ok(())
        })
    }
}
