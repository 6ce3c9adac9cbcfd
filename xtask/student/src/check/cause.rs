//! Works out why a test has failed.

use processes::rerun::{Finished, Program, Transcript};
use serde::{Deserialize, Serialize};

use crate::excerpt;

const MAX_MESSAGE_LINES: usize = 20;
/// The panic message of `todo!()`.
const TODO_MESSAGE: &str = "not yet implemented";
/// How the message begins with which `test_kit::watch_steps` reports a hang.
const HANG_MESSAGE: &str = "every call should return";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub message: String,
    /// The location as `file:line`, relative to the workspace.
    pub place: Option<String>,
    pub kind: Kind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// The test has reached a `todo!()`.
    Todo,
    /// The student's code panics or crashes.
    Panic,
    /// A call does not return.
    Hang,
    /// An assertion of the test has failed.
    Assertion,
}

impl Cause {
    /// Whether the code has stopped in a way that no rule of the handout explains.
    pub fn is_panic_or_hang(&self) -> bool {
        matches!(self.kind, Kind::Panic | Kind::Hang)
    }

    /// Explains a failed run. A panic in the student's code takes priority, because a later panic
    /// or timeout in the test is only its consequence.
    pub fn diagnose(finished: &Finished, transcript: &Transcript, program: &Program) -> Self {
        let students_panic = transcript.students_panic();
        let panic = if finished.crash_kind().is_some() {
            None
        } else if finished.has_ended {
            students_panic.or(transcript.panics.last())
        } else {
            students_panic
        };
        let Some(panic) = panic else {
            return Self::without_panic(finished, program);
        };

        let text = excerpt::message(&panic.message, MAX_MESSAGE_LINES);
        let (kind, message) = if text.starts_with(TODO_MESSAGE) {
            (Kind::Todo, "the test has reached a `todo!()`".to_owned())
        } else if students_panic.is_some() {
            (Kind::Panic, format!("your code panics: {text}"))
        } else if text.starts_with(HANG_MESSAGE) {
            (Kind::Hang, text)
        } else {
            (Kind::Assertion, formats::text::relabel_comparison(&text))
        };
        let place = match students_panic.and_then(|panic| panic.frames.first()) {
            Some(frame) => format!("crates/{}:{}", frame.file, frame.line),
            None => panic.place.clone(),
        };
        Self {
            message,
            place: Some(place),
            kind,
        }
    }

    /// Explains a crash, an early exit or a timeout.
    fn without_panic(finished: &Finished, program: &Program) -> Self {
        let limit = program.limit;
        let message = match finished.crash_kind() {
            Some(crash) => crash.explain(Some(program.memory_mib)),
            None if finished.has_ended => format!("the test ended with {}", finished.status),
            None => format!(
                "a call does not return, so the test was stopped after {limit:?}: look for an \
                 endless loop, a lock that is taken twice, or a wait for a message that is \
                 never sent"
            ),
        };
        let kind = if finished.has_ended {
            Kind::Panic
        } else {
            Kind::Hang
        };
        Self {
            message,
            place: None,
            kind,
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    #[cfg(unix)]
    fn a_process_that_ends_without_a_panic_is_reported_with_its_status() {
        let program = super::Program {
            path: "/bin/sh".into(),
            folder: ".".into(),
            arguments: vec!["-c".to_owned(), "echo term 3; exit 7".to_owned()],
            limit: std::time::Duration::from_secs(60),
            memory_mib: 512,
            ..super::Program::default()
        };
        let rerun = program.run_whole().unwrap();
        let cause = super::Cause::diagnose(&rerun.finished, &rerun.transcript, &program);
        assert_eq!(cause.message, "the test ended with exit status: 7");
    }
}
