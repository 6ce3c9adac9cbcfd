//! Records the students who have, or may have, a submission without a verdict.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::{Gradebook, time_in};

/// Why a submission has no verdict in this gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ungraded {
    /// Another shard grades it.
    OtherShard,
    /// The instructor has to decide something, or the course or the machine failed.
    NoVerdict,
    /// A push could not be graded, or the log of pushes may lack one.
    UnreadPush,
    /// The submission is a draft, or has no files.
    LeftAside,
    /// The roster says that the student has submitted, but the download lacks their work.
    NotInDownload,
    /// The student has no submission, but the download has one whose authors are not all known.
    MaybeUnidentified,
    /// The student has no submission, and the platform excuses them from some assignment.
    MaybeExcused,
    /// The student has no submission to grade, but the platform has points for them.
    GradedOnPlatform,
    /// The submission was graded with the version of the exercise that the class does not take.
    GradedAsOtherVersion,
    /// The submission was written for the version that the class does not take. It has a verdict,
    /// which may not do it justice.
    ForOtherVersion,
}

/// A submission that has no verdict in this gradebook, or that may exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pending {
    /// Why there is no verdict.
    pub reason: Ungraded,
    /// The particulars, for the instructor.
    pub detail: String,
    /// When the roster says that the student submitted.
    pub submitted_at: Option<Timestamp>,
    /// When the download was saved that this was found in.
    pub downloaded_at: Option<Timestamp>,
}

impl Pending {
    /// Creates an entry without any times.
    pub fn new(reason: Ungraded, detail: &str) -> Self {
        Self {
            reason,
            detail: detail.to_owned(),
            submitted_at: None,
            downloaded_at: None,
        }
    }
}

impl Ungraded {
    /// The reasons that a run stores. The others follow from the attempts.
    const STORED: [Self; 8] = [
        Self::OtherShard,
        Self::NoVerdict,
        Self::UnreadPush,
        Self::LeftAside,
        Self::NotInDownload,
        Self::MaybeUnidentified,
        Self::MaybeExcused,
        Self::GradedOnPlatform,
    ];

    /// Returns the text for this reason in tables. Gradebooks store it too, so it must not change.
    pub fn outcome(self) -> &'static str {
        match self {
            Self::OtherShard => "in another shard",
            Self::NoVerdict => "no verdict",
            Self::UnreadPush => "push not graded",
            Self::LeftAside => "draft or text only",
            Self::NotInDownload => "not in the download",
            Self::MaybeUnidentified => "perhaps unidentified",
            Self::MaybeExcused => "perhaps excused",
            Self::GradedOnPlatform => "graded on the platform",
            Self::GradedAsOtherVersion => "graded with the other version",
            Self::ForOtherVersion => "written for the other version",
        }
    }
}

impl Gradebook {
    /// Returns the students without a verdict in an exercise, and those whose submission belongs to
    /// its other version.
    pub fn ungraded(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Pending>, GradebookError> {
        let sql = "SELECT * FROM ungraded WHERE exercise = ?";
        let mut ungraded: BTreeMap<_, _> = self.select(sql, [exercise], |row| {
            let reason: String = row.get("reason")?;
            let mut stored = Ungraded::STORED.into_iter();
            let known = stored.find(|known| known.outcome() == reason);
            let pending = Pending {
                reason: known.unwrap_or(Ungraded::NoVerdict),
                detail: row.get("detail")?,
                submitted_at: time_in(row, "submitted_at")?,
                downloaded_at: time_in(row, "downloaded_at")?,
            };
            Ok((row.get("student")?, pending))
        })?;
        for (student, reason) in self.with_other_version(exercise)? {
            // A newer submission that still awaits its verdict matters more.
            let stored = ungraded.get(&student).map(|it| it.reason);
            if !matches!(
                stored,
                Some(Ungraded::NoVerdict | Ungraded::UnreadPush | Ungraded::OtherShard)
            ) {
                ungraded.insert(student, Pending::new(reason, reason.outcome()));
            }
        }
        Ok(ungraded)
    }

    /// Removes the students who only stood in for a folder, once a roster has replaced them.
    pub fn remove_placeholders(&mut self) -> Result<(), GradebookError> {
        let sql = "DELETE FROM student WHERE NOT is_listed AND id NOT IN ( \
                   SELECT student FROM student_id WHERE kind <> 'folder' \
                   UNION SELECT student FROM attempt UNION SELECT student FROM correction)";
        self.transaction(|tx| tx.execute(sql, []).map(drop))
    }

    /// Replaces these students' entries in [`ungraded`](Self::ungraded), or removes them.
    pub fn set_ungraded(
        &mut self,
        exercise: &str,
        students: &BTreeMap<StudentKey, Option<Pending>>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut delete =
                tx.prepare("DELETE FROM ungraded WHERE student = ? AND exercise = ?")?;
            let mut insert = tx.prepare(
                "INSERT INTO ungraded (student, exercise, reason, detail, submitted_at, \
                 downloaded_at) VALUES (?, ?, ?, ?, ?, ?)",
            )?;
            for (student, pending) in students {
                delete.execute(params![student, exercise])?;
                if let Some(pending) = pending {
                    insert.execute(params![
                        student,
                        exercise,
                        pending.reason.outcome(),
                        pending.detail,
                        pending.submitted_at.map(|time| time.to_string()),
                        pending.downloaded_at.map(|time| time.to_string()),
                    ])?;
                }
            }
            Ok(())
        })
    }

    /// Describes the submissions for an exercise that match no student.
    pub fn strays(&self, exercise: &str) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT DISTINCT detail FROM stray WHERE exercise = ? \
                   AND (section = 0 OR section IN (SELECT section FROM student))";
        self.select(sql, [exercise], |row| row.get(0))
    }

    /// Stores the `strays` of a download that was `saved_at` that time, and graded with this
    /// `roster`. If it `is_complete`, they replace those of that roster's older downloads.
    pub fn set_strays(
        &mut self,
        exercise: &str,
        strays: &[String],
        roster: &[StudentKey],
        saved_at: Timestamp,
        is_complete: bool,
    ) -> Result<(), GradebookError> {
        const SECTIONS: &str =
            "SELECT section FROM student WHERE id IN (SELECT value FROM json_each(?2))";
        let roster = serde_json::to_string(roster).expect("numbers are JSON");
        let time = saved_at.to_string();
        self.transaction(|tx| {
            if is_complete {
                let sql = format!(
                    "DELETE FROM stray WHERE exercise = ?1 AND (section = 0 OR section IN \
                     ({SECTIONS})) AND julianday(downloaded_at) <= julianday(?3)"
                );
                tx.execute(&sql, [exercise, &roster, &time])?;
            }
            let sql = format!("INSERT INTO stray VALUES (?1, coalesce(({SECTIONS}), 0), ?4, ?3)");
            for detail in strays {
                tx.execute(&sql, [exercise, &roster, &time, detail])?;
            }
            Ok(())
        })
    }
}
