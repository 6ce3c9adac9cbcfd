//! Runs the real `cargo xtask grade` on several submissions for one exercise.

// Grading a submission needs the sandbox.
#![cfg(target_os = "linux")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

fn checkout() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn xtask() -> Command {
    let mut command = Command::new(env!("CARGO"));
    command.arg("xtask").current_dir(checkout());
    command
}

/// Grades `submission`, or the reference solution. Naming known mistakes would compile the mutants.
fn grade(submission: Option<&Path>) -> Output {
    let mut command = xtask();
    command.args(["grade", "vector-clock", "--no-diagnosis"]);
    if let Some(folder) = submission {
        command.arg("--submission").arg(folder);
    }
    command.output().unwrap()
}

#[track_caller]
fn check(output: &Output, code: i32, expected: &[&str]) {
    let report = String::from_utf8_lossy(&output.stdout);
    let errors = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{errors}{report}");
    for text in expected {
        assert!(report.contains(text), "expected {text:?} in\n{report}");
    }
}

#[test]
fn the_reference_gets_100_points() {
    check(&grade(None), 0, &["PASSED  100 of 100 points"]);

    // Scripts may start the program without cargo, once it is built.
    let program = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("xtask/xtask");
    let help = Command::new(program).arg("--help").output();
    check(&help.unwrap(), 0, &["For learners:"]);
}

#[test]
#[ignore = "needs half a minute to build `start` and write a workspace"]
fn the_starter_gets_0_points() {
    let scratch = tempfile::tempdir().unwrap();
    let workspace = scratch.path().join("my-course");
    let started = xtask()
        .arg("start")
        .arg(&workspace)
        .env("XDG_STATE_HOME", scratch.path())
        .output();
    check(&started.unwrap(), 0, &[]);
    let graded = grade(Some(&workspace.join("crates/vector-clock")));
    check(&graded, 1, &["NOT PASSED  0 of 100 points", "todo!()"]);
}

#[test]
fn a_mutant_does_not_pass() {
    let exercise = checkout().join("crates/vector-clock");
    let submission = tempfile::tempdir().unwrap();
    let sources = submission.path().join("src");
    fs::create_dir(&sources).unwrap();
    for file in fs::read_dir(exercise.join("src")).unwrap() {
        let file = file.unwrap();
        fs::copy(file.path(), sources.join(file.file_name())).unwrap();
    }
    let patched = Command::new("git")
        .arg("apply")
        .arg(exercise.join("mutants/merge-without-tick.patch"))
        .current_dir(&submission)
        .output();
    check(&patched.unwrap(), 0, &[]);
    let graded = grade(Some(submission.path()));
    check(&graded, 1, &["NOT PASSED", "✗ merging", "expected:"]);
}

#[test]
fn an_archive_is_opened_also_inside_a_folder() {
    let folder = tempfile::tempdir().unwrap();
    // Code with a syntax error is graded quickly, without compiling it.
    fs::write(folder.path().join("lib.rs"), "pub fn unfinished( {}").unwrap();
    let packed = Command::new("tar")
        .args(["-czf", "ada.tgz", "lib.rs"])
        .current_dir(&folder)
        .output();
    check(&packed.unwrap(), 0, &[]);
    fs::remove_file(folder.path().join("lib.rs")).unwrap();

    for submission in [&folder.path().join("ada.tgz"), folder.path()] {
        check(&grade(Some(submission)), 1, &["pub fn unfinished("]);
    }
}
