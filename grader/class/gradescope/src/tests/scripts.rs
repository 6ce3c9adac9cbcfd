//! Tests the two scripts with fake versions of the programs that they call.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use super::write;

const SETUP: &str = include_str!("../setup.sh");
const RUN: &str = include_str!("../run_autograder");

/// Writes an executable bash script.
///
/// A child process writes the file. If this process opened it, a child that another test forks at
/// that moment would inherit the descriptor, and running the script would fail with `ETXTBSY`.
pub(super) fn write_program(path: &Path, body: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    let status = Command::new("sh")
        .args(["-c", "printf '%s' \"$1\" >\"$2\" && chmod +x \"$2\"", "sh"])
        .arg(format!("#!/bin/bash\n{body}\n"))
        .arg(path)
        .status();
    assert!(status.unwrap().success());
}

/// Runs `run_autograder` with a grader that does what `body` says, and returns `results.json`. In
/// `body`, `score N` and `fault` write a report and exit.
fn results_of(body: &str, seconds: u32) -> Value {
    const FUNCTIONS: &str = r#"output=$(printf '%s\n' "$@" | grep -A1 -x -e --output | tail -n 1)
        score() { printf '{\n  "score": %s\n}' "$1" >"$output"; exit "${2-0}"; }
        fault() { echo '{"score": 0, "output": "NOT GRADED: no verdict"}' >"$output"; exit 3; }"#;
    let place = tempfile::tempdir().unwrap();
    let base = place.path();
    let settings =
        format!("program=xtask exercise=quorum options=(--format gradescope) seconds={seconds}");
    write(base, "source/settings.sh", &settings);
    write(base, "source/toolchain.sh", "");
    write(base, "submission/lib.rs", "");
    write(base, "cgroup/memory.events", "oom 2\noom_kill 2\n");
    let grader = base.join("source/course/target/debug/xtask");
    write_program(&grader, &format!("{FUNCTIONS}\n{body}"));
    let output = Command::new("bash")
        .args(["-c", RUN])
        .env("AUTOGRADER", base)
        .env("CGROUP", base.join("cgroup"))
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    let text = fs::read_to_string(base.join("results/results.json")).unwrap();
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}\n{errors}"))
}

fn results(body: &str) -> Value {
    results_of(body, 570)
}

#[track_caller]
fn assert_not_graded(results: &Value, reason: &str) {
    let output = results["output"].as_str().unwrap_or_default();
    assert!(
        results["score"] == 0 && output.starts_with("NOT GRADED: ") && output.contains(reason),
        "{results}"
    );
}

#[test]
fn the_results_of_the_grader_are_passed_on() {
    assert_eq!(results("score 90")["score"], 90);
    assert_eq!(results("score 40 1")["score"], 40);
    assert_not_graded(&results("fault"), "no verdict");
}

#[test]
fn only_as_much_confinement_is_given_up_as_the_machine_lacks() {
    let machine = |contained: &str| {
        results(&format!(
            "case \"$*\" in *'--sandbox unprivileged') score 1;; {contained} *) exit 3;; esac"
        ))
    };
    assert_eq!(machine("*contained) score 2;;")["score"], 2);
    assert_eq!(machine("*contained) fault;;")["score"], 1);
    // If the reference gets a score in the sandbox, even an imperfect one, the sandbox works. A
    // submission that makes the grader fail there must not be graded without it.
    for reference in ["score 100", "score 99 3"] {
        let cases = format!("*--submission*contained) fault;; *contained) {reference};;");
        assert_not_graded(&machine(&cases), "no verdict");
    }
}

#[test]
fn lack_of_memory_and_lack_of_time_are_distinguished_and_are_not_graded() {
    assert_not_graded(&results("kill -KILL $$"), "out of memory");
    let a_test_is_killed = "echo 'oom_kill 3' >\"$CGROUP/memory.events\"; score 40 1";
    assert_not_graded(&results(a_test_is_killed), "out of memory");
    assert_not_graded(&results_of("exec sleep 30", 1), "took more than 1 seconds");
}

#[test]
fn a_refusal_gives_a_final_zero_only_if_the_submission_is_its_cause() {
    let complain = r#"printf 'error: no "lib.rs"\tin C:\\work\n\033[1mtry again\n' >&2"#;
    let expected = "error: no \"lib.rs\" in C:\\work\n[1mtry again\n";
    let ambiguous = results(&format!(
        "case \"$*\" in */empty*) score 0 1;; esac; {complain}; exit 2"
    ));
    assert_eq!(ambiguous["score"], 0);
    assert!(
        !ambiguous.to_string().contains("provisional"),
        "{ambiguous}"
    );
    assert!(ambiguous["output"].as_str().unwrap().ends_with(expected));
    for code in [2, 70] {
        let ours = results(&format!("{complain}; exit {code}"));
        assert_not_graded(&ours, "The autograder failed");
        assert_not_graded(&ours, expected);
    }
}

#[test]
fn setup_installs_what_the_image_lacks() {
    let calls = |present: &[&str], rust: &str| {
        let place = tempfile::tempdir().unwrap();
        let base = place.path();
        let bin = place.path().join("bin");
        write(
            base,
            "source/settings.sh",
            "program=xtask exercise=a options=(b) rust=1.91.0",
        );
        write(base, "source/course/Cargo.toml", "rust-version = \"1.88\"");
        let log = "echo \"${0##*/} $*\" >>\"$AUTOGRADER/calls\"";
        for program in present.iter().chain(&["apt-get", "cargo", "curl", "sh"]) {
            write_program(&bin.join(program), log);
        }
        write_program(&bin.join("rustc"), &format!("echo rustc {rust}"));
        write_program(&base.join("source/course/target/debug/xtask"), log);
        // The script finds no other program than these.
        let script = format!(
            "ln -s $(command -v chmod sed cut sort head) \"$AUTOGRADER/bin\"; PATH=$AUTOGRADER/bin\n\
             {SETUP}"
        );
        let output = Command::new("bash")
            .args(["-c", &script])
            .env("AUTOGRADER", base)
            .env("CARGO_HOME", base)
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
        fs::read_to_string(base.join("calls")).unwrap()
    };
    let complete = calls(&["cc", "g++", "make"], "1.100.0");
    assert!(complete.starts_with("cargo build"), "{complete}");
    for present in [["cc", "g++"], ["cc", "make"]] {
        let calls = calls(&present, "1.88.0");
        assert!(calls.contains("g++ libc6-dev make"), "{calls}");
        assert!(!calls.contains("rustup"), "{calls}");
    }
    let old = calls(&["cc", "g++", "make"], "1.75.0");
    assert!(old.contains("--default-toolchain 1.91.0"), "{old}");
}
