//! Where a run hangs or crashes. A process cannot tell that about itself in safe code, so gdb is asked.

use std::process::Command;
use std::time::Duration;

use super::output::own_frame;
use super::{CAN_LIMIT_MEMORY, Program, RUN_LIMIT, Rerun, process};
use crate::source::Place;

/// For gdb to read the debug information, on a busy machine.
const STARTING: Duration = Duration::from_secs(20);

impl Rerun {
    /// Makes the run once more in gdb, and returns the calls in the student's code that are under way when it crashes or
    /// is interrupted, the innermost first. `None` if gdb cannot be started.
    #[must_use]
    pub fn stack(&self) -> Option<Vec<Place>> {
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
            // A single run is at its hang at once. A whole test may need all its time to get there.
            let is_single = program.limit == RUN_LIMIT;
            let seconds = if is_single {
                1
            } else {
                program.limit.as_secs()
            };
            let interrupt = format!("(sleep {seconds}; kill -INT $PPID) >/dev/null 2>&1 &");
            commands.push(format!("shell {interrupt}"));
        }
        commands.extend(["continue", "thread apply all backtrace 300"].map(str::to_owned));
        let mut gdb = Command::new("gdb");
        program.prepare(&mut gdb).env("SHELL", "/bin/sh");
        // No settings of the user, and no debug information from the network.
        gdb.args(["--batch", "--nx"]).env_remove("DEBUGINFOD_URLS");
        gdb.args(commands.iter().flat_map(|command| ["-ex", command]));
        gdb.arg(&program.path);
        let finished = process::watch(gdb, program.limit + STARTING, &|| false).ok()?;
        let mut threads = finished.output.split("\nThread ").map(|thread| {
            let frames = thread.lines().filter(|line| line.starts_with('#'));
            // The grader has put a `main` into the student's `lib.rs`.
            let frames = frames.take_while(|line| !line.contains("::main ("));
            Vec::from_iter(frames.filter_map(|line| own_frame(line, &program.crates)))
        });
        let mut frames = threads
            .find(|frames| !frames.is_empty())
            .unwrap_or_default();
        // A recursion repeats its frames.
        let mut seen = std::collections::BTreeSet::new();
        frames.retain(|frame| seen.insert(frame.clone()));
        Some(frames)
    }
}

fn quoted_arguments(program: &Program) -> String {
    let quoted = |argument: &String| format!("'{}' ", argument.replace('\'', r"'\''"));
    program.arguments.iter().map(quoted).collect()
}
