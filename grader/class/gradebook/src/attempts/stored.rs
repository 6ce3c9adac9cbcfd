//! Reads and writes the row of one attempt while a download is recorded.

use jiff::Timestamp;
use rusqlite::{Connection, params};

use super::{HandedIn, all_times, pushes_in, times_in};
use crate::identity::StudentKey;

/// What is stored about one of a student's attempts, as far as a new download can change it.
#[derive(Default)]
pub(super) struct Stored {
    pub(super) content: String,
    pub(super) number: u32,
    /// The times from downloads, which do not include those of the `pushes`.
    pub(super) times: Vec<Timestamp>,
    pub(super) has_zone: bool,
    pub(super) late: Option<bool>,
    pub(super) is_current: bool,
    pub(super) upload_number: Option<i64>,
    pub(super) group: Option<String>,
    /// Whether a download without a log of pushes has had this code.
    pub(super) was_downloaded: bool,
    /// The time and the commit of each push, earliest first.
    pub(super) pushes: Vec<(Timestamp, String)>,
}

impl Stored {
    /// Creates the attempt that follows a student's `others`.
    pub(super) fn after(others: &[Self], content: &str) -> Self {
        Self {
            content: content.to_owned(),
            number: others.iter().map(|it| it.number).max().unwrap_or(0) + 1,
            ..Self::default()
        }
    }

    pub(super) fn read_all(
        tx: &Connection,
        student: StudentKey,
        exercise: &str,
    ) -> rusqlite::Result<Vec<Self>> {
        let sql = "SELECT * FROM attempt WHERE student = ? AND +exercise = ?";
        let mut query = tx.prepare_cached(sql)?;
        let attempts = query.query_map(params![student, exercise], |row| {
            Ok(Self {
                content: row.get("content")?,
                number: row.get("number")?,
                times: times_in(row)?,
                has_zone: row.get("has_zone")?,
                late: row.get("late")?,
                is_current: row.get("is_current")?,
                upload_number: row.get("upload_number")?,
                group: row.get("handed_in_by")?,
                was_downloaded: row.get("was_downloaded")?,
                pushes: pushes_in(row)?,
            })
        })?;
        attempts.collect()
    }

    /// Returns the times from both downloads and pushes, earliest first.
    pub(super) fn all_times(&self) -> Vec<Timestamp> {
        all_times(&self.times, &self.pushes)
    }

    /// Stores the attempt, with the result and the names of a `submission` of its code.
    pub(super) fn write(
        &self,
        tx: &Connection,
        student: StudentKey,
        submission: &HandedIn,
    ) -> rusqlite::Result<()> {
        let verdict = &submission.verdict;
        tx.prepare_cached(
            "INSERT OR REPLACE INTO attempt (student, exercise, content, number, fingerprint, label, \
             folder, ignored, handed_in_at, late, is_current, times, handed_in_by, tests, has_zone, \
             upload_number, was_downloaded, pushes) \
             VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        )?
        .execute(params![
            student,
            submission.exercise,
            submission.content,
            self.number,
            submission.fingerprint,
            verdict.submission,
            verdict.folder,
            serde_json::to_string(&verdict.ignored).expect("texts are JSON"),
            self.all_times().first().map(ToString::to_string),
            self.late,
            self.is_current,
            serde_json::to_string(&self.times).expect("times are JSON"),
            // A roster that lists only one member no longer shows that this is a group's work.
            submission.group.as_ref().or(self.group.as_ref()),
            submission.tests,
            self.has_zone,
            self.upload_number,
            self.was_downloaded,
            serde_json::to_string(&self.pushes).expect("pushes are JSON"),
        ])?;
        if let Some(tests) = &submission.tests {
            tx.prepare_cached(
                "INSERT OR REPLACE INTO latest_tests (exercise, tests) VALUES (?, ?)",
            )?
            .execute([&submission.exercise, tests])?;
        }
        Ok(())
    }
}
