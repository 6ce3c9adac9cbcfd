//! Runs the program on the tiny course of the grader's tests.

use std::path::Path;
use std::process::{Command, Output};

use course::files::run_git;
use formats::exported::protocol::{NUMBER, VARIABLE};

fn command(home: &Path, arguments: &[&str]) -> Command {
    let course = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grader/tests/gate/course");
    let mut command = Command::new(env!("CARGO_BIN_EXE_start"));
    command
        .args(arguments)
        .current_dir(course)
        .env("XDG_STATE_HOME", home.join("state"));
    command
}

fn run(home: &Path, arguments: &[&str]) -> Output {
    command(home, arguments).output().unwrap()
}

#[track_caller]
fn check(output: &Output, code: i32, says: &str) {
    let text = String::from_utf8_lossy_owned([&output.stderr[..], &output.stdout].concat());
    assert_eq!(output.status.code(), Some(code), "{text}");
    assert!(text.contains(says), "expected {says:?} in {text}");
}

#[test]
fn a_new_workspace_and_an_update_both_end_with_what_to_do_next() {
    let home = tempfile::tempdir().unwrap();
    let workspace = home.path().join("my course");
    let start = || run(home.path(), &["start", workspace.to_str().unwrap()]);
    check(&start(), 0, "\n    cargo test -p quorum\n");
    assert!(workspace.join("crates/quorum/src/lib.rs").is_file());
    check(&start(), 0, "\n    cargo xtask next\n");
    let with_flag = ["start", "--syllabus", workspace.to_str().unwrap(), "quorum"];
    check(&run(home.path(), &with_flag), 2, "has no syllabus version");
}

/// Creates a workspace whose `.git` is an empty folder, lets `prepare` change it, and runs `start`
/// again. Returns the subjects of the commits.
fn commits_after_a_second_start(prepare: impl FnOnce(&Path)) -> String {
    let home = tempfile::tempdir().unwrap();
    let workspace = home.path().join("course");
    let start = || run(home.path(), &["start", workspace.to_str().unwrap()]);
    check(&start(), 0, "Your workspace is ready");
    std::fs::remove_dir_all(workspace.join(".git")).unwrap();
    std::fs::create_dir(workspace.join(".git")).unwrap();
    prepare(&workspace);
    check(&start(), 0, "cargo xtask next");
    git(&workspace, "--git-dir=.git log --all --format=%s")
}

#[track_caller]
fn git(folder: &Path, line: &str) -> String {
    let line = format!("-c user.name=Ada -c user.email= -c commit.gpgsign=false {line}");
    run_git(folder, &line.split(' ').collect::<Vec<_>>()).unwrap()
}

#[test]
fn the_repository_of_an_interrupted_start_is_finished() {
    let interruptions: [fn(&Path); 4] = [
        |_| {},
        |workspace| {
            git(workspace.parent().unwrap(), "init");
            git(workspace.parent().unwrap(), "commit --allow-empty -mOuter");
        },
        |workspace| {
            git(workspace, "init");
            std::fs::write(workspace.join(".git/index.lock"), "").unwrap();
        },
        |workspace| {
            git(workspace, "init");
            git(workspace, "add --all");
        },
    ];
    for (number, prepare) in interruptions.into_iter().enumerate() {
        let commits = commits_after_a_second_start(prepare);
        assert_eq!(commits, "Start the course\n", "case {number}");
    }
}

#[test]
fn a_repository_with_a_commit_or_a_remote_is_left_alone() {
    for (command, expected) in [
        ("commit --allow-empty -mMine", "Mine\n"),
        ("remote add origin ../elsewhere", ""),
    ] {
        let commits = commits_after_a_second_start(|workspace| {
            git(workspace, "init");
            git(workspace, command);
        });
        assert_eq!(commits, expected, "after `git {command}`");
    }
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
fn only_a_workspace_with_the_same_protocol_gets_an_answer() {
    let home = tempfile::tempdir().unwrap();
    let workspace = home.path().join("my course");
    let root = workspace.to_str().unwrap();
    check(&run(home.path(), &["start", root]), 0, "");
    let folder = workspace.join("crates/quorum/.solution");
    let arguments = ["write-solution", "quorum", folder.to_str().unwrap()];
    let call = |number: u32| {
        let mut command = command(home.path(), &arguments);
        command.env(VARIABLE, number.to_string()).output().unwrap()
    };

    let advice = format!("run `cargo xtask start \"{root}\"`");
    check(&run(home.path(), &arguments), 3, &advice);
    check(&call(NUMBER - 1), 3, &advice);
    check(&call(NUMBER + 1), 3, "newer than the course");
    assert!(!folder.exists());
    check(&call(NUMBER), 0, "");
    assert!(folder.join("lib.rs").is_file());
}

#[test]
fn a_mistaken_call_is_a_usage_error() {
    let home = tempfile::tempdir().unwrap();
    for arguments in [&["start"][..], &["start", ""], &["start", "--sylabus"]] {
        check(&run(home.path(), arguments), 2, "needs the folder");
    }
    let workspace = home.path().join("my");
    let my = workspace.to_str().unwrap();
    let unquoted = run(home.path(), &["start", my, "course"]);
    check(&unquoted, 2, "no exercise called `course`");
    let unknown = run(home.path(), &["start", my, "--plan", "rat"]);
    check(&unknown, 2, "unknown plan `rat`");
    assert!(!workspace.exists());
    std::fs::write(home.path().join("notes.txt"), "").unwrap();
    let occupied = home.path().to_str().unwrap();
    check(&run(home.path(), &["start", occupied]), 2, occupied);
}
