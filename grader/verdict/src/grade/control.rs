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
pub(super) fn of_admission(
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
        Err(fault) => Err(at_fault(prepared, &fault)),
    }
}

/// Returns an error that blames the course or the machine if the submission did not compile and the
/// reference does not compile either.
pub(super) fn of_build(
    prepared: &Prepared,
    built: &Built,
    profile: Profile,
) -> Result<(), Stopped> {
    let fault = match built {
        Built::Ready(_) => None,
        // The machine may be overloaded or short of memory right now, so a cached result is no use.
        Built::Stopped(_) => tried(prepared, profile).fault().map(str::to_owned),
        Built::Rejected(errors) if errors.iter().all(Diagnostic::is_of_the_submission) => None,
        Built::Rejected(errors) if errors.iter().any(|error| error.side == Side::Nowhere) => {
            tried(prepared, profile).fault().map(str::to_owned)
        }
        Built::Rejected(_) => kept_or_tried(prepared, profile),
    };
    fault.map_or(Ok(()), |fault| Err(at_fault(prepared, &fault)))
}

fn at_fault(prepared: &Prepared, fault: &str) -> Stopped {
    let name = &prepared.kit.exercise.name;
    Stopped::fault_of_the_course(
        fault,
        &format!(
            "fix it (`cargo xtask verify {name}` checks the whole exercise), then grade again"
        ),
    )
}

/// Returns the reference's sources as the compiler should see them, or the reason why they may not
/// be compiled.
pub(super) fn reference(prepared: &Prepared) -> Result<Files, String> {
    let exercise = &prepared.kit.exercise;
    let tree = exercise.reference().map_err(|fault| fault.to_string())?;
    let tags = &prepared.spec().tags;
    sources(&prepared.rules, tags, &prepared.contract, &tree.texts()).map_err(|found| {
        let first = found.findings.first();
        let said = first.map_or(String::new(), |finding| {
            let place = finding.place.as_ref();
            let place = place.map_or(String::new(), |place| format!("{place}: "));
            format!(": {place}{}", finding.message)
        });
        format!(
            "the reference of `{}` fails these checks too{said}",
            exercise.name
        )
    })
}

/// The result of compiling the reference as a control.
enum Tried {
    Compiles(TestBinary),
    /// The course is at fault. This will not change until the course does, so it can be cached.
    Course(String),
    /// The machine seems to be at fault. This may be temporary, so it is not cached.
    Machine(String),
}

impl Tried {
    fn fault(&self) -> Option<&str> {
        match self {
            Self::Compiles(_) => None,
            Self::Course(fault) | Self::Machine(fault) => Some(fault),
        }
    }
}

fn kept_or_tried(prepared: &Prepared, profile: Profile) -> Option<String> {
    let name = &prepared.kit.exercise.name;
    let digest = digest(prepared);
    let cache = Cache::new(&prepared.kit.work_folder, "controls");
    if let Some(answer) = cache.get::<Option<String>>(name, &digest) {
        return answer;
    }
    let tried = tried(prepared, profile);
    let fault = tried.fault().map(str::to_owned);
    if !matches!(tried, Tried::Machine(_)) {
        // If the cache cannot be written, the next run repeats the control.
        let _ = cache.put(name, &digest, &fault);
    }
    fault
}

/// Hashes everything that the result of the control depends on.
fn digest(prepared: &Prepared) -> String {
    let kit = &prepared.kit;
    let mut digest = Digest::default();
    digest.add(kit.recipe.fingerprint());
    digest.add(&kit.probes.code);
    let reference = reference(prepared).unwrap_or_default();
    digest.add_files(&kit.hidden.files);
    digest.add_files(&reference);
    digest.text()
}

/// Compiles the reference with the hidden tests, or explains why that failed.
pub(super) fn build_reference(prepared: &Prepared, profile: Profile) -> Result<TestBinary, String> {
    match tried(prepared, profile) {
        Tried::Compiles(binary) => Ok(binary),
        Tried::Course(fault) | Tried::Machine(fault) => Err(fault),
    }
}

/// Compiles the reference in the same way as a submission.
fn tried(prepared: &Prepared, profile: Profile) -> Tried {
    let kit = &prepared.kit;
    let files = match reference(prepared) {
        Ok(files) => files,
        Err(fault) => return Tried::Course(fault),
    };
    let request = BuildRequest {
        files: &files,
        suites: &[(HIDDEN, &kit.hidden)],
        probes: Some(&kit.probes.code),
        own_name: None,
        names: &crate::stage::Names::fresh(),
    };
    match build(kit, &request, profile) {
        Ok(Built::Ready(binary)) => Tried::Compiles(binary),
        Ok(Built::Rejected(errors)) => told(prepared, &errors[0]),
        Ok(Built::Stopped(why)) => {
            Tried::Machine(format!("{why}, and did not compile the reference either"))
        }
        Err(fault) => Tried::Machine(fault.to_string()),
    }
}

/// Describes a compiler error in the reference so that the author can find it. A student may read
/// the message, so it never quotes the hidden tests.
fn told(prepared: &Prepared, error: &Diagnostic) -> Tried {
    let name = &prepared.kit.exercise.name;
    let code = error.code.as_deref().unwrap_or("an error");
    if let Some(place) = &error.hidden_place {
        let (file, line) = (
            prepared.kit.exercise.place_of_hidden(&place.file),
            place.line,
        );
        return Tried::Course(format!(
            "a hidden test does not compile with the reference either: {code} in {file}:{line}"
        ));
    }
    match &error.side {
        Side::Student { place, .. } => Tried::Course(format!(
            "the reference does not compile: {code} in crates/{name}/{}:{}",
            place.file, place.line
        )),
        Side::Probe { line } => {
            let claim = prepared.kit.probes.explain(*line);
            let item = claim.map_or("an item", |claim| &claim.item);
            Tried::Course(format!(
                "the reference does not match the contract: {code} for `{item}` of the contract \
                 of `{name}`"
            ))
        }
        Side::Hidden | Side::Nowhere => Tried::Machine(format!(
            "the reference does not compile either: {}",
            error.message
        )),
    }
}
