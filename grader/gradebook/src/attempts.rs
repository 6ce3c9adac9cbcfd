//! What each student handed in, and what it came to.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use grader::score::Verdict;
use jiff::Timestamp;
use rusqlite::{Connection, OptionalExtension, Row, params};

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::results;
use crate::store::Gradebook;

/// One hand-in of one exercise, as it was just graded or found in the gradebook.
#[derive(Debug, Clone)]
pub struct HandedIn {
    /// The exercise's package.
    pub exercise: String,
    /// A digest of what was handed in.
    pub content: String,
    /// What its result is kept under.
    pub fingerprint: String,
    /// A digest of the tests, where any could run.
    pub tests: Option<String>,
    /// When it was handed in, if the platform says so.
    pub handed_in_at: Option<Timestamp>,
    /// Whether the platform itself calls it late.
    pub late: Option<bool>,
    /// Until when the platform gave more time.
    pub extended_until: Option<Timestamp>,
    /// The group that handed it in together, if it was one.
    pub group: Option<String>,
    /// The verdict: its `submission` is the hand-in's place in the download.
    pub verdict: Verdict,
}

/// An attempt in the gradebook.
#[derive(Debug, Clone)]
pub struct Attempt {
    /// Whose it is.
    pub student: StudentKey,
    /// 1 for a student's first.
    pub number: u32,
    /// When it was first handed in, if that is known.
    pub handed_in_at: Option<Timestamp>,
    /// Every time at which the same was handed in, in order.
    pub times: Vec<Timestamp>,
    /// Whether the platform itself calls it late.
    pub late: Option<bool>,
    /// Whether it was in the last download that had this student.
    pub is_current: bool,
    /// Until when the platform gave more time.
    pub extended_until: Option<Timestamp>,
    /// The group that handed it in together, if it was one.
    pub group: Option<String>,
    /// A digest of the tests that ran, if that is known.
    pub tests: Option<String>,
    /// Its verdict, as it was given.
    pub verdict: Verdict,
}

