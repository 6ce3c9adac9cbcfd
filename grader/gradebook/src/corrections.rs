//! What an instructor decided against the tests.

use std::collections::BTreeMap;

use grader::score::Points;
use jiff::Timestamp;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Points that an instructor gave, with the reason. They stand until somebody withdraws them.
#[derive(Debug, Clone, PartialEq)]
pub struct Correction {
    /// The points, of 100. They are final: nothing is taken off for being late.
    pub points: Points,
    /// Why.
    pub reason: String,
    /// When.
    pub made_at: Timestamp,
}

impl Gradebook {
    /// Gives `student` these points for `exercise`, whatever the tests say now or later.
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
        self.in_one_step(|step| {
            step.execute(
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

    /// Takes a correction back: the tests count again. Says whether there was one.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn withdraw_correction(
        &mut self,
        student: StudentKey,
        exercise: &str,
    ) -> Result<bool, GradebookError> {
        let removed = self.in_one_step(|step| {
            step.execute(
                "DELETE FROM correction WHERE student = ? AND exercise = ?",
                params![student, exercise],
            )
        })?;
        Ok(removed > 0)
    }

    /// All corrections for an exercise.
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
