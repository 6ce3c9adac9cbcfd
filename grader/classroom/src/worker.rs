//! One worker: takes hand-ins and gives verdicts, from the gradebook where the same was graded before.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use gradebook::{Gradebook, GradebookError, HandedIn};
use grader::authoring::diagnosis::Diagnoser;
use grader::course::Exercise;
use grader::grade::{self, Examiner, digest_of};
use grader::run::ShortenedBecause;
use grader::score::{Outcome, Provenance, Verdict};
use grader::source::Files;
use grader::submission::{Submission, SubmissionError};
use grader::verify::{self, TestsGrader};
use platforms::download::HandIn;

use crate::in_flight::InFlight;
use crate::opened::{Opened, told};
use crate::order::Order;
use crate::sandbox::Sandbox;

const BUG: &str =
    "the grader failed on this submission because of a bug in the grader; please report it";

/// What all workers share.
pub(crate) struct Bench<'a> {
    pub(crate) order: &'a Order<'a>,
    pub(crate) sandbox: &'a dyn Sandbox,
    /// The exercises that may be in a hand-in.
    pub(crate) exercises: &'a [Exercise],
    pub(crate) gradebook: &'a Mutex<Gradebook>,
    pub(crate) in_flight: InFlight,
    pub(crate) provenance: Provenance,
    /// Where hand-ins are put together that do not lie on the disk as one.
    pub(crate) scratch: &'a Path,
}

/// What came of one hand-in.
#[derive(Debug, Default)]
pub(crate) struct Examined {
    pub(crate) verdicts: Vec<HandedIn>,
    /// How many of these were compiled and run now.
    pub(crate) ran: usize,
    /// How many were in the gradebook.
    pub(crate) known: usize,
    /// What only the instructor can answer, one line or more each.
    pub(crate) questions: Vec<String>,
    /// The exercises that have no stored result and may not run here.
    pub(crate) refused: Vec<String>,
}

/// Where a verdict comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Way {
    /// The gradebook had it.
    Known,
    /// The sources were compiled and run, as far as they came.
    Ran,
    /// There was nothing to compile.
    Stopped,
}

pub(crate) struct Worker<'a> {
    bench: &'a Bench<'a>,
    examiner: Examiner<'a>,
    diagnoser: Diagnoser<'a>,
    /// By exercise, for those whose spec has the students' own tests graded; or why there is none.
    tests_graders: BTreeMap<String, Result<TestsGrader, String>>,
}

impl<'a> Worker<'a> {
    pub(crate) fn new(bench: &'a Bench<'a>) -> Self {
        let mut options = bench.order.options.clone();
        // The workers are as many as there are jobs.
        options.jobs = 1;
        let diagnoser = Diagnoser::new(bench.order.course, options.clone());
        let examiner = Examiner::new(bench.order.course, options).with_limit(bench.order.limit);
        Self {
            bench,
            examiner,
            diagnoser,
            tests_graders: BTreeMap::new(),
        }
    }

    /// Grades every exercise in a hand-in. Only the gradebook can fail; whatever else goes wrong is a
    /// verdict or a question.
    pub(crate) fn examine(&mut self, hand_in: &HandIn) -> Result<Examined, GradebookError> {
        let mut examined = Examined::default();
        let bench = self.bench;
        let mut opened = Opened::new(
            &bench.order.as_class(),
            bench.exercises,
            hand_in,
            bench.scratch,
        );
        examined.questions = std::mem::take(&mut opened.questions);
        examined.verdicts.reserve_exact(opened.submissions.len());
        for (exercise, submission) in std::mem::take(&mut opened.submissions) {
            let test_files = opened.test_files.get(&exercise.name);
            let Some((one, way)) =
                self.one(hand_in, exercise, &opened.path, submission, test_files)?
            else {
                examined.refused.push(exercise.name.clone());
                continue;
            };
            examined.ran += usize::from(way == Way::Ran);
            examined.known += usize::from(way == Way::Known);
            examined.verdicts.push(one);
        }
        Ok(examined)
    }