impl Gradebook {
    /// Enters all that one download holds of each student, in one step for all.
    ///
    /// What was entered before is the same attempt: it keeps its number and the earliest time at
    /// which it was handed in, so that nobody is late for handing in the same once more.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn record(
        &mut self,
        handed_in: &BTreeMap<StudentKey, Vec<HandedIn>>,
    ) -> Result<(), GradebookError> {
        self.in_one_step(|step| record(step, handed_in))
    }

    /// All attempts at an exercise, by student, in the order of their numbers.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn attempts(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Vec<Attempt>>, GradebookError> {
        self.attempts_between(exercise, StudentKey::MIN, StudentKey::MAX)
    }

    /// One student's attempts at an exercise, in the order of their numbers.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn attempts_of(
        &self,
        exercise: &str,
        student: StudentKey,
    ) -> Result<Vec<Attempt>, GradebookError> {
        let mut attempts = self.attempts_between(exercise, student, student)?;
        Ok(attempts.remove(&student).unwrap_or_default())
    }

    /// As [`attempts`](Self::attempts), for a caller that needs only points: the verdicts have no criteria or findings.
    ///
    /// `score` gives a verdict under today's weights, or nothing if it must stay as it was given. Reading reports takes most
    /// of the time, so attempts whose tests all ended alike share the first verdict that was scored.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn scored_attempts(
        &self,
        exercise: &str,
        score: impl Fn(&Verdict) -> Option<Verdict>,
    ) -> Result<BTreeMap<StudentKey, Vec<Attempt>>, GradebookError> {
        // The score of a student's own tests is only in the report.
        let sql = "SELECT attempt.*, report, iif(instr(report, '\"student_tests\"'), NULL, outcome || ( \
                 SELECT group_concat(test || ':' || status) FROM test_outcome t \
                 WHERE t.fingerprint = attempt.fingerprint)) AS statuses \
             FROM attempt JOIN result USING (fingerprint) \
             WHERE +attempt.exercise = ? ORDER BY student, number, content";
        let mut shared: HashMap<String, Verdict> = HashMap::new();
        let rows: Vec<Result<Attempt, GradebookError>> = self.select(sql, [exercise], |row| {
            let statuses: Option<String> = row.get("statuses")?;
            if let Some(verdict) = statuses.as_ref().and_then(|statuses| shared.get(statuses)) {
                return attempt(row, verdict.clone()).map(Ok);
            }
            let stored = match self.verdict(&row.get::<_, String>("report")?) {
                Ok(verdict) => verdict,
                Err(damaged) => return Ok(Err(damaged)),
            };
            let scored = score(&stored);
            let statuses = statuses.filter(|_| scored.is_some());
            let verdict = Verdict {
                criteria: Vec::new(),
                findings: Vec::new(),
                broken_rules: Vec::new(),
                ..scored.unwrap_or(stored)
            };
            shared.extend(statuses.map(|statuses| (statuses, verdict.clone())));
            attempt(row, verdict).map(Ok)
        })?;
        by_student(rows)
    }

    fn attempts_between(
        &self,
        exercise: &str,
        first: StudentKey,
        last: StudentKey,
    ) -> Result<BTreeMap<StudentKey, Vec<Attempt>>, GradebookError> {
        // With `+`, SQLite searches by student and not by exercise, which all rows may share.
        let sql = "SELECT * FROM attempt JOIN result USING (fingerprint) \
             WHERE +attempt.exercise = ? AND student BETWEEN ? AND ? ORDER BY student, number, content";
        let rows: Vec<Result<Attempt, GradebookError>> =
            self.select(sql, params![exercise, first, last], |row| {
                match self.verdict(&row.get::<_, String>("report")?) {
                    Ok(verdict) => attempt(row, verdict).map(Ok),
                    Err(damaged) => Ok(Err(damaged)),
                }
            })?;
        by_student(rows)
    }

    /// The exercises that anybody has attempted or has a correction for, sorted.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn exercises(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT exercise FROM attempt UNION SELECT exercise FROM correction ORDER BY 1";
        self.select(sql, [], |row| row.get(0))
    }

    /// Returns whether any attempt had this name in its download.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    #[doc(hidden)]
    pub fn has_submission(&self, label: &str) -> Result<bool, GradebookError> {
        self.connection
            .prepare_cached("SELECT 1 FROM attempt WHERE label = ?")
            .and_then(|mut query| query.exists([label]))
            .map_err(|error| self.fault(error))
    }

    /// Whether a group of this name has handed in.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn has_group(&self, name: &str) -> Result<bool, GradebookError> {
        self.connection
            .prepare("SELECT 1 FROM attempt WHERE lower(handed_in_by) = lower(?)")
            .and_then(|mut query| query.exists([name.trim()]))
            .map_err(|error| self.fault(error))
    }
}

fn by_student(
    rows: Vec<Result<Attempt, GradebookError>>,
) -> Result<BTreeMap<StudentKey, Vec<Attempt>>, GradebookError> {
    let mut attempts: BTreeMap<StudentKey, Vec<Attempt>> = BTreeMap::new();
    for attempt in rows {
        let attempt = attempt?;
        attempts.entry(attempt.student).or_default().push(attempt);
    }
    Ok(attempts)
}

/// `verdict` is that of the result, which all who handed in the same share.
fn attempt(row: &Row<'_>, mut verdict: Verdict) -> rusqlite::Result<Attempt> {
    verdict.submission = row.get("label")?;
    verdict.folder = row.get("folder")?;
    verdict.ignored = serde_json::from_str(&row.get::<_, String>("ignored")?).unwrap_or_default();
    let times = times(row.get("handed_in_at")?, &row.get::<_, String>("times")?);
    let extended_until: Option<String> = row.get("extended_until")?;
    Ok(Attempt {
        student: row.get("student")?,
        number: row.get("number")?,
        handed_in_at: times.first().copied(),
        times,
        late: row.get("late")?,
        is_current: row.get("is_current")?,
        extended_until: extended_until.and_then(|time| time.parse().ok()),
        group: row.get("handed_in_by")?,
        tests: row.get("tests")?,
        verdict,
    })
}

