//! Grades one upload at a time, and reuses the gradebook's cached results.

mod pushes;

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use course::Exercise;
use gradebook::{Gradebook, GradebookError, GradedAs, HandedIn};
use mutation::diagnosis::Diagnoser;
use platforms::download::HandIn;
use source::Files;
use source_checks::policy;
use student_tests::TestsGrader;
use verdict::grade::{self, Examiner, digest_of, note_other_version};
use verdict::run::ShortenedBecause;
use verdict::score::{Outcome, Provenance, Verdict};
use verdict::submission::{Submission, SubmissionError};

pub(crate) use self::pushes::Pushes;
use crate::in_flight::InFlight;
use crate::opened::{Opened, replace_path};
use crate::order::Order;
use crate::sandbox::Sandbox;

const BUG: &str =
    "the grader failed on this submission because of a bug in the grader; please report it";

/// The state that all workers share.
pub(crate) struct Context<'a> {
    pub(crate) order: &'a Order<'a>,
    pub(crate) sandbox: &'a dyn Sandbox,
    /// The exercises that may be in a submission.
    pub(crate) exercises: &'a [Exercise],
    pub(crate) gradebook: &'a Mutex<Gradebook>,
    pub(crate) in_flight: InFlight,
    pub(crate) provenance: Provenance,
    /// The folder into which uploads are unpacked.
    pub(crate) scratch: &'a Path,
    /// Whether the submissions' times name their zone.
    pub(crate) has_zone: bool,
    /// Whether pushes that do not count are tested too, to see whether they would earn more.
    pub(crate) tests_uncounted: bool,
}

/// The result of grading one upload.
#[derive(Debug, Default)]
pub(crate) struct Examined {
    pub(crate) verdicts: Vec<HandedIn>,
    /// How many of these were compiled and run now.
    pub(crate) ran: usize,
    /// How many verdicts came from the cache.
    pub(crate) cached: usize,
    /// Problems that need the instructor's decision.
    pub(crate) questions: Vec<String>,
    /// What the pushes show besides their attempts.
    pub(crate) pushes: Pushes,
    /// Why this machine could not unpack the upload.
    pub(crate) fault: Option<String>,
    /// The exercises that have no stored result and may not run here.
    pub(crate) refused: Vec<String>,
}

/// Where a verdict comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// The gradebook had a cached result.
    Cached,
    /// The sources were graded in this run.
    Ran,
    /// There was nothing to compile.
    Stopped,
}

/// The result of grading one exercise of an upload.
struct Graded {
    verdict: Verdict,
    /// The verdict's key in the cache. It is empty if the exercise itself is broken.
    fingerprint: String,
    origin: Origin,
}

pub(crate) struct Worker<'a> {
    context: &'a Context<'a>,
    /// Each exercise has its own tools, because it may have its own seed.
    tools: BTreeMap<String, Tools<'a>>,
    /// The grader for students' own tests, or the error from creating it, by exercise.
    tests_graders: BTreeMap<String, Result<TestsGrader, String>>,
    /// The digest of the starter code, by exercise.
    starters: BTreeMap<String, Option<String>>,
    /// What [`Worker::setup`] has returned, by exercise.
    setups: BTreeMap<String, String>,
}

struct Tools<'a> {
    options: grade::Options,
    examiner: Examiner<'a>,
    diagnoser: Diagnoser<'a>,
}

impl<'a> Tools<'a> {
    fn new(order: &Order<'a>, exercise: &Exercise) -> Self {
        let mut options = order.options.clone();
        // There is already one worker for each job.
        options.jobs = 1;
        if let Some(seed) = order.course.seed_for(&exercise.name) {
            options.seed = seed.to_owned();
        }
        Self {
            examiner: Examiner::new(order.course, options.clone()).with_limit(order.limit),
            diagnoser: Diagnoser::new(order.course, options.clone()),
            options,
        }
    }
}

