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
    /// A push was tested, but does not count unless the instructor says so.
    UncountedPush,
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
    /// One roster has given the student a submission, and another has given it to other people.
    OtherOwner,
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
    /// Canvas's number for the submission.
    pub upload_number: Option<i64>,
    /// The name of the download that this was found in. It is empty if that is unknown.
    pub source: String,
    /// For an [`UncountedPush`](Ungraded::UncountedPush), the digest of the work.
    pub content: Option<String>,
    /// For such a push, the key under which its result is cached.
    pub fingerprint: Option<String>,
}

impl Pending {
    /// Creates an entry without any times.
    pub fn new(reason: Ungraded, detail: &str) -> Self {
        Self {
            reason,
            detail: detail.to_owned(),
            submitted_at: None,
            upload_number: None,
            source: String::new(),
            content: None,
            fingerprint: None,
        }
    }
}

impl Ungraded {
    /// The reasons that a run stores. The others follow from the attempts.
    const STORED: [Self; 10] = [
        Self::OtherShard,
        Self::NoVerdict,
        Self::UnreadPush,
        Self::UncountedPush,
        Self::LeftAside,
        Self::NotInDownload,
        Self::MaybeUnidentified,
        Self::MaybeExcused,
        Self::GradedOnPlatform,
        Self::OtherOwner,
    ];

    /// Returns the text for this reason in tables. Gradebooks store it too, so it must not change.
    pub fn outcome(self) -> &'static str {
        match self {
            Self::OtherShard => "in another shard",
            Self::NoVerdict => "no verdict",
            Self::UnreadPush => "push not graded",
            Self::UncountedPush => "push not counted",
            Self::LeftAside => "draft or text only",
            Self::NotInDownload => "not in the download",
            Self::MaybeUnidentified => "perhaps unidentified",
            Self::MaybeExcused => "perhaps excused",
            Self::GradedOnPlatform => "graded on the platform",
            Self::OtherOwner => "perhaps another student's",
            Self::GradedAsOtherVersion => "graded with the other version",
            Self::ForOtherVersion => "written for the other version",
        }
    }
}

/// A submission that matches no student.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stray {
    /// Its name in the download.
    pub label: String,
    /// Why it matches no student.
    pub detail: String,
    /// The name of the download. It is empty if that is unknown.
    pub source: String,
}

impl Gradebook {
    /// Returns the submissions without a verdict in an exercise, by student.
    pub fn ungraded(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Vec<Pending>>, GradebookError> {
        let sql = "SELECT * FROM ungraded WHERE exercise = ? ORDER BY submitted_at DESC, detail";
        let rows: Vec<(StudentKey, Pending)> = self.select(sql, [exercise], |row| {
            let reason: String = row.get("reason")?;
            let mut stored = Ungraded::STORED.into_iter();
            let known = stored.find(|known| known.outcome() == reason);
            let pending = Pending {
                reason: known.unwrap_or(Ungraded::NoVerdict),
                detail: row.get("detail")?,
                submitted_at: time_in(row, "submitted_at")?,
                upload_number: row.get("upload_number")?,
                source: row.get("source")?,
                content: row.get("content")?,
                fingerprint: row.get("fingerprint")?,
            };
            Ok((row.get("student")?, pending))
        })?;
        let mut ungraded: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (student, pending) in rows {
            ungraded.entry(student).or_default().push(pending);
        }
        Ok(ungraded)
    }

    /// Replaces what [`ungraded`](Self::ungraded) returns.
    pub fn set_ungraded(
        &mut self,
        exercise: &str,
        students: &BTreeMap<StudentKey, Vec<Pending>>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            tx.execute("DELETE FROM ungraded WHERE exercise = ?", [exercise])?;
            let mut insert = tx.prepare(
                "INSERT INTO ungraded (student, exercise, reason, detail, submitted_at, \
                 upload_number, source, content, fingerprint) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
            )?;
            for (student, all) in students {
                for pending in all {
                    insert.execute(params![
                        student,
                        exercise,
                        pending.reason.outcome(),
                        pending.detail,
                        pending.submitted_at.map(|time| time.to_string()),
                        pending.upload_number,
                        pending.source,
                        pending.content,
                        pending.fingerprint,
                    ])?;
                }
            }
            Ok(())
        })
    }

    /// Returns the submissions for an exercise that match no student.
    pub fn strays(&self, exercise: &str) -> Result<Vec<Stray>, GradebookError> {
        self.select(
            "SELECT * FROM stray WHERE exercise = ?",
            [exercise],
            |row| {
                Ok(Stray {
                    label: row.get("label")?,
                    detail: row.get("detail")?,
                    source: row.get("source")?,
                })
            },
        )
    }

    /// Replaces what [`strays`](Self::strays) returns.
    pub fn set_strays(&mut self, exercise: &str, strays: &[Stray]) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            tx.execute("DELETE FROM stray WHERE exercise = ?", [exercise])?;
            let sql = "INSERT INTO stray (exercise, label, detail, source) VALUES (?, ?, ?, ?)";
            for stray in strays {
                tx.execute(sql, [exercise, &stray.label, &stray.detail, &stray.source])?;
            }
            Ok(())
        })
    }
}
