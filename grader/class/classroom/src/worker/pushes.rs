//! Turns the pushes to a repository into attempts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use course::Exercise;
use gradebook::content::split;
use gradebook::{CommitCode, CommitResult, GradebookError, HandedIn, Pushed, short_commit};
use jiff::Timestamp;
use platforms::download::{HandIn, History};
use source::Files;
use student_tests::TestsGrader;
use verdict::grade::digest_of;

use super::{Examined, Worker, without_details};
use crate::opened::{NO_EXERCISE, Opened};

/// A push that could not be graded, or that the log may lack.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Gap {
    /// The earliest time at which it can have been made, if there is a limit.
    pub(crate) since: Option<Timestamp>,
    /// What is wrong.
    pub(crate) text: String,
}

/// The digest of each exercise's code in the last push that was an attempt.
type Latest = BTreeMap<String, String>;

/// What one commit contains, and the attempts that pushing it makes.
#[derive(Default)]
struct Found {
    code: Vec<CommitCode>,
    attempts: Vec<HandedIn>,
}

impl Worker<'_> {
    /// Grades each push to a repository that changes the code of an exercise.
    pub(super) fn examine_pushes(
        &mut self,
        upload: &HandIn,
        history: &History,
    ) -> Result<Examined, GradebookError> {
        let search = self.describe_search(upload);
        let stored = self.gradebook().commits(&search)?;
        let mut known = stored.clone();
        let mut logged: BTreeSet<String> = history.commits().map(str::to_owned).collect();
        let mut examined = Examined::default();
        let mut latest = Latest::new();
        let mut commits = Vec::new();

        for (commit, time) in history.graded() {
            let recalled = match known.get(commit) {
                Some(code) => self.recall(upload, code, &latest)?,
                None => None,
            };
            let found = match recalled {
                Some(found) => {
                    examined.cached += found.attempts.len();
                    found
                }
                None => match self.unpack(upload, commit, &latest, &mut examined)? {
                    Ok(found) => {
                        known.insert(commit.to_owned(), found.code.clone());
                        found
                    }
                    Err(problem) => {
                        // If an earlier run has made an attempt of this commit, that one stays.
                        logged.remove(commit);
                        examined.gaps.push(Gap {
                            since: Some(time),
                            text: format!("commit {}: {problem}", short_commit(commit)),
                        });
                        continue;
                    }
                },
            };
            for mut attempt in found.attempts {
                latest.insert(attempt.exercise.clone(), attempt.content.clone());
                attempt.handed_in_at = Some(time);
                attempt.has_zone = true;
                attempt.late = None;
                examined.verdicts.push(attempt);
                commits.push(commit);
            }
        }

        let logged = Arc::new(logged);
        for (attempt, commit) in examined.verdicts.iter_mut().zip(commits) {
            attempt.push = Some(Pushed {
                commit: commit.to_owned(),
                logged: Arc::clone(&logged),
                log_end: history.end(),
            });
        }
        if let Err(text) = history.check() {
            let since = history.graded().last().map(|(_, time)| time);
            examined.gaps.push(Gap { since, text });
        }
        if !known.is_empty() && known.values().all(Vec::is_empty) {
            examined.questions.push(NO_EXERCISE.to_owned());
        }
        if known != stored {
            self.gradebook().keep_commits(&search, &known)?;
        }
        Ok(examined)
    }

    /// Identifies everything besides a commit that decides which code is found in it.
    fn describe_search(&self, upload: &HandIn) -> String {
        let order = self.context.order;
        let exercises = self.context.exercises.iter();
        let exercises: Vec<_> = exercises
            .map(|it| (&it.name, it.is_of_syllabus(), it.spec.student_tests_percent))
            .collect();
        let choice = order.rules.choice(&upload.label);
        let release = env!("CARGO_PKG_VERSION");
        let named = order.exercises.len();
        let marked: Vec<&str> = order.rules.marked_by_hand().collect();
        let search = format!("{release} {choice:?} {named} {exercises:?} {marked:?}");
        digest_of(&Files::from([(upload.label.clone(), search)]))
    }

    /// Returns the attempts of a commit whose `code` is known, unless one needs to be graded.
    fn recall(
        &mut self,
        upload: &HandIn,
        code: &[CommitCode],
        latest: &Latest,
    ) -> Result<Option<Found>, GradebookError> {
        let mut found = Found::default();
        for code in code.iter().filter(|code| is_attempt(code, latest)) {
            let mut exercises = self.context.exercises.iter();
            let exercise = exercises.find(|it| it.name == code.exercise);
            let Some((exercise, result)) = exercise.zip(code.result.as_ref()) else {
                return Ok(None);
            };
            if self.setup(exercise).as_ref() != Some(&result.setup) {
                return Ok(None);
            }
            let Some(verdict) = self.gradebook().result(&result.fingerprint)? else {
                return Ok(None);
            };

            let mut verdict = without_details(verdict);
            verdict.submission.clone_from(&upload.label);
            verdict.folder.clone_from(&result.folder);
            verdict.ignored.clone_from(&result.ignored);
            let content = code.content.clone();
            let fingerprint = result.fingerprint.clone();
            let attempt = self.attempt(upload, exercise, content, fingerprint, verdict);
            found.attempts.push(attempt);
        }
        Ok(Some(found))
    }

    /// Reads a commit from the repository, and grades the code that it changes. The inner error
    /// says why that is impossible.
    fn unpack(
        &mut self,
        upload: &HandIn,
        commit: &str,
        latest: &Latest,
        examined: &mut Examined,
    ) -> Result<Result<Found, String>, GradebookError> {
        let context = self.context;
        let class = context.order.as_class();
        let mut opened = Opened::at(
            &class,
            context.exercises,
            upload,
            Some(commit),
            context.scratch,
        );
        if let Some(fault) = opened.fault.take() {
            examined.fault = Some(fault.clone());
            return Ok(Err(fault));
        }
        if !opened.questions.is_empty() {
            return Ok(Err(opened.questions.join("; ")));
        }

        let mut found = Found::default();
        for (exercise, submission) in std::mem::take(&mut opened.submissions) {
            let content = opened.digest(exercise, &submission, &upload.label);
            let mut code = CommitCode {
                exercise: exercise.name.clone(),
                is_starter: self
                    .starter(exercise)
                    .is_some_and(|it| split(&content) == (it, "")),
                content,
                result: None,
            };
            if is_attempt(&code, latest)
                && let Some(attempt) =
                    self.examine_exercise(upload, exercise, &opened, submission, examined)?
            {
                code.result = self.setup(exercise).map(|setup| CommitResult {
                    setup,
                    fingerprint: attempt.fingerprint.clone(),
                    folder: attempt.verdict.folder.clone(),
                    ignored: attempt.verdict.ignored.clone(),
                });
                found.attempts.push(attempt);
            }
            found.code.push(code);
        }
        Ok(Ok(found))
    }

    /// Returns the digest of an exercise's starter code.
    fn starter(&mut self, exercise: &Exercise) -> Option<&String> {
        let derive = || Some(digest_of(&starter::export::starter(exercise).ok()?));
        let known = self.starters.entry(exercise.name.clone());
        known.or_insert_with(derive).as_ref()
    }

    /// Identifies everything besides the code that a result depends on. Returns `None` if the
    /// exercise cannot be graded.
    fn setup(&mut self, exercise: &Exercise) -> Option<String> {
        if let Some(known) = self.setups.get(&exercise.name) {
            return Some(known.clone());
        }
        let may_run = self.context.sandbox.permits(exercise);
        let examiner = &mut self.tools(exercise).examiner;
        if may_run && examiner.has_faulty_overlay(exercise) {
            return None;
        }
        let mut setup = examiner.fingerprint(exercise, &Files::new())?;
        if exercise.spec.student_tests_percent.is_some() {
            setup += &self
                .tests_grader(exercise)
                .map(TestsGrader::fingerprint)
                .ok()?;
        }
        let setup = self.key_with_limit(&setup);
        self.setups.insert(exercise.name.clone(), setup.clone());
        Some(setup)
    }
}

/// Returns whether pushing this `code` changes the exercise. Everyone begins with the starter.
fn is_attempt(code: &CommitCode, latest: &Latest) -> bool {
    match latest.get(&code.exercise) {
        Some(content) => *content != code.content,
        None => !code.is_starter,
    }
}
