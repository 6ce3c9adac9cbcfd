//! Remembers the points that earlier runs reported, so that a run can list what has changed.

use std::collections::BTreeMap;

use rusqlite::params;
use verdict::score::Points;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// A change in a student's points since the last run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Change {
    /// The student whose points changed.
    pub student: StudentKey,
    /// The previous points, out of 100.
    pub before: Points,
    /// The new points, out of 100.
    pub now: Points,
}

impl Gradebook {
    /// Stores the current points for an exercise, and returns the changes since the last call. A
    /// student's first points are not a change.
    pub fn tell_points(
        &mut self,
        exercise: &str,
        points: &BTreeMap<StudentKey, Points>,
    ) -> Result<Vec<Change>, GradebookError> {
        let mut history = self.told_points(exercise)?;
        let before: BTreeMap<StudentKey, Points> = history
            .iter()
            .filter_map(|(&student, history)| Some((student, *history.last()?)))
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
            self.transaction(|tx| {
                for (student, points) in points {
                    let mut earlier = history.remove(student).unwrap_or_default();
                    // The previous points join the history only if they differ from the new ones.
                    if before.get(student) == Some(points) {
                        earlier.pop();
                    }
                    let earlier: Vec<f64> = earlier.into_iter().map(f64::from).collect();
                    tx.prepare_cached(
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

    /// Returns each student's history of reported points for an exercise, oldest first.
    pub fn told_points(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Vec<Points>>, GradebookError> {
        let sql = "SELECT student, earlier, points FROM grade WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            let earlier: String = row.get(1)?;
            let mut history: Vec<f64> = serde_json::from_str(&earlier).unwrap_or_default();
            history.push(row.get(2)?);
            Ok((row.get(0)?, history.into_iter().map(Points::from).collect()))
        })
    }
}
