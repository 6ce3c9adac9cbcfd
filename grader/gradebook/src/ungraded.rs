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
}

impl Ungraded {
    const ALL: [Self; 3] = [Self::OtherShard, Self::NoVerdict, Self::LeftAside];

    /// Returns the text for this reason in tables. Gradebooks store it too, so it must not change.
    #[must_use]
    pub fn outcome(self) -> &'static str {
        match self {
            Self::OtherShard => "in another shard",
            Self::NoVerdict => "no verdict",
            Self::LeftAside => "draft or text only",
        }
    }
}

impl Gradebook {
    /// The students without a verdict in the last run of an exercise.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn ungraded(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Ungraded>, GradebookError> {
        let sql = "SELECT student, reason FROM ungraded WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let reason: String = row.get(1)?;
            let known = Ungraded::ALL
                .into_iter()
                .find(|known| known.outcome() == reason);
            Ok((row.get(0)?, known.unwrap_or(Ungraded::NoVerdict)))
        })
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

    /// Replaces what [`ungraded`](Self::ungraded) returns.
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
