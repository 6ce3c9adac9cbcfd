//! The points as they were last told, and what has changed since.

use std::collections::BTreeMap;

use grader::score::Points;
use rusqlite::params;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Points that are others than the last time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Change {
    /// Whose it is.
    pub student: StudentKey,
    /// What they were, of 100.
    pub before: Points,
    /// What they are.
    pub now: Points,
}

impl Gradebook {
    /// Keeps the points in an exercise, and gives those that differ from the last time. Who had none
    /// is no change.
    ///
    /// # Errors
    ///
    /// The file cannot be read or written.
    pub fn tell_points(
        &mut self,
        exercise: &str,
        points: &BTreeMap<StudentKey, Points>,
    ) -> Result<Vec<Change>, GradebookError> {
        let mut told = self.told_points(exercise)?;
        let last = |told: &Vec<Points>| told.last().copied();
        let before: BTreeMap<StudentKey, Points> = told
            .iter()
            .filter_map(|(&student, told)| Some((student, last(told)?)))
            .collect();
        let changes = points.iter().filter_map(|(&student, &now)| {
            let before = *before.get(&student)?;
            (before != now).then_some(Change {
                student,
                before,
                now,
            })
        });
        let changes: Vec<Change> = changes.collect();
        if before != *points {
            self.in_one_step(|step| {
                for (student, points) in points {
                    let mut earlier = told.remove(student).unwrap_or_default();
                    // The last is the same, or one more that was told before.
                    if before.get(student) == Some(points) {
                        earlier.pop();
                    }
                    let earlier: Vec<f64> = earlier.into_iter().map(f64::from).collect();
                    step.prepare_cached(
                        "INSERT OR REPLACE INTO grade (student, exercise, points, earlier) \
                         VALUES (?, ?, ?, ?)",
                    )?
                    .execute(params![
                        student,
                        exercise,
                        f64::from(*points),
                        serde_json::to_string(&earlier).expect("numbers are JSON")
                    ])?;
                }
                Ok(())
            })?;
        }
        Ok(changes)
    }

    /// All points that runs have told in an exercise, the last ones at the end.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn told_points(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Vec<Points>>, GradebookError> {
        let sql = "SELECT student, earlier, points FROM grade WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let earlier: String = row.get(1)?;
            let mut told: Vec<f64> = serde_json::from_str(&earlier).unwrap_or_default();
            told.push(row.get(2)?);
            Ok((row.get(0)?, told.into_iter().map(Points::from).collect()))
        })
    }
}
