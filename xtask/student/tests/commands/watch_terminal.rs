//! `watch` in a terminal of 100 by 30. To see each screen, run these tests with `--nocapture`.

use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Command;

use signal_hook::consts::SIGINT;

use crate::terminal::Terminal;
use crate::watch::{three_exercises, wait_for_file};
use crate::workspace::{VOTES, Workspace};

const CTRL_C: &str = "\x03";
const ARROW_UP: &str = "\x1b[A";

/// Scripts the next grade. The shell that replaces the course's program reads this file.
fn set_grade(workspace: &Workspace, points: u32) {
    let passed = points >= 70;
    let report = serde_json::json!({"schema_version": 1, "verdicts": [{
        "exercise": "quorum", "outcome": "graded", "points": points, "passed": passed,
        "criteria": [{"name": "decisions", "points": points, "max": 100}],
    }]});
    let script = format!("echo {points} points; echo '{report}' >\"$3\"; {passed}");
    workspace.edit_course("grade-own", |_| script);
}

#[test]
fn a_learner_gets_from_the_starter_to_the_next_exercise() {
    let workspace = three_exercises();
    workspace.start("/bin/sh".as_ref());
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    terminal.expect(&[
        "Step 1 of 2: Half",
        "0 of 2 tests",
        "0 of 2 core exercises done",
    ]);
    terminal.press("h");
    terminal.expect(&["Replace the `todo!()`", "crates/quorum/LESSON.md:2"]);

    // Neither warnings nor long prints may push the failure off the screen.
    workspace.solve(
        "let (mut a, mut b, mut c) = (0, 50, 2);
         for line in a..b { println!(\"{line:->150}\"); }
         nodes / c",
    );
    let failure = [
        "Step 1 of 2",
        "[############-",
        "expected: 3",
        "-49",
        "3 warnings",
    ];
    assert!(!terminal.expect(&failure).contains("mutable"));
    terminal.press("h");
    terminal.expect(&[&failure[..], &["hint 1 of 2"]].concat());
    terminal.press("n");
    terminal.expect(&["quorum is not done yet"]);
    terminal.press("r");
    terminal.expect(&["-43", "expected: 3"]);
    terminal.press("a");
    terminal.expect(&["does not need to be mutable"]);

    workspace.solve("nodes / 2 + 1");
    workspace.write(
        VOTES,
        "pub fn is_decided(_: usize, _: usize) -> bool { todo!() }",
    );
    terminal.expect(&["Step 2 of 2: Votes", "1 of 2 tests"]);
    workspace.solve("\"half\"");
    terminal.expect(&["Step 2 of 2: Votes", "mismatched types"]);
    workspace.solve("nodes / 2 + 1");
    terminal.expect(&["2 of 2 tests", "n grade and move on"]);

    workspace.edit_course("grade-own", |_| "exit 101".to_owned());
    terminal.press("n");
    terminal.expect(&["not caused by your code", "Watching crates/quorum"]);
    set_grade(&workspace, 60);
    terminal.press("n");
    terminal.expect(&["60 points", "Watching crates/quorum"]);
    terminal.press(&format!("{ARROW_UP}h"));
    let screen = terminal.expect(&["60 points", "1.3 Decisions, hint 1"]);
    assert!(!screen.contains("Unknown key"));
    set_grade(&workspace, 90);
    terminal.press("n");
    terminal.expect(&[
        "90 points",
        "1 of 2 core exercises done",
        "Watching crates/leases",
    ]);

    terminal.press("q");
    assert!(terminal.wait_for_exit().success());
    assert!(terminal.is_in_line_mode());
}

#[test]
fn a_student_of_a_class_submits_and_moves_on() {
    let workspace = three_exercises();
    workspace.solve("nodes / 2 + 1");
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    terminal.expect(&["n next exercise", "s submit"]);
    terminal.press("s");
    terminal.expect(&["Upload quorum.zip"]);
    assert!(workspace.root().join("quorum.zip").is_file());
    terminal.press("n");
    terminal.expect(&["Watching crates/leases"]);
}

#[test]
fn q_and_ctrl_c_stop_a_running_test_and_restore_the_terminal() {
    let workspace = with_project(
        "#[test] fn waits() { std::fs::write(\"running\", \"\").unwrap(); std::thread::park(); }",
    );
    let marker = workspace.root().join("projects/chain/running");
    for (key, expected) in [("q", (Some(0), None)), (CTRL_C, (None, Some(SIGINT)))] {
        let mut terminal = Terminal::open(&workspace.command("watch chain"), "xterm");
        wait_for_file(&marker);
        assert!(!terminal.is_in_line_mode());
        terminal.press(key);
        let status = terminal.wait_for_exit();
        assert_eq!((status.code(), status.signal()), expected);
        assert!(terminal.is_in_line_mode(), "after {key:?}");
        std::fs::remove_file(&marker).unwrap();
    }
}

#[test]
fn a_dumb_terminal_reads_lines() {
    let workspace = Workspace::new();
    let mut terminal = Terminal::open(&workspace.command("watch"), "dumb");
    terminal.expect(&["Press Enter after each key"]);
    assert!(terminal.is_in_line_mode());
    terminal.press("q\n");
    assert!(terminal.wait_for_exit().success());
}

/// Returns a workspace with the project `chain`, which has these tests.
fn with_project(tests: &str) -> Workspace {
    let workspace = Workspace::new();
    let manifest = "[package]\nname = \"chain\"\nedition = \"2024\"\n[workspace]\n";
    workspace.write("projects/chain/Cargo.toml", manifest);
    workspace.write(
        "projects/chain/src/main.rs",
        format!("fn main() {{}}\n{tests}"),
    );
    workspace
}

#[test]
fn a_project_is_tested_whenever_it_is_saved() {
    let workspace = with_project("");
    let mut command = workspace.command("watch");
    command.current_dir(workspace.root().join("projects/chain/src"));
    let mut terminal = Terminal::open(&command, "xterm");
    terminal.expect(&["chain: no test ran", "Watching projects/chain"]);
    for (body, expected) in [
        ("1", ["chain: does not compile", "mismatched types"]),
        (
            "panic!(\"two leaders\")",
            ["chain: a test fails", "two leaders"],
        ),
        ("", ["chain: all tests pass", "1 passed"]),
    ] {
        let test = format!("#[test] fn is_safe() {{ {body} }}");
        workspace.write("projects/chain/tests/safety.rs", test);
        terminal.expect(&expected);
    }

    // The project's own program plays its saved games.
    workspace.write(
        "projects/chain/src/main.rs",
        "fn main() { panic!(\"a lost game\") }",
    );
    workspace.write("projects/chain/stories/game.story", "");
    terminal.expect(&["chain: a test fails", "a lost game"]);
}

/// Grades the solved `raft-core` with the real grader, in a workspace of the real course.
pub fn grades_raft_and_moves_on(root: &Path) {
    let mut command = Command::new(env!("CARGO"));
    command
        .args(["xtask", "watch", "raft-core"])
        .current_dir(root)
        .env_remove("CARGO_TARGET_DIR")
        .env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
    let mut terminal = Terminal::open(&command, "xterm");
    terminal.expect(&["Step 7 of 7", "n grade and move on"]);
    terminal.press("n");
    terminal.expect(&["1 of 13 core", "Watching crates/distributed-fundamentals"]);
    terminal.press("q");
    assert!(terminal.wait_for_exit().success());
}
