//! Stores each student's attempts at an exercise.

mod documents;
mod pushes;
mod stored;
mod times;
mod writing;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use course::Exercise;
use jiff::Timestamp;
pub use platforms::download::short_commit;
use rusqlite::{Row, params};
use verdict::score::Verdict;

pub(crate) use self::documents::update_content;
pub(crate) use self::writing::record;
use crate::error::GradebookError;
use crate::identity::{Contradiction, StudentKey};
use crate::store::Gradebook;
use crate::worth::{Cap, HandMark};

/// A graded submission for one exercise, ready to be recorded as an [`Attempt`].
#[derive(Debug, Clone)]
pub struct HandedIn {
    /// The exercise's package.
    pub exercise: String,
    /// A digest of the submitted files.
    pub content: String,
    /// The key under which the result is cached.
    pub fingerprint: String,
    /// Identifies the hidden tests, the instructor's seed, the contract, the policy and the limits,
    /// if the exercise could be graded.
    pub tests: Option<String>,
    /// When it was submitted, if the platform says so.
    pub handed_in_at: Option<Timestamp>,
    /// Canvas's number for the upload, which is higher for a later one.
    pub upload_number: Option<i64>,
    /// Whether `handed_in_at` named its zone.
    pub has_zone: bool,
    /// Whether the platform marks it as late.
    pub late: Option<bool>,
    /// The name of the group, for a group submission.
    pub group: Option<String>,
    /// The push that submitted it, if it comes from a git server's log.
    pub push: Option<Pushed>,
    /// The verdict. Its `submission` field is the submission's name in the download.
    pub verdict: Verdict,
}

/// Where a submission is in a git repository.
#[derive(Debug, Clone)]
pub struct Pushed {
    /// The full id of the commit.
    pub commit: String,
    /// All commits of the repository whose pushes count, whether they are attempts or not.
    pub logged: Arc<BTreeSet<String>>,
    /// The time of the log's last push to the repository.
    pub log_end: Option<Timestamp>,
}

/// An attempt in the gradebook.
#[derive(Debug, Clone)]
pub struct Attempt {
    /// The student who made the attempt.
    pub student: StudentKey,
    /// The attempt's number, starting at 1 for each student and exercise.
    pub number: u32,
    /// A digest of the submitted files.
    pub content: String,
    /// When it was first submitted, if that is known.
    pub handed_in_at: Option<Timestamp>,
    /// All times at which this code was submitted, earliest first.
    pub times: Vec<Timestamp>,
    /// The full id of the commit that first brought this code, if it was pushed.
    pub commit: Option<String>,
    /// Whether other code of the student has the same time, so that one of them has a wrong one.
    pub is_time_reused: bool,
    /// Whether the platform marks it as late.
    pub late: Option<bool>,
    /// Canvas's number for the last upload of this code. A negative number is only a presumed order,
    /// which holds until a download puts it in doubt.
    pub upload_number: Option<i64>,
    /// Whether it was in the download that was last read for this student.
    pub is_current: bool,
    /// The name of the group, for a group submission.
    pub group: Option<String>,
    /// Identifies the tests that ran, if that is known.
    pub tests: Option<String>,
    /// The verdict.
    pub verdict: Verdict,
    /// The cap for an essential rule. It is known only once the verdict has been scored again.
    pub cap: Option<Cap>,
    /// A mark for each criterion that is marked by hand. These are filled in from the markers' cells.
    pub marks: Vec<HandMark>,
}

/// How much of its verdict an [`Attempt`] needs to have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Details {
    /// Only the outcome and the points.
    Points,
    /// Also the findings, and the criteria that have lost points.
    Summaries,
}

impl Attempt {
    /// Returns the attempt that a push with this `verdict` would be if it counted. One without a `time`
    /// is taken to be punctual.
    pub fn supposed(
        student: StudentKey,
        exercise: &Exercise,
        verdict: Verdict,
        time: Option<Timestamp>,
    ) -> Self {
        Self {
            student,
            number: 0,
            content: String::new(),
            handed_in_at: time,
            times: time.into_iter().collect(),
            commit: None,
            is_time_reused: false,
            late: None,
            upload_number: None,
            is_current: false,
            group: None,
            tests: None,
            cap: Cap::of(&exercise.spec, &verdict),
            verdict,
            marks: Vec::new(),
        }
    }

    /// Returns the digest of the attempt's documents, which is empty if it has none.
    pub fn documents(&self) -> &str {
        crate::content::split(&self.content).1
    }

    /// Returns whether no mark by hand is missing.
    pub fn is_marked(&self) -> bool {
        self.marks.iter().all(|mark| mark.points.is_some())
    }
}

