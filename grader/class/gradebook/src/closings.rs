//! Stores the points that an instructor has accepted by closing an exercise.

use std::collections::BTreeMap;

use jiff::Timestamp;
use rusqlite::params;
use serde::{Deserialize, Serialize};
use verdict::score::Points;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// A student's result when an exercise was closed for them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Closing {
    /// Until when the submissions are known to be complete.
    pub at: Option<Timestamp>,
    /// The points without any correction, or `None` if there was no submission.
    pub earned: Option<Points>,
    /// Whether a correction kept a loss through absence or time off the list.
    #[serde(default)]
    pub hides_loss: bool,
    /// The digest of the code that counted.
    pub content: Option<String>,
    /// The criteria in which that code had no mark yet.
    pub unmarked: Vec<String>,
    /// The checks that had no result yet.
    pub unchecked: Vec<String>,
}

impl Gradebook {
    /// Returns the students for whom an exercise has been closed.
    pub fn closings(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Closing>, GradebookError> {
        let sql = "SELECT student, result FROM closing WHERE exercise = ?";
        let rows: Vec<(StudentKey, String)> = self.select(sql, [exercise], |row| row.try_into())?;
        rows.into_iter()
            .map(|(student, result)| Ok((student, self.parse(&result)?)))
            .collect()
    }

    /// Closes an exercise for these students.
    pub fn keep_closings(
        &mut self,
        exercise: &str,
        closings: &BTreeMap<StudentKey, Closing>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut insert =
                tx.prepare("REPLACE INTO closing (student, exercise, result) VALUES (?, ?, ?)")?;
            for (student, closing) in closings {
                let result = serde_json::to_string(closing).expect("a closing is JSON");
                insert.execute(params![student, exercise, result])?;
            }
            Ok(())
        })
    }
}
