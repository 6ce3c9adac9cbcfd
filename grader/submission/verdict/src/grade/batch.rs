//! Grades several exercises in one run. A broken exercise or submission does not affect the others.

use std::path::{Path, PathBuf};

use course::{Course, CourseError, WhoseFault};
use sandbox::tools::command;
use source::deep_stack::{DeepStackError, on_a_deep_stack};

use super::examiner::Examiner;
use super::options::Options;
use super::provenance;
use super::stopped::Stopped;
use super::syllabus_notes::note_other_version;
use super::verdict::{for_other_version, stopped, verdict_without_spec};
use crate::score::{Outcome, Verdict};
use crate::submission::{HandIn, Submission, SubmissionError};

/// An error that prevented the whole run, so that nothing was graded.
#[derive(Debug, thiserror::Error)]
pub enum BatchError {
    /// The course cannot be read, or has no exercise of the given name.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The path does not exist, cannot be read, or contains several crates that could be meant.
    #[error(transparent)]
    Submission(SubmissionError),
    /// No exercise was named, and no folder under the path is named after one.
    #[error(
        "{} contains no folder that is named after an exercise; name the exercise: {command} \
         grade <exercise> --submission {}",
        .0.display(), .0.display(), command = command()
    )]
    WhichExercise(PathBuf),
    /// The thread that reads the submission failed.
    #[error(transparent)]
    Reading(#[from] DeepStackError),
}

impl WhoseFault for BatchError {
    fn is_usage(&self) -> bool {
        match self {
            Self::Course(error) => matches!(
                error,
                CourseError::UnknownExercise { .. }
                    | CourseError::NotWritten { .. }
                    | CourseError::NoCourse { .. }
            ),
            Self::Submission(_) | Self::WhichExercise(_) => true,
            Self::Reading(_) => false,
        }
    }
}

/// Grades the submission at `path` for each exercise in `names`.
///
/// Without a `path`, this grades the reference solutions. If `names` is empty, it grades every
/// exercise that it finds.
///
/// Returns a [`BatchError`] only before anything is graded. Later problems are reported in the
/// verdicts.
pub fn grade_all(
    course: &Course,
    names: &[String],
    path: Option<&Path>,
    options: &Options,
) -> Result<Vec<Verdict>, BatchError> {
    on_a_deep_stack(|| read_and_grade(course, names, path, options))?
}

fn read_and_grade(
    course: &Course,
    names: &[String],
    path: Option<&Path>,
    options: &Options,
) -> Result<Vec<Verdict>, BatchError> {
    let submitted = path.map(|path| (path, HandIn::open(path)));
    let packages = packages_to_grade(course, names, submitted.as_ref())?;
    let mut tasks = Vec::new();
    for name in packages {
        let folder = course.folder_of(&name);
        let submission = match &submitted {
            Some((_, Ok(submitted))) => submitted.submission(&name, course.entries()),
            Some((_, Err(error))) => Err(error.clone()),
            None => read_reference(course, &folder, &name),
        };
        if let Err(error @ (SubmissionError::NoSuchPath(_) | SubmissionError::Ambiguous { .. })) =
            submission
        {
            return Err(BatchError::Submission(error));
        }
        let origin = path.map_or(folder, Path::to_owned);
        tasks.push((name, origin, submission));
    }
    let provenance = provenance::now(course);
    let verdicts = tasks.into_iter().map(|(name, origin, submission)| {
        let mut verdict = match course.exercise(&name) {
            // Each exercise gets its own thread, so that a panic affects only this verdict.
            Ok(exercise) => on_a_deep_stack(|| {
                let mut examiner = Examiner::new(course, options.clone());
                let Some((_, hand_in)) = &submitted else {
                    return examiner.examine_reference(&exercise, &origin, submission);
                };
                let mut verdict = examiner.examine(&exercise, &origin, submission.clone());
                // A learner's workspace has chosen the version, and they may still be moving to it.
                if !course.is_for_own_code()
                    && let (Ok(hand_in), Ok(sources)) = (hand_in, &submission)
                {
                    let stated = hand_in.stated_version(sources);
                    let files = &sources.files;
                    if note_other_version(&mut verdict, course, &exercise, files, stated)
                        && !verdict.is_full()
                        && !verdict.outcome.is_our_fault()
                        && verdict.outcome != Outcome::Forged
                    {
                        return for_other_version(&exercise.spec, verdict);
                    }
                }
                verdict
            })
            .unwrap_or_else(|error| {
                let why = Stopped::grader_error(&error.to_string());
                stopped(&exercise.spec, &origin, options, why)
            }),
            // Report the broken exercise in its verdict, and continue with the others.
            Err(error) => verdict_without_spec(&name, &origin, &error.to_string(), options),
        };
        verdict.provenance = Some(provenance.for_exercise(course, &name));
        verdict
    });
    Ok(verdicts.collect())
}

/// Returns the packages to grade: those in `names`, or all that can be found if `names` is empty.
fn packages_to_grade(
    course: &Course,
    names: &[String],
    submitted: Option<&(&Path, Result<HandIn, SubmissionError>)>,
) -> Result<Vec<String>, BatchError> {
    let written: Vec<String> = course.written().into_iter().map(str::to_owned).collect();
    match (names, submitted) {
        ([], None) => Ok(written),
        // We cannot tell which exercise an unreadable archive was meant for.
        ([], Some((_, Err(error)))) => Err(BatchError::Submission(error.clone())),
        ([], Some((path, Ok(submitted)))) => {
            let found = submitted.exercises(course.entries());
            let mut packages = written;
            packages.retain(|name| found.contains(name));
            if packages.is_empty() {
                return Err(BatchError::WhichExercise((*path).to_owned()));
            }
            Ok(packages)
        }
        (names, _) => names
            .iter()
            .map(|name| Ok(course.package_of(name)?.to_owned()))
            .collect(),
    }
}

fn read_reference(
    course: &Course,
    folder: &Path,
    name: &str,
) -> Result<Submission, SubmissionError> {
    let mut submission = Submission::read(folder, name, course.entries())?;
    // A reference's folder is supposed to contain tests, mutants and a handout, so do not list
    // them.
    submission.ignored.clear();
    Ok(submission)
}
