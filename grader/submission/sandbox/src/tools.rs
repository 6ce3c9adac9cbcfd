//! Queries other programs, and stores the name of this one for messages.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::OnceLock;

static COMMAND: OnceLock<&str> = OnceLock::new();

/// Returns the command that starts this program, such as `cargo xtask`, for use in messages.
pub fn command() -> &'static str {
    COMMAND.get().copied().unwrap_or("cargo xtask")
}

/// Sets the value that [`command()`] returns. Only the first call has an effect.
pub fn is_called(command: &'static str) {
    let _ = COMMAND.set(command);
}

/// Runs a program in `folder`, and returns the first line that it prints. Returns `None` if the
/// program is missing, fails or prints nothing.
pub fn first_line(program: impl AsRef<OsStr>, arguments: &[&str], folder: &Path) -> Option<String> {
    let output = Command::new(program)
        .args(arguments)
        .current_dir(folder)
        .stdin(Stdio::null())
        .output()
        .ok()
        .filter(|output| output.status.success())?;
    let text = String::from_utf8_lossy(&output.stdout);
    let line = text.lines().next()?.trim();
    (!line.is_empty()).then(|| line.to_owned())
}
