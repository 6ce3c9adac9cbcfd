//! Grades submission after submission: what an exercise needs is read once, and kept.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use super::advice;
use super::control;
use super::failure_findings;
use super::options::Options;
use super::overlay_control;
use super::pipeline::grade_within;
use super::prepared::Prepared;
use super::stopped::Stopped;
use super::verdict::stopped;
use crate::compile::digest::Digest;
use crate::course::{Course, Exercise};
use crate::score::{Outcome, Verdict};
use crate::submission::{Submission, SubmissionFault, Unusable};
use rules::source::Files;

/// The grader's own part in a result. Raise it with every change that can turn the result of a test:
/// whoever keeps results then tries again.
const JUDGEMENT: u32 = 3;

/// A digest of sources alone: who hands in the same again has the same.
#[must_use]
pub fn digest_of(files: &Files) -> String {
    let mut digest = Digest::default();
    digest.add_files(files);
    digest.text()
}

/// Grades any number of submissions, one after another. It holds syntax, and so belongs to one
/// thread, whose stack must be [deep](rules::deep_stack).
pub struct Examiner<'a> {
    course: &'a Course,
    options: Options,
    limit: Option<Duration>,
    /// What was read, by the exercise's name; or why it could not be.
    prepared: BTreeMap<String, Result<Prepared, String>>,
    /// Whether the reference passes the overlay's tests, by the exercise's name.
    overlay_controls: BTreeMap<String, Result<(), Stopped>>,
}

impl<'a> Examiner<'a> {
    /// An examiner who has not yet read anything.
    #[must_use]
    pub fn new(course: &'a Course, options: Options) -> Self {
        Self {
            course,
            options,
            limit: None,
            prepared: BTreeMap::new(),
            overlay_controls: BTreeMap::new(),
        }
    }

    /// Gives all tests of one submission together no more than this time.
    #[must_use]
    pub fn with_limit(self, limit: Option<Duration>) -> Self {
        Self { limit, ..self }
    }

    /// A digest of all that the tests' results for `files` depend on: the sources, the tests, the
    /// compiler, the limits and the seed. Weights, hints and titles are no part of it. None if the
    /// exercise cannot be graded at all.
    pub fn fingerprint(&mut self, exercise: &Exercise, files: &Files) -> Option<String> {
        self.prepare(exercise);
        let prepared = self.prepared.get(&exercise.name)?.as_ref().ok()?;
        let kit = &prepared.kit;
        let spec = prepared.spec();
        let mut digest = Digest::default();
        digest.add(JUDGEMENT.to_le_bytes());
        digest.add(&exercise.name);
        digest.add(kit.recipe.fingerprint());
        digest.add(&self.options.seed);
        digest.add(format!("{:?} {:?}", prepared.rules, spec.limits));
        digest.add(&kit.probes.code);
        digest.add(std::fs::read(exercise.contract_path()).ok()?);
        for test in kit.hidden.names() {
            digest.add(spec.timeout_ms(test).to_le_bytes());
        }
        // The tests end where the sources begin.
        digest.add((kit.hidden.files.len() as u64).to_le_bytes());
        digest.add_files(&kit.hidden.files);
        digest.add_files(files);
        Some(digest.text())
    }

    /// A digest of the hidden tests alone: results of other tests are not comparable. None if the exercise
    /// cannot be graded at all.
    pub fn tests_fingerprint(&mut self, exercise: &Exercise) -> Option<String> {
        Some(digest_of(&self.prepare(exercise)?.kit.hidden.files))
    }

    /// Whether the reference fails a test that the exercise's overlay adds or limits. The first call may compile and run the
    /// reference. [`examine`](Self::examine) gives no points then, and says why.
    pub fn has_faulty_overlay(&mut self, exercise: &Exercise) -> bool {
        self.overlay_control(exercise).is_err()
    }

