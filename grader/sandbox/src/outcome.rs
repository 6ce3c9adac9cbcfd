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
    /// It was killed because it wrote too much output.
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
    /// Whether the test sent exactly one valid proof of completion, and nothing after it.
    pub proof: bool,
    /// The number that the proof gave for the test's negative control, if it gave one.
    pub control_id: Option<u64>,
    /// Whether the channel of the proof carried anything that the harness never sends.
    pub garbled: bool,
    /// Whether the body ended although a hidden assertion had failed.
    pub swallowed: bool,
    /// Whether a negative control's body ended.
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
    #[must_use]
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
    #[must_use]
    pub fn success(&self) -> bool {
        self.ending == Ending::Exited(0)
    }
}
