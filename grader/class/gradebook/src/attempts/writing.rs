//! Adds the submissions of a download to the attempts, and decides which times they get.

use std::borrow::Borrow;
use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use rusqlite::{Connection, params};
use verdict::score::Verdict;

use super::{HandedIn, times_in};
use crate::identity::StudentKey;
use crate::results;
use crate::store::time_in;
use crate::versions::GradedAs;

/// Records the students' submissions, which become their current attempts unless those come from a
/// newer download.
pub(crate) fn record(
    tx: &Connection,
    submissions: &BTreeMap<StudentKey, Vec<impl Borrow<HandedIn>>>,
) -> rusqlite::Result<()> {
    for (&student, submissions) in submissions {
        let submissions = || submissions.iter().map(Borrow::<HandedIn>::borrow);
        for submission in submissions() {
            keep_enrolment(tx, student, &submission.exercise)?;
            let stored = Stored::read_all(tx, student, &submission.exercise)?;
            if !stored.iter().any(|it| it.supersedes(submission)) {
                tx.prepare_cached(
                    "UPDATE attempt SET is_current = 0 WHERE student = ? AND +exercise = ?",
                )?
                .execute(params![student, submission.exercise])?;
            }
        }
        for submission in submissions() {
            let full = GradedAs::default();
            results::keep(tx, &submission.fingerprint, &submission.verdict, full)?;
            store_attempt(tx, student, submission)?;
        }
    }
    Ok(())
}

/// Copies the extension and the group of a student's current attempts into their enrolment, before
/// a new download replaces those attempts. The new roster may show neither.
fn keep_enrolment(tx: &Connection, student: StudentKey, exercise: &str) -> rusqlite::Result<()> {
    tx.prepare_cached(
        "INSERT INTO enrolment (student, exercise, group_name, extended_until) SELECT student, \
         exercise, handed_in_by, extended_until FROM attempt WHERE student = ? AND +exercise = ? \
         AND is_current AND coalesce(handed_in_by, extended_until) IS NOT NULL ON CONFLICT \
         (student, exercise) DO UPDATE SET group_name = coalesce(group_name, \
         excluded.group_name), extended_until = coalesce(max(extended_until, \
         excluded.extended_until), extended_until, excluded.extended_until)",
    )?
    .execute(params![student, exercise])?;
    Ok(())
}

/// What is stored about one of a student's attempts, as far as a new download can change it.
#[derive(Default)]
struct Stored {
    content: String,
    number: u32,
    label: String,
    folder: Option<String>,
    times: Vec<Timestamp>,
    has_zone: bool,
    is_time_reused: bool,
    late: Option<bool>,
    is_current: bool,
    downloaded_at: Option<Timestamp>,
    /// When the download was saved that the last of the `times` came with.
    timed_by: Option<Timestamp>,
}

impl Stored {
    fn read_all(
        tx: &Connection,
        student: StudentKey,
        exercise: &str,
    ) -> rusqlite::Result<Vec<Self>> {
        let sql = "SELECT * FROM attempt WHERE student = ? AND +exercise = ?";
        let mut query = tx.prepare_cached(sql)?;
        let attempts = query.query_map(params![student, exercise], |row| {
            Ok(Self {
                content: row.get("content")?,
                number: row.get("number")?,
                label: row.get("label")?,
                folder: row.get("folder")?,
                times: times_in(row)?,
                has_zone: row.get("has_zone")?,
                is_time_reused: row.get("is_time_reused")?,
                late: row.get("late")?,
                is_current: row.get("is_current")?,
                downloaded_at: time_in(row, "downloaded_at")?,
                timed_by: time_in(row, "timed_by")?,
            })
        })?;
        attempts.collect()
    }

    /// Returns whether this is a current attempt from a newer download than the `submission`.
    fn supersedes(&self, submission: &HandedIn) -> bool {
        self.is_current && self.downloaded_at > Some(submission.downloaded_at)
    }

