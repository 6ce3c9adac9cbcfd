//! Keeps attempts and their marks when the rules begin or cease to look for documents.

use std::collections::BTreeSet;

use rusqlite::{Connection, params};

use super::HandedIn;
use crate::content::split;
use crate::error::GradebookError;
use crate::store::Gradebook;

/// Gives a stored attempt its new content if it is one of these `submissions`, and only one of the two
/// was searched for documents. Adding or removing `by-hand` thus makes no new attempt.
pub(crate) fn update_content(tx: &Connection, submissions: &[HandedIn]) -> rusqlite::Result<()> {
    for submission in submissions {
        let HandedIn {
            exercise, content, ..
        } = submission;
        let label = &submission.verdict.submission;
        let (code, _) = split(content);
        let time = submission.handed_in_at.map(|time| time.to_string());
        let mut query = tx.prepare_cached(
            "SELECT DISTINCT content FROM attempt WHERE exercise = ?1 AND label = ?2 \
             AND iif(?3 = ?4, content GLOB ?4 || '+*', content = ?4) \
             AND (?5 IS NULL OR handed_in_at IS NULL OR instr(times || pushes, ?5) OR ?3 = ?4 || '+')",
        )?;
        let found = query.query_map(params![exercise, label, content, code, time], |row| {
            row.get(0)
        })?;
        for old in found.collect::<rusqlite::Result<Vec<String>>>()? {
            let values = params![exercise, label, old, content];
            tx.execute(
                "UPDATE closing SET result = json_set(result, '$.content', ?4) \
                 WHERE exercise = ?1 AND result ->> 'content' = ?3 \
                 AND student IN (SELECT student FROM attempt WHERE exercise = ?1 AND label = ?2)",
                values,
            )?;
            tx.execute(
                "UPDATE OR IGNORE attempt SET content = ?4 \
                 WHERE exercise = ?1 AND label = ?2 AND content = ?3",
                values,
            )?;

            // The markers may have read the documents of any push of this code.
            let sql = "DELETE FROM marked_as_code WHERE exercise = ? AND label = ? AND content = ?";
            if tx.execute(sql, params![exercise, label, old])? > 0 {
                let of_exercise = submissions.iter().filter(|it| it.exercise == *exercise);
                for same in of_exercise.filter(|it| split(&it.content).0 == code) {
                    let sql = "INSERT OR IGNORE INTO marked_as_code VALUES (?, ?, ?)";
                    tx.execute(sql, params![exercise, label, same.content])?;
                }
            }
        }
    }
    Ok(())
}

impl Gradebook {
    /// Returns the label and the content of the attempts whose marks may name only their code, because
    /// it is unknown which documents the markers have read.
    pub fn marked_as_code(
        &self,
        exercise: &str,
    ) -> Result<BTreeSet<(String, String)>, GradebookError> {
        let sql = "SELECT label, content FROM marked_as_code WHERE exercise = ?";
        self.select(sql, [exercise], |row| row.try_into())
    }
}
