//! What tells whether a student can have handed in more than the gradebook has: when an exercise was last downloaded, and
//! what its roster said about each student's deadline. Gradebooks have this from format 4 on.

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
    /// The group, by which an extension may name them.
    pub group: Option<String>,
    /// Until when the platform gave more time.
    pub extended_until: Option<Timestamp>,
}

impl Gradebook {
    /// When the newest download of an exercise that was graded was saved.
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
        let sql = "SELECT DISTINCT graded_at FROM attempt JOIN result USING (fingerprint) WHERE attempt.exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.iter().filter_map(|time| time.parse().ok()).max())
    }

    /// The enrolments in an exercise that say something.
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

    /// The names of all groups that have handed in, or that a roster has.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn groups(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT handed_in_by FROM attempt WHERE handed_in_by IS NOT NULL \
             UNION SELECT group_name FROM enrolment WHERE group_name IS NOT NULL";
        self.select(sql, [], |row| row.get(0))
    }

    /// Notes that a download from `saved_at` was graded, with the `enrolments` of its rosters. Other students keep theirs.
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
        self.in_one_step(|step| {
            step.execute(
                "INSERT OR REPLACE INTO download (exercise, saved_at) VALUES (?, ?)",
                params![exercise, newest.to_string()],
            )?;
            let mut delete = step.prepare("DELETE FROM enrolment WHERE student = ? AND exercise = ?")?;
            let mut insert = step.prepare(
                "INSERT INTO enrolment (student, exercise, group_name, extended_until) VALUES (?, ?, ?, ?)",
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
