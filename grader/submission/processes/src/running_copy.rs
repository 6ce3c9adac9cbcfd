//! Runs a copy of an executable on Windows, which cannot replace a running program.
//!
//! This is needed because `watch`, and reloading the page of `play --web`, rebuild the simulation
//! while it is running.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// An executable that can run while cargo rebuilds the original. If it is a copy, the file is
/// removed on drop.
#[derive(Debug)]
pub struct RunningCopy {
    built: PathBuf,
    copy: Option<PathBuf>,
}

impl RunningCopy {
    /// Copies `built` on Windows. On other systems, or if copying fails, `built` itself is used.
    pub fn new(built: PathBuf) -> Self {
        let copy = cfg!(windows).then(|| make_copy(&built)).flatten();
        Self { built, copy }
    }

    /// Returns a command that starts the executable. It gets this process's id, so that the server
    /// of `play --web` can stop once this process has ended.
    pub fn command(&self) -> Command {
        let mut command = Command::new(self.path());
        command.env("SPLITBRAIN_PARENT", std::process::id().to_string());
        command
    }

    /// The path of the executable to start.
    pub fn path(&self) -> &Path {
        self.copy.as_deref().unwrap_or(&self.built)
    }
}

impl Drop for RunningCopy {
    fn drop(&mut self) {
        if let Some(copy) = &self.copy {
            let _ = fs::remove_file(copy);
        }
    }
}

/// Copies `NAME.exe` to `NAME.PID.exe`. The copy stays in the same folder, so that `cargo clean`
/// removes it.
fn make_copy(built: &Path) -> Option<PathBuf> {
    let prefix = format!("{}.", built.file_stem()?.to_str()?);
    // Remove copies that Ctrl-C left behind. Windows refuses to remove those that are still
    // running.
    for entry in fs::read_dir(built.parent()?).ok()?.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let process = name
            .strip_prefix(&prefix)
            .and_then(|rest| rest.strip_suffix(".exe"));
        if process.is_some_and(|number| number.parse::<u32>().is_ok()) {
            let _ = fs::remove_file(entry.path());
        }
    }
    let copy = built.with_extension(format!("{}.exe", std::process::id()));
    fs::copy(built, &copy).ok()?;
    Some(copy)
}

#[cfg(test)]
mod tests {
    use std::fs;

    #[test]
    fn a_new_copy_removes_the_earlier_copies_and_nothing_else() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let kept = ["game.exe", "game.pdb", "game.old.exe", "other.0.exe"];
        for name in kept.iter().chain(&["game.0.exe"]) {
            fs::write(path(name), name).unwrap();
        }
        let copy = super::make_copy(&path("game.exe")).unwrap();
        assert_eq!(copy, path(&format!("game.{}.exe", std::process::id())));
        assert_eq!(fs::read_to_string(copy).unwrap(), "game.exe");
        assert!(!path("game.0.exe").exists());
        assert_eq!(kept.map(|name| path(name).exists()), [true; 4]);
    }
}
