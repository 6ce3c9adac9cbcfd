//! Stores when each exercise was last downloaded, and the extensions on its roster. Together they
//! show whether a submission may still be missing.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::params;

use crate::attempts::times_in;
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

/// What is known about the last download of an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Download {
    /// The download was saved at this time, and the extensions and groups of its roster are
    /// recorded.
    SavedAt(Timestamp),
    /// No download covers the student.
    Never,
    /// The download was saved at an unknown time between these two. Extensions and groups are known
    /// only for the students who have submitted.
    Undated {
        /// The time of the download's last submission.
        last_submission: Timestamp,
        /// When the download was graded.
        graded_at: Timestamp,
    },
    /// Nothing is known but the attempts. The download may have had submissions that got no
    /// verdict, and the platform may have changed the grades.
    Unknown,
}

impl Gradebook {
    /// Returns the last download of an exercise, for the students who have no
    /// [time of their own](Enrolment::downloaded_at).
    pub fn download(&self, exercise: &str) -> Result<Download, GradebookError> {
        if let Some(time) = self.downloaded_at(exercise)? {
            return Ok(Download::SavedAt(time));
        }
        // Any download with a known time is newer than an undated one.
        let sql = "SELECT graded_at, has_outcomes FROM undated_download WHERE exercise = ?1 AND \
                   NOT EXISTS (SELECT 1 FROM enrolment WHERE exercise = ?1 AND downloaded_at \
                   IS NOT NULL)";
        let mut undated: Vec<(Option<Timestamp>, bool)> = self.select(sql, [exercise], |row| {
            Ok((time_in(row, "graded_at")?, row.get("has_outcomes")?))
        })?;
        match undated.pop() {
            None => Ok(Download::Never),
            Some((_, false)) => Ok(Download::Unknown),
            Some((graded_at, true)) => {
                let sql = "SELECT times FROM attempt WHERE exercise = ?";
                let times: Vec<Vec<Timestamp>> = self.select(sql, [exercise], times_in)?;
                let last_submission = times.into_iter().flatten().max();
                Ok(Download::Undated {
                    last_submission: last_submission.unwrap_or(Timestamp::MIN),
                    graded_at: graded_at.max(last_submission).unwrap_or(Timestamp::MIN),
                })
            }
        }
    }

    /// Returns the time of the newest download of an exercise that was graded without a roster. It
    /// covers the students who have no [time of their own](Enrolment::downloaded_at).
    pub fn downloaded_at(&self, exercise: &str) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT saved_at FROM download WHERE exercise = ?";
        let times: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(times.first().and_then(|time| time.parse().ok()))
    }

    /// Returns the students' enrolments in an exercise.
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
    pub fn groups(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT handed_in_by FROM attempt WHERE handed_in_by IS NOT NULL \
             UNION SELECT group_name FROM enrolment WHERE group_name IS NOT NULL";
        self.select(sql, [], |row| row.get(0))
    }

    /// Records that a download from `saved_at` was graded without a roster.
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
