//! `watch` in a terminal of 100 by 30. To see each screen, run these tests with `--nocapture`.

use std::os::unix::process::ExitStatusExt;
use std::path::Path;

use signal_hook::consts::SIGINT;

use crate::stories::with_a_story;
use crate::terminal::Terminal;
use crate::watch::{three_exercises, wait_for_file};
use crate::workspace::{NODES, VOTES, Workspace, cargo_in};

const CTRL_C: &str = "\x03";
const ARROW_UP: &str = "\x1b[A";

/// Scripts the next grade. The shell that replaces the course's program reads this file.
fn set_grade(workspace: &Workspace, points: u32) {
    let passed = points >= 70;
    let test = "decisions::a_majority_decides";
    let calls: String = (1..=40).map(|node| format!("  vote({node})\n")).collect();
    let report = serde_json::json!({"schema_version": 1, "verdicts": [{
        "exercise": "quorum", "outcome": "graded", "points": points, "passed": passed,
        "criteria": [{"name": "decisions", "tests": [{"name": test, "status": "failed"}]}],
        "broken_rules": [{"rule": "A minority never decides.", "tests": [test]}],
        "findings": [{
            "subject": "A broken guarantee",
            "message": format!("after these calls:\n{calls}the decision\n  got: true"),
            "test": test,
        }],
    }]});
    let script = format!("echo {points} points; printf %s '{report}' >\"$3\"; {passed}");
    workspace.write_course("grade-own", script);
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

    workspace.write_course("grade-own", "exit 101");
    terminal.press("n");
    terminal.expect(&["not caused by your code", "Watching crates/quorum"]);
    set_grade(&workspace, 60);
    terminal.press("n");
    terminal.expect(&["60 of 100 points", "Watching crates/quorum"]);
    terminal.press(&format!("{ARROW_UP}h"));
    let screen = terminal.expect(&["60 of 100 points", "1.3 Decisions, hint 1"]);
    assert!(!screen.contains("Unknown key"));
    set_grade(&workspace, 100);
    terminal.press("n");
    terminal.expect(&[
        "100 points",
        "1 of 2 core exercises done",
        "Watching crates/leases",
    ]);

    terminal.press("q");
    assert!(terminal.wait_for_exit().success());
    assert!(terminal.is_in_line_mode());
}

/// Scripts a hidden test that fails with the solution's comment, until that comment is gone.
fn set_hidden_test(workspace: &Workspace) {
    let program = processes::rerun::Program {
        path: "/bin/sh".into(),
        arguments: vec!["hidden.sh".to_owned()],
        folder: workspace.root(),
        limit: std::time::Duration::from_secs(200),
        memory_mib: 512,
        ..Default::default()
    };
    workspace.write(
        "hidden.sh",
        format!("echo \"thread 'main' panicked at hidden/s0/a.rs:1:1:\"; ! grep -o '//.*' {NODES}"),
    );
    let json = serde_json::to_string(&program).unwrap();
    workspace.write_course("build-own", format!("printf %s '{json}' >\"$4\""));
}

#[test]
fn a_finding_stays_until_its_hidden_test_passes() {
    let workspace = three_exercises();
    workspace.start("/bin/sh".as_ref());
    workspace.solve("nodes / 2 + 1");
    set_grade(&workspace, 60);
    set_hidden_test(&workspace);
    workspace.run("grade").expect(1, &[]);

    // A rerun would pass, but the grade has shown that this very code is wrong.
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    let grade = "Last grade: 60 of 100 points, not passed";
    let finding = [
        "2 of 2 tests",
        grade,
        "A minority never decides.",
        "vote(40)",
        "got: true",
    ];
    terminal.expect(&finding);
    terminal.press("h");
    terminal.expect(&[&finding[..], &["1.3 Decisions, hint 1"]].concat());
    workspace.solve("nodes / 2 + 1 // second try");
    terminal.expect(&[grade, "still fails", "second try"]);

    // The hint follows the screen, from a public failure to the finding of a new grade.
    workspace.solve("nodes / 2");
    terminal.expect(&[grade, "expected: 3"]);
    terminal.press("h");
    terminal.expect(&["expected: 3", "1.2 Majorities, hint 1"]);
    terminal.press("g");
    terminal.expect(&["got: true"]);
    terminal.press("h");
    terminal.expect(&["got: true", "1.3 Decisions, hint"]);

    workspace.write_course("build-own", "echo disk full; exit 3");
    workspace.solve("1 + nodes / 2");
    terminal.expect(&["got: true", "could not be rerun: disk full"]);
    set_hidden_test(&workspace);
    terminal.press("\n");
    terminal.expect(&[grade, "passes now"]);

    set_grade(&workspace, 98);
    terminal.press("n");
    terminal.expect(&["98 of 100 points, passed", "got: true", "n move on"]);
    terminal.press("n");
    terminal.expect(&["Watching crates/leases"]);
}

