//! Tests `replay` of public tests, and reports of panics. `course.rs` covers hidden tests and
//! stories.

use crate::computer::Computer;
use crate::workspace::{NODES, SPEC, Workspace};

const REPLAY: &str = "replay quorum half_is_no_majority";
/// A function body whose call on line 3 panics inside the standard library.
const UNDERFLOW: &str = "let second = std::time::Duration::from_secs(1);\n\
                         (second * 3 - second * nodes as u32).as_secs() as usize + 2";

#[test]
fn a_panic_in_a_library_has_the_students_line_and_no_hint() {
    let workspace = Workspace::new();
    workspace.solve(UNDERFLOW);
    let panic = "panics: overflow when subtracting";
    let place = "at crates/quorum/src/nodes.rs:3";
    let frame = format!("{place}, in `majority`");
    let code = "(second * 3 - second";
    workspace
        .run("check")
        .expect(1, &[panic, &frame, code, REPLAY]);
    let hint = workspace.run("hint");
    hint.expect(0, &[place, "where your code has stopped"]);
    hint.expect_no("hint 1");
    workspace.run(REPLAY).expect(1, &[panic, &frame]);

    // The debug information names the folder in which it was built.
    let renamed = Computer::at(&workspace, workspace.root().with_file_name("study"));
    std::fs::rename(workspace.root(), renamed.root()).unwrap();
    renamed.answer(REPLAY).expect(1, &[panic, &frame]);
}

#[test]
fn long_output_keeps_its_end_and_the_whole_is_in_a_file() {
    let workspace = Workspace::new();
    workspace.solve("(1..=500).for_each(|line| println!(\"line {line}\")); nodes / 2");
    let answer = workspace.run(REPLAY);
    let whole = "target/replay/quorum.txt";
    answer.expect(
        1,
        &[
            &format!("460 earlier lines are in {whole}"),
            "│ line 500\n",
            "expected: 3",
        ],
    );
    answer.expect_no("line 460");
    assert_eq!(workspace.read(whole).lines().count(), 500);
    workspace.solve("nodes / 2 + 1");
    workspace.run(REPLAY).expect(0, &["The test passes."]);
}