impl<'a> Worker<'a> {
    pub(crate) fn new(context: &'a Context<'a>) -> Self {
        Self {
            context,
            tools: BTreeMap::new(),
            tests_graders: BTreeMap::new(),
            starters: BTreeMap::new(),
            setups: BTreeMap::new(),
        }
    }

    fn tools(&mut self, exercise: &Exercise) -> &mut Tools<'a> {
        self.tools
            .entry(exercise.name.clone())
            .or_insert_with(|| Tools::new(self.context.order, exercise))
    }

    /// Grades every exercise in an upload. Only the gradebook's errors are returned; any other
    /// problem becomes a verdict or a question.
    pub(crate) fn examine(&mut self, upload: &HandIn) -> Result<Examined, GradebookError> {
        if let Some(history) = &upload.history {
            return self.examine_pushes(upload, history);
        }
        let mut examined = Examined::default();
        let context = self.context;
        let mut opened = Opened::new(
            &context.order.as_class(),
            context.exercises,
            upload,
            context.scratch,
        );
        examined.questions = std::mem::take(&mut opened.questions);
        examined.fault = opened.fault.take();
        examined.verdicts.reserve_exact(opened.submissions.len());
        for (exercise, submission) in std::mem::take(&mut opened.submissions) {
            let attempt =
                self.examine_exercise(upload, exercise, &opened, submission, &mut examined)?;
            examined.verdicts.extend(attempt);
        }
        Ok(examined)
    }

    /// Grades one exercise, and counts that in `examined`. Returns `None` if the sandbox does not
    /// permit it.
    fn examine_exercise(
        &mut self,
        upload: &HandIn,
        exercise: &Exercise,
        opened: &Opened<'_>,
        submission: Result<Submission, SubmissionError>,
        examined: &mut Examined,
    ) -> Result<Option<HandedIn>, GradebookError> {
        let path = &opened.path;
        let content = opened.digest(exercise, &submission, &upload.label);
        let graded = match submission {
            Ok(sources) => {
                let Some(mut graded) =
                    self.look_up_or_grade(exercise, opened, &upload.label, &sources)?
                else {
                    examined.refused.push(exercise.name.clone());
                    return Ok(None);
                };
                graded.verdict.folder = Some(sources.folder.display().to_string());
                graded.verdict.set_ignored(sources.ignored.clone());
                graded
            }
            Err(error) => {
                let mut fingerprint = gradebook::content::split(&content).0.to_owned();
                if exercise.is_of_syllabus() {
                    fingerprint += " in the syllabus version";
                }
                Graded {
                    verdict: self.run_examiner(exercise, path, Err(error)),
                    fingerprint,
                    origin: Origin::Stopped,
                }
            }
        };
        let Graded {
            mut verdict,
            fingerprint,
            origin,
        } = graded;
        examined.ran += usize::from(origin == Origin::Ran);
        examined.cached += usize::from(origin == Origin::Cached);

        relabel(&mut verdict, path, &upload.label);
        if !verdict.outcome.is_our_fault() {
            if origin == Origin::Stopped {
                let graded_as = GradedAs {
                    version: exercise.version(),
                    is_for_other_version: false,
                };
                self.gradebook()
                    .keep_result(&fingerprint, &verdict, graded_as)?;
            }
            verdict = without_details(verdict);
        }
        let attempt = self.attempt(upload, exercise, content, fingerprint, verdict);
        Ok(Some(attempt))
    }

    /// Combines a result with what the platform says about the `upload`.
    fn attempt(
        &mut self,
        upload: &HandIn,
        exercise: &Exercise,
        content: String,
        fingerprint: String,
        verdict: Verdict,
    ) -> HandedIn {
        HandedIn {
            exercise: exercise.name.clone(),
            content,
            fingerprint,
            tests: self.identify_tests(exercise),
            handed_in_at: upload.handed_in_at,
            upload_number: upload.upload_number(),
            has_zone: self.context.has_zone,
            late: upload.late,
            group: group(upload),
            push: None,
            verdict,
        }
    }

    /// Returns a text that changes whenever the exercise may give the same code another result. Its
    /// first line identifies the tests and their random inputs, and its second the contract, the
    /// policy and the limits.
    fn identify_tests(&mut self, exercise: &Exercise) -> Option<String> {
        let tests = self.tools(exercise).examiner.tests_fingerprint(exercise)?;
        let contract = std::fs::read_to_string(exercise.contract_path()).ok()?;
        let spec = &exercise.spec;
        let names = spec.tests().into_iter();
        let timeouts: Vec<_> = names.map(|test| (test, spec.timeout_ms(test))).collect();
        let rules = (policy::Rules::new(spec, []), spec.limits, timeouts);
        let rules = serde_json::to_string(&rules).expect("rules are JSON");
        let terms = digest_of(&Files::from([
            ("contract".to_owned(), contract),
            ("rules".to_owned(), rules),
        ]));
        Some(match self.context.order.course.seed_for(&exercise.name) {
            Some(seed) => format!("{tests} {seed}\n{terms}"),
            None => format!("{tests}\n{terms}"),
        })
    }

    /// Looks up or computes the verdict for these sources. Returns `None` if it is not cached and
    /// the sandbox does not permit running the code.
    fn look_up_or_grade(
        &mut self,
        exercise: &Exercise,
        opened: &Opened<'_>,
        label: &str,
        sources: &Submission,
    ) -> Result<Option<Graded>, GradebookError> {
        let path = &opened.path;
        let test_files = opened.test_files.get(&exercise.name);
        let stated = opened.stated_versions.get(&exercise.name).copied();
        let may_run = self.context.sandbox.permits(exercise);
        // A fingerprint needs the exercise's libraries, which can take minutes to build.
        if !may_run && !self.gradebook().has_results(&exercise.name)? {
            return Ok(None);
        }
        // Check the overlay even for a cached result, which may come from a broken test.
        let examiner = &mut self.tools(exercise).examiner;
        let is_faulty = may_run && examiner.has_faulty_overlay(exercise);
        let fingerprint = examiner.fingerprint(exercise, &sources.files);
        let (Some(mut fingerprint), false) = (fingerprint, is_faulty) else {
            // The exercise itself is broken. The verdict reports that, and is not cached.
            let submission = if may_run {
                Ok(sources.clone())
            } else {
                Err(SubmissionError::Unreadable {
                    path: path.to_owned(),
                    fault: "the exercise's files cannot be read".to_owned(),
                })
            };
            let verdict = self.run_examiner(exercise, path, submission);
            return Ok(Some(Graded {
                verdict,
                fingerprint: String::new(),
                origin: Origin::Stopped,
            }));
        };
        if let Some(files) = test_files {
            let mutants = self.tests_grader(exercise).map(TestsGrader::fingerprint);
            fingerprint += &format!(
                " tests {} {}",
                digest_of(files),
                mutants.unwrap_or_default()
            );
        }
        if let Some(stated) = stated.filter(|stated| *stated != exercise.version()) {
            fingerprint += &format!(" written for the {stated} version");
        }

        // Wait for any worker that is grading identical sources, and then try the cache.
        let lock = self.context.in_flight.lock_for(&fingerprint);
        let _turn = lock.lock().unwrap_or_else(PoisonError::into_inner);
        let key_with_limit = self.key_with_limit(&fingerprint);
        for fingerprint in [&fingerprint, &key_with_limit] {
            if let Some(verdict) = self.gradebook().result(fingerprint)? {
                return Ok(Some(Graded {
                    verdict,
                    fingerprint: fingerprint.clone(),
                    origin: Origin::Cached,
                }));
            }
        }
        if !may_run {
            return Ok(None);
        }

        // Grade the sources, and cache the verdict.
        self.context.sandbox.before_running();
        let mut verdict = self.run_examiner(exercise, path, Ok(sources.clone()));
        if let Some(files) = test_files
            && verdict.outcome == Outcome::Graded
        {
            let grader = self.tests_grader(exercise);
            let score = catch_unwind(AssertUnwindSafe(|| grader?.score(files)));
            let score = score.unwrap_or_else(|_| Err(BUG.to_owned()));
            verdict = grade::with_student_tests(&exercise.spec, verdict, score);
        }
        let course = self.context.order.course;
        let graded_as = GradedAs {
            version: exercise.version(),
            is_for_other_version: note_other_version(
                &mut verdict,
                course,
                exercise,
                &sources.files,
                stated,
            ),
        };
        relabel(&mut verdict, path, label);
        let mistakes = self.tools(exercise).diagnoser.diagnose(&verdict);
        verdict.add_known_mistakes(mistakes);
        let fingerprint = if is_cut_short(&verdict) {
            key_with_limit
        } else {
            fingerprint
        };
        if !verdict.outcome.is_our_fault() {
            self.gradebook()
                .keep_result(&fingerprint, &verdict, graded_as)?;
        }
        Ok(Some(Graded {
            verdict,
            fingerprint,
            origin: Origin::Ran,
        }))
    }

    fn tests_grader(&mut self, exercise: &Exercise) -> Result<&TestsGrader, String> {
        let order = self.context.order;
        let options = student_tests::Options::once(self.tools(exercise).options.clone());
        let grader = self
            .tests_graders
            .entry(exercise.name.clone())
            .or_insert_with(|| TestsGrader::new(order.course, &exercise.name, &options));
        grader.as_ref().map_err(String::clone)
    }

    /// Returns the cache key for a result that the time limit cut short, and that is valid only for
    /// that limit.
    fn key_with_limit(&self, fingerprint: &str) -> String {
        let limit = self.context.order.limit.unwrap_or_default();
        format!("{fingerprint} within {} s", limit.as_secs())
    }

    /// Runs the examiner. If a bug makes it panic, only this verdict is lost.
    fn run_examiner(
        &mut self,
        exercise: &Exercise,
        path: &Path,
        submission: Result<Submission, SubmissionError>,
    ) -> Verdict {
        let examiner = AssertUnwindSafe(&mut self.tools(exercise).examiner);
        let graded = catch_unwind(move || {
            let examiner = examiner;
            examiner.0.examine(exercise, path, submission)
        });
        let mut verdict = graded.unwrap_or_else(|_| {
            let error = SubmissionError::Unreadable {
                path: path.to_owned(),
                fault: BUG.to_owned(),
            };
            self.tools(exercise)
                .examiner
                .examine(exercise, path, Err(error))
        });
        let Context {
            provenance, order, ..
        } = self.context;
        verdict.provenance = Some(provenance.for_exercise(order.course, &exercise.name));
        verdict
    }

    fn gradebook(&self) -> MutexGuard<'a, Gradebook> {
        // Writes are transactional, so the gradebook is consistent even if another worker panicked.
        self.context
            .gradebook
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

