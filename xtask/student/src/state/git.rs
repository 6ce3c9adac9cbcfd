//! What git knows about the files of the progress.

use std::io::Read;
use std::path::Path;
use std::process::{Command, Stdio};

use super::file::LARGEST_RECORD;

pub fn is_in_repository(folder: &Path) -> bool {
    folder.ancestors().any(|above| above.join(".git").exists())
}

/// What git prints in `folder`; `None` if it is missing or fails.
pub fn ask(folder: &Path, arguments: &[&str]) -> Option<String> {
    let mut git = Command::new("git");
    git.args(arguments).current_dir(folder).stdin(Stdio::null());
    let mut child = git
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .ok()?;
    let mut bytes = Vec::new();
    // With more to say, git fails on the closed pipe.
    let read = child
        .stdout
        .take()?
        .take(LARGEST_RECORD)
        .read_to_end(&mut bytes);
    let has_answered = child.wait().ok()?.success() && read.is_ok();
    rules::text::decode(&bytes).ok().filter(|_| has_answered)
}