impl Gradebook {
    /// Records each student's submissions from one download, in a single transaction.
    ///
    /// Code that was recorded before counts as the same attempt. It keeps its number and its
    /// earliest submission time, so submitting it again cannot make it late.
    pub fn record(
        &mut self,
        submissions: &BTreeMap<StudentKey, Vec<HandedIn>>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| record(tx, submissions, Contradiction::Ask))
    }

    /// Returns each student's attempts at the class's version of an exercise, sorted by number.
    ///
    /// `score` applies the current spec to a verdict, or returns `None` to keep its points. The
    /// verdicts lack some `details`, so that a large class fits in memory.
    pub fn attempts(
        &self,
        exercise: &Exercise,
        details: Details,
        score: impl Fn(&Verdict) -> Option<Verdict>,
    ) -> Result<BTreeMap<StudentKey, Vec<Attempt>>, GradebookError> {
        // Parsing reports is slow. If only the points are needed, attempts with identical test
        // outcomes share one verdict, unless it has a score for the student's own tests.
        let sql = "SELECT attempt.*, report, iif(?3 OR instr(report, '\"student_tests\"'), NULL, \
                   outcome || (SELECT group_concat(test || ':' || status) FROM test_outcome t \
                   WHERE t.fingerprint = attempt.fingerprint)) AS statuses \
                   FROM attempt JOIN result USING (fingerprint) \
                   WHERE +attempt.exercise = ?1 AND is_syllabus = ?2 \
                   ORDER BY student, number, content";
        let has_summaries = details == Details::Summaries;
        let values = params![exercise.name, exercise.is_of_syllabus(), has_summaries];
        let mut shared: HashMap<String, (Verdict, Option<Cap>)> = HashMap::new();
        let rows: Vec<Result<Attempt, GradebookError>> = self.select(sql, values, |row| {
            let statuses: Option<String> = row.get("statuses")?;
            if let Some((verdict, cap)) = statuses.as_ref().and_then(|it| shared.get(it)) {
                return read_attempt(row, verdict.clone(), *cap).map(Ok);
            }

            let stored = match self.verdict(&row.get::<_, String>("report")?) {
                Ok(verdict) => verdict,
                Err(damaged) => return Ok(Err(damaged)),
            };
            let scored = score(&stored);
            let is_rescored = scored.is_some();
            let mut verdict = scored.unwrap_or(stored);
            let cap = Cap::of(&exercise.spec, &verdict);
            verdict.drop_details();
            if !has_summaries {
                verdict.criteria = Vec::new();
                verdict.findings = Vec::new();
                verdict.broken_rules = Vec::new();
            }
            if is_rescored && let Some(statuses) = statuses {
                shared.insert(statuses, (verdict.clone(), cap));
            }
            read_attempt(row, verdict, cap).map(Ok)
        })?;

        let mut attempts: BTreeMap<StudentKey, Vec<Attempt>> = BTreeMap::new();
        for attempt in rows {
            let attempt = attempt?;
            attempts.entry(attempt.student).or_default().push(attempt);
        }
        for own in attempts.values_mut() {
            times::resolve(own);
        }
        Ok(attempts)
    }

    /// Returns the whole verdict of an `attempt`, with the weights that applied when it was graded.
    pub fn whole_verdict(&self, attempt: &Attempt) -> Result<Verdict, GradebookError> {
        let sql = "SELECT report FROM attempt JOIN result USING (fingerprint) \
                   WHERE student = ? AND attempt.exercise = ? AND content = ?";
        let key = params![attempt.student, attempt.verdict.exercise, attempt.content];
        let reports: Vec<String> = self.select(sql, key, |row| row.get(0))?;
        let report = reports.first();
        let report = report.ok_or_else(|| self.damaged("another command has removed it"))?;
        Ok(Verdict {
            submission: attempt.verdict.submission.clone(),
            folder: attempt.verdict.folder.clone(),
            ignored: attempt.verdict.ignored.clone(),
            ..self.verdict(report)?
        })
    }

    /// Returns the students who have submitted an exercise under this `label`, each with their group.
    pub fn owners(
        &self,
        exercise: &str,
        label: &str,
    ) -> Result<BTreeMap<StudentKey, Option<String>>, GradebookError> {
        let sql = "SELECT student, coalesce(handed_in_by, group_name) FROM attempt \
                   LEFT JOIN enrolment USING (student, exercise) WHERE exercise = ? AND label = ?";
        self.select(sql, [exercise, label], |row| row.try_into())
    }

    /// Returns the sorted names of the exercises that have been graded, or have a correction.
    pub fn exercises(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT exercise FROM attempt UNION SELECT exercise FROM correction \
                   UNION SELECT exercise FROM graded_with ORDER BY 1";
        self.select(sql, [], |row| row.get(0))
    }

    /// Returns the students who have an attempt at an exercise.
    pub fn submitters(&self, exercise: &str) -> Result<BTreeSet<StudentKey>, GradebookError> {
        let sql = "SELECT DISTINCT student FROM attempt WHERE exercise = ?";
        self.select(sql, [exercise], |row| row.get(0))
    }

    /// Returns the [`tests`](Attempt::tests) with which an exercise was last graded.
    pub fn latest_tests(&self, exercise: &str) -> Result<Option<String>, GradebookError> {
        let sql = "SELECT tests FROM latest_tests WHERE exercise = ?";
        let mut tests: Vec<String> = self.select(sql, [exercise], |row| row.get(0))?;
        Ok(tests.pop())
    }

    /// Returns when the `student` or the `group` last submitted new code for an exercise.
    pub(crate) fn last_submission_by(
        &self,
        exercise: &str,
        student: Option<StudentKey>,
        group: &str,
    ) -> Result<Option<Timestamp>, GradebookError> {
        let sql = "SELECT handed_in_at FROM attempt WHERE exercise = ? AND handed_in_at IS NOT \
                   NULL AND (student = ? OR lower(handed_in_by) = lower(?))";
        let times: Vec<String> = self.select(sql, (exercise, student, group), |row| row.get(0))?;
        Ok(times.iter().filter_map(|time| time.parse().ok()).max())
    }

    /// Returns the names in the download of the submissions that were not made by a group.
    pub fn individual_labels(&self, exercise: &str) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT DISTINCT label FROM attempt WHERE exercise = ? AND handed_in_by IS NULL";
        self.select(sql, [exercise], |row| row.get(0))
    }

    /// Returns whether any attempt had this name in its download.
    pub fn has_submission(&self, label: &str) -> Result<bool, GradebookError> {
        self.exists("SELECT 1 FROM attempt WHERE label = ?", label)
    }
}

