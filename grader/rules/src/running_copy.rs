//! Windows cannot replace a program that is running. But `watch`, and a reload of the page of `play --web`, build the
//! simulation again while a game is open. So on Windows a game runs a copy.

use std::fs;
use std::path::{Path, PathBuf};

/// A program to run in place of one that cargo has built. A copy is removed when this is dropped.
#[derive(Debug)]
pub struct RunningCopy {
    built: PathBuf,
    copy: Option<PathBuf>,
}

impl RunningCopy {
    /// Stands for `built` itself on other systems than Windows, and if no copy can be made.
    #[must_use]
    pub fn new(built: PathBuf) -> Self {
        let copy = cfg!(windows).then(|| make_copy(&built)).flatten();
        Self { built, copy }
    }

    /// The program to start.
    #[must_use]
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

/// Copies `NAME.exe` to `NAME.PROCESS.exe` in the same folder, by which the simulation finds cargo's target folder.
fn make_copy(built: &Path) -> Option<PathBuf> {
    let prefix = format!("{}.", built.file_stem()?.to_str()?);
    // Ctrl-C leaves a copy behind. Windows refuses to remove those that still run.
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