/// Frees the memory of a verdict's details, which the gradebook has.
fn without_details(verdict: Verdict) -> Verdict {
    Verdict {
        criteria: Vec::new(),
        broken_rules: Vec::new(),
        findings: Vec::new(),
        ..verdict
    }
}

/// Returns the name of a group submission's group. A group without a name uses the submission's
/// label.
fn group(upload: &HandIn) -> Option<String> {
    match &upload.group {
        None if upload.members.len() > 1 => Some(upload.label.clone()),
        group => group.clone(),
    }
}

/// Returns whether the submission's overall time limit stopped any test.
fn is_cut_short(verdict: &Verdict) -> bool {
    let mut tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    tests.any(|test| test.shortened == Some(ShortenedBecause::TimeIsUp))
}

/// Replaces the temporary paths in a verdict with the submission's name in the download.
fn relabel(verdict: &mut Verdict, path: &Path, label: &str) {
    let relabelled = |text: &str| replace_path(text, path, label);
    verdict.submission = label.to_owned();
    for finding in &mut verdict.findings {
        finding.message = relabelled(&finding.message);
        finding.remedy = finding.remedy.as_deref().map(relabelled);
        finding.command = finding.command.as_deref().map(relabelled);
    }
    verdict.folder = verdict.folder.as_deref().map(relabelled);
}
