//! Adds the submissions of a download to the attempts.

use std::borrow::Borrow;
use std::collections::BTreeMap;

use rusqlite::{Connection, params};

use super::stored::Stored;
use super::{HandedIn, pushes};
use crate::identity::{Contradiction, StudentKey};
use crate::results;
use crate::versions::GradedAs;

/// Records the students' submissions. What earlier downloads have shown about the same code is kept,
/// unless the instructor trusts this roster.
pub(crate) fn record(
    tx: &Connection,
    submissions: &BTreeMap<StudentKey, Vec<impl Borrow<HandedIn>>>,
    contradiction: Contradiction,
) -> rusqlite::Result<()> {
    for (&student, submissions) in submissions {
        let mut by_exercise: BTreeMap<&str, Vec<&HandedIn>> = BTreeMap::new();
        for submission in submissions.iter().map(Borrow::<HandedIn>::borrow) {
            let own = by_exercise.entry(&submission.exercise).or_default();
            own.push(submission);
        }
        for (exercise, submissions) in by_exercise {
            tx.prepare_cached(
                "UPDATE attempt SET is_current = 0 WHERE student = ? AND +exercise = ?",
            )?
            .execute(params![student, exercise])?;

            let mut pushed = Vec::new();
            for &submission in &submissions {
                let full = GradedAs::default();
                results::keep(tx, &submission.fingerprint, &submission.verdict, full)?;
                match submission.push {
                    Some(_) => pushed.push(submission),
                    None => store_attempt(tx, student, submission, &submissions, contradiction)?,
                }
            }
            pushes::record(tx, student, &pushed)?;
        }
    }
    Ok(())
}

/// Stores one `submission`. `download` has all that the student submitted in the same download.
fn store_attempt(
    tx: &Connection,
    student: StudentKey,
    submission: &HandedIn,
    download: &[&HandedIn],
    contradiction: Contradiction,
) -> rusqlite::Result<()> {
    let mut others = Stored::read_all(tx, student, &submission.exercise)?;
    let known = others
        .iter()
        .position(|it| it.content == submission.content);
    let mut attempt = match known {
        Some(known) => others.swap_remove(known),
        None => Stored::after(&others, &submission.content),
    };

    // A presumed order cannot place code that comes back, nor new code without a number.
    let numbers = others.iter().filter_map(|it| it.upload_number);
    let last_presumed = numbers.filter(|number| *number < 0).max();
    if (known.is_some() || submission.upload_number.is_none())
        && last_presumed > attempt.upload_number
    {
        tx.prepare_cached(
            "UPDATE attempt SET upload_number = NULL \
             WHERE student = ? AND +exercise = ? AND upload_number < 0",
        )?
        .execute(params![student, submission.exercise])?;
        attempt.upload_number.take_if(|number| *number < 0);
    }

    if contradiction == Contradiction::TrustTheList && submission.handed_in_at.is_some() {
        // Blackboard's download can have every attempt, and so the same code twice.
        let same_code = download.iter().filter(|it| it.content == attempt.content);
        attempt.times = same_code.filter_map(|it| it.handed_in_at).collect();
        attempt.late = None;
    }
    // If the code was on time at an unknown time, the time of a late copy must not stand in for that.
    let is_untimed = attempt.times.is_empty() && attempt.late == Some(false);
    let is_late_copy = is_untimed && submission.late == Some(true);
    if submission.handed_in_at.is_none()
        && submission.late == Some(false)
        && attempt.late == Some(true)
    {
        attempt.times.clear();
    }
    if let Some(time) = submission.handed_in_at
        && !is_late_copy
    {
        attempt.times.push(time);
        attempt.times.sort();
        attempt.times.dedup();
        attempt.has_zone = submission.has_zone;
    }
    // Code that was once on time does not become late by being submitted again.
    attempt.late = attempt.late.into_iter().chain(submission.late).min();
    attempt.upload_number = attempt.upload_number.max(submission.upload_number);
    attempt.is_current = true;
    attempt.was_downloaded = true;
    attempt.write(tx, student, submission)
}