/// All times of an attempt, in order. The first format had only the first.
fn times(first: Option<String>, all: &str) -> Vec<Timestamp> {
    let all: Vec<Timestamp> = serde_json::from_str(all).unwrap_or_default();
    let first = first.and_then(|time| time.parse().ok());
    let times: BTreeSet<Timestamp> = all.into_iter().chain(first).collect();
    times.into_iter().collect()
}

/// Enters what each student handed in; what they handed in before is no longer current.
pub(crate) fn record(
    step: &Connection,
    handed_in: &BTreeMap<StudentKey, Vec<impl Borrow<HandedIn>>>,
) -> rusqlite::Result<()> {
    for (&student, handed_in) in handed_in {
        let handed_in = || handed_in.iter().map(Borrow::<HandedIn>::borrow);
        for one in handed_in() {
            keep_enrolment(step, student, &one.exercise)?;
            step.prepare_cached(
                "UPDATE attempt SET is_current = 0 WHERE student = ? AND exercise = ?",
            )?
            .execute(params![student, one.exercise])?;
        }
        for one in handed_in() {
            results::keep(step, &one.fingerprint, &one.verdict)?;
            enter(step, student, one)?;
        }
    }
    Ok(())
}

/// Copies the extension and the group of a student's current attempts into their enrolment, before a new download replaces
/// those attempts. The new roster may show neither, and format 3 stored them nowhere else.
fn keep_enrolment(step: &Connection, student: StudentKey, exercise: &str) -> rusqlite::Result<()> {
    step.prepare_cached(
        "INSERT INTO enrolment (student, exercise, group_name, extended_until) \
         SELECT student, exercise, handed_in_by, extended_until FROM attempt \
         WHERE student = ? AND +exercise = ? AND is_current AND coalesce(handed_in_by, extended_until) IS NOT NULL \
         ON CONFLICT (student, exercise) DO UPDATE SET group_name = coalesce(group_name, excluded.group_name), \
         extended_until = coalesce(max(extended_until, excluded.extended_until), extended_until, excluded.extended_until)",
    )?
    .execute(params![student, exercise])?;
    Ok(())
}

fn enter(step: &Connection, student: StudentKey, one: &HandedIn) -> rusqlite::Result<()> {
    let known: Option<(u32, Vec<Timestamp>, Option<bool>)> = step
        .prepare_cached(
            "SELECT number, handed_in_at, times, late FROM attempt \
             WHERE student = ? AND exercise = ? AND content = ?",
        )?
        .query_row(params![student, one.exercise, one.content], |row| {
            let times = times(row.get(1)?, &row.get::<_, String>(2)?);
            Ok((row.get(0)?, times, row.get(3)?))
        })
        .optional()?;
    let (number, before, was_late) = match known {
        Some(known) => known,
        None => {
            let last: u32 = step.query_row(
                "SELECT coalesce(max(number), 0) FROM attempt WHERE student = ? AND exercise = ?",
                params![student, one.exercise],
                |row| row.get(0),
            )?;
            (last + 1, Vec::new(), None)
        }
    };
    let times: BTreeSet<Timestamp> = before.into_iter().chain(one.handed_in_at).collect();
    // Without times, only the platform's flag shows that the same code was once submitted on time.
    let was_on_time = times.is_empty() && was_late == Some(false);
    let late = if was_on_time { was_late } else { one.late };
    let verdict = &one.verdict;
    step.prepare_cached(
        "INSERT OR REPLACE INTO attempt (student, exercise, content, number, fingerprint, label, \
         folder, ignored, handed_in_at, late, is_current, times, handed_in_by, extended_until, \
         tests) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 1, ?, ?, ?, ?)",
    )?
    .execute(params![
        student,
        one.exercise,
        one.content,
        number,
        one.fingerprint,
        verdict.submission,
        verdict.folder,
        serde_json::to_string(&verdict.ignored).expect("texts are JSON"),
        times.first().map(ToString::to_string),
        late,
        serde_json::to_string(&times).expect("times are JSON"),
        one.group,
        one.extended_until.map(|time| time.to_string()),
        one.tests,
    ])?;
    Ok(())
}
