//! Compiles the course's own code, such as a mutant, together with test suites.

use super::ExerciseUnderTest;
use rules::source::{Files, Place};
use verdict::grade::{BuildRequest, Built, TestBinary, build};
use verdict::stage::{Names, Suite};

/// Why there is no binary.
pub(crate) enum Unbuilt {
    /// The machine or the grader failed.
    Fault(String),
    /// The compiler rejects the sources: what it says first, and where in a suite, if it is there.
    Rejected(String, Option<Place>),
}

impl Unbuilt {
    pub(crate) fn why(self) -> String {
        let (Self::Fault(why) | Self::Rejected(why, _)) = self;
        why
    }
}

/// Builds sources with suites, without the contract's conformance probes: a mutant may break the
/// contract.
pub(crate) fn built(
    exercise: &ExerciseUnderTest,
    files: &Files,
    suites: &[(&str, &Suite)],
    names: &Names,
) -> Result<TestBinary, Unbuilt> {
    built_with(exercise, files, suites, None, names)
}

pub(crate) fn built_with(
    exercise: &ExerciseUnderTest,
    files: &Files,
    suites: &[(&str, &Suite)],
    probes: Option<&str>,
    names: &Names,
) -> Result<TestBinary, Unbuilt> {
    let own_name = exercise.kit.exercise.crate_name();
    let request = BuildRequest {
        files,
        suites,
        probes,
        own_name: Some(&own_name),
        names,
    };
    match build(&exercise.kit, &request, exercise.options.grading.profile) {
        Ok(Built::Ready(ready)) => Ok(ready),
        Ok(Built::Rejected(diagnostics)) => {
            let first = diagnostics.into_iter().next();
            let said = first.as_ref().map_or(String::new(), ToString::to_string);
            Err(Unbuilt::Rejected(
                said,
                first.and_then(|first| first.hidden_place),
            ))
        }
        // What is built here is ours, and compiles in seconds: the machine was too busy or too small.
        Ok(Built::Stopped(why)) => Err(Unbuilt::Fault(why)),
        Err(fault) => Err(Unbuilt::Fault(fault.to_string())),
    }
}
