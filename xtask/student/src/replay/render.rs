//! The text of a replay: the calls with the student's prints between them, and then how the run ended.

use rules::rerun::{Line, Rerun, Transcript};
use rules::source::{Enclosing, Place};

use crate::input;
use crate::terminal::{BAD, FAINT, last_lines, wrap};
use crate::workspace::Workspace;

/// The most lines of a run that are shown.
const LINES: usize = 40;
/// The most calls of a backtrace that are shown.
const FRAMES: usize = 8;

/// A print is marked with the node of the call above it.
pub fn lines(transcript: &Transcript) -> Vec<String> {
    let mut mark = String::new();
    let lines = transcript.lines.iter().filter_map(|line| match line {
        Line::Call(node, call) => {
            mark = format!("[{node}] ");
            Some(format!("{node}: {call}"))
        }
        Line::Print(text) => Some(format!("  │ {mark}{text}")),
        _ => None,
    });
    lines.collect()
}

/// The end of a run, all of which is in the file `whole`.
pub fn end_of(lines: &[String], whole: &str) -> String {
    match last_lines(lines, LINES) {
        (text, _) if text.is_empty() => text,
        (text, 0) => text + "\n",
        (text, skipped) => {
            format!("{FAINT}… {skipped} earlier lines are in {whole}{FAINT:#}\n{text}\n")
        }
    }
}

/// `has_own_result` says that the program's last words tell more than a panic that it has caught.
pub fn failure(workspace: &Workspace, rerun: &Rerun, has_own_result: bool) -> String {
    let heading = |text: &str| format!("{BAD}✗{BAD:#} {}", wrap(text, "  ").trim_start());
    let result = || match has_own_result {
        true => format!("{}\n", rerun.result.trim()),
        false => heading(&crate::check::reword(&rerun.result)),
    };
    if let Some(panic) = rerun.transcript.students_panic() {
        let mut text = heading(&format!("Your code panics: {}", panic.message));
        text += &match panic.frames.as_slice() {
            [] => format!("  at {}\n", panic.place),
            frames => backtrace(workspace, frames),
        };
        if has_own_result {
            text += &result();
        }
        return text;
    }
    if !rerun.needs_a_debugger() {
        return result();
    }
    let finished = &rerun.finished;
    let text = heading(&match finished.crash() {
        Some(crash) => format!("The last call does not return; {crash}"),
        None if finished.has_ended => format!("The test crashed ({})", finished.status),
        None => format!(
            "The last call does not return within {:?}",
            rerun.program.limit
        ),
    });
    text + &match rerun.stack().map(|stack| stack.frames).as_deref() {
        None if cfg!(target_os = "linux") => wrap(
            "To see the line here, install gdb. It must be allowed to trace programs, which some \
             containers forbid.",
            "  ",
        ),
        None => "  To find the line, run it in a debugger and interrupt it.\n".to_owned(),
        Some([]) => wrap(
            "None of your functions is running. If your code is async, look for an `.await` that \
             never completes.",
            "  ",
        ),
        Some(frames) => backtrace(workspace, frames),
    }
}

fn backtrace(workspace: &Workspace, frames: &[Place]) -> String {
    let mut text = String::new();
    for (depth, frame @ Place { file, line, .. }) in frames.iter().take(FRAMES).enumerate() {
        let source = input::text_if_any(&workspace.folder_of(file)).unwrap_or_default();
        let function = Enclosing::of(&source, frame).in_function();
        let code = source
            .lines()
            .nth((*line as usize).saturating_sub(1))
            .unwrap_or_default();
        let relation = if depth == 0 { "at" } else { "called from" };
        text += &format!(
            "  {relation} crates/{file}:{line}{function}\n      {FAINT}{}{FAINT:#}\n",
            code.trim()
        );
    }
    text
}
