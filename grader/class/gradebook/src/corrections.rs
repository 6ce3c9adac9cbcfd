//! Stores the points with which an instructor overrides the tests, and what those points replaced.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::types::{Assign, FromSql, FromSqlError, FromSqlResult, ValueRef};
use rusqlite::{ToSql, params};
use serde::{Deserialize, Serialize};
use verdict::score::Points;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Points that an instructor has set by hand. They apply until they are withdrawn.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Correction {
    /// The points out of 100. No late penalty is deducted from them.
    pub points: Points,
    /// The reason, which the student sees in their feedback.
    pub reason: String,
    /// Whether the instructor meant to add to the student's own points, or to deduct from them.
    pub is_relative: bool,
    /// What the correction has overruled.
    pub basis: Basis,
    /// The number of the student's last attempt when the correction was made, or 0 if there was
    /// none.
    pub last_attempt: u32,
}

/// What the instructor knew about a student's work when they corrected its points.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Basis {
    /// The points that the student had earned without the correction.
    pub earned: Points,
    /// The differing grade that the platform showed.
    pub on_platform: Option<PlatformGrade>,
    /// The description of a submission that had not been graded.
    pub ungraded: Option<String>,
    /// The description of a push that did not count, but would have earned more.
    pub better_push: Option<String>,
    /// The names of the required checks that the student had failed.
    #[serde(default)]
    pub failed_checks: Vec<String>,
}

/// What a learning platform shows for a student.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PlatformGrade {
    /// A grade, converted to points out of 100.
    Points(Points),
    /// The student is excused.
    Excused,
}

/// A student's result in one exercise, as the last command computed it. A new correction starts
/// from this, because it is what the instructor has seen.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Reported {
    /// The points that count, or `None` if there are none or they are in doubt.
    pub points: Option<Points>,
    /// The lowest cap on the points, for an essential rule or a failed check.
    pub cap: Option<Points>,
    /// What a correction would overrule.
    pub basis: Basis,
}

impl Gradebook {
    /// Sets the student's points for `exercise`, overriding the test results.
    pub fn correct(
        &mut self,
        student: StudentKey,
        exercise: &str,
        points: Points,
        reason: &str,
    ) -> Result<(), GradebookError> {
        self.store_correction(student, exercise, points, reason, false)
    }

    /// Works like [`correct`](Self::correct), for `points` that result from a change such as `+2`.
    /// It builds on an earlier correction, whose reason therefore stays.
    pub fn adjust(
        &mut self,
        student: StudentKey,
        exercise: &str,
        points: Points,
        reason: &str,
    ) -> Result<(), GradebookError> {
        match self.corrections(exercise)?.remove(&student) {
            None => self.store_correction(student, exercise, points, reason, true),
            Some(earlier) => {
                let reasons = format!("{}; {reason}", earlier.reason);
                self.store_correction(student, exercise, points, &reasons, earlier.is_relative)
            }
        }
    }

    fn store_correction(
        &mut self,
        student: StudentKey,
        exercise: &str,
        points: Points,
        reason: &str,
        is_relative: bool,
    ) -> Result<(), GradebookError> {
        let points = f64::from(points);
        self.transaction(|tx| {
            tx.execute(
                "INSERT INTO reported (student, exercise, points) VALUES (?, ?, ?) \
                 ON CONFLICT DO UPDATE SET points = excluded.points",
                params![student, exercise, points],
            )?;
            tx.execute(
                "INSERT OR REPLACE INTO correction (student, exercise, points, reason, made_at, \
                 is_relative, basis, last_attempt) \
                 SELECT student, exercise, points, ?3, ?4, ?5, basis, ( \
                     SELECT coalesce(max(number), 0) FROM attempt \
                     WHERE student = ?1 AND exercise = ?2) \
                 FROM reported WHERE student = ?1 AND exercise = ?2",
                params![
                    student,
                    exercise,
                    reason,
                    Timestamp::now().to_string(),
                    is_relative
                ],
            )?;
            Ok(())
        })
    }

    /// Completes a `correction` from an older format with its basis, and with whether it has a sign.
    pub fn convert_correction(
        &mut self,
        student: StudentKey,
        exercise: &str,
        correction: &Correction,
    ) -> Result<(), GradebookError> {
        let sql =
            "UPDATE correction SET basis = ?, is_relative = ? WHERE student = ? AND exercise = ?";
        let values = params![correction.basis, correction.is_relative, student, exercise];
        self.transaction(|tx| tx.execute(sql, values).map(drop))
    }

    /// Removes a correction so that the tests count again. Returns whether there was one.
    pub fn withdraw_correction(
        &mut self,
        student: StudentKey,
        exercise: &str,
    ) -> Result<bool, GradebookError> {
        if !self.corrections(exercise)?.contains_key(&student) {
            return Ok(false);
        }
        self.transaction(|tx| {
            // The correction may have hidden a doubt, so the points are unknown until the next run.
            for sql in [
                "DELETE FROM correction WHERE student = ? AND exercise = ?",
                "UPDATE reported SET points = NULL WHERE student = ? AND exercise = ?",
            ] {
                tx.execute(sql, params![student, exercise])?;
            }
            Ok(true)
        })
    }

    /// Returns the corrections for an exercise, by student.
    pub fn corrections(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Correction>, GradebookError> {
        let sql = "SELECT * FROM correction WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let correction = Correction {
                points: Points::from(row.get::<_, f64>("points")?),
                reason: row.get("reason")?,
                is_relative: row.get("is_relative")?,
                last_attempt: row.get("last_attempt")?,
                basis: row.get::<_, Option<_>>("basis")?.unwrap_or_default(),
            };
            Ok((row.get("student")?, correction))
        })
    }

    /// Returns each student's result in an exercise, as the last command computed it.
    pub fn reported(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Reported>, GradebookError> {
        let sql = "SELECT * FROM reported WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let reported = Reported {
                points: row.get::<_, Option<f64>>("points")?.map(Points::from),
                cap: row.get::<_, Option<f64>>("cap")?.map(Points::from),
                basis: row.get::<_, Option<_>>("basis")?.unwrap_or_default(),
            };
            Ok((row.get("student")?, reported))
        })
    }

    /// Stores these students' results for [`reported`](Self::reported).
    pub fn keep_reported(
        &mut self,
        exercise: &str,
        results: &BTreeMap<StudentKey, Reported>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut insert = tx.prepare_cached(
                "INSERT OR REPLACE INTO reported (student, exercise, points, cap, basis) \
                 VALUES (?, ?, ?, ?, ?)",
            )?;
            for (student, result) in results {
                insert.execute(params![
                    student,
                    exercise,
                    result.points.map(f64::from),
                    result.cap.map(f64::from),
                    result.basis,
                ])?;
            }
            Ok(())
        })
    }
}

impl ToSql for Basis {
    fn to_sql(&self, target: Assign<'_>) -> rusqlite::Result<()> {
        let json = serde_json::to_string(self).expect("a basis is JSON");
        json.into_sql(target)
    }
}

impl FromSql for Basis {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        serde_json::from_str(value.as_str()?).map_err(|error| FromSqlError::Other(error.into()))
    }
}
