//! Small source trees, specs and courses to test with.

use std::path::Path;
use std::process::Command;

use course::Course;
use formats::spec::Spec;
use source::{Files, ROOT_FILE, SourceTree};

/// Collects pairs of a path and a text.
pub fn files(list: &[(&str, &str)]) -> Files {
    let files = list.iter().map(|&(path, text)| (path.into(), text.into()));
    files.collect()
}

/// Parses pairs of a path and a text.
pub fn tree(list: &[(&str, &str)]) -> SourceTree {
    SourceTree::parse(&files(list)).unwrap()
}

/// A crate of one file.
pub fn library(text: &str) -> SourceTree {
    tree(&[(ROOT_FILE, text)])
}

/// Writes a file below `root`, and the folders above it.
pub fn write(root: &Path, path: &str, text: &str) {
    crate::files::write(&root.join(path), text);
}

/// Opens this checkout.
pub fn real_course() -> Course {
    Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap()
}

/// The spec of the tiny course that `grader/tests/gate` verifies.
pub fn quorum_spec() -> Spec {
    Spec::load(
        concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../grader/tests/gate/course/spec/quorum.json"
        )
        .as_ref(),
    )
    .unwrap()
}

/// Runs a command that must succeed, and returns all that it printed.
#[track_caller]
pub fn run(command: &mut Command) -> String {
    let output = command.output();
    let output = output.unwrap_or_else(|error| panic!("cannot start {command:?}: {error}"));
    let log = String::from_utf8_lossy_owned([output.stdout, output.stderr].concat());
    assert!(output.status.success(), "{command:?} failed:\n{log}");
    log
}

/// Asserts that there is one message for each of `parts`, and that it contains that part.
#[track_caller]
pub fn assert_messages(messages: &[impl ToString], parts: &[&str]) {
    let messages: Vec<_> = messages.iter().map(ToString::to_string).collect();
    let mut pairs = messages.iter().zip(parts);
    assert!(
        messages.len() == parts.len() && pairs.all(|(message, part)| message.contains(part)),
        "{messages:#?}, expected {parts:#?}"
    );
}
