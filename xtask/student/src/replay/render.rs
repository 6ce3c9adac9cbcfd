//! Formats a replay: the calls, the student's output between them, and how the run ended.

use processes::rerun::{Line, Rerun, Transcript};

use crate::check::backtrace;
use crate::excerpt::{self, last_lines};
use crate::simulation::sources_folder;
use crate::terminal::{FAINT, mark_failed};
use crate::workspace::Workspace;

const MAX_TRANSCRIPT_LINES: usize = 40;
/// The maximum number of lines that are shown of a panic's message.
const MAX_PANIC_LINES: usize = 20;
/// The maximum number of lines that are shown of a failure, which may include a diagram and the
/// state of each node.
const MAX_RESULT_LINES: usize = 300;
const MAX_FRAMES: usize = 8;

/// Formats the transcript, labelling each printed line with the node that was called last.
pub fn lines(transcript: &Transcript) -> Vec<String> {
    let mut label = String::new();
    let mut lines = Vec::new();
    for line in &transcript.lines {
        match line {
            Line::Call(node, call) => {
                label = format!("[{node}] ");
                lines.push(format!("{node}: {call}"));
            }
            Line::Print(text) => lines.push(format!("  │ {label}{text}")),
        }
    }
    lines
}

/// Formats the last lines of a run, and points to the file `transcript_path` for the rest.
pub fn end_of(lines: &[String], transcript_path: &str) -> String {
    match last_lines(lines, MAX_TRANSCRIPT_LINES) {
        (text, _) if text.is_empty() => text,
        (text, 0) => text + "\n",
        (text, skipped) => {
            format!("{FAINT}… {skipped} earlier lines are in {transcript_path}{FAINT:#}\n{text}\n")
        }
    }
}

/// Returns the shortened result of a run. With `has_all_lines`, as for a whole schedule, only long
/// lines are shortened.
pub fn result(rerun: &Rerun, has_all_lines: bool) -> String {
    let text = match rerun.transcript.students_panic() {
        Some(panic) => {
            let shorter = excerpt::message(&panic.message, MAX_PANIC_LINES);
            rerun.result.replace(&panic.message, &shorter)
        }
        None => rerun.result.clone(),
    };
    let max_lines = if has_all_lines {
        usize::MAX
    } else {
        MAX_RESULT_LINES
    };
    excerpt::message(text.trim(), max_lines)
}

/// Explains how a run failed. `has_own_result` is set for programs that write their own report,
/// which is then shown even after a panic.
pub fn failure(
    workspace: &Workspace,
    package: &str,
    rerun: &Rerun,
    result: &str,
    has_own_result: bool,
) -> String {
    let folder = sources_folder(&rerun.program);
    let report = if has_own_result {
        format!("{result}\n")
    } else {
        mark_failed(&formats::text::relabel_comparison(result))
    };
    if let Some(panic) = rerun.transcript.students_panic() {
        let message = excerpt::message(&panic.message, MAX_PANIC_LINES);
        let mut text = mark_failed(&format!("Your code panics: {message}"));
        text += &match panic.frames.as_slice() {
            [] => format!("  at {}\n", panic.place),
            frames => backtrace::frames(workspace.root(), folder, frames, MAX_FRAMES),
        };
        if has_own_result {
            text += &report;
        }
        return text;
    }
    if !rerun.needs_a_debugger() {
        return report;
    }
    if rerun.is_slow {
        return mark_failed(&format!(
            "The search did not finish within {:?}, although its runs were still ending. Look for \
             slow code, or for code that prints a lot.",
            rerun.program.limit
        ));
    }

    crash_or_hang(workspace, package, rerun)
}

/// Explains a run that crashed or hung, and asks a debugger where it was.
fn crash_or_hang(workspace: &Workspace, package: &str, rerun: &Rerun) -> String {
    let folder = sources_folder(&rerun.program);
    let finished = &rerun.finished;
    let text = mark_failed(&match finished.crash_kind() {
        Some(crash) => format!("The last call does not return; {}", crash.explain(None)),
        None if finished.has_ended => format!("The test crashed ({})", finished.status),
        None => format!(
            "The last call does not return within {:?}",
            rerun.program.limit
        ),
    });
    text + &backtrace::from_debugger(workspace.root(), folder, package, rerun, MAX_FRAMES)
}
