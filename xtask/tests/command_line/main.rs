//! Tests the output streams and exit codes of the command line.

mod first_builds;
mod help;
#[cfg(target_os = "linux")]
mod machines;
#[cfg(target_os = "linux")]
mod manual;
#[path = "../../launcher/src/program.rs"]
mod program;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use test_support::files::Folder;

fn checkout() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.parent()
        .expect("xtask lies in the checkout")
        .to_owned()
}

fn xtask(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
    command.args(arguments).current_dir(checkout());
    command
}

/// Runs a command that needs another program than `xtask`, which the launcher builds. Building
/// `splitbrain` takes minutes, so only an ignored test may ask for one of its commands.
fn cargo_xtask(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO"));
    command
        .args(["run", "--quiet", "--package=launcher", "--manifest-path"])
        .arg(checkout().join("Cargo.toml"))
        .arg("--")
        .args(arguments)
        .current_dir(checkout());
    command
}

#[track_caller]
fn check(output: &Output, code: i32, says: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{said}");
    assert!(said.contains(says) && !said.contains("panicked"), "{said}");
}

#[test]
fn an_unwritable_report_is_refused_before_anything_is_graded() {
    let place = tempfile::tempdir().unwrap();
    let report = place.path().join("reprots/ada.md");
    // There is no such submission either, which only grading would find out.
    let submission = place.path().join("ada");
    let output = xtask(&["grade", "vector-clock", "--submission"])
        .arg(submission)
        .arg("--output")
        .arg(&report)
        .output()
        .unwrap();
    check(&output, 2, "reprots");
}

/// The submission has a syntax error, so that grading does not have to compile it.
#[cfg(target_os = "linux")]
#[test]
fn a_run_on_github_gets_annotations_and_a_summary_after_what_the_step_wrote() {
    let place = Folder::with(&[
        ("ada/src/lib.rs", "pub fn unfinished( {}"),
        ("summary.md", "# Tests\n"),
    ]);
    let grade = |summary: &Path| {
        xtask(&["grade", "vector-clock", "--format", "github"])
            .arg("--submission")
            .arg(place.join("ada"))
            .env("GITHUB_STEP_SUMMARY", summary)
            .output()
            .unwrap()
    };
    let output = grade(&place.join("summary.md"));
    check(&output, 1, "");
    let annotations = String::from_utf8(output.stdout).unwrap();
    assert!(
        annotations.starts_with("::error title=EX00 "),
        "{annotations}"
    );
    let text = place.read("summary.md");
    assert!(text.starts_with("# Tests\n\n## EX00 "), "{text}");
    // The verdict stands even if the summary cannot be written.
    check(&grade(place.path()), 1, "GITHUB_STEP_SUMMARY");
}

#[test]
fn the_flags_of_a_class_are_explained_and_checked() {
    let help = xtask(&["grade", "--help"]).output().unwrap();
    let text = String::from_utf8(help.stdout).unwrap();
    for flag in ["--class <TOML|DIR|ZIP>", "--roster <FILE>", "--shard <K/N>"] {
        assert!(text.contains(flag), "{flag} is missing in {text}");
    }
    assert!(text.contains("cargo xtask grade --class class.toml"));
    for (arguments, says) in [
        (&["--class", "a", "--submission", "b"][..], "--submission"),
        (&["--roster", "participants.csv"], "--class"),
        (&["--class", "a", "--shard", "0/4"], "count from 1"),
    ] {
        let output = xtask(&["grade"]).args(arguments).output().unwrap();
        check(&output, 2, says);
    }
}

/// Without the points for the student's tests, the grade would be wrong.
#[test]
fn xtask_refuses_a_grade_that_needs_the_full_program() {
    let place = Folder::with(&[
        ("ada/src/lib.rs", ""),
        ("tests.json", r#"{"student_tests_percent": 20}"#),
    ]);
    let output = xtask(&["grade", "vector-clock", "--sandbox=off", "--submission"])
        .arg(place.join("ada"))
        .arg("--spec")
        .arg(place.join("tests.json"))
        .output();
    check(&output.unwrap(), 3, "the student's own tests");
    for arguments in [&["verify"][..], &["grade", "vector-clock", "--class", "a"]] {
        check(&xtask(arguments).output().unwrap(), 2, "with `cargo xtask`");
    }
}