    /// Adds the time of a `submission` of this code. `others` are the student's other attempts.
    ///
    /// The time may come from a roster that does not belong to the download. That shows if the
    /// download is older than the time, or if other code was submitted at the same moment.
    fn add_time(&mut self, submission: &HandedIn, others: &[Self]) {
        let Some(time) = submission.handed_in_at else {
            return;
        };
        // New code gets the benefit of the doubt, because the roster's zone may be mistaken.
        let slack = SignedDuration::from_hours(if self.times.is_empty() { 24 } else { 0 });
        let is_after_download =
            time.duration_since(submission.downloaded_at) > slack && time <= Timestamp::now();
        let is_taken = others.iter().any(|other| {
            other.times.contains(&time) && !is_other_choice(other, &submission.verdict)
        });
        if self.times.contains(&time) || is_after_download || is_taken && !self.times.is_empty() {
            return;
        }

        // Another time for the same download corrects the one that it had.
        if self.is_time_reused || self.timed_by == Some(submission.downloaded_at) {
            self.times.pop();
        }
        self.times.push(time);
        self.times.sort();
        self.is_time_reused = is_taken;
        self.has_zone = submission.has_zone;
        self.timed_by = Some(submission.downloaded_at);
    }
}

/// Returns whether the two versions come from different folders of a submission, as they do when
/// the instructor changes an entry under `[choose]`.
fn is_other_choice(stored: &Stored, verdict: &Verdict) -> bool {
    let folders = stored.folder.as_ref().zip(verdict.folder.as_ref());
    stored.label == verdict.submission && folders.is_some_and(|(stored, new)| stored != new)
}

fn store_attempt(
    tx: &Connection,
    student: StudentKey,
    submission: &HandedIn,
) -> rusqlite::Result<()> {
    let mut others = Stored::read_all(tx, student, &submission.exercise)?;
    let mut attempt = match others
        .iter()
        .position(|it| it.content == submission.content)
    {
        Some(known) => others.swap_remove(known),
        None => Stored {
            number: others.iter().map(|it| it.number).max().unwrap_or(0) + 1,
            ..Stored::default()
        },
    };
    attempt.add_time(submission, &others);
    attempt.is_current |= !others.iter().any(|other| other.supersedes(submission));
    attempt.downloaded_at = attempt.downloaded_at.max(Some(submission.downloaded_at));
    // Without times, only the platform's flag shows that the same code was once submitted on time.
    let was_on_time = attempt.times.is_empty() && attempt.late == Some(false);
    if !was_on_time {
        attempt.late = submission.late;
    }

    let verdict = &submission.verdict;
    tx.prepare_cached(
        "INSERT OR REPLACE INTO attempt (student, exercise, content, number, fingerprint, label, \
         folder, ignored, handed_in_at, late, is_current, times, handed_in_by, extended_until, \
         tests, has_zone, is_time_reused, downloaded_at, timed_by) \
         VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
    )?
    .execute(params![
        student,
        submission.exercise,
        submission.content,
        attempt.number,
        submission.fingerprint,
        verdict.submission,
        verdict.folder,
        serde_json::to_string(&verdict.ignored).expect("texts are JSON"),
        attempt.times.first().map(ToString::to_string),
        attempt.late,
        attempt.is_current,
        serde_json::to_string(&attempt.times).expect("times are JSON"),
        submission.group,
        submission.extended_until.map(|time| time.to_string()),
        submission.tests,
        attempt.has_zone,
        attempt.is_time_reused,
        attempt.downloaded_at.map(|time| time.to_string()),
        attempt.timed_by.map(|time| time.to_string()),
    ])?;
    if let Some(tests) = &submission.tests {
        tx.prepare_cached("INSERT OR REPLACE INTO latest_tests (exercise, tests) VALUES (?, ?)")?
            .execute([&submission.exercise, tests])?;
    }
    Ok(())
}
