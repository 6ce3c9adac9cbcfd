//! Compiles the course's own code, such as a mutant, together with test suites.

use rules::source::{Files, Place};
use verdict::grade::{BuildRequest, Built, TestBinary, build};
use verdict::stage::{Names, Suite};

use super::{ExerciseUnderTest, PreparedMutant};

/// An error that prevented a test binary from being built.
pub(crate) enum BuildError {
    /// The machine or the grader failed.
    Internal(String),
    /// The compiler's first error, with its location if that is in a test suite.
    Rejected(String, Option<Place>),
}

impl BuildError {
    pub(crate) fn into_message(self) -> String {
        let (Self::Internal(why) | Self::Rejected(why, _)) = self;
        why
    }
}

/// Calls `visit` with each mutant and a binary that contains it, starting with the folded ones.
/// Returns a message for each binary that does not build.
pub(crate) fn build_each_mutant(
    exercise: &ExerciseUnderTest,
    suites: &[(&str, &Suite)],
    mut visit: impl FnMut(&TestBinary, &PreparedMutant),
) -> Vec<String> {
    let mutants = exercise.mutants.iter();
    let (folded, apart): (Vec<_>, Vec<_>) = mutants.partition(|mutant| mutant.is_folded());
    let build = |files, names: &Names| {
        build_tests(exercise, files, suites, names).map_err(BuildError::into_message)
    };

    let mut troubles = Vec::new();
    if !folded.is_empty() {
        match build(&exercise.folded, &exercise.names) {
            Ok(binary) => folded.iter().for_each(|mutant| visit(&binary, mutant)),
            Err(why) => troubles.push(format!("the folded mutants do not build: {why}")),
        }
    }
    for mutant in apart {
        match build(&mutant.files, &Names::fresh()) {
            Ok(binary) => visit(&binary, mutant),
            Err(why) => troubles.push(format!("{} does not build: {why}", mutant.name)),
        }
    }
    troubles
}

/// Builds sources with suites, without the contract's conformance probes: a mutant may break the
/// contract.
pub(crate) fn build_tests(
    exercise: &ExerciseUnderTest,
    files: &Files,
    suites: &[(&str, &Suite)],
    names: &Names,
) -> Result<TestBinary, BuildError> {
    build_tests_with_probes(exercise, files, suites, None, names)
}

pub(crate) fn build_tests_with_probes(
    exercise: &ExerciseUnderTest,
    files: &Files,
    suites: &[(&str, &Suite)],
    probes: Option<&str>,
    names: &Names,
) -> Result<TestBinary, BuildError> {
    let own_name = exercise.kit.exercise.crate_name();
    let request = BuildRequest {
        files,
        suites,
        probes,
        own_name: Some(&own_name),
        names,
    };
    match build(&exercise.kit, &request, exercise.options.grading.profile) {
        Ok(Built::Ready(binary)) => Ok(binary),
        Ok(Built::Rejected(diagnostics)) => {
            let first = diagnostics.into_iter().next();
            let message = first.as_ref().map_or(String::new(), ToString::to_string);
            Err(BuildError::Rejected(
                message,
                first.and_then(|first| first.hidden_place),
            ))
        }
        // The course's code compiles in seconds, so reaching a limit is the machine's fault.
        Ok(Built::Stopped(why)) => Err(BuildError::Internal(why)),
        Err(error) => Err(BuildError::Internal(error.to_string())),
    }
}