/// Builds an attempt from its row. Identical submissions share a stored `verdict`, so its paths are
/// replaced with the attempt's own.
fn read_attempt(
    row: &Row<'_>,
    mut verdict: Verdict,
    cap: Option<Cap>,
) -> rusqlite::Result<Attempt> {
    verdict.submission = row.get("label")?;
    verdict.folder = row.get("folder")?;
    verdict.ignored = serde_json::from_str(&row.get::<_, String>("ignored")?).unwrap_or_default();

    // If a platform got the code on time, a later push of it does not make it late.
    let from_downloads = times_in(row)?;
    let pushes = pushes_in(row)?;
    let times = all_times(&from_downloads, &pushes);
    let first = times.first().copied();
    let late: Option<bool> = row.get("late")?;
    let is_untimed = from_downloads.is_empty() && late == Some(false);
    Ok(Attempt {
        student: row.get("student")?,
        number: row.get("number")?,
        content: row.get("content")?,
        handed_in_at: if is_untimed { None } else { first },
        times,
        commit: pushes.into_iter().next().map(|(_, id)| id),
        is_time_reused: false,
        upload_number: row.get("upload_number")?,
        late,
        is_current: row.get("is_current")?,
        group: row.get("handed_in_by")?,
        tests: row.get("tests")?,
        verdict,
        cap,
        marks: Vec::new(),
    })
}

/// Merges the `times` from downloads with those of the `pushes`, earliest first.
fn all_times(times: &[Timestamp], pushes: &[(Timestamp, String)]) -> Vec<Timestamp> {
    let pushed = pushes.iter().map(|(time, _)| time);
    let all: BTreeSet<Timestamp> = times.iter().chain(pushed).copied().collect();
    all.into_iter().collect()
}

/// Reads the submission times that downloads have given an attempt, in order.
pub(crate) fn times_in(row: &Row<'_>) -> rusqlite::Result<Vec<Timestamp>> {
    let json: String = row.get("times")?;
    let times: BTreeSet<Timestamp> = serde_json::from_str(&json).unwrap_or_default();
    Ok(times.into_iter().collect())
}

/// Reads the time and the commit of each push of an attempt, earliest first.
fn pushes_in(row: &Row<'_>) -> rusqlite::Result<Vec<(Timestamp, String)>> {
    let json: String = row.get("pushes")?;
    Ok(serde_json::from_str(&json).unwrap_or_default())
}
