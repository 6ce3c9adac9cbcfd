//! The program on the tiny course of the grader's tests.

use std::path::Path;
use std::process::{Command, Output};

fn run(home: &Path, arguments: &[&str]) -> Output {
    let course = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grader/tests/gate/course");
    Command::new(env!("CARGO_BIN_EXE_start"))
        .args(arguments)
        .current_dir(course)
        .env("XDG_STATE_HOME", home.join("state"))
        .output()
        .unwrap()
}

#[track_caller]
fn check(output: &Output, code: i32, says: &str) {
    let text = String::from_utf8_lossy(&[&output.stderr[..], &output.stdout].concat()).into_owned();
    assert_eq!(output.status.code(), Some(code), "{text}");
    assert!(text.contains(says), "expected {says:?} in {text}");
}

#[test]
fn a_new_workspace_and_an_update_both_end_with_what_to_do_next() {
    let home = tempfile::tempdir().unwrap();
    let workspace = home.path().join("my course");
    let start = || run(home.path(), &["start", workspace.to_str().unwrap()]);
    let next = "\n    cargo test -p quorum\n\nWhen they pass, run `cargo xtask grade`";
    check(&start(), 0, next);
    assert!(workspace.join("crates/quorum/src/lib.rs").is_file());
    check(&start(), 0, "\n    cargo xtask next\n");
}

#[test]
fn a_solution_is_written_without_tests() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("solution");
    let arguments = ["write-solution", "quorum", folder.to_str().unwrap()];
    check(&run(home.path(), &arguments), 0, "");
    let library = std::fs::read_to_string(folder.join("lib.rs")).unwrap();
    assert!(!library.contains("hidden"), "{library}");
}

#[test]
fn a_mistaken_call_is_a_usage_error() {
    let home = tempfile::tempdir().unwrap();
    for arguments in [&["start"][..], &["start", ""], &["start", "my", "course"]] {
        check(&run(home.path(), arguments), 2, "takes one argument");
    }
    std::fs::write(home.path().join("notes.txt"), "").unwrap();
    let occupied = home.path().to_str().unwrap();
    check(&run(home.path(), &["start", occupied]), 2, occupied);
}
