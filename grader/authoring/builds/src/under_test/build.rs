//! Compiles the course's own code, such as a mutant, together with test suites.

use source::{Files, Place};
use verdict::grade::{BuildRequest, Built, HIDDEN, TestBinary, build};
use verdict::stage::Suite;

use super::ExerciseUnderTest;

/// Test suites, each with its name.
pub(super) type Suites<'a> = &'a [(&'a str, &'a Suite)];

/// An error that prevented a test binary from being built.
#[derive(Debug, thiserror::Error)]
pub enum BuildError {
    /// The machine or the grader failed.
    #[error("{0}")]
    Internal(String),
    /// The compiler's first error, with its location if that is in a test suite.
    #[error("{0}")]
    Rejected(String, Option<Place>),
}

/// Builds `files` with the hidden tests, as a submission is built.
pub fn build_as_submission(
    exercise: &ExerciseUnderTest,
    files: &Files,
    probes: Option<&str>,
) -> Result<Built, String> {
    let request = BuildRequest {
        files,
        suites: &[(HIDDEN, &exercise.kit.hidden)],
        probes,
        own_name: None,
        names: &exercise.names,
    };
    build(&exercise.kit, &request, exercise.options.grading.profile)
        .map_err(|error| error.to_string())
}

/// Builds `files` with any `suites`, which may refer to the crate by its name.
pub fn build_tests(
    exercise: &ExerciseUnderTest,
    files: &Files,
    suites: Suites<'_>,
    probes: Option<&str>,
) -> Result<TestBinary, BuildError> {
    let own_name = exercise.kit.exercise.crate_name();
    let request = BuildRequest {
        files,
        suites,
        probes,
        own_name: Some(&own_name),
        names: &exercise.names,
    };
    match build(&exercise.kit, &request, exercise.options.grading.profile) {
        Ok(Built::Ready(binary)) => Ok(binary),
        Ok(Built::Rejected(diagnostics)) => {
            let first = diagnostics.into_iter().next();
            let message = first.as_ref().map_or(String::new(), ToString::to_string);
            let place = first.and_then(|first| first.hidden_place);
            Err(BuildError::Rejected(message, place))
        }
        // The course's code compiles in seconds, so reaching a limit is the machine's fault.
        Ok(Built::Stopped(why)) => Err(BuildError::Internal(why)),
        Err(error) => Err(BuildError::Internal(error.to_string())),
    }
}
