//! Turns the pushes to a repository into attempts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use course::Exercise;
use gradebook::content::split;
use gradebook::{
    CommitCode, CommitResult, GradebookError, HandedIn, Pending, Pushed, Ungraded, short_commit,
};
use platforms::download::{Gap, HandIn, History, Review, Role, Work};
use source::Files;
use student_tests::TestsGrader;
use verdict::grade::digest_of;
use verdict::score::Outcome;

use super::{Examined, Worker, without_details};
use crate::message::truncate;
use crate::opened::{NO_EXERCISE, Opened};

/// What the pushes to a repository show besides their attempts.
#[derive(Debug, Default)]
pub(crate) struct Pushes {
    /// The pushes that could not be graded, or that the log may lack.
    pub(crate) gaps: Vec<Gap>,
    /// The commits that could not be graded, each with the reason in words for its student.
    pub(crate) unread: Vec<(String, String)>,
    /// The new code in the pushes that do not count, each with its exercise.
    pub(crate) uncounted: Vec<(String, Pending)>,
    /// Every commit that has reached the server.
    pub(crate) work: Vec<Work>,
}

/// What one commit contains, and the attempts that pushing it makes.
#[derive(Default)]
struct Found {
    code: Vec<CommitCode>,
    attempts: Vec<HandedIn>,
}

/// The code that the pushes so far have brought.
#[derive(Default)]
struct Seen {
    /// The digest of each exercise's code on the graded branch.
    latest: BTreeMap<String, String>,
    /// The exercise and the digest of all code that counts.
    counted: BTreeSet<(String, String)>,
    /// The same for the code that does not.
    uncounted: BTreeSet<(String, String)>,
}

impl Seen {
    /// Returns whether a push in this `role` has to be tested for its `code`. Everyone begins with the
    /// starter.
    fn is_new(&self, role: Role, code: &CommitCode) -> bool {
        let pair = (code.exercise.clone(), code.content.clone());
        match (role, self.latest.get(&code.exercise)) {
            (Role::Graded, Some(latest)) => *latest != code.content,
            (Role::Graded, None) => !code.is_starter,
            _ if code.is_starter || self.counted.contains(&pair) => false,
            _ => role.counts() || !self.uncounted.contains(&pair),
        }
    }

    fn add(&mut self, role: Role, found: &Found) {
        // A student who builds on an outsider's push has not thereby changed the code.
        if role == Role::ByOutsider {
            let changed = found
                .code
                .iter()
                .filter(|it| !it.is_starter || self.latest.contains_key(&it.exercise));
            let changed: Vec<_> = changed
                .map(|it| (it.exercise.clone(), it.content.clone()))
                .collect();
            self.latest.extend(changed);
        }
        for attempt in &found.attempts {
            let pair = (attempt.exercise.clone(), attempt.content.clone());
            if role == Role::Graded {
                self.latest.insert(pair.0.clone(), pair.1.clone());
            }
            let set = if role.counts() {
                &mut self.counted
            } else {
                &mut self.uncounted
            };
            set.insert(pair);
        }
    }
}