    /// The verdict on one exercise, and where it comes from. None if the sandbox does not permit it.
    fn one(
        &mut self,
        hand_in: &HandIn,
        exercise: &Exercise,
        path: &Path,
        submission: Result<Submission, SubmissionError>,
        test_files: Option<&Files>,
    ) -> Result<Option<(HandedIn, Way)>, GradebookError> {
        let (content, fingerprint, mut verdict, way) = match submission {
            Ok(read) => {
                let Some((fingerprint, mut verdict, way)) =
                    self.known_or_graded(exercise, path, &hand_in.label, &read, test_files)?
                else {
                    return Ok(None);
                };
                verdict.folder = Some(read.folder.display().to_string());
                verdict.set_ignored(read.ignored.clone());
                (
                    digest_of(test_files.unwrap_or(&read.files)),
                    fingerprint,
                    verdict,
                    way,
                )
            }
            // What cannot be read is known by what is wrong with it.
            Err(fault) => {
                let why = told(&fault.to_string(), path, &hand_in.label);
                let content = digest_of(&Files::from([(exercise.name.clone(), why)]));
                let verdict = self.graded(exercise, path, Err(fault));
                (content.clone(), content, verdict, Way::Stopped)
            }
        };
        relabel(&mut verdict, path, &hand_in.label);
        if !verdict.outcome.is_our_fault() {
            if way == Way::Stopped {
                self.gradebook().keep_result(&fingerprint, &verdict)?;
            }
            // The gradebook has the whole verdict now, and never replaces it.
            (verdict.criteria, verdict.broken_rules, verdict.findings) = Default::default();
        }
        let one = HandedIn {
            exercise: exercise.name.clone(),
            content,
            fingerprint,
            tests: self.examiner.tests_fingerprint(exercise),
            handed_in_at: hand_in.handed_in_at,
            late: hand_in.late,
            extended_until: hand_in.extended_until,
            group: group(hand_in),
            verdict,
        };
        Ok(Some((one, way)))
    }

    /// What the gradebook knows of these sources, or what the tests say now; with the fingerprint that it
    /// is kept under, and where it comes from. None if they would have to run, and may not.
    fn known_or_graded(
        &mut self,
        exercise: &Exercise,
        path: &Path,
        label: &str,
        read: &Submission,
        test_files: Option<&Files>,
    ) -> Result<Option<(String, Verdict, Way)>, GradebookError> {
        let may_run = self.bench.sandbox.permits(exercise);
        // A fingerprint needs the exercise's libraries, which can take minutes to build.
        if !may_run && !self.gradebook().has_results(&exercise.name)? {
            return Ok(None);
        }
        // Also before a stored result is taken: an earlier release may have got it from a faulty test.
        let is_faulty = may_run && self.examiner.has_faulty_overlay(exercise);
        let fingerprint = self.examiner.fingerprint(exercise, &read.files);
        let Some(mut fingerprint) = fingerprint.filter(|_| !is_faulty) else {
            // The exercise itself is at fault: the verdict says so, and is not kept.
            let submission = match may_run {
                true => Ok(read.clone()),
                false => Err(SubmissionError::Unreadable {
                    path: path.to_owned(),
                    fault: "the exercise's files cannot be read".to_owned(),
                }),
            };
            let verdict = self.graded(exercise, path, submission);
            return Ok(Some((String::new(), verdict, Way::Stopped)));
        };
        if let Some(files) = test_files {
            let mutants = self.tests_grader(exercise).map(TestsGrader::fingerprint);
            fingerprint += &format!(
                " tests {} {}",
                digest_of(files),
                mutants.unwrap_or_default()
            );
        }
        let _turn = self.bench.in_flight.take(&fingerprint);
        let within_limit = self.within_limit(&fingerprint);
        for fingerprint in [&fingerprint, &within_limit] {
            if let Some(known) = self.gradebook().result(fingerprint)? {
                return Ok(Some((fingerprint.clone(), known, Way::Known)));
            }
        }
        if !may_run {
            return Ok(None);
        }
        self.bench.sandbox.before_running();
        let mut verdict = self.graded(exercise, path, Ok(read.clone()));
        if let Some(files) = test_files.filter(|_| verdict.outcome == Outcome::Graded) {
            let grader = self.tests_grader(exercise);
            let score = catch_unwind(AssertUnwindSafe(|| grader?.score(files)));
            let score = score.unwrap_or_else(|_| Err(BUG.to_owned()));
            verdict = grade::with_student_tests(&exercise.spec, verdict, score);
        }
        relabel(&mut verdict, path, label);
        let mistakes = self.diagnoser.diagnose(&verdict);
        verdict.add_known_mistakes(mistakes);
        let fingerprint = if is_cut_short(&verdict) {
            within_limit
        } else {
            fingerprint
        };
        if !verdict.outcome.is_our_fault() {
            self.gradebook().keep_result(&fingerprint, &verdict)?;
        }
        Ok(Some((fingerprint, verdict, Way::Ran)))
    }

