//! Grades many submissions, preparing each exercise only once.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use course::{Course, Exercise};
use source::Files;

use super::advice;
use super::control::{self, Audience};
use super::failure_findings;
use super::options::Options;
use super::overlay_control;
use super::pipeline::grade_within;
use super::prepared::{Prepared, PreparedError};
use super::stopped::Stopped;
use super::syllabus_notes;
use super::verdict::stopped;
use crate::compile::digest::Digest;
use crate::score::{Outcome, Verdict};
use crate::submission::{Submission, SubmissionError, Unusable};

/// The version of the grading logic, which is part of every fingerprint. Increase it with any
/// change that can alter a test's result, so that stored results are graded again.
const GRADING_VERSION: u32 = 6;

/// Hashes a submission's sources and nothing else, so that identical submissions have the same
/// digest.
pub fn digest_of(files: &Files) -> String {
    let mut digest = Digest::default();
    digest.add_files(files);
    digest.text()
}

/// Grades any number of submissions, one after another.
///
/// An examiner holds syntax trees, so it cannot move between threads. Its thread needs a [deep
/// stack](source::deep_stack).
pub struct Examiner<'a> {
    course: &'a Course,
    options: Options,
    limit: Option<Duration>,
    /// Each exercise that has been prepared, or the error from preparing it, by exercise name.
    prepared: BTreeMap<String, Result<Prepared, Stopped>>,
    /// Whether the reference passes the overlay's tests, by the exercise's name.
    overlay_controls: BTreeMap<String, Result<(), Stopped>>,
}

impl<'a> Examiner<'a> {
    /// Creates an examiner. Exercises are prepared when they are first needed.
    pub fn new(course: &'a Course, options: Options) -> Self {
        Self {
            course,
            options,
            limit: None,
            prepared: BTreeMap::new(),
            overlay_controls: BTreeMap::new(),
        }
    }

    /// Limits the total time that the tests of one submission may take.
    #[must_use]
    pub fn with_limit(self, limit: Option<Duration>) -> Self {
        Self { limit, ..self }
    }

    /// Hashes everything that the test results for `files` depend on: the sources, the tests, the
    /// compiler, the limits and the seed. Weights, hints and titles are left out.
    ///
    /// Returns `None` if the exercise cannot be graded at all.
    pub fn fingerprint(&mut self, exercise: &Exercise, files: &Files) -> Option<String> {
        self.prepare(exercise);
        let prepared = self.prepared.get(&exercise.name)?.as_ref().ok()?;
        let context = &prepared.kit;
        let spec = prepared.spec();
        let mut digest = Digest::default();
        digest.add(GRADING_VERSION.to_le_bytes());
        digest.add(&exercise.name);
        digest.add(context.recipe.fingerprint());
        digest.add(&self.options.seed);
        digest.add(serde_json::to_vec(&(&prepared.rules, spec.limits)).ok()?);
        digest.add(&context.probes.code);
        digest.add(std::fs::read(exercise.contract_path()).ok()?);
        for test in context.hidden.names() {
            digest.add(spec.timeout_ms(test).to_le_bytes());
            // A stored verdict's findings must not be about tests that no longer count.
            if spec.leaves_out(test) {
                digest.add("left out");
            }
        }
        // The count marks the boundary between the tests and the sources.
        digest.add((context.hidden.files.len() as u64).to_le_bytes());
        digest.add_files(&context.hidden.files);
        digest.add_files(files);
        Some(digest.text())
    }

    /// Hashes the hidden tests and nothing else. Results are comparable only if they come from the
    /// same tests.
    ///
    /// Returns `None` if the exercise cannot be graded at all.
    pub fn tests_fingerprint(&mut self, exercise: &Exercise) -> Option<String> {
        Some(digest_of(&self.prepare(exercise)?.kit.hidden.files))
    }

    /// Returns whether the reference fails a test that the exercise's overlay adds or runs under
    /// different limits. If it does, [`examine`](Self::examine) explains the problem instead of
    /// giving points.
    ///
    /// The first call may compile and run the reference.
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

