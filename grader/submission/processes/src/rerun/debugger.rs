//! Uses gdb to find where a run hangs or crashes, since a process cannot inspect its own stack at
//! that point in safe Rust.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use source::Place;

use super::output::own_frame;
use super::{CAN_LIMIT_MEMORY, Program, RUN_LIMIT, Rerun, process};

/// The extra time that gdb gets to read the debug information, even on a busy machine.
const STARTUP_TIME: Duration = Duration::from_secs(20);

/// The number of stack samples to take. An async loop spends most of its time in the runtime, so
/// few samples contain the student's code.
const SAMPLES: usize = 40;

/// Where a run was when it crashed or was interrupted.
#[derive(Debug, Default)]
pub struct Stack {
    /// The stack frames in the student's code, innermost first.
    pub frames: Vec<Place>,
    /// Whether the innermost frame was waiting for a lock, a channel or another thread.
    pub is_blocked: bool,
}

impl Rerun {
    /// Repeats the run in gdb and returns its stack. Returns `None` if gdb is missing or is not
    /// allowed to trace programs here.
    pub fn stack(&self) -> Option<Stack> {
        // gdb does not read the debug information of Rust's usual toolchain for Windows.
        if cfg!(windows) {
            return None;
        }
        match self.sample(1)? {
            stack if stack.frames.is_empty() && !self.finished.has_ended => self.sample(SAMPLES),
            stack => Some(stack),
        }
    }

    /// Takes `count` stack samples, and returns the first that contains the student's code.
    fn sample(&self, count: usize) -> Option<Stack> {
        let program = &self.program;
        let commands = self.gdb_commands(count);
        let mut gdb = Command::new("gdb");
        program.prepare(&mut gdb).env("SHELL", "/bin/sh");
        // Ignore the user's gdb settings, and do not download debug information.
        gdb.args(["--batch", "--nx"]).env_remove("DEBUGINFOD_URLS");
        gdb.args(commands.iter().flat_map(|command| ["-ex", command]));
        gdb.arg(&program.path);
        let limit = program.limit.saturating_add(STARTUP_TIME);
        let finished = process::supervise(&mut gdb, limit, &|| false).ok()?;
        parse_stack(&finished.output, &program.crates)
    }

    /// Returns the commands that make gdb start the test and print `count` stack samples.
    fn gdb_commands(&self, count: usize) -> Vec<String> {
        let program = &self.program;
        let mut commands = vec![
            "set filename-display absolute".to_owned(),
            "set print frame-arguments none".to_owned(),
            "set width 0".to_owned(),
            "tbreak main".to_owned(),
            format!("run {} >/dev/null 2>&1", quoted_arguments(program)),
        ];
        if CAN_LIMIT_MEMORY {
            let wrapper = format!(
                "set exec-wrapper /bin/sh -c '{}'",
                program.limiting_script()
            );
            commands.insert(0, wrapper);
        }
        if !self.finished.has_ended {
            // Wait until the test hangs. A single run gets there at once, and most whole tests take
            // less than a second.
            let seconds = if program.limit == RUN_LIMIT { 1 } else { 3 };
            let interrupts = match count {
                1 => "kill -INT $PPID".to_owned(),
                _ => format!(
                    "for _ in $(seq {}); do kill -INT $PPID || break; sleep 0.1; done",
                    5 * count
                ),
            };
            commands.push(format!(
                "shell (sleep {seconds}; {interrupts}) >/dev/null 2>&1 &"
            ));
        }
        let sample = ["continue", "thread apply all backtrace 300"].map(str::to_owned);
        commands.extend(std::iter::repeat_n(sample, count).flatten());
        commands
    }
}

/// Returns the first stack in gdb's `output` that contains the student's code, or an empty one.
/// Returns `None` if gdb printed no stack at all.
fn parse_stack(output: &str, crates: &Path) -> Option<Stack> {
    // Look for a stack frame, because gdb exits with 0 even if it may not trace the program.
    if !output.lines().any(|line| line.starts_with("#0 ")) {
        return None;
    }
    let mut threads = output.split("\nThread ").map(|thread| {
        let lines = thread.lines().filter(|line| line.starts_with('#'));
        // Stop at `main`, which the grader added to the student's `lib.rs`.
        let lines = lines.take_while(|line| !line.contains("::main ("));
        let frame = |line| own_frame(line, crates);
        let mut inner = lines.clone().take_while(|line| frame(line).is_none());
        Stack {
            is_blocked: inner.any(|line| line.contains("futex")),
            frames: lines.filter_map(frame).collect(),
        }
    });
    let mut stack = threads
        .find(|stack| !stack.frames.is_empty())
        .unwrap_or_default();
    // Show the frames of a recursive function only once.
    let mut seen = std::collections::BTreeSet::new();
    stack.frames.retain(|frame| seen.insert(frame.clone()));
    Some(stack)
}

fn quoted_arguments(program: &Program) -> String {
    let quoted = |argument: &String| format!("'{}' ", argument.replace('\'', r"'\''"));
    program.arguments.iter().map(quoted).collect()
}
