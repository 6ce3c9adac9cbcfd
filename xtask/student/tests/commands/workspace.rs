//! An export of the tiny course that the grader's tests use, with a second public test.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, UNIX_EPOCH};

use course::Course;
use test_support::files;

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

/// Prepares a call of cargo in `folder`, which builds into that folder's own `target`.
pub fn cargo_in(folder: &Path, line: &str) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(line.split_whitespace()).current_dir(folder);
    cargo.env_remove("CARGO_TARGET_DIR");
    cargo.env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
    cargo
}

pub fn manifest(package: &str) -> String {
    format!("[package]\nname = \"{package}\"\nedition = \"2024\"\n")
}

/// Returns the grader's JSON report of a grade for `quorum`.
pub fn report(points: impl Into<f64>) -> String {
    let points = points.into();
    format!(
        r#"{{"schema_version": 1, "verdicts": [
        {{"exercise": "quorum", "outcome": "graded", "points": {points}, "passed": {}}}]}}"#,
        points >= 70.0
    )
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
        Self::from_output(command.output().unwrap())
    }

    #[track_caller]
    fn from_output(output: Output) -> Self {
        Self {
            code: output.status.code().expect("no signal should end it"),
            text: String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
        }
    }

    #[track_caller]
    pub fn expect(&self, code: i32, parts: &[&str]) {
        let text = &self.text;
        assert_eq!(self.code, code, "the exit code of:\n{text}");
        for part in parts {
            assert!(text.contains(part), "expected `{part}` in:\n{text}");
        }
    }

    #[track_caller]
    pub fn expect_no(&self, part: &str) {
        let text = &self.text;
        assert!(!text.contains(part), "expected no {part:?} in:\n{text}");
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
        let workspace = Self { folder };
        files::copy_texts(&tiny, &workspace.in_course(""), &str::to_owned);
        workspace.write_course(FIRST_STEPS, PUBLIC);
        workspace.edit_course(SPEC, |spec| {
            let spec = spec.replace("more than half?\"]", "more than half?\", \"Add one.\"]");
            // Raise the time limit, so that a busy machine cannot fail a test.
            spec.replace("\"test_timeout_ms\": 2000", "\"test_timeout_ms\": 200000")
        });
        prepare(&workspace);
        starter::export::export(&workspace.course(), &[], &workspace.root()).unwrap();
        workspace
    }

    /// Exports the course again, over the workspace.
    pub fn update(&self) {
        self.try_update().unwrap();
    }

    pub fn try_update(&self) -> Result<(), starter::export::ExportError> {
        starter::export::renew(&self.course(), &[], &self.root()).map(drop)
    }

    /// Makes it a learner's workspace, which runs `program` for a grade.
    pub fn start(&self, program: &Path) {
        self.start_at(&self.root(), program);
    }

    /// Runs `start` on the clone at `root`.
    pub fn start_at(&self, root: &Path, program: &Path) {
        let selection = starter::export::Selection::default();
        starter::export::start(&self.course(), &selection, root, Some(program)).unwrap();
    }

    /// The names of the files in `progress/`, which follow from their contents.
    pub fn progress_files(&self) -> Vec<String> {
        let entries = std::fs::read_dir(self.root().join("progress")).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.collect();
        names.sort();
        names
    }

    pub fn course(&self) -> Course {
        Course::find(&self.folder.path().join("course")).unwrap()
    }

    fn in_course(&self, path: &str) -> PathBuf {
        self.folder.path().join("course").join(path)
    }

    pub fn read_course(&self, path: &str) -> String {
        std::fs::read_to_string(self.in_course(path)).unwrap()
    }

    pub fn write_course(&self, path: &str, text: impl AsRef<[u8]>) {
        files::write(&self.in_course(path), text);
    }

    pub fn edit_course(&self, path: &str, change: impl FnOnce(String) -> String) {
        self.write_course(path, change(self.read_course(path)));
    }

    /// Adds an exercise to the course, with one function and one public test.
    pub fn add_exercise(&self, id: &str, name: &str, signature: &str, body: &str, test: &str) {
        let spec = self.read_course(SPEC).replace("quorum", name);
        self.write_course(&format!("spec/{name}.json"), spec.replace("EX00", id));
        self.write_course(&format!("spec/{name}.contract.rs"), format!("{signature};"));
        for (path, text) in [
            ("Cargo.toml", manifest(name).as_str()),
            ("README.md", "# Handout"),
            ("src/lib.rs", &format!("{signature} {{ {body} }}")),
            ("public/mod.rs", "mod only;"),
            (
                "public/only.rs",
                &format!("#[test] fn holds() {{ {test} }}"),
            ),
            ("hidden/mod.rs", ""),
        ] {
            self.write_course(&format!("crates/{name}/{path}"), text);
        }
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
        files::write(&self.root().join(path), bytes);
    }

    /// Writes a shell script that can be run as a program.
    #[cfg(unix)]
    pub fn write_program(&self, path: &str, script: &str) {
        // Let `cp` create the executable. If we wrote it, another test's child process could
        // inherit the open file, and Linux would refuse to run it.
        self.write(&format!("{path}.sh"), format!("#!/bin/sh\n{script}\n"));
        let program = self.root().join(path);
        let install = r#"cp "$0.sh" "$0" && chmod +x "$0""#;
        Answer::of(Command::new("sh").args(["-c", install]).arg(&program)).expect(0, &[]);
    }

    /// Writes a solution in which `majority` has this body.
    pub fn solve(&self, body: &str) {
        self.write(
            VOTES,
            "pub fn is_decided(votes: usize, nodes: usize) -> bool { votes >= \
             crate::majority(nodes) }",
        );
        self.write_majority(body);
    }

    /// Changes only `majority`, and dates its file 1980, as if it came out of a zip archive.
    pub fn restore(&self, body: &str) {
        self.write_majority(body);
        let file = File::options().write(true).open(self.root().join(NODES));
        let ten_years = Duration::from_secs(3_653 * 24 * 3_600);
        file.unwrap().set_modified(UNIX_EPOCH + ten_years).unwrap();
    }

    fn write_majority(&self, body: &str) {
        let text = format!("pub fn majority(nodes: usize) -> usize {{\n    {body}\n}}\n");
        self.write(NODES, text);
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
        Answer::of(&mut cargo_in(&self.root(), line))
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
        let answer = Answer::from_output(child.wait_with_output().unwrap());
        // No escape code may go into a pipe.
        answer.expect_no("\x1b");
        answer
    }
}
