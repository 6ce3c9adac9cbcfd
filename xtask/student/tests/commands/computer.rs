//! Simulates a student who works on several computers.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::workspace::{Answer, Workspace, report};

/// A clone of the workspace, isolated from the machine's git configuration.
pub struct Computer<'a> {
    workspace: &'a Workspace,
    root: PathBuf,
}

impl<'a> Computer<'a> {
    pub fn two(workspace: &'a Workspace) -> [Self; 2] {
        let desktop = Self::at(workspace, workspace.root());
        desktop.git("init --initial-branch=main");
        desktop.commit();
        desktop.git("clone . ../laptop");
        [
            desktop,
            Self::at(workspace, workspace.root().with_file_name("laptop")),
        ]
    }

    pub fn at(workspace: &'a Workspace, root: PathBuf) -> Self {
        Self { workspace, root }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Runs git, and returns whether it succeeded.
    pub fn try_git(&self, line: &str) -> bool {
        let mut git = Command::new("git");
        git.args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"]);
        git.env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_CONFIG_NOSYSTEM", "1");
        let answer = Answer::of(git.args(line.split(' ')).current_dir(&self.root));
        println!("git {line}: {answer:?}");
        answer.code == 0
    }

    #[track_caller]
    pub fn git(&self, line: &str) {
        assert!(self.try_git(line), "git {line}");
    }

    pub fn commit(&self) {
        self.git("add --all");
        self.git("commit --allow-empty --message Work");
    }

    #[track_caller]
    pub fn run(&self, line: &str, expected: &[&str]) {
        self.answer(line).expect(0, expected);
    }

    pub fn answer(&self, line: &str) -> Answer {
        Answer::of(self.workspace.command(line).current_dir(&self.root))
    }

    pub fn grade(&self, points: u8) {
        self.write("../report.json", &report(points));
        self.run(
            "progress --add ../report.json",
            &[&format!("graded {points} ")],
        );
        self.commit();
    }

    pub fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.root.join(path)).unwrap()
    }

    pub fn write(&self, path: impl AsRef<Path>, text: &str) {
        std::fs::write(self.root.join(path), text).unwrap();
    }
}
