//! The results of running a process.
//!
//! All text in these types comes from the process and is untrusted. It is valid UTF-8 of limited
//! length, but must be sanitised before it is shown.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// How a process ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ending {
    /// It exited with this status.
    Exited(i32),
    /// It was terminated by this signal.
    Signalled(i32),
    /// It was killed because its deadline had passed.
    TimedOut,
    /// It was killed because it had used up its processor time.
    CpuExhausted,
    /// It aborted because it was refused more memory.
    OutOfMemory,
    /// It was killed because it sent more to the grader than a test ever does.
    Flooded,
}

/// The retained part of an output stream: the end for a test, and the beginning for a command.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Captured {
    /// The text, with invalid UTF-8 replaced.
    pub text: String,
    /// Whether there was more than was kept.
    pub truncated: bool,
}

impl Captured {
    pub(super) fn new(bytes: &[u8], truncated: bool) -> Self {
        Self {
            text: String::from_utf8_lossy(bytes).into_owned(),
            truncated,
        }
    }
}

/// A panic, as the test's process reported it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PanicReport {
    /// Whether the panic occurred in a hidden test file, as opposed to the student's code.
    pub hidden: bool,
    /// Whether code other than a hidden test panicked in a task, or on a thread that does not run
    /// the test.
    pub is_background: bool,
    /// The file in which the panic occurred.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
    /// The column, from 1.
    pub column: u32,
    /// The panic message.
    pub message: String,
}

/// The result of running one test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Observation {
    /// How the process ended.
    pub ending: Ending,
    /// Whether the process proved that the test's body ran to its end, by sending the grader's
    /// secret nonce back exactly once, as its last message.
    pub proof: bool,
    /// The ID of the test's negative control, if the proof included one. A negative control runs
    /// the same body but must not send a proof, which exposes a submission that forges proofs. Its
    /// ID is secret, so the grader can skip the control if this one is correct.
    pub control_id: Option<u64>,
    /// Whether the process sent the grader something that the test harness never sends, such as a
    /// malformed message, a wrong nonce, or data after its final message.
    pub garbled: bool,
    /// Whether an assertion of a hidden test failed but the test still ran to its end, for example
    /// because the submission caught the panic.
    pub swallowed: bool,
    /// Whether the process reported that it ran a [negative control](Self::control_id) to its end.
    /// A control sends this report instead of a proof.
    pub control_ended: bool,
    /// The panics, in order.
    pub panics: Vec<PanicReport>,
    /// The test's standard output.
    pub stdout: Captured,
    /// The test's standard error.
    pub stderr: Captured,
    /// How long the test ran.
    pub elapsed: Duration,
}

impl Observation {
    /// Whether the observation shows that the test passed.
    pub fn proves_completion(&self) -> bool {
        self.ending == Ending::Exited(0) && self.proof && !self.garbled && !self.swallowed
    }
}

/// The result of running one command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Output {
    /// How the process ended.
    pub ending: Ending,
    /// The command's standard output.
    pub stdout: Captured,
    /// The command's standard error.
    pub stderr: Captured,
    /// How long the command ran.
    pub elapsed: Duration,
}

impl Output {
    /// Whether the command exited with status 0.
    pub fn success(&self) -> bool {
        self.ending == Ending::Exited(0)
    }
}
