//! A clone of a workspace that has nothing but the progress.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::state::{self, State};

/// The bytes of each file, by its path in the workspace.
pub type Contents = BTreeMap<PathBuf, Vec<u8>>;

pub struct Computer {
    folder: tempfile::TempDir,
}

impl Computer {
    pub fn with(contents: &Contents) -> Self {
        let computer = Self {
            folder: tempfile::tempdir().unwrap(),
        };
        computer.write(contents);
        computer
    }

    pub fn root(&self) -> &Path {
        self.folder.path()
    }

    pub fn contents(&self) -> Contents {
        let entries = walkdir::WalkDir::new(self.root()).into_iter();
        let entries = entries.filter_entry(|entry| entry.file_name() != ".git");
        let paths = entries.map(|entry| entry.unwrap().into_path());
        let read = |path: PathBuf| {
            let inner = path.strip_prefix(self.root()).unwrap().to_owned();
            (inner, fs::read(path).unwrap())
        };
        paths.filter(|path| path.is_file()).map(read).collect()
    }

    pub fn write(&self, contents: &Contents) {
        for (path, bytes) in contents {
            state::replace(&self.root().join(path), bytes).unwrap();
        }
    }

    pub fn shown(&self) -> State {
        state::load(self.root()).unwrap()
    }

    pub fn git(&self, arguments: &[&str]) -> Output {
        let mut git = Command::new("git");
        git.args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"]);
        git.args(["-c", "maintenance.auto=false"]);
        git.env("GIT_CONFIG_GLOBAL", "/dev/null");
        git.env("GIT_CONFIG_NOSYSTEM", "1");
        git.args(arguments).current_dir(self.root());
        git.output().unwrap()
    }

    pub fn commit(&self) {
        for step in [
            &["add", "--all"][..],
            &["commit", "--quiet", "--allow-empty", "--message=Work"],
        ] {
            let output = self.git(step);
            assert!(output.status.success(), "{output:?}");
        }
    }

    /// Merges the other's commits, and returns git's lines about conflicts.
    pub fn pull(&self, other: &Self) -> Vec<String> {
        let from = other.root().to_str().unwrap();
        let output = self.git(&["pull", "--no-rebase", "--no-edit", "--no-stat", from]);
        let said = String::from_utf8_lossy(&output.stdout);
        let conflicts = said.lines().filter(|line| line.starts_with("CONFLICT"));
        let conflicts: Vec<String> = conflicts.map(str::to_owned).collect();
        assert_eq!(output.status.success(), conflicts.is_empty(), "{output:?}");
        conflicts
    }
}
