//! The reason why grading stopped early.

use std::path::Path;

use course::Exercise;
use sandbox::SandboxError;
use sandbox::tools::command;

use super::judge::BuildError;
use crate::compile::CompileError;
use crate::score::{Finding, Outcome};
use crate::submission::quoted;

/// The reason why grading stopped before the submission's tests could run.
#[derive(Debug, Clone)]
pub struct Stopped {
    pub(super) outcome: Outcome,
    pub(super) findings: Vec<Finding>,
}

impl Stopped {
    pub(super) fn new(outcome: Outcome, findings: Vec<Finding>) -> Self {
        Self { outcome, findings }
    }

    /// Stops because the submission could not be read.
    pub(super) fn unusable(why: &str) -> Self {
        let finding = Finding::new("submission", why, None);
        Self::new(Outcome::Unusable, vec![finding])
    }

    /// Stops because the machine or the grader failed.
    pub(super) fn grader_error(why: &str) -> Self {
        let doctor = format!("{} doctor", command());
        let remedy =
            format!("run `{doctor}`, and run the command again when `doctor` reports no problem");
        Self::ungraded("grader", why, &remedy).suggesting(doctor)
    }

    /// Stops because a process could not be run, or its result cannot be trusted.
    pub(super) fn sandbox_error(error: &SandboxError) -> Self {
        let remedy = if error.is_busy() {
            "close other programs, or grade fewer submissions at a time"
        } else if error.is_limited() {
            "have the machine's administrator raise the hard limit, or grade on another machine"
        } else {
            return Self::unexplained_error(error);
        };
        Self::ungraded("grader", &error.to_string(), remedy)
    }

    /// Stops because the compiler failed for a reason other than the sources.
    pub(super) fn compile_error(error: &CompileError) -> Self {
        match error {
            CompileError::Sandbox(error) => Self::sandbox_error(error),
            error => Self::unexplained_error(error),
        }
    }

    pub(super) fn build_error(error: &BuildError) -> Self {
        match error {
            BuildError::Compile(error) => Self::compile_error(error),
            BuildError::Stage(error) => Self::grader_error(&error.to_string()),
        }
    }

    /// Stops because a program failed, and names any low limit, since programs rarely do.
    fn unexplained_error(error: &impl std::fmt::Display) -> Self {
        let mut why = error.to_string();
        let shortages = sandbox::low_limits();
        if !shortages.is_empty() {
            why += "\nThis machine's limits may be the cause: ";
            why += &shortages.join(", and ");
        }
        Self::grader_error(&why)
    }

    /// Stops because the exercise or its overlay is broken.
    pub(super) fn broken_exercise(exercise: &Exercise, why: &str) -> Self {
        let name = &exercise.name;
        let (suggested, remedy) = match exercise.overlay_origin() {
            // `verify` ignores overlays, so it would not show the problem.
            Some(folder) => {
                let grade = overlay_command(name, folder);
                let remedy = format!(
                    "fix it (`{grade}` tries the tests on the reference), then grade again with \
                     `--overlay`"
                );
                (grade, remedy)
            }
            None => {
                let verify = format!("{} verify {name}", command());
                let remedy =
                    format!("fix it (`{verify}` checks the whole exercise), then grade again");
                (verify, remedy)
            }
        };
        Self::ungraded("course", why, &remedy).suggesting(suggested)
    }

    /// Stops because the reference does not pass the tests of the exercise's overlay.
    pub(super) fn broken_overlay(exercise: &Exercise, why: &str) -> Self {
        let folder = exercise.overlay_origin().unwrap_or(&exercise.folder);
        let grade = overlay_command(&exercise.name, folder);
        let message = format!(
            "the instructor must correct the overlay {}: {why}; `{grade}` shows the failure",
            folder.display(),
        );
        // Without the flag, a gradebook would keep using its copy of the broken files.
        let remedy = "no points are lost; grade again with `--overlay` once it is corrected";
        Self::ungraded("course", &message, remedy).suggesting(grade)
    }

    /// Records the command that the finding's text suggests, so that it can be adapted to a reader.
    fn suggesting(mut self, command: String) -> Self {
        self.findings[0].command = Some(command);
        self
    }

    /// Stops without a grade. `culprit` is the subject of the finding.
    fn ungraded(culprit: &str, why: &str, remedy: &str) -> Self {
        let finding = Finding::new(culprit, why, Some(remedy));
        Self::new(Outcome::GraderFault, vec![finding])
    }
}

/// Returns the command that grades the reference with the overlay in `folder`.
fn overlay_command(exercise: &str, folder: &Path) -> String {
    format!(
        "{} grade {exercise} --overlay {}",
        command(),
        quoted(&folder.to_string_lossy())
    )
}
