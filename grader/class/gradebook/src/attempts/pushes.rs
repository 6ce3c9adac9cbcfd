//! Adds the pushes to a student's repository to their attempts.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use rusqlite::{Connection, params};

use super::stored::Stored;
use super::{HandedIn, pushes_in};
use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Records the `pushed` attempts at one exercise, which are in the order of their pushes.
///
/// The log decides about every commit that it mentions, so correcting a time or the graded branch
/// corrects the attempts. A push that the log does not reach, at either end, is kept, and so is what
/// downloads have said about the same code.
pub(super) fn record(
    tx: &Connection,
    student: StudentKey,
    pushed: &[&HandedIn],
) -> rusqlite::Result<()> {
    let Some(last) = pushed.last() else {
        return Ok(());
    };
    let mut attempts = Stored::read_all(tx, student, &last.exercise)?;
    let logs = || pushed.iter().filter_map(|it| it.push.as_ref());
    let end = logs().filter_map(|push| push.log_end).max();
    let is_logged = |(time, commit): &(Timestamp, String)| {
        Some(*time) <= end && logs().any(|push| push.logged.contains(commit))
    };

    // Take the logged pushes away from the attempts, and then hand them out again.
    let mut changed = BTreeSet::new();
    for attempt in attempts.iter_mut().filter(|it| !it.pushes.is_empty()) {
        attempt.pushes.retain(|push| !is_logged(push));
        changed.insert(attempt.content.clone());
    }
    let mut graded = BTreeMap::new();
    for submission in pushed {
        if !attempts.iter().any(|it| it.content == submission.content) {
            attempts.push(Stored::after(&attempts, &submission.content));
        }
        graded.insert(&submission.content, submission);
    }

    for mut attempt in attempts {
        let own = pushed.iter().filter(|it| it.content == attempt.content);
        let own = own.filter_map(|it| Some((it.handed_in_at?, it.push.as_ref()?.commit.clone())));
        attempt.pushes.extend(own);
        attempt.pushes.sort_by_key(|(time, _)| *time);
        attempt.pushes.dedup();

        if let Some(submission) = graded.get(&attempt.content) {
            attempt.has_zone |= attempt.times.is_empty();
            attempt.is_current |= attempt.content == last.content;
            attempt.write(tx, student, submission)?;
        } else if changed.contains(&attempt.content) {
            keep_or_remove(tx, student, &last.exercise, &attempt)?;
        }
    }
    Ok(())
}

impl Gradebook {
    /// Takes away the pushes for an `exercise` that no longer count. `is_out` gets the name of the
    /// submission, and the time and the commit of a push.
    pub fn withdraw_pushes(
        &mut self,
        exercise: &str,
        is_out: impl Fn(&str, Timestamp, &str) -> bool,
    ) -> Result<(), GradebookError> {
        let sql = "SELECT student, content, label, pushes FROM attempt WHERE exercise = ? AND pushes <> '[]'";
        let affected: Vec<Option<(StudentKey, String, String)>> =
            self.select(sql, [exercise], |row| {
                let label: String = row.get("label")?;
                let has_any = pushes_in(row)?
                    .iter()
                    .any(|(time, commit)| is_out(&label, *time, commit));
                Ok(has_any.then_some((row.get("student")?, row.get("content")?, label)))
            })?;
        self.transaction(|tx| {
            for (student, content, label) in affected.into_iter().flatten() {
                let attempts = Stored::read_all(tx, student, exercise)?;
                for mut attempt in attempts.into_iter().filter(|it| it.content == content) {
                    attempt
                        .pushes
                        .retain(|(time, commit)| !is_out(&label, *time, commit));
                    keep_or_remove(tx, student, exercise, &attempt)?;
                }
            }
            Ok(())
        })
    }
}

/// Updates an attempt that the log does not have, or removes it if neither a push nor a download
/// accounts for it.
fn keep_or_remove(
    tx: &Connection,
    student: StudentKey,
    exercise: &str,
    attempt: &Stored,
) -> rusqlite::Result<()> {
    const WHICH: &str = "WHERE student = ?1 AND exercise = ?2 AND content = ?3";
    let first = attempt.all_times().first().map(ToString::to_string);
    if first.is_none() && !attempt.was_downloaded {
        let sql = format!("DELETE FROM attempt {WHICH}");
        let key = params![student, exercise, attempt.content];
        return tx.execute(&sql, key).map(drop);
    }
    let sql = format!("UPDATE attempt SET handed_in_at = ?4, pushes = ?5 {WHICH}");
    let values = params![
        student,
        exercise,
        attempt.content,
        first,
        serde_json::to_string(&attempt.pushes).expect("pushes are JSON"),
    ];
    tx.execute(&sql, values).map(drop)
}
