//! Records the students who have, or may have, a submission without a verdict.

use std::collections::BTreeMap;

use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Why a submission has no verdict in this gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ungraded {
    /// Another shard grades it.
    OtherShard,
    /// The instructor has to decide something, or the course or the machine failed.
    NoVerdict,
    /// The submission is a draft, or has no files.
    LeftAside,
    /// The roster says that the student has submitted, but the download lacks their work.
    NotInDownload,
    /// The student has no submission, but the download has one whose authors are not all known.
    MaybeUnidentified,
    /// The submission was graded with the version of the exercise that the class does not take.
    GradedAsOtherVersion,
    /// The submission was written for the version that the class does not take. It has a verdict,
    /// which may not do it justice.
    ForOtherVersion,
}

impl Ungraded {
    /// The reasons that a run stores. The others follow from the attempts.
    const STORED: [Self; 5] = [
        Self::OtherShard,
        Self::NoVerdict,
        Self::LeftAside,
        Self::NotInDownload,
        Self::MaybeUnidentified,
    ];

    /// Returns the text for this reason in tables. Gradebooks store it too, so it must not change.
    #[must_use]
    pub fn outcome(self) -> &'static str {
        match self {
            Self::OtherShard => "in another shard",
            Self::NoVerdict => "no verdict",
            Self::LeftAside => "draft or text only",
            Self::NotInDownload => "not in the download",
            Self::MaybeUnidentified => "perhaps unidentified",
            Self::GradedAsOtherVersion => "graded with the other version",
            Self::ForOtherVersion => "written for the other version",
        }
    }
}

impl Gradebook {
    /// The students without a verdict in the last run of an exercise, and those whose submission
    /// belongs to its other version. Each reason comes with what the run said about it.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn ungraded(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, (Ungraded, String)>, GradebookError> {
        let sql = "SELECT student, reason, detail FROM ungraded WHERE exercise = ?";
        let mut ungraded: BTreeMap<_, _> = self.select(sql, [exercise], |row| {
            let reason: String = row.get(1)?;
            let known = Ungraded::STORED
                .into_iter()
                .find(|known| known.outcome() == reason);
            let reason = known.unwrap_or(Ungraded::NoVerdict);
            Ok((row.get(0)?, (reason, row.get(2)?)))
        })?;
        for (student, reason) in self.with_other_version(exercise)? {
            // A newer submission that still awaits its verdict matters more.
            if ungraded
                .get(&student)
                .is_none_or(|(stored, _)| *stored == Ungraded::LeftAside)
            {
                ungraded.insert(student, (reason, reason.outcome().to_owned()));
            }
        }
        Ok(ungraded)
    }

    /// Removes the students who only stood in for a folder that matched no one on the roster, once
    /// that folder has been renamed or assigned.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn remove_placeholders(&mut self) -> Result<(), GradebookError> {
        let sql = "DELETE FROM student WHERE NOT is_listed AND id NOT IN ( \
                   SELECT student FROM student_id WHERE kind <> 'folder' \
                   UNION SELECT student FROM attempt UNION SELECT student FROM correction \
                   UNION SELECT student FROM ungraded)";
        self.transaction(|tx| tx.execute(sql, []).map(drop))
    }

    /// Replaces what [`ungraded`](Self::ungraded) returns. The students in `elsewhere` belong to
    /// other sections, and keep their entries.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn set_ungraded(
        &mut self,
        exercise: &str,
        students: &BTreeMap<StudentKey, (Ungraded, &str)>,
        elsewhere: &[StudentKey],
    ) -> Result<(), GradebookError> {
        let elsewhere = serde_json::to_string(elsewhere).expect("numbers are JSON");
        self.transaction(|tx| {
            tx.execute(
                "DELETE FROM ungraded WHERE exercise = ? \
                 AND student NOT IN (SELECT value FROM json_each(?))",
                [exercise, &elsewhere],
            )?;
            let mut insert = tx.prepare(
                "INSERT OR REPLACE INTO ungraded (student, exercise, reason, detail) \
                 VALUES (?, ?, ?, ?)",
            )?;
            for (student, (reason, detail)) in students {
                insert.execute(params![student, exercise, reason.outcome(), detail])?;
            }
            Ok(())
        })
    }
}