impl Worker<'_> {
    /// Grades each push to a repository that changes the code of an exercise.
    pub(super) fn examine_pushes(
        &mut self,
        upload: &HandIn,
        history: &History,
    ) -> Result<Examined, GradebookError> {
        let Review { work, mut gaps } = history.review();
        let search = self.describe_search(upload);
        let stored = self.gradebook().commits(&search)?;
        let mut known = stored.clone();
        let counting = work.iter().filter(|it| it.role.counts());
        let mut logged: BTreeSet<String> = counting.map(|it| it.commit.clone()).collect();
        let mut examined = Examined::default();
        let mut uncounted = Examined::default();
        let mut seen = Seen::default();
        let mut commits = Vec::new();
        let mut has_code = None;

        for push in &work {
            let Work {
                commit, time, role, ..
            } = push;
            let is_needed = role.counts() || *role == Role::ByOutsider;
            if *role == Role::LeftOut || !is_needed && !self.context.tests_uncounted {
                continue;
            }
            let tally = if role.counts() {
                &mut examined
            } else {
                &mut uncounted
            };
            let is_new = |code: &CommitCode| seen.is_new(*role, code);
            let found = match self.read_commit(upload, commit, &is_new, &mut known, tally)? {
                Ok(found) => found,
                // That repository's own exercise reports the problem.
                Err(_) if *role == Role::InOtherRepository => continue,
                Err(problem) => {
                    // If an earlier run has made an attempt of this commit, that one stays.
                    logged.remove(commit);
                    let problem = self.blame_submodule(history, commit).unwrap_or(problem);
                    let advice = history.how_to_leave_out(push);
                    let text = format!("commit {}: {problem}; {advice}", short_commit(commit));
                    gaps.push(Gap { since: *time, text });
                    examined.pushes.unread.push((commit.clone(), problem));
                    continue;
                }
            };
            seen.add(*role, &found);

            if !role.counts() {
                for attempt in found.attempts {
                    if attempt.verdict.outcome.is_our_fault() {
                        // The run reports the fault, and records no attempt.
                        examined.verdicts.push(attempt);
                        commits.push(commit);
                    } else if attempt.verdict.outcome == Outcome::Graded {
                        let pending = Pending {
                            submitted_at: *time,
                            content: Some(attempt.content),
                            fingerprint: Some(attempt.fingerprint),
                            ..Pending::new(Ungraded::UncountedPush, &history.describe(push))
                        };
                        examined.pushes.uncounted.push((attempt.exercise, pending));
                    }
                }
                continue;
            }
            has_code = has_code.max(Some(!found.code.is_empty()));
            for mut attempt in found.attempts {
                attempt.handed_in_at = *time;
                attempt.has_zone = true;
                attempt.late = None;
                examined.verdicts.push(attempt);
                commits.push(commit);
            }
        }

        let logged = Arc::new(logged);
        let log_end = history.end().max(work.last().and_then(|it| it.time));
        for (attempt, commit) in examined.verdicts.iter_mut().zip(commits) {
            attempt.push = Some(Pushed {
                commit: commit.clone(),
                logged: Arc::clone(&logged),
                log_end,
            });
        }
        if has_code == Some(false) {
            examined.questions.push(NO_EXERCISE.to_owned());
        }
        if known != stored {
            self.gradebook().keep_commits(&search, &known)?;
        }
        examined.refused.append(&mut uncounted.refused);
        examined.fault = examined.fault.or(uncounted.fault);
        examined.pushes.gaps = gaps;
        examined.pushes.work = work;
        Ok(examined)
    }

    /// Returns what a `commit` contains, with an attempt for the code that `is_new`. It is unpacked only
    /// if it is not `known`. The inner error says why it cannot be read.
    fn read_commit(
        &mut self,
        upload: &HandIn,
        commit: &str,
        is_new: &dyn Fn(&CommitCode) -> bool,
        known: &mut BTreeMap<String, Vec<CommitCode>>,
        examined: &mut Examined,
    ) -> Result<Result<Found, String>, GradebookError> {
        if let Some(code) = known.get(commit)
            && let Some(attempts) = self.recall(upload, code, is_new)?
        {
            examined.cached += attempts.len();
            let code = code.clone();
            return Ok(Ok(Found { code, attempts }));
        }
        let mut found = self.unpack(upload, commit, is_new, examined)?;
        if let Ok(found) = &mut found {
            // Another push of the same commit may have needed other results.
            for earlier in known.remove(commit).unwrap_or_default() {
                let same = found
                    .code
                    .iter_mut()
                    .find(|it| it.exercise == earlier.exercise && it.content == earlier.content);
                if let Some(same) = same {
                    same.result = same.result.take().or(earlier.result);
                }
            }
            known.insert(commit.to_owned(), found.code.clone());
        }
        Ok(found)
    }

    /// Names a submodule of a `commit` that cannot be graded, since that is the likely cause.
    fn blame_submodule(&self, history: &History, commit: &str) -> Option<String> {
        let submodules = history.submodules(commit, self.context.scratch);
        Some(format!(
            "`{}` has its own `.git`, so git has pushed a link to it instead of its files",
            truncate(submodules.first()?)
        ))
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
        is_new: &dyn Fn(&CommitCode) -> bool,
    ) -> Result<Option<Vec<HandedIn>>, GradebookError> {
        let mut attempts = Vec::new();
        for code in code.iter().filter(|code| is_new(code)) {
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
            attempts.push(self.attempt(upload, exercise, content, fingerprint, verdict));
        }
        Ok(Some(attempts))
    }

    /// Reads a commit from the repository, and grades the code that it changes. The inner error
    /// says why that is impossible.
    fn unpack(
        &mut self,
        upload: &HandIn,
        commit: &str,
        is_new: &dyn Fn(&CommitCode) -> bool,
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
            if is_new(&code)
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
