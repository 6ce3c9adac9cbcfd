//! Whose fault it is that a submission gets no further: the reference is the control. Where it
//! fails as well, the course or the machine is at fault, and no student.
//!
//! The reference is only tried when the failure could be somebody else's than the submission's, and
//! the answer is kept until the tests, the reference or the toolchain change.

use super::admission::sources;
use super::judge::{BuildRequest, Built, HIDDEN, TestBinary, build};
use super::prepared::Prepared;
use super::stopped::Stopped;
use crate::cache::Cache;
use crate::compile::{Diagnostic, Side, digest::Digest};
use crate::score::Outcome;
use rules::source::Files;
use sandbox::Profile;

/// Stops where a submission that was not admitted must not be blamed: the reference is not admitted
/// either.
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

/// Stops where a submission that did not compile must not be blamed.
pub(super) fn of_build(
    prepared: &Prepared,
    built: &Built,
    profile: Profile,
) -> Result<(), Stopped> {
    let fault = match built {
        Built::Ready(_) => None,
        // The machine may have been too busy or too small; only a fresh answer tells.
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

/// The reference as the compiler gets it, or why it may not be compiled.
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

/// What came of trying the reference.
enum Tried {
    Compiles(TestBinary),
    /// The course is at fault, and stays so until it is changed.
    Course(String),
    /// The machine seems to be at fault, which may pass.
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
        // An answer that cannot be kept is found again.
        let _ = cache.put(name, &digest, &fault);
    }
    fault
}

/// What the answer depends on.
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

/// The reference with the hidden tests, or why they do not compile.
pub(super) fn build_reference(prepared: &Prepared, profile: Profile) -> Result<TestBinary, String> {
    match tried(prepared, profile) {
        Tried::Compiles(binary) => Ok(binary),
        Tried::Course(fault) | Tried::Machine(fault) => Err(fault),
    }
}

/// Compiles the reference as a submission is compiled.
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

/// An error that the reference shows, told so that the author finds it, and without a word of the
/// hidden tests: a student may read it.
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
                "the reference does not keep the contract: {code} for `{item}` of the contract of `{name}`"
            ))
        }
        Side::Hidden | Side::Nowhere => Tried::Machine(format!(
            "the reference does not compile either: {}",
            error.message
        )),
    }
}
