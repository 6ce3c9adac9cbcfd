//! Records the students whose submission was in the download but got no verdict.

use std::collections::BTreeMap;

use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Why a submission has no verdict in this gradebook.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Ungraded {
    /// Another shard grades it.
    OtherShard,
    /// The instructor has to decide something, or the course or the machine failed.
    NoVerdict,
    /// The submission is a draft, or has no files.
    LeftAside,
    /// The submission was graded with the version of the exercise that the class does not take.
    GradedAsOtherVersion,
    /// The submission was written for the version that the class does not take. It has a verdict,
    /// which may not do it justice.
    ForOtherVersion,
}

impl Ungraded {
    /// The reasons that a run stores. The others follow from the attempts.
    const STORED: [Self; 3] = [Self::OtherShard, Self::NoVerdict, Self::LeftAside];

    /// Returns the text for this reason in tables. Gradebooks store it too, so it must not change.
    #[must_use]
    pub fn outcome(self) -> &'static str {
        match self {
            Self::OtherShard => "in another shard",
            Self::NoVerdict => "no verdict",
            Self::LeftAside => "draft or text only",
            Self::GradedAsOtherVersion => "graded with the other version",
            Self::ForOtherVersion => "written for the other version",
        }
    }

    /// Whether the submission belongs to the version of the exercise that the class does not take.
    #[doc(hidden)]
    #[must_use]
    pub fn is_other_version(self) -> bool {
        matches!(self, Self::GradedAsOtherVersion | Self::ForOtherVersion)
    }
}

impl Gradebook {
    /// The students without a verdict in the last run of an exercise, and those whose submission
    /// belongs to its other version.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn ungraded(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Ungraded>, GradebookError> {
        let sql = "SELECT student, reason FROM ungraded WHERE exercise = ?";
        let mut ungraded: BTreeMap<_, _> = self.select(sql, [exercise], |row| {
            let reason: String = row.get(1)?;
            let known = Ungraded::STORED
                .into_iter()
                .find(|known| known.outcome() == reason);
            Ok((row.get(0)?, known.unwrap_or(Ungraded::NoVerdict)))
        })?;
        for (student, reason) in self.with_other_version(exercise)? {
            // A newer submission that still awaits its verdict matters more.
            if ungraded
                .get(&student)
                .is_none_or(|it| *it == Ungraded::LeftAside)
            {
                ungraded.insert(student, reason);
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
    #[doc(hidden)]
    pub fn remove_placeholders(&mut self) -> Result<(), GradebookError> {
        let sql = "DELETE FROM student WHERE NOT is_listed AND id NOT IN ( \
                   SELECT student FROM student_id WHERE kind <> 'folder' \
                   UNION SELECT student FROM attempt UNION SELECT student FROM correction \
                   UNION SELECT student FROM ungraded UNION SELECT student FROM enrolment)";
        self.transaction(|tx| tx.execute(sql, []).map(drop))
    }

    /// Replaces the students without a verdict that [`ungraded`](Self::ungraded) returns.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn set_ungraded(
        &mut self,
        exercise: &str,
        students: &BTreeMap<StudentKey, Ungraded>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            tx.execute("DELETE FROM ungraded WHERE exercise = ?", [exercise])?;
            let mut insert =
                tx.prepare("INSERT INTO ungraded (student, exercise, reason) VALUES (?, ?, ?)")?;
            for (student, reason) in students {
                insert.execute(params![student, exercise, reason.outcome()])?;
            }
            Ok(())
        })
    }
}
