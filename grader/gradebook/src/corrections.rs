//! Stores the points with which an instructor overrides the tests.

use std::collections::BTreeMap;

use grader::score::Points;
use jiff::Timestamp;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Points that an instructor has set by hand. They apply until they are withdrawn.
#[derive(Debug, Clone, PartialEq)]
pub struct Correction {
    /// The points out of 100. No late penalty is deducted from them.
    pub points: Points,
    /// The reason, which the student sees in their feedback.
    pub reason: String,
    /// When the correction was made.
    pub made_at: Timestamp,
}

impl Gradebook {
    /// Sets the student's points for `exercise`, overriding all present and future test results.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn correct(
        &mut self,
        student: StudentKey,
        exercise: &str,
        correction: &Correction,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            tx.execute(
                "INSERT OR REPLACE INTO correction (student, exercise, points, reason, made_at) \
                 VALUES (?, ?, ?, ?, ?)",
                params![
                    student,
                    exercise,
                    f64::from(correction.points),
                    correction.reason,
                    correction.made_at.to_string(),
                ],
            )
        })?;
        Ok(())
    }

    /// Removes a correction so that the tests count again. Returns whether there was one.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn withdraw_correction(
        &mut self,
        student: StudentKey,
        exercise: &str,
    ) -> Result<bool, GradebookError> {
        let removed = self.transaction(|tx| {
            tx.execute(
                "DELETE FROM correction WHERE student = ? AND exercise = ?",
                params![student, exercise],
            )
        })?;
        Ok(removed > 0)
    }

    /// Returns the corrections for an exercise, by student.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn corrections(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Correction>, GradebookError> {
        let sql = "SELECT student, points, reason, made_at FROM correction WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let made_at: String = row.get(3)?;
            let correction = Correction {
                points: Points::from(row.get::<_, f64>(1)?),
                reason: row.get(2)?,
                made_at: made_at.parse().unwrap_or_default(),
            };
            Ok((row.get(0)?, correction))
        })
    }
}