    fn overlay_control(&mut self, exercise: &Exercise) -> Result<(), Stopped> {
        if let Some(known) = self.overlay_controls.get(&exercise.name) {
            return known.clone();
        }
        let fingerprint = self.fingerprint_of_control(exercise);
        let answer = match (fingerprint, &self.prepared[&exercise.name]) {
            (Some(fingerprint), Ok(prepared)) => {
                overlay_control::check(prepared, &fingerprint, &self.options)
            }
            _ => Ok(()),
        };
        self.overlay_controls
            .insert(exercise.name.clone(), answer.clone());
        answer
    }

    /// None if the exercise has no overlay that needs a control.
    fn fingerprint_of_control(&mut self, exercise: &Exercise) -> Option<String> {
        let prepared = self.prepare(exercise)?;
        if overlay_control::affected_tests(prepared).is_empty() {
            return None;
        }
        // If the overlay's spec refuses the reference, the control says so.
        let reference = control::reference(prepared).unwrap_or_default();
        let network = exercise.spec.permits(rules::spec::Permission::Network);
        Some(format!(
            "{} {network}",
            self.fingerprint(exercise, &reference)?
        ))
    }

    /// The verdict on what was handed in at `origin`.
    pub fn examine(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        submission: Result<Submission, SubmissionFault>,
    ) -> Verdict {
        if submission.is_ok()
            && let Err(fault) = self.overlay_control(exercise)
        {
            return stopped(&exercise.spec, origin, &self.options, fault);
        }
        self.judge(exercise, origin, submission)
    }

    /// The verdict on the reference itself, which shows how it fails an overlay's test.
    pub(super) fn examine_reference(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        reference: Result<Submission, SubmissionFault>,
    ) -> Verdict {
        let verdict = self.judge(exercise, origin, reference);
        if verdict.is_full()
            && let Some(fingerprint) = self.fingerprint_of_control(exercise)
            && let Ok(prepared) = &self.prepared[&exercise.name]
        {
            overlay_control::keep_pass(prepared, &fingerprint);
        }
        verdict
    }

    fn judge(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        submission: Result<Submission, SubmissionFault>,
    ) -> Verdict {
        self.prepare(exercise);
        let stop = |why| stopped(&exercise.spec, origin, &self.options, why);
        // Report an error of the course before any error of the submission.
        let prepared = match &self.prepared[&exercise.name] {
            Ok(prepared) => prepared,
            Err(fault) => return stop(Stopped::fault(fault)),
        };
        let submission = match submission {
            Ok(submission) => submission,
            Err(SubmissionFault::Unusable(why)) => {
                return stop(Stopped::unusable(&why.to_string()));
            }
            Err(fault) => return stop(Stopped::fault(&fault.to_string())),
        };
        let mut verdict = grade_within(prepared, &submission, &self.options, self.limit);
        if verdict.outcome == Outcome::ContractBroken
            && let Some(found) =
                advice::other_exercise(self.course, &exercise.name, &submission.files)
        {
            let exercise = exercise.name.clone();
            let why = Unusable::OtherExercise { exercise, found };
            verdict = stop(Stopped::unusable(&why.to_string()));
        }
        let findings = match advice::nothing_written(&verdict, &submission.files) {
            Some(where_to_start) => vec![where_to_start],
            None => failure_findings::findings(&verdict, &submission.files),
        };
        verdict.findings.extend(findings);
        let stories = advice::stories_of_broken_rules(&verdict, &exercise.folder);
        verdict.findings.extend(stories);
        verdict.folder = Some(submission.folder.display().to_string());
        verdict
    }

    fn prepare(&mut self, exercise: &Exercise) -> Option<&Prepared> {
        let prepared = self
            .prepared
            .entry(exercise.name.clone())
            .or_insert_with(|| {
                self.options.report_step(&exercise.name, "preparing");
                Prepared::of(self.course, exercise).map_err(|fault| fault.to_string())
            });
        prepared.as_ref().ok()
    }
}
