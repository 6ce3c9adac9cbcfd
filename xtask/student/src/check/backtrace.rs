//! Shows where the student's code was when it panicked, crashed or hung.

use std::path::Path;

use processes::rerun::Rerun;
use source::{Enclosing, Place};

use crate::terminal::{FAINT, wrap};
use crate::{excerpt, input, sources};

/// Formats at most `max_frames` of the `frames`, whose files are in this `folder` of `root`.
pub fn frames(root: &Path, folder: &str, frames: &[Place], max_frames: usize) -> String {
    let mut frames = frames.to_vec();
    // A closure and the function around it often share a line.
    frames.dedup_by_key(|frame| (frame.file.clone(), frame.line));
    let mut text = String::new();
    for (depth, frame @ Place { file, line, .. }) in frames.iter().take(max_frames).enumerate() {
        let source = input::read_optional(&root.join(folder).join(file)).unwrap_or_default();
        let function = Enclosing::of(&source, frame).in_function();
        let code = source.lines().nth((*line as usize).saturating_sub(1));
        let relation = if depth == 0 { "at" } else { "called from" };
        text += &format!(
            "  {relation} {folder}/{file}:{line}{function}\n      {FAINT}{}{FAINT:#}\n",
            excerpt::line(code.unwrap_or_default().trim())
        );
    }
    text
}

/// Asks a debugger where the code of `package` is when `rerun` crashes or hangs.
pub fn from_debugger(
    root: &Path,
    folder: &str,
    package: &str,
    rerun: &Rerun,
    max_frames: usize,
) -> String {
    let stack = rerun.stack();
    let is_spinning = !rerun.finished.has_ended && stack.as_ref().is_some_and(|it| !it.is_blocked);
    let advice = match stack.as_ref().map(|stack| &stack.frames[..]) {
        None if cfg!(target_os = "linux") => {
            "To see the line here, install gdb. It must be allowed to trace programs, which some \
             containers forbid."
        }
        None => {
            "To find the line, add `--debugger lldb` or `editor` to `replay`, and interrupt it."
        }
        Some([]) if has_await(&root.join(folder).join(package)) => {
            "None of your functions is running. Look for an `.await` that never completes."
        }
        Some([]) => {
            "None of your functions was running when the test was stopped, so the test may be \
             calling them without end. Look for a result or a message that keeps it going."
        }
        Some(stack) => {
            // An endless loop matters more than the functions that it happened to be calling.
            let is_in_loop = |frame: &Place| {
                let source = input::read_optional(&root.join(folder).join(&frame.file));
                is_spinning
                    && Enclosing::of(&source.unwrap_or_default(), frame)
                        .in_loop
                        .is_some()
            };
            let depth = stack.iter().position(is_in_loop).unwrap_or(0);
            let shown = &stack[(depth + 1).saturating_sub(max_frames)..];
            return "  When it was stopped, your code was\n".to_owned()
                + &frames(root, folder, shown, max_frames);
        }
    };
    wrap(advice, "  ")
}

/// Whether the library of the crate in `folder` awaits anything.
fn has_await(folder: &Path) -> bool {
    match sources::library(folder) {
        Ok(Ok(files)) => files.values().any(|text| text.contains(".await")),
        _ => false,
    }
}
