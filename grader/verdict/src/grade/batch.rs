//! Several exercises in one run: one broken exercise or submission never costs the others.

use std::path::{Path, PathBuf};

use super::examiner::Examiner;
use super::options::Options;
use super::provenance;
use super::stopped::Stopped;
use super::verdict::{stopped, without_a_spec};
use crate::course::{Course, CourseFault};
use crate::score::Verdict;
use crate::submission::{HandIn, Submission, SubmissionFault};
use rules::deep_stack::{DeepStackFault, on_a_deep_stack};
use sandbox::tools::command;

/// What was asked for cannot be graded at all: nothing was graded.
#[derive(Debug, thiserror::Error)]
pub enum BatchFault {
    /// An exercise was named that there is not.
    #[error(transparent)]
    Course(#[from] CourseFault),
    /// The path leads nowhere, or to several crates.
    #[error(transparent)]
    Submission(SubmissionFault),
    /// The path holds no exercise of the course, and none was named.
    #[error(
        "{} holds no folder named like an exercise; name the exercise: {command} \
         grade <exercise> --submission {}",
        .0.display(), .0.display(), command = command()
    )]
    WhichExercise(PathBuf),
    /// What was handed in could not be read to its end.
    #[error(transparent)]
    Reading(#[from] DeepStackFault),
}

impl BatchFault {
    /// Whether the command was mistyped, rather than the course broken.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        match self {
            Self::Course(fault) => {
                matches!(
                    fault,
                    CourseFault::UnknownExercise { .. }
                        | CourseFault::NotWritten { .. }
                        | CourseFault::NoCourse { .. }
                )
            }
            Self::Submission(_) | Self::WhichExercise(_) => true,
            Self::Reading(_) => false,
        }
    }
}

/// The verdicts on the submission at `path` (the references, if there is none) for the exercises
/// in `names` (all that the submission holds, if there are none).
///
/// # Errors
///
/// [`BatchFault`], before anything is graded. Whatever goes wrong later is a verdict.
pub fn grade_all(
    course: &Course,
    names: &[String],
    path: Option<&Path>,
    options: &Options,
) -> Result<Vec<Verdict>, BatchFault> {
    on_a_deep_stack(|| read_and_grade(course, names, path, options))?
}

fn read_and_grade(
    course: &Course,
    names: &[String],
    path: Option<&Path>,
    options: &Options,
) -> Result<Vec<Verdict>, BatchFault> {
    let hand_in = path.map(|path| (path, HandIn::open(path)));
    let packages = packages(course, names, hand_in.as_ref())?;
    let mut tasks = Vec::new();
    for name in packages {
        let folder = course.folder_of(&name);
        let submission = match &hand_in {
            Some((_, Ok(hand_in))) => hand_in.submission(&name, course.entries()),
            Some((_, Err(fault))) => Err(fault.clone()),
            None => reference(course, &folder, &name),
        };
        if let Err(fault @ (SubmissionFault::NoSuchPath(_) | SubmissionFault::Ambiguous { .. })) =
            submission
        {
            return Err(BatchFault::Submission(fault));
        }
        let origin = path.map_or(folder, Path::to_owned);
        tasks.push((name, origin, submission));
    }
    let provenance = provenance::now(course);
    let verdicts = tasks.into_iter().map(|(name, origin, submission)| {
        let mut verdict = match course.exercise(&name) {
            // Whatever is handed in costs no more than its own verdict.
            Ok(exercise) => on_a_deep_stack(|| {
                let mut examiner = Examiner::new(course, options.clone());
                match path {
                    Some(_) => examiner.examine(&exercise, &origin, submission),
                    None => examiner.examine_reference(&exercise, &origin, submission),
                }
            })
            .unwrap_or_else(|fault| {
                let why = Stopped::fault(&fault.to_string());
                stopped(&exercise.spec, &origin, options, why)
            }),
            // The rest of the run goes on, and the fault is in the report.
            Err(fault) => without_a_spec(&name, &origin, &fault.to_string(), options),
        };
        verdict.provenance = Some(provenance.clone());
        verdict
    });
    Ok(verdicts.collect())
}

/// The packages to grade: those of `names`, or all that there are.
fn packages(
    course: &Course,
    names: &[String],
    hand_in: Option<&(&Path, Result<HandIn, SubmissionFault>)>,
) -> Result<Vec<String>, BatchFault> {
    let written: Vec<String> = course.written().into_iter().map(str::to_owned).collect();
    match (names, hand_in) {
        ([], None) => Ok(written),
        // Nobody can say which exercise a broken archive was meant for.
        ([], Some((_, Err(fault)))) => Err(BatchFault::Submission(fault.clone())),
        ([], Some((path, Ok(hand_in)))) => {
            let found = hand_in.exercises(course.entries());
            let mut packages = written;
            packages.retain(|name| found.contains(name));
            if packages.is_empty() {
                return Err(BatchFault::WhichExercise((*path).to_owned()));
            }
            Ok(packages)
        }
        (names, _) => names
            .iter()
            .map(|name| Ok(course.package_of(name)?.to_owned()))
            .collect(),
    }
}

fn reference(course: &Course, folder: &Path, name: &str) -> Result<Submission, SubmissionFault> {
    let mut submission = Submission::read(folder, name, course.entries())?;
    // The folder of a reference holds tests, mutants and a handout by design.
    submission.ignored.clear();
    Ok(submission)
}
