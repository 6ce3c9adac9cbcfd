//! Keeps every cell that has been read from the markers' tables, so that losing a table loses no mark.

use platforms::person::Id;
use rusqlite::params;
use serde::{Deserialize, Serialize};

use crate::error::GradebookError;
use crate::store::Gradebook;

/// What a marker has entered in one cell.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct MarkCell {
    /// The name of the table's file.
    pub file: String,
    /// The ids in the cell's row. It has none if it is for all authors of the submission.
    pub ids: Vec<Id>,
    /// The name of the submission.
    pub submission: String,
    /// The name of the work that was marked.
    pub code: String,
    /// The header above the criterion's points, which includes their maximum.
    pub criterion: String,
    /// The contents of the cell.
    pub value: MarkValue,
}

/// The contents of a [`MarkCell`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum MarkValue {
    Points(verdict::score::Points),
    Comment(String),
}

impl Gradebook {
    /// Returns the cells of an exercise that no other has replaced, each with its number.
    pub fn mark_cells(&self, exercise: &str) -> Result<Vec<(i64, MarkCell)>, GradebookError> {
        let sql =
            "SELECT id, cell FROM mark_cell WHERE exercise = ? AND NOT is_replaced ORDER BY id";
        let rows: Vec<(i64, String)> = self.select(sql, [exercise], |row| row.try_into())?;
        rows.into_iter()
            .map(|(id, cell)| Ok((id, self.parse(&cell)?)))
            .collect()
    }

    /// Adds the `new` cells. Those with the `replaced` numbers no longer count, but stay in the file.
    pub fn keep_mark_cells(
        &mut self,
        exercise: &str,
        new: &[MarkCell],
        replaced: &[i64],
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            for id in replaced {
                tx.prepare_cached("UPDATE mark_cell SET is_replaced = 1 WHERE id = ?")?
                    .execute([id])?;
            }
            for cell in new {
                let cell = serde_json::to_string(cell).expect("a cell is JSON");
                tx.prepare_cached("INSERT INTO mark_cell (exercise, cell) VALUES (?, ?)")?
                    .execute(params![exercise, cell])?;
            }
            Ok(())
        })
    }
}
