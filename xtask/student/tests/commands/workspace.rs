//! An export of the tiny course that the grader's tests use, with a second public test.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use verdict::course::Course;

pub const NODES: &str = "crates/quorum/src/nodes.rs";
pub const VOTES: &str = "crates/quorum/src/votes.rs";
pub const FIRST_STEPS: &str = "crates/quorum/public/first_steps.rs";
pub const SPEC: &str = "spec/quorum.json";

const PUBLIC: &str = r#"use crate::{is_decided, majority};

/// Section 1.3.
#[test]
fn two_of_three_decide() {
    assert!(is_decided(2, 3), "two of three are a majority");
}

/// Section 1.2.
#[test]
fn half_is_no_majority() {
    assert_eq!(majority(4), 3, "two of four are only half");
}
"#;

pub fn checkout() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .ancestors()
        .nth(2)
        .unwrap()
}

pub struct Workspace {
    folder: tempfile::TempDir,
}

/// A command's exit code, and its standard output followed by its standard error.
#[derive(Debug)]
pub struct Answer {
    pub code: i32,
    pub text: String,
}

impl Answer {
    #[track_caller]
    pub fn of(command: &mut Command) -> Self {
        let output = command.output().unwrap();
        Self {
            code: output.status.code().expect("no signal should end it"),
            text: String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
        }
    }

    #[track_caller]
    pub fn expect(&self, code: i32, parts: &[&str]) {
        assert_eq!(self.code, code, "the exit code of:\n{}", self.text);
        for part in parts {
            assert!(
                self.text.contains(part),
                "expected `{part}` in:\n{}",
                self.text
            );
        }
    }
}

impl Workspace {
    pub fn new() -> Self {
        Self::with(|_| {})
    }

    /// Lets `prepare` change the course, and then exports it.
    pub fn with(prepare: impl FnOnce(&Self)) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let tiny = checkout().join("grader/tests/gate/course");
        let course = folder.path().join("course");
        for entry in walkdir::WalkDir::new(&tiny) {
            let from = entry.unwrap().into_path();
            let to = course.join(from.strip_prefix(&tiny).unwrap());
            if from.is_dir() {
                std::fs::create_dir_all(to).unwrap();
            } else {
                std::fs::copy(from, to).unwrap();
            }
        }
        std::fs::write(course.join(FIRST_STEPS), PUBLIC).unwrap();
        let spec = std::fs::read_to_string(course.join(SPEC)).unwrap();
        let spec = spec.replace("more than half?\"]", "more than half?\", \"Add one.\"]");
        // Raise the time limit, so that a busy machine cannot fail a test.
        let spec = spec.replace("\"test_timeout_ms\": 2000", "\"test_timeout_ms\": 200000");
        std::fs::write(course.join(SPEC), spec).unwrap();
        let workspace = Self { folder };
        prepare(&workspace);
        authoring::export::export(&Course::find(&course).unwrap(), &[], &workspace.root()).unwrap();
        workspace
    }

    /// Exports the course again, over the workspace.
    pub fn update(&self) {
        self.try_update().unwrap();
    }

    pub fn try_update(&self) -> Result<(), authoring::export::ExportError> {
        let course = Course::find(&self.folder.path().join("course")).unwrap();
        authoring::export::update(&course, &[], &self.root()).map(drop)
    }

    /// Makes it a learner's workspace, which runs `program` for a grade.
    pub fn start(&self, program: &Path) {
        self.start_at(&self.root(), program);
    }

    /// Runs `start` on the clone at `root`.
    pub fn start_at(&self, root: &Path, program: &Path) {
        let course = Course::find(&self.folder.path().join("course")).unwrap();
        authoring::export::start(&course, root, Some(program)).unwrap();
    }

    /// The names of the files in `progress/`, which follow from their contents.
    pub fn progress_files(&self) -> Vec<String> {
        let entries = std::fs::read_dir(self.root().join("progress")).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.collect();
        names.sort();
        names
    }

    /// Changes a file of the course, which need not exist.
    pub fn edit_course(&self, path: &str, change: impl FnOnce(String) -> String) {
        let path = self.folder.path().join("course").join(path);
        let text = change(std::fs::read_to_string(&path).unwrap_or_default());
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }

    pub fn read_course(&self, path: &str) -> String {
        std::fs::read_to_string(self.folder.path().join("course").join(path)).unwrap()
    }

    pub fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.root().join(path)).unwrap()
    }

    pub fn append(&self, path: &str, text: &str) {
        self.write(path, format!("{}\n{text}\n", self.read(path)));
    }

    pub fn root(&self) -> PathBuf {
        self.folder.path().join("my workspace")
    }

    pub fn write(&self, path: &str, bytes: impl AsRef<[u8]>) {
        let path = self.root().join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, bytes).unwrap();
    }

    /// Writes a solution in which `majority` has this body.
    pub fn solve(&self, body: &str) {
        self.write(
            VOTES,
            "pub fn is_decided(votes: usize, nodes: usize) -> bool { votes >= \
             crate::majority(nodes) }",
        );
        self.write(
            NODES,
            format!("pub fn majority(nodes: usize) -> usize {{\n    {body}\n}}\n"),
        );
    }

    pub fn command(&self, line: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_student"));
        command
            .args(line.split_whitespace())
            .current_dir(self.root());
        command
            .env("XDG_STATE_HOME", self.folder.path())
            .env_remove("CARGO_TARGET_DIR")
            .env_remove("CLICOLOR_FORCE");
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    pub fn cargo(&self, line: &str) -> Answer {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(line.split_whitespace()).current_dir(self.root());
        Answer::of(cargo.env_remove("CARGO_TARGET_DIR"))
    }

    pub fn run(&self, line: &str) -> Answer {
        self.run_with_input(line, "")
    }

    pub fn run_with_input(&self, line: &str, input: &str) -> Answer {
        let mut child = self.command(line).spawn().unwrap();
        child
            .stdin
            .take()
            .unwrap()
            .write_all(input.as_bytes())
            .unwrap();
        let output = child.wait_with_output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(
            !text.contains('\x1b'),
            "an escape code went into a pipe: {text:?}"
        );
        Answer {
            code: output.status.code().unwrap(),
            text,
        }
    }
}
