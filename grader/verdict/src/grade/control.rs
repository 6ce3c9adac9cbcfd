//! Decides who is to blame when a submission is refused or does not compile.
//!
//! The reference solution serves as the control. If it fails in the same step, then the course or
//! the machine is at fault, and the student is not. The control runs only when the failure might
//! not be the submission's own. Where possible, its result is cached until the tests, the reference
//! or the toolchain change.

use super::admission::sources;
use super::judge::{BuildRequest, Built, HIDDEN, TestBinary, build};
use super::prepared::Prepared;
use super::stopped::Stopped;
use crate::cache::Cache;
use crate::compile::{Diagnostic, Side, digest::Digest};
use crate::score::Outcome;
use rules::source::Files;
use sandbox::Profile;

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
    match reference(prepared) {
        Ok(_) => Ok(()),
        Err(error) => Err(course_error(prepared, &error)),
    }
}

/// Returns an error that blames the course or the machine if the submission did not compile and the
/// reference does not compile either.
pub(super) fn check_build(
    prepared: &Prepared,
    built: &Built,
    profile: Profile,
) -> Result<(), Stopped> {
    let error = match built {
        Built::Ready(_) => None,
        // The machine may be overloaded or short of memory right now, so a cached result is no use.
        Built::Stopped(_) => run_control(prepared, profile).fault().map(str::to_owned),
        Built::Rejected(errors) if errors.iter().all(Diagnostic::is_of_the_submission) => None,
        Built::Rejected(errors) if errors.iter().any(|error| error.side == Side::Nowhere) => {
            run_control(prepared, profile).fault().map(str::to_owned)
        }
        Built::Rejected(_) => cached_control(prepared, profile),
    };
    error.map_or(Ok(()), |error| Err(course_error(prepared, &error)))
}

fn course_error(prepared: &Prepared, error: &str) -> Stopped {
    let name = &prepared.kit.exercise.name;
    Stopped::course_error(
        error,
        &format!(
            "fix it (`cargo xtask verify {name}` checks the whole exercise), then grade again"
        ),
    )
}

/// Returns the reference's sources as the compiler should see them, or the reason why they may not
/// be compiled.
pub(super) fn reference(prepared: &Prepared) -> Result<Files, String> {
    let exercise = &prepared.kit.exercise;
    let tree = exercise.reference().map_err(|error| error.to_string())?;
    let tags = &prepared.spec().tags;
    sources(&prepared.rules, tags, &prepared.contract, &tree.texts()).map_err(|found| {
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

/// The result of compiling the reference as a control.
enum ControlResult {
    Compiles(TestBinary),
    /// The course is at fault. This will not change until the course does, so it can be cached.
    Course(String),
    /// The machine seems to be at fault. This may be temporary, so it is not cached.
    Machine(String),
}

impl ControlResult {
    fn fault(&self) -> Option<&str> {
        match self {
            Self::Compiles(_) => None,
            Self::Course(error) | Self::Machine(error) => Some(error),
        }
    }
}

fn cached_control(prepared: &Prepared, profile: Profile) -> Option<String> {
    let name = &prepared.kit.exercise.name;
    let digest = digest(prepared);
    let cache = Cache::new(&prepared.kit.work_folder, "controls");
    if let Some(answer) = cache.get::<Option<String>>(name, &digest) {
        return answer;
    }
    let result = run_control(prepared, profile);
    let error = result.fault().map(str::to_owned);
    if !matches!(result, ControlResult::Machine(_)) {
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
    let reference = reference(prepared).unwrap_or_default();
    digest.add_files(&context.hidden.files);
    digest.add_files(&reference);
    digest.text()
}

/// Compiles the reference with the hidden tests, or explains why that failed.
pub(super) fn build_reference(prepared: &Prepared, profile: Profile) -> Result<TestBinary, String> {
    match run_control(prepared, profile) {
        ControlResult::Compiles(binary) => Ok(binary),
        ControlResult::Course(error) | ControlResult::Machine(error) => Err(error),
    }
}

/// Compiles the reference in the same way as a submission.
fn run_control(prepared: &Prepared, profile: Profile) -> ControlResult {
    let context = &prepared.kit;
    let files = match reference(prepared) {
        Ok(files) => files,
        Err(error) => return ControlResult::Course(error),
    };
    let request = BuildRequest {
        files: &files,
        suites: &[(HIDDEN, &context.hidden)],
        probes: Some(&context.probes.code),
        own_name: None,
        names: &crate::stage::Names::fresh(),
    };
    match build(context, &request, profile) {
        Ok(Built::Ready(binary)) => ControlResult::Compiles(binary),
        Ok(Built::Rejected(errors)) => describe_error(prepared, &errors[0]),
        Ok(Built::Stopped(why)) => {
            ControlResult::Machine(format!("{why}, and did not compile the reference either"))
        }
        Err(error) => ControlResult::Machine(error.to_string()),
    }
}

/// Describes a compiler error in the reference so that the author can find it. A student may read
/// the message, so it never quotes the hidden tests.
fn describe_error(prepared: &Prepared, error: &Diagnostic) -> ControlResult {
    let name = &prepared.kit.exercise.name;
    let code = error.code.as_deref().unwrap_or("an error");
    if let Some(place) = &error.hidden_place {
        let (file, line) = (
            prepared.kit.exercise.place_of_hidden(&place.file),
            place.line,
        );
        return ControlResult::Course(format!(
            "a hidden test does not compile with the reference either: {code} in {file}:{line}"
        ));
    }
    match &error.side {
        Side::Student { place, .. } => ControlResult::Course(format!(
            "the reference does not compile: {code} in crates/{name}/{}:{}",
            place.file, place.line
        )),
        Side::Probe { line } => {
            let claim = prepared.kit.probes.explain(*line);
            let item = claim.map_or("an item", |claim| &claim.item);
            ControlResult::Course(format!(
                "the reference does not match the contract: {code} for `{item}` of the contract \
                 of `{name}`"
            ))
        }
        Side::Hidden | Side::Nowhere => ControlResult::Machine(format!(
            "the reference does not compile either: {}",
            error.message
        )),
    }
}