#[test]
fn huge_prints_and_panic_messages_are_shortened() {
    let workspace = Workspace::new();
    for (text, end) in [
        (r#""x".repeat(9 << 20)"#, "xxx"),
        (r#""many words ".repeat(10_000) + "end""#, "words end"),
        (r#""line\n".repeat(10_000) + "end""#, "  end\n"),
        (r#"("x".repeat(999) + "\n").repeat(999) + "end""#, "  end\n"),
    ] {
        workspace.solve(&format!(
            r#"let text = {text}; println!("{{text}}"); panic!("{{nodes}} nodes: {{text}}")"#
        ));
        for (command, code) in [("hint", 0), ("check", 1), (REPLAY, 1)] {
            let answer = workspace.run(command);
            let length = answer.text.len();
            assert!(
                length < 12_000,
                "`{command}` shows {length} bytes of {text}"
            );
            answer.expect(code, &["panics: 4 nodes:", end, "src/nodes.rs:2"]);
        }
    }
}

#[test]
fn replay_explains_why_it_cannot_run() {
    let workspace = Workspace::new();
    workspace
        .run("replay quorum votes::hidden")
        .expect(2, &["no public test or story `votes::hidden`"]);
    workspace.run("replay quorum").expect(2, &["name a test"]);
    workspace
        .run(&format!("{REPLAY} --debugger ddd"))
        .expect(2, &["expected gdb, lldb or editor"]);
    workspace.solve("true");
    workspace.run(REPLAY).expect(1, &["mismatched types"]);
}

#[test]
fn an_editor_gets_the_run_unless_the_student_has_a_launch_file() {
    let workspace = Workspace::new();
    let launch = ".vscode/launch.json";
    let command = format!("{REPLAY} --debugger editor");
    for _ in 0..2 {
        workspace
            .run(&command)
            .expect(0, &["written to .vscode/launch.json"]);
    }
    let text = workspace.read(launch);
    let file: serde_json::Value = serde_json::from_str(text.split_once('\n').unwrap().1).unwrap();
    let call = &file["configurations"][0];
    let arguments = call["args"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|it| it.as_str());
    let run = std::process::Command::new(call["program"].as_str().unwrap())
        .args(arguments)
        .output();
    let errors = String::from_utf8(run.unwrap().stderr).unwrap();
    assert!(errors.contains("not yet implemented"), "{errors}");
    workspace.write(launch, "{}");
    workspace.run(&command).expect(0, &["is your own"]);
    assert_eq!(workspace.read(launch), "{}");
}

#[test]
fn check_shows_the_warnings_that_no_todo_and_no_attribute_explains() {
    let workspace = Workspace::new();
    workspace.solve("let half = nodes / 2; 3");
    workspace.append(NODES, "fn later(unused: u8) { todo!() }");
    let answer = workspace.run("check");
    answer.expect(1, &["unused variable: `half`", "src/nodes.rs:2"]);
    answer.expect_no("later");
    workspace.solve("#[allow(unused_variables)]\nlet half = 2; nodes / 2 + 1");
    let answer = workspace.run("check");
    answer.expect(0, &[]);
    answer.expect_no("warning");
}

/// Gives the command the default action for Ctrl-C, as in a terminal. If the tests were started as
/// a background job, they ignore the signal and their children inherit that. A shell cannot trap a
/// signal that was ignored when it started.
#[cfg(unix)]
#[allow(unsafe_code)]
fn reset_ctrl_c(command: &mut std::process::Command) {
    use std::os::unix::process::CommandExt;

    const SIGINT: i32 = 2;
    const SIG_DFL: usize = 0;
    unsafe extern "C" {
        fn signal(number: i32, action: usize) -> usize;
    }
    // SAFETY: `signal` may be called between `fork` and `exec`, and the default action installs no
    // handler.
    unsafe {
        command.pre_exec(|| {
            signal(SIGINT, SIG_DFL);
            Ok(())
        });
    }
}

/// Runs a command with this shell script in place of gdb.
#[cfg(unix)]
fn with_gdb(workspace: &Workspace, script: &str, line: &str) -> crate::workspace::Answer {
    use std::os::unix::process::CommandExt;

    for name in ["bin/gdb", "bin/rust-gdb"] {
        workspace.write_program(name, script);
    }
    let folder = workspace.root().join("bin");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
    let mut command = workspace.command(line);
    reset_ctrl_c(&mut command);
    crate::workspace::Answer::of(command.env("PATH", path).process_group(0))
}

#[cfg(unix)]
#[test]
fn ctrl_c_belongs_to_the_debugger() {
    // Like a terminal, the script signals the whole process group, which holds only the command.
    let script = "[ $1 = --batch ] && exit; trap 'echo Quit' INT; kill -INT 0; echo '(gdb)'";
    let command = format!("{REPLAY} --debugger gdb");
    with_gdb(&Workspace::new(), script, &command).expect(0, &["Quit\n(gdb)"]);
}

#[cfg(target_os = "linux")]
#[test]
fn a_gdb_that_may_not_trace_gives_no_diagnosis() {
    let workspace = Workspace::new();
    workspace.solve("majority(nodes) + 1");
    let script = "echo 'ptrace: Operation not permitted.'; echo 'No stack.'";
    let answer = with_gdb(&workspace, script, REPLAY);
    answer.expect(1, &["the stack overflowed", "allowed to trace programs"]);
    answer.expect_no(".await");
}

#[test]
#[ignore = "needs gdb"]
fn gdb_finds_a_hang_and_an_endless_recursion_and_stops_at_a_breakpoint() {
    let workspace =
        Workspace::with(|it| it.edit_course(SPEC, |spec| spec.replace("200000", "3000")));
    workspace.solve("while nodes == 4 {} 2");
    // The interrupt may find the loop at an instruction that the debug information gives to the
    // function's first line.
    let hang = workspace.run(REPLAY);
    let line = if hang.text.contains("nodes.rs:1,") {
        "nodes.rs:1, in `majority`"
    } else {
        "nodes.rs:2, in `majority`"
    };
    hang.expect(1, &["does not return within 3s", line]);
    workspace.solve("majority(nodes) + 1");
    workspace
        .run(REPLAY)
        .expect(1, &["the stack overflowed", "in `majority`"]);
    workspace.solve("nodes / 2");
    let moves = "b nodes.rs:2\nrun\ninfo source\n";
    let real = workspace.root().canonicalize().unwrap().join(NODES);
    workspace
        .run_with_input(&format!("{REPLAY} --debugger gdb"), moves)
        .expect(
            0,
            &[
                "majority (nodes=4)",
                &format!("Located in {}", real.display()),
            ],
        );
}
