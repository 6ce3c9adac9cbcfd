//! Follows a learner through the real course, building the commands from source.

use std::path::Path;
use std::process::Command;

use course::Course;
use source::Files;

use crate::workspace::{Answer, cargo_in, checkout};

const HEARTBEAT: &str = "pub fn on_heartbeat_timeout";

fn run(program: &str, folder: &Path, arguments: &[&str]) -> Answer {
    let mut command = Command::new(program);
    command.args(arguments).env_remove("CARGO_TARGET_DIR");
    command.env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"));
    let answer = Answer::of(command.current_dir(folder));
    answer.expect_no("warning");
    answer.expect_no("\x1b");
    answer
}

#[test]
#[ignore = "builds the commands, an exercise and its simulation from nothing, and needs Chromium \
            and rustfmt; CI runs it"]
fn a_learner_gets_from_start_to_the_solution() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path().join("my course");
    run(
        env!("CARGO"),
        checkout(),
        &["xtask", "start", root.to_str().unwrap()],
    )
    .expect(
        0,
        &["my course'\n    cargo test -p distributed-fundamentals"],
    );
    run("git", &root, &["log", "--format=%s"]).expect(0, &["Start the course"]);
    run(env!("CARGO"), &root, &["fmt", "--all", "--check"]).expect(0, &[]);
    let raft = root.join("crates/raft-core");
    let xtask = |line: &str| {
        let arguments: Vec<&str> = ["xtask"].into_iter().chain(line.split(' ')).collect();
        run(env!("CARGO"), &raft.join("src"), &arguments)
    };
    xtask("check").expect(
        1,
        &["raft-core: not started: begin in crates/raft-core/src/"],
    );
    assert!(
        !root.join("target/debug/student").exists(),
        "the checkout should have built the commands"
    );
    xtask("replay raft-core 0x1").expect(1, &["not yet implemented", "seed 0x0000000000000001"]);

    let reference = Course::find(checkout())
        .unwrap()
        .exercise("raft-core")
        .unwrap()
        .reference()
        .unwrap();
    let solve = || {
        for (path, text) in reference.texts() {
            test_support::files::write(&raft.join(path), text);
        }
    };
    let solve_with = |mutant: &str| {
        solve();
        let patch = checkout().join(format!("crates/raft-core/mutants/{mutant}.patch"));
        let arguments = [
            "apply",
            "--directory=crates/raft-core",
            patch.to_str().unwrap(),
        ];
        run("git", &root, &arguments).expect(0, &[]);
    };
    #[cfg(unix)]
    {
        solve_with("several-votes-per-term");
        crate::web::shows_two_leaders_until_the_code_is_corrected(&root, solve);
    }
    crate::project::follows_the_guide(&root);
    solve_with("commit-counts-older-terms");
    let why = "If you have finished step 7, run: cargo xtask why raft-core old-entry";
    xtask("check").expect(1, &["6 of 7 stories pass", "old-entry (step 7)", why]);
    let advice = "A story fails on your code too: cargo xtask why raft-core old-entry";
    xtask("grade").expect(1, &["NOT PASSED", advice]);
    xtask("replay old-entry").expect(1, &["node 1: timer Election runs out", "Broken guarantee"]);
    xtask("solution").expect(1, &["only after you pass"]);

    solve();
    a_panic_is_traced_to_its_line(&root, &reference.texts(), xtask);

    solve();
    #[cfg(unix)]
    crate::watch_terminal::grades_raft_and_moves_on(&root);
    xtask("grade").expect(0, &["100 of 100 points"]);
    xtask("solution").expect(0, &[]);
    let written = std::fs::read_to_string(raft.join(".solution/lib.rs")).unwrap();
    assert!(
        written.contains("pub use") && !written.contains("hidden/"),
        "{written}"
    );
    xtask("progress").expect(0, &["graded 100", "Next: distributed-fundamentals"]);

    a_new_clone_finds_the_course(&root, folder.path());
    a_hunt_reads_moves_from_stdin(&root, folder.path());
}

/// Adds a panic to `texts`, the sources of `raft-core`, and checks that `grade` and the command
/// that it suggests both name the line.
fn a_panic_is_traced_to_its_line(root: &Path, texts: &Files, xtask: impl Fn(&str) -> Answer) {
    // The panic happens inside the standard library, so only a backtrace from a debug build can
    // show the student's line.
    let (path, text) = texts
        .iter()
        .find(|(_, text)| text.contains(HEARTBEAT))
        .unwrap();
    let (before, after) = text.split_at(text.find(HEARTBEAT).unwrap());
    let bug = "{ println!(\"beat\"); let _ = std::time::Duration::ZERO - std::time::Duration::MAX;";
    std::fs::write(
        root.join("crates/raft-core").join(path),
        before.to_owned() + &after.replacen('{', bug, 1),
    )
    .unwrap();
    let place = format!(
        "{path}:{}, in `RaftCore::on_heartbeat_timeout`",
        before.matches('\n').count() + 1
    );

    let graded = xtask("grade");
    graded.expect(
        1,
        &[
            &format!("Your code panics at {place}"),
            "cargo xtask play raft-core --seed",
        ],
    );
    graded.expect_no("rule is broken");
    graded.expect_no("xtask why");
    let report = std::fs::read_to_string(root.join("target/reports/raft-core.json")).unwrap();
    let places = report.matches("\"column\"").count();
    assert_eq!(
        places, 2,
        "only the replayed test and its finding have a line"
    );

    let mut lines = graded.text.lines();
    let command = lines
        .find_map(|line| line.split_once("→ cargo xtask "))
        .unwrap()
        .1;
    let replayed = xtask(command);
    replayed.expect(1, &["│ [member 1] beat", &place]);
    assert_eq!(
        replayed.text.matches("] beat").count(),
        1,
        "{}",
        replayed.text
    );
}

fn a_new_clone_finds_the_course(root: &Path, parent: &Path) {
    run("git", root, &["clone", "--quiet", ".", "../deep/clone"]).expect(0, &[]);
    let student = checkout().join("target/xtask/student");
    let clone = parent.join("deep/clone");
    run(
        student.to_str().unwrap(),
        &clone,
        &["solution", "raft-core"],
    )
    .expect(1, &["only after you pass"]);
}

fn a_hunt_reads_moves_from_stdin(root: &Path, parent: &Path) {
    let moves = parent.join("moves");
    std::fs::write(&moves, "timeout 1\n").unwrap();
    let hunt = cargo_in(root, "xtask hunt raft-core 1")
        .stdin(std::fs::File::open(moves).unwrap())
        .output()
        .unwrap();
    assert!(
        String::from_utf8_lossy(&hunt.stdout).contains("Candidate"),
        "the hunt should read the learner's move, which makes node 1 a candidate: {hunt:?}"
    );
}
