//! Runs one test in a process of its own, so that a deadlock or a stack overflow hides no other
//! result.

use std::time::Duration;

use formats::catalogue::{Exercise, PublicTest};
use processes::rerun::{IsObsolete, Line, Program, STEP_SECONDS_VARIABLE, Transcript};

use super::cause::{Cause, Kind};
use super::outcome::FailedTest;
use crate::cargo::Binary;
use crate::exit::Failure;
use crate::workspace::Workspace;

/// One endless loop can hang most tests, so those after the first get this fraction of their time.
const BRIEF_DIVISOR: u32 = 5;

/// Prepares the binary to run under the exercise's time and memory limits.
pub fn program(binary: &Binary, workspace: &Workspace, exercise: &Exercise) -> Program {
    let mut program = Program::default();
    let limits = &exercise.spec.limits;
    program.path = binary.path.clone();
    program.crates = binary.crates.clone();
    program.folder = workspace.folder(exercise);
    program.limit = Duration::from_millis(limits.test_timeout_ms);
    program.memory_mib = limits.memory_mib;
    program
}

pub fn not_run(program: &Program, error: &std::io::Error) -> Failure {
    if error.kind() == std::io::ErrorKind::ResourceBusy {
        return Failure::setup(error);
    }
    Failure::setup(format!("cannot run {}: {error}", program.path.display()))
}

#[derive(Clone)]
pub struct TestBinary {
    pub program: Program,
    /// The module of the public tests.
    pub module: &'static str,
}

impl TestBinary {
    pub fn program_of(&self, test: &PublicTest) -> Program {
        // The program's own limits decide, so those of `test-kit` must not end the test earlier.
        let program = self.program.with(STEP_SECONDS_VARIABLE, u32::MAX);
        // A shell that is still set to repeat one run must not make the test skip the others.
        let program = program.with("SPLITBRAIN_RUN", "");
        let mut program = program.with("SPLITBRAIN_MEMORY_MIB", program.memory_mib);
        let name = format!("{}::{}", self.module, test.name);
        let arguments = [
            "--exact",
            &name,
            "--nocapture",
            "--include-ignored",
            "--format=terse",
        ];
        program.arguments = arguments.map(str::to_owned).to_vec();
        program
    }

    /// Like [`Self::run`], but with less time, because an earlier test has hung.
    pub fn run_briefly(
        &self,
        test: &PublicTest,
        is_obsolete: IsObsolete<'_>,
    ) -> Result<Option<FailedTest>, Failure> {
        let mut brief = self.clone();
        brief.program.limit /= BRIEF_DIVISOR;
        let mut failure = brief.run(test, is_obsolete)?;
        if let Some(FailedTest { cause, .. }) = &mut failure
            && cause.kind == Kind::Hang
            && cause.place.is_none()
        {
            cause.message = format!(
                "an earlier test hangs, so this one was stopped after only {:?}",
                brief.program.limit
            );
        }
        Ok(failure)
    }

    /// Runs one public test, and returns `None` if it passes.
    pub fn run(
        &self,
        test: &PublicTest,
        is_obsolete: IsObsolete<'_>,
    ) -> Result<Option<FailedTest>, Failure> {
        let program = self.program_of(test);
        let finished = program
            .execute(is_obsolete)
            .map_err(|error| not_run(&program, &error))?;
        if finished.has_passed() {
            return Ok(None);
        }

        let mut transcript = Transcript::read(&finished.output, &program.crates);
        let panics_in_a_library = transcript
            .panics
            .iter()
            .any(|panic| !panic.place.starts_with("crates/"));
        if finished.has_ended && panics_in_a_library {
            // Run it again with a backtrace, to find the student's line that called the library.
            let again = program
                .run_whole()
                .map_err(|error| not_run(&program, &error))?;
            if again.transcript.students_panic().is_some() {
                transcript = again.transcript;
            }
        }

        let cause = Cause::diagnose(&finished, &transcript, &program);
        let prints = transcript.lines.into_iter().filter_map(|line| match line {
            Line::Print(text) => Some(format!("  │ {text}")),
            _ => None,
        });
        Ok(Some(FailedTest {
            test: test.clone(),
            cause,
            printed: prints.collect(),
            backtrace: None,
            changes: None,
        }))
    }
}