    fn tests_grader(&mut self, exercise: &Exercise) -> Result<&TestsGrader, String> {
        let order = self.bench.order;
        let grader = self
            .tests_graders
            .entry(exercise.name.clone())
            .or_insert_with(|| {
                let alone = grade::Options {
                    jobs: 1,
                    ..order.options.clone()
                };
                TestsGrader::new(order.course, &exercise.name, &verify::Options::once(alone))
            });
        grader.as_ref().map_err(String::clone)
    }

    /// What a result is kept under that could be another one with more time.
    fn within_limit(&self, fingerprint: &str) -> String {
        let limit = self.bench.order.limit.unwrap_or_default();
        format!("{fingerprint} within {} s", limit.as_secs())
    }

    /// A panic is a bug of ours, and costs this verdict only.
    fn graded(
        &mut self,
        exercise: &Exercise,
        path: &Path,
        submission: Result<Submission, SubmissionError>,
    ) -> Verdict {
        let examiner = AssertUnwindSafe(&mut self.examiner);
        let graded = catch_unwind(move || {
            let examiner = examiner;
            examiner.0.examine(exercise, path, submission)
        });
        let mut verdict = graded.unwrap_or_else(|_| {
            let fault = SubmissionError::Unreadable {
                path: path.to_owned(),
                fault: BUG.to_owned(),
            };
            self.examiner.examine(exercise, path, Err(fault))
        });
        let mut provenance = self.bench.provenance.clone();
        if let (Some(folder), None) = (exercise.overlay_origin(), self.bench.order.course.overlay())
        {
            provenance.course += &format!(", the tests and specs in {}", folder.display());
        }
        verdict.provenance = Some(provenance);
        verdict
    }

    fn gradebook(&self) -> MutexGuard<'a, Gradebook> {
        // Each step in the gradebook is whole, whoever panicked beside it.
        self.bench
            .gradebook
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

/// The group that handed in together; one that the list does not name has the name of its hand-in.
fn group(hand_in: &HandIn) -> Option<String> {
    let unnamed = || (hand_in.members.len() > 1).then(|| hand_in.label.clone());
    hand_in.group.clone().or_else(unnamed)
}

/// Whether tests ended because the time for all of them was over.
fn is_cut_short(verdict: &Verdict) -> bool {
    let mut tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    tests.any(|test| test.shortened == Some(ShortenedBecause::TimeIsUp))
}

/// Names places as the instructor sees them in the download, not where they were unpacked.
fn relabel(verdict: &mut Verdict, path: &Path, label: &str) {
    let relabelled = |text: &str| told(text, path, label);
    verdict.submission = label.to_owned();
    for finding in &mut verdict.findings {
        finding.message = relabelled(&finding.message);
        finding.remedy = finding.remedy.as_deref().map(relabelled);
    }
    verdict.folder = verdict.folder.as_deref().map(relabelled);
}
