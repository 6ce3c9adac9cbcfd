//! Decides who is to blame when a submission is refused or does not compile.
//!
//! The reference solution serves as the control. If it fails in the same step, then the course or
//! the machine is at fault, and the student is not. The control runs only when the failure might
//! not be the submission's own. Where possible, its result is cached until the tests, the reference
//! or the toolchain change.

use course::Exercise;
use sandbox::Profile;
use serde::{Deserialize, Serialize};
use source::Files;

use super::admission::sources;
use super::judge::{BuildError, Built, TestBinary, build_hidden};
use super::prepared::Prepared;
use super::stopped::Stopped;
use crate::cache::Cache;
use crate::compile::{Diagnostic, Side, digest::Digest};
use crate::score::{Outcome, Place};

/// Who may read a verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Audience {
    /// The verdict must not quote the hidden tests.
    Student,
    /// The reference itself is being graded, by a person who has the hidden tests.
    Instructor,
}

/// Returns an error that blames the course if the submission was not admitted and the reference is
/// not admitted either.
pub(super) fn check_admission(
    prepared: &Prepared,
    admitted: &Result<Files, Stopped>,
) -> Result<(), Stopped> {
    let Err(stopped) = admitted else {
        return Ok(());
    };
    if !matches!(stopped.outcome, Outcome::Refused | Outcome::ContractBroken) {
        return Ok(());
    }
    match admit_reference(prepared) {
        Ok(_) => Ok(()),
        Err(error) => Err(Stopped::broken_exercise(&prepared.kit.exercise, &error)),
    }
}

/// Returns an error that blames the course or the machine if the submission did not compile and the
/// reference does not compile either.
pub(super) fn check_build(
    prepared: &Prepared,
    built: &Built,
    profile: Profile,
    audience: Audience,
) -> Result<(), Stopped> {
    let exercise = &prepared.kit.exercise;
    let error = match built {
        Built::Ready(_) => None,
        // The machine may be overloaded or short of memory right now, so a cached result is no use.
        Built::Stopped(_) => build_reference(prepared, profile).err(),
        Built::Rejected(errors) if errors.iter().all(Diagnostic::is_of_the_submission) => None,
        Built::Rejected(errors) if errors.iter().any(|error| error.side == Side::Nowhere) => {
            build_reference(prepared, profile).err()
        }
        // These are already the reference's errors, so a control would only repeat them.
        Built::Rejected(errors)
            if audience == Audience::Instructor && errors[0].hidden_place.is_some() =>
        {
            let why = quote_errors(exercise, errors);
            return Err(Stopped::broken_exercise(exercise, &why));
        }
        Built::Rejected(_) => cached_control(prepared, profile),
    };
    match error {
        Some(error) => Err(error.stop(exercise, Stopped::broken_exercise)),
        None => Ok(()),
    }
}

/// Lists the compiler's messages about the hidden tests. They quote the tests, so they are not for
/// students.
fn quote_errors(exercise: &Exercise, errors: &[Diagnostic]) -> String {
    let mut text = "the hidden tests do not compile with the reference:".to_owned();
    for error in errors {
        if let Some(place) = &error.hidden_place {
            let file = exercise.place_of_hidden(&place.file);
            text += &format!("\n{file}:{}: {}", place.line, error.message);
            if let Some(code) = &error.code {
                text += &format!(" ({code})");
            }
        }
    }
    text
}

/// Returns the reference's sources as the compiler should see them, or the reason why they may not
/// be compiled.
pub(super) fn admit_reference(prepared: &Prepared) -> Result<Files, String> {
    let exercise = &prepared.kit.exercise;
    let tree = exercise.reference().map_err(|error| error.to_string())?;
    sources(&prepared.rules, &prepared.contract, &tree.texts()).map_err(|found| {
        let first = found.findings.first();
        let detail = first.map_or(String::new(), |finding| {
            let place = finding.place.as_ref();
            let place = place.map_or(String::new(), |place| format!("{place}: "));
            format!(": {place}{}", finding.message)
        });
        format!(
            "the reference of `{}` fails these checks too{detail}",
            exercise.name
        )
    })
}

