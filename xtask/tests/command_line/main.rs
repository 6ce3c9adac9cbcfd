//! Tests the output streams and exit codes of the command line.

mod first_builds;
mod help;
#[cfg(target_os = "linux")]
mod machines;
#[cfg(target_os = "linux")]
mod manual;
#[cfg(target_os = "linux")]
mod verify;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use test_support::files::{self, Folder};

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

#[track_caller]
fn check(output: &Output, code: i32, says: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{said}");
    assert!(said.contains(says) && !said.contains("panicked"), "{said}");
}

#[test]
fn a_report_that_has_nowhere_to_go_is_told_before_anything_is_graded() {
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

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_the_machine_s_fault() {
    for (verb, code, says) in [
        (&["concepts"][..], 3, "No space left"),
        // A command that prints nothing cannot fail to print.
        (&["generate", "--check"], 0, ""),
    ] {
        let full = fs::File::options().write(true).open("/dev/full").unwrap();
        check(&xtask(verb).stdout(full).output().unwrap(), code, says);
    }
}

#[test]
fn whoever_stops_reading_has_seen_enough() {
    let mut child = xtask(&["concepts"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    check(&child.wait_with_output().unwrap(), 0, "");
}

/// Git converts a checkout's line endings like this if `core.autocrlf` is set.
#[test]
fn line_ends_of_another_system_make_nothing_out_of_date() {
    let copy = tempfile::tempdir().unwrap();
    let root = checkout();
    let mut texts = vec![root.join("README.md")];
    for folder in ["spec", "crates", "docs"] {
        let files = walkdir::WalkDir::new(root.join(folder))
            .into_iter()
            .flatten();
        let texts_of = files.map(walkdir::DirEntry::into_path).filter(|path| {
            let ending = path.extension().unwrap_or_default();
            ["json", "md", "patch", "rs", "svg", "toml", "txt"]
                .iter()
                .any(|text| ending == *text)
        });
        texts.extend(texts_of);
    }
    for path in texts {
        let to = copy.path().join(path.strip_prefix(&root).unwrap());
        let text = fs::read_to_string(&path).unwrap();
        files::write(&to, text.replace('\n', "\r\n"));
    }
    let output = xtask(&["generate", "--check"])
        .current_dir(copy.path())
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!((output.status.code(), said.as_str()), (Some(0), ""));
}

/// Help and argument checks must work before the full program is built.
#[test]
fn a_class_can_be_asked_about_without_the_full_program() {
    let help = xtask(&["grade", "--help"]).output().unwrap();
    let text = String::from_utf8(help.stdout).unwrap();
    for flag in ["--class <DIR|ZIP>", "--roster <FILE>", "--shard <K/N>"] {
        assert!(text.contains(flag), "{flag} is missing in {text}");
    }
    assert!(text.contains("cargo xtask grade vector-clock --class"));
    for (arguments, says) in [
        (&["--class", "a", "--submission", "b"][..], "--submission"),
        (&["--roster", "participants.csv"], "--class"),
        (&["--class", "a", "--shard", "0/4"], "count from 1"),
        (&["--class", "a", "--excel"], "--csv"),
    ] {
        let output = xtask(&["grade"]).args(arguments).output().unwrap();
        check(&output, 2, says);
    }
}

/// A shell replaces cargo. Its script `run` reports how it was called, and exits as the full
/// program might.
#[cfg(unix)]
#[test]
fn a_class_is_handed_over_to_the_full_program_with_its_arguments_folder_and_exit_code() {
    let place = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let answer = "pwd -P; printf '<%s>' \"$@\"; exit 70";
    fs::write(place.path().join("run"), answer).unwrap();
    // Leave this program alone in its folder, as it is after a first build.
    for profile in ["xtask", "debug"] {
        fs::create_dir(place.path().join(profile)).unwrap();
    }
    let alone = place.path().join("xtask/xtask");
    fs::hard_link(env!("CARGO_BIN_EXE_xtask"), &alone).unwrap();
    let call = || {
        Command::new(&alone)
            .args(["grade", "vector-clock", "--class", "two words"])
            .current_dir(place.path())
            .env("CARGO", "sh")
            .output()
            .unwrap()
    };

    let first = call();
    check(&first, 70, "takes a minute");
    let folder = place.path().canonicalize().unwrap();
    let expected = format!(
        "{}\n<--quiet><--manifest-path><{}><--package><splitbrain><--no-default-features><-->\
         <grade><vector-clock><--class><two words>",
        folder.display(),
        checkout().join("xtask/Cargo.toml").display()
    );
    assert_eq!(String::from_utf8(first.stdout).unwrap(), expected);

    // Once cargo has built the full program, there is no notice.
    fs::write(place.path().join("debug/splitbrain"), "").unwrap();
    let second = call();
    assert_eq!(second.status.code(), Some(70));
    assert_eq!(String::from_utf8(second.stderr).unwrap(), "");
}

#[test]
fn a_plan_is_exported_with_its_exercises_and_no_link_to_the_course() {
    let folder = tempfile::tempdir().unwrap();
    let export = |plan| {
        xtask(&["export", "--plan", plan, "--to"])
            .arg(folder.path())
            .output()
            .unwrap()
    };
    check(&export("7-weeks"), 2, "are: 6-weeks, 14-weeks, core");
    let said = String::from_utf8(export("6-weeks").stdout).unwrap();
    let expected = "wrote distributed-fundamentals, vector-clock, cap-analyzer, raft-core, \
        distributed-transactions to";
    assert!(said.starts_with(expected), "{said}");
    let record = fs::read_to_string(folder.path().join("tools/exported.json")).unwrap();
    assert!(!record.contains("\"course\":"));
}