    /// Returns the cache key for the overlay's control, or `None` if no overlay affects the
    /// exercise's tests.
    fn fingerprint_of_control(&mut self, exercise: &Exercise) -> Option<String> {
        let prepared = self.prepare(exercise)?;
        if overlay_control::affected_tests(prepared).is_empty() {
            return None;
        }
        // If the overlay's spec refuses the reference, the control will report that.
        let reference = control::admit_reference(prepared).unwrap_or_default();
        let network = exercise.spec.permits(formats::spec::Permission::Network);
        Some(format!(
            "{} {network}",
            self.fingerprint(exercise, &reference)?
        ))
    }

    /// Grades the submission that was read from `origin`. An error from reading it becomes a
    /// verdict too.
    pub fn examine(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        submission: Result<Submission, SubmissionError>,
    ) -> Verdict {
        if submission.is_ok()
            && let Err(error) = self.overlay_control(exercise)
        {
            return stopped(&exercise.spec, origin, &self.options, error);
        }
        self.judge(exercise, origin, submission, Audience::Student)
    }

    /// Grades the reference itself. This skips the overlay's control, so that the verdict shows how
    /// the reference fails an overlay's test.
    pub(super) fn examine_reference(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        reference: Result<Submission, SubmissionError>,
    ) -> Verdict {
        let verdict = self.judge(exercise, origin, reference, Audience::Instructor);
        if verdict.is_full()
            && let Some(fingerprint) = self.fingerprint_of_control(exercise)
            && let Ok(prepared) = &self.prepared[&exercise.name]
        {
            overlay_control::record_pass(prepared, &fingerprint);
        }
        verdict
    }

    fn judge(
        &mut self,
        exercise: &Exercise,
        origin: &Path,
        submission: Result<Submission, SubmissionError>,
        audience: Audience,
    ) -> Verdict {
        self.prepare(exercise);
        let stop = |why| stopped(&exercise.spec, origin, &self.options, why);
        // Report an error of the course before any error of the submission.
        let prepared = match &self.prepared[&exercise.name] {
            Ok(prepared) => prepared,
            Err(error) => return stop(error.clone()),
        };
        let submission = match submission {
            Ok(submission) => submission,
            Err(SubmissionError::Unusable(why)) => {
                return stop(Stopped::unusable(&why.to_string()));
            }
            Err(error) => return stop(Stopped::grader_error(&error.to_string())),
        };
        let files = &submission.files;
        let mut verdict = grade_within(prepared, &submission, &self.options, self.limit, audience);
        if verdict.outcome == Outcome::ContractBroken
            && let Some(found) = advice::other_exercise(self.course, &exercise.name, files)
        {
            let exercise = exercise.name.clone();
            let why = Unusable::OtherExercise { exercise, found };
            verdict = stop(Stopped::unusable(&why.to_string()));
        }
        let findings = match advice::starter_advice(&verdict, files) {
            Some(where_to_start) => vec![where_to_start],
            None => failure_findings::findings(&verdict, files),
        };
        verdict.findings.extend(findings);
        let stories = advice::stories_of_broken_rules(&verdict, &exercise.version_folder());
        verdict.findings.extend(stories);
        syllabus_notes::note_not_shown(&mut verdict, self.course, exercise);
        verdict.folder = Some(submission.folder.display().to_string());
        verdict
    }

    fn prepare(&mut self, exercise: &Exercise) -> Option<&Prepared> {
        let prepared = self
            .prepared
            .entry(exercise.name.clone())
            .or_insert_with(|| {
                self.options.report_step(&exercise.name, "preparing");
                Prepared::of(self.course, exercise)
                    .map_err(|error| cannot_prepare(exercise, &error))
            });
        prepared.as_ref().ok()
    }
}

/// Adds advice to an error from preparing `exercise`. The usual advice is to run `doctor`, but that
/// does not look at overlays.
fn cannot_prepare(exercise: &Exercise, error: &PreparedError) -> Stopped {
    match error {
        PreparedError::Compile(error) => Stopped::compile_error(error),
        PreparedError::Workplace(_) => Stopped::grader_error(&error.to_string()),
        _ if exercise.overlay_origin().is_some() => {
            Stopped::broken_exercise(exercise, &error.to_string())
        }
        _ => Stopped::grader_error(&error.to_string()),
    }
}
