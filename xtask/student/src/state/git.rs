//! Asks git about the progress files.

use std::io::Read;
use std::path::Path;
use std::process::{Command, Stdio};

use super::file::{MAX_RECORD_BYTES, replace};
use crate::terminal;

/// Exists once the reminder has been shown in this copy of the workspace. Git ignores it.
const REMINDED: &str = "target/git-add-reminder";

/// Tells the student, once, that results have to be added to git.
///
/// We do not run `git add --intent-to-add` instead, because `git stash` would then fail, and
/// `git restore .` would empty the file.
pub fn remind_to_add(root: &Path) {
    let marker = root.join(REMINDED);
    if is_in_repository(root) && !marker.exists() {
        terminal::note(
            "results go to new files, which `git commit -a` leaves out; run `git add --all` first",
        );
        // Without the marker, the reminder is merely repeated.
        let _ = replace(&marker, b"");
    }
}

pub fn is_in_repository(folder: &Path) -> bool {
    folder.ancestors().any(|above| above.join(".git").exists())
}

/// Runs git in `folder` and returns its output, or `None` if git is missing or fails.
pub fn output(folder: &Path, arguments: &[&str]) -> Option<String> {
    let mut git = Command::new("git");
    git.args(arguments).current_dir(folder).stdin(Stdio::null());
    let mut child = git
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .ok()?;
    let mut bytes = Vec::new();
    // If the output exceeds the limit, the pipe is closed and git fails.
    let read = child
        .stdout
        .take()?
        .take(MAX_RECORD_BYTES)
        .read_to_end(&mut bytes);
    if !child.wait().ok()?.success() || read.is_err() {
        return None;
    }
    formats::text::decode(&bytes).ok()
}
