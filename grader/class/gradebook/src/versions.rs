//! Which version of an exercise the class takes. Attempts that were graded with the other version
//! stay in the file, but do not count.

use std::collections::BTreeMap;

use formats::version::{Version, Versions};
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;
use crate::ungraded::Ungraded;

/// The condition that a `result` was graded with the class's version of the exercise `?1`.
pub(crate) const COUNTS: &str =
    "(result.is_syllabus = coalesce((SELECT is_syllabus FROM version WHERE exercise = ?1), 0))";

/// What is stored with a result about the versions of its exercise.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GradedAs {
    /// The version whose tests ran.
    pub version: Version,
    /// Whether the submission was written for the other version.
    pub is_for_other_version: bool,
}

impl Gradebook {
    /// Returns the version that the class takes, for each exercise whose version was ever chosen.
    pub fn versions(&self) -> Result<Versions, GradebookError> {
        self.select("SELECT exercise, is_syllabus FROM version", [], |row| {
            Ok((row.get(0)?, Version::syllabus_if(row.get(1)?)))
        })
    }

    /// Stores the version that an exercise was graded with.
    pub fn keep_version(&mut self, exercise: &str, version: Version) -> Result<(), GradebookError> {
        let sql = "INSERT OR REPLACE INTO version (exercise, is_syllabus) VALUES (?, ?)";
        let is_syllabus = version == Version::Syllabus;
        self.transaction(|tx| tx.execute(sql, params![exercise, is_syllabus]).map(drop))
    }

    /// Returns the students with an attempt that was graded with the other version, or whose latest
    /// submission was written for it.
    pub(crate) fn with_other_version(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Ungraded>, GradebookError> {
        let sql = format!(
            "SELECT student, NOT min({COUNTS} OR was_replaced) OR NOT max({COUNTS}) \
             AS is_hidden FROM attempt JOIN result USING (fingerprint) \
             WHERE attempt.exercise = ?1 \
             GROUP BY student HAVING is_hidden OR max(is_current AND is_for_other_version)"
        );
        self.select(&sql, [exercise], |row| {
            let reason = match row.get("is_hidden")? {
                true => Ungraded::GradedAsOtherVersion,
                false => Ungraded::ForOtherVersion,
            };
            Ok((row.get("student")?, reason))
        })
    }
}