/// The reason why the reference does not compile. A student may read it, so it never quotes the
/// hidden tests.
#[derive(Serialize, Deserialize)]
pub(super) enum ControlError {
    /// The error is in a hidden test. `place` is relative to the tests' folder, so that a cached
    /// error stays correct when an overlay moves.
    HiddenTest { code: String, place: Place },
    /// The error is in another part of the course.
    Course(String),
    /// The machine seems to be at fault. This may be temporary, so it is not cached.
    Machine(String),
    /// The compiler could not be run. This is not cached either.
    #[serde(skip)]
    Build(BuildError),
}

impl ControlError {
    /// Stops grading. `blame` describes a fault of the exercise.
    pub(super) fn stop(
        self,
        exercise: &Exercise,
        blame: fn(&Exercise, &str) -> Stopped,
    ) -> Stopped {
        let why = match self {
            Self::HiddenTest { code, place } => format!(
                "a hidden test does not compile with the reference either: {code} in {}:{}",
                exercise.place_of_hidden(&place.file),
                place.line
            ),
            Self::Course(message) | Self::Machine(message) => message,
            Self::Build(error) => return Stopped::build_error(&error),
        };
        blame(exercise, &why)
    }
}

fn cached_control(prepared: &Prepared, profile: Profile) -> Option<ControlError> {
    let name = &prepared.kit.exercise.name;
    let digest = digest(prepared);
    let cache = Cache::new(&prepared.kit.work_folder, "controls");
    if let Some(answer) = cache.get(name, &digest) {
        return answer;
    }
    let error = build_reference(prepared, profile).err();
    if let None | Some(ControlError::HiddenTest { .. } | ControlError::Course(_)) = error {
        // If the cache cannot be written, the next run repeats the control.
        let _ = cache.put(name, &digest, &error);
    }
    error
}

/// Hashes everything that the result of the control depends on.
fn digest(prepared: &Prepared) -> String {
    let context = &prepared.kit;
    let mut digest = Digest::default();
    digest.add(context.recipe.fingerprint());
    digest.add(&context.probes.code);
    let reference = admit_reference(prepared).unwrap_or_default();
    digest.add_files(&context.hidden.files);
    digest.add_files(&reference);
    digest.text()
}

/// Compiles the reference with the hidden tests, in the same way as a submission.
pub(super) fn build_reference(
    prepared: &Prepared,
    profile: Profile,
) -> Result<TestBinary, ControlError> {
    let context = &prepared.kit;
    let files = admit_reference(prepared).map_err(ControlError::Course)?;
    match build_hidden(context, &files, Some(&context.probes.code), profile) {
        Ok(Built::Ready(binary)) => Ok(binary),
        Ok(Built::Rejected(errors)) => Err(classify(prepared, &errors[0])),
        Ok(Built::Stopped(why)) => Err(ControlError::Machine(format!(
            "{why}, and did not compile the reference either"
        ))),
        Err(error) => Err(ControlError::Build(error)),
    }
}

/// Decides from its location what caused a compiler error in the reference's build.
fn classify(prepared: &Prepared, error: &Diagnostic) -> ControlError {
    let name = &prepared.kit.exercise.name;
    let code = error.code.as_deref().unwrap_or("an error");
    if let Some(place) = &error.hidden_place {
        return ControlError::HiddenTest {
            code: code.to_owned(),
            place: place.clone(),
        };
    }
    match &error.side {
        Side::Student { place, .. } => ControlError::Course(format!(
            "the reference does not compile: {code} in crates/{name}/{}:{}",
            place.file, place.line
        )),
        Side::Probe { line } => {
            let claim = prepared.kit.probes.explain(*line);
            let item = claim.map_or("an item", |claim| &claim.item);
            ControlError::Course(format!(
                "the reference does not match the contract: {code} for `{item}` of the contract \
                 of `{name}`"
            ))
        }
        Side::Hidden | Side::Nowhere => ControlError::Machine(format!(
            "the reference does not compile either: {}",
            error.message
        )),
    }
}
