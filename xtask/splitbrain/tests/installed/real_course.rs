//! Runs commands on this checkout's own course.

use std::fs;
use std::process::{Command, Stdio};

use test_support::files;
use walkdir::{DirEntry, WalkDir};

use crate::{check, checkout};

fn splitbrain(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
    command.args(arguments).current_dir(checkout());
    command
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_the_machine_s_fault() {
    let full = fs::File::options().write(true).open("/dev/full").unwrap();
    let output = splitbrain(&["concepts"]).stdout(full).output().unwrap();
    check(&output, 3, "No space left");
}

#[test]
fn a_closed_pipe_is_not_an_error() {
    let mut child = splitbrain(&["concepts"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    check(&child.wait_with_output().unwrap(), 0, "");
}

/// Git converts a checkout's line endings like this if `core.autocrlf` is set.
#[test]
fn the_generated_files_are_up_to_date_even_with_the_line_endings_of_windows() {
    const EXTENSIONS: [&str; 7] = ["json", "md", "patch", "rs", "svg", "toml", "txt"];
    let copy = tempfile::tempdir().unwrap();
    let root = checkout();
    let mut texts = vec![root.join("README.md")];
    for folder in ["spec", "crates", "docs"] {
        let entries = WalkDir::new(root.join(folder)).into_iter().flatten();
        texts.extend(entries.map(DirEntry::into_path).filter(|path| {
            let extension = path.extension().unwrap_or_default();
            EXTENSIONS.iter().any(|known| extension == *known)
        }));
    }
    for path in texts {
        let to = copy.path().join(path.strip_prefix(root).unwrap());
        let text = fs::read_to_string(&path).unwrap();
        files::write(&to, text.replace('\n', "\r\n"));
    }

    let output = splitbrain(&["generate", "--check"])
        .current_dir(copy.path())
        .output()
        .unwrap();
    check(&output, 0, "");
}

#[test]
fn a_plan_is_exported_with_its_exercises_and_no_link_to_the_course() {
    let folder = tempfile::tempdir().unwrap();
    let export = |plan| {
        splitbrain(&["export", "--plan", plan, "--to"])
            .arg(folder.path())
            .output()
            .unwrap()
    };
    check(&export("7-weeks"), 2, "are: 6-weeks, 14-weeks, raft, core");
    let expected = "wrote distributed-fundamentals, vector-clock, cap-analyzer, raft-core, \
        distributed-transactions to";
    check(&export("6-weeks"), 0, expected);
    let record = fs::read_to_string(folder.path().join("tools/exported.json")).unwrap();
    assert!(!record.contains("\"course\":"));
}