#[test]
fn a_stall_names_its_essential_rule_without_calling_it_broken() {
    let workspace = three_exercises();
    workspace.start("/bin/sh".as_ref());
    workspace.solve("nodes / 2 + 1");
    set_grade(&workspace, 60);
    workspace.edit_course("grade-own", |script| {
        let unproven = r#""failed","unproven_rules":["A majority decides."]"#;
        let script = script.replace("broken_rules", "unused");
        script.replace(r#""failed""#, unproven)
    });
    workspace.run("grade").expect(1, &[]);
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    terminal.expect(&["could not be shown to hold: A majority decides."]);
}

#[test]
fn the_public_tests_result_is_shown_while_the_simulator_builds() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    workspace.write("hold", "");
    workspace.write(
        "crates/quorum/simulation/build.rs",
        r#"fn main() {
            while std::fs::exists("../../../hold").unwrap() {
                std::thread::sleep(std::time::Duration::from_millis(50));
            }
        }"#,
    );
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    let screen =
        terminal.expect_with_ending(&["#] 2 of 2 tests pass", "building the simulator"], "");
    assert!(!screen.contains("press s"), "the stories may still fail");
    std::fs::remove_file(workspace.root().join("hold")).unwrap();
    terminal.expect(&["press s"]);
}

#[test]
fn a_student_of_a_class_submits_and_moves_on() {
    let workspace = three_exercises();
    workspace.solve("nodes / 2 + 1");
    let mut terminal = Terminal::open(&workspace.command("watch"), "xterm");
    terminal.expect(&["n move on", "s submit"]);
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
fn a_save_ends_the_test_that_cargo_has_started() {
    let workspace = with_project(
        r#"#[test] fn waits() {
            let _socket = std::os::unix::net::UnixListener::bind("running").unwrap();
            std::thread::sleep(std::time::Duration::from_secs(300));
        }"#,
    );
    let mut terminal = Terminal::open(&workspace.command("watch chain"), "xterm");
    wait_for_file(&workspace.root().join("projects/chain/running"));
    workspace.write("projects/chain/src/main.rs", r#"fn main() {}
        #[test] fn is_alone() { std::os::unix::net::UnixStream::connect("running").unwrap_err(); }"#);
    terminal.expect(&["all tests pass"]);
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

#[test]
fn watch_and_check_agree_about_a_project() {
    let workspace = with_project("#[test] fn passes() {}");
    for (library, code, expected) in [
        (
            "#[test] fn named() { assert_eq!(std::env::var(\"CARGO_PKG_NAME\").unwrap(), \"chain\") }",
            0,
            "1 passed",
        ),
        (
            "//! ```\n//! panic!(\"a wrong example\");\n//! ```",
            1,
            "a wrong example",
        ),
        (
            "unsafe extern \"C\" { safe fn not_linked(); } #[test] fn links() { not_linked() }",
            3,
            "not_linked",
        ),
    ] {
        workspace.write("projects/chain/src/lib.rs", library);
        workspace.run("check chain").expect(code, &[expected]);
        let watched = workspace.run_with_input("watch chain", "q\n");
        watched.expect(0, &[expected]);
        assert_eq!(
            watched.text.contains("all tests pass"),
            code == 0,
            "{watched:?}"
        );
    }
}

#[test]
fn every_file_that_the_build_reads_is_watched() {
    let workspace = with_project("#[test] fn shows() { panic!(\"<{}>\", words::TEXT) }");
    workspace.append(
        "projects/chain/Cargo.toml",
        "[dependencies]\nwords.path = '../../../my words'",
    );
    let write = |path: &str, text: &str| workspace.write(&format!("../my words/{path}"), text);
    write("Cargo.toml", "[package]\nname = 'words'\nedition = '2024'");
    write("included.txt", "a");
    write("scripted.txt", "b");
    write(
        "build.rs",
        r#"fn main() {
            println!("cargo::rerun-if-changed=scripted.txt");
            println!("cargo::rustc-env=WORD={}", std::fs::read_to_string("scripted.txt").unwrap());
        }"#,
    );
    write("src/lib.rs", "mod text; pub use text::TEXT;");
    let mut terminal = Terminal::open(&workspace.command("watch chain"), "xterm");
    terminal.expect(&["does not compile"]);

    let module =
        r#"pub const TEXT: &str = concat!(include_str!("../included.txt"), env!("WORD"));"#;
    for (path, text, expected) in [
        ("src/text.rs", module, "<ab>"),
        ("included.txt", "c", "<cb>"),
        ("scripted.txt", "d", "<cd>"),
    ] {
        write(path, text);
        terminal.expect(&[expected]);
    }
}

/// Grades the solved `raft-core` with the real grader, in a workspace of the real course.
pub fn grades_raft_and_moves_on(root: &Path) {
    let command = cargo_in(root, "xtask watch raft-core");
    let mut terminal = Terminal::open(&command, "xterm");
    terminal.expect(&["Step 7 of 7", "n grade and move on"]);
    terminal.press("n");
    terminal.expect(&["1 of 13 core", "Watching crates/distributed-fundamentals"]);
    terminal.press("q");
    assert!(terminal.wait_for_exit().success());
}
