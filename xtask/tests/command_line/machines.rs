//! Grades on machines whose linker or limits differ from the usual ones.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use test_support::files::Folder;

const GRADE: &str = "xtask grade quorum --no-diagnosis --submission crates/quorum/src";
const FULL_MARKS: &str = "100 of 100 points";
const MAJORITY: &str = "nodes / 2 + 1";

/// Runs a shell `script` in the course, whose folder `bin` comes first on the `PATH`. Checks the
/// exit code, and that each of the `expected` phrases is printed.
#[track_caller]
fn check(course: &Folder, script: &str, code: i32, expected: &[&str]) {
    let prelude = r#"xtask() { "$0" "$@"; }; PATH=$PWD/bin:$PATH; exec 2>&1"#;
    let output = Command::new("bash")
        .args(["-c", &format!("{prelude}; {script}")])
        .arg(env!("CARGO_BIN_EXE_xtask"))
        .current_dir(course.path())
        .output()
        .unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(code), "{text}");
    let unwrapped = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for phrase in expected {
        assert!(unwrapped.contains(phrase), "expected {phrase:?} in\n{text}");
    }
}

/// Returns a course with a shell script called `name` in its folder `bin`.
fn course_with(name: &str, script: &str) -> Folder {
    let course = Folder::tiny_course();
    let path = format!("bin/{name}");
    let script = format!("#!/bin/sh\n{script}\n");
    course.write(&path, &script);
    fs::set_permissions(course.join(&path), fs::Permissions::from_mode(0o755)).unwrap();
    course
}

#[test]
#[ignore = "needs ccache"]
fn ccache_can_be_the_linker() {
    let course = course_with("cc", r#"exec ccache /usr/bin/gcc "$@""#);
    check(&course, GRADE, 0, &[FULL_MARKS]);
}

#[test]
fn the_sandbox_uses_the_compiler_behind_a_wrapper() {
    let course = course_with("cc", r#"ls "$HOME" >/dev/null && exec /usr/bin/gcc "$@""#);
    check(&course, "xtask doctor", 0, &["links with /usr/bin/gcc"]);
}

#[test]
fn a_wrapper_in_the_sandbox_sees_nothing_beside_itself() {
    // This wrapper hides its compiler, and refuses to work in a sandbox that shows too much.
    let wrapper = r#"[ "$1" != -v ] || exit 1
        for file in "${0%/*}/private" "${0%/*}/../Cargo.toml"; do
            [ "$HOME" = /nonexistent ] && cat "$file" && exit 1
        done
        exec /usr/bin/cc "$@""#;
    let course = course_with("cc", wrapper);
    course.write("bin/private", "a password");
    let linker = course.path().canonicalize().unwrap().join("bin/cc");
    let expected = format!("links with {}", linker.display());
    check(&course, "xtask doctor", 0, &[&expected]);
}

#[test]
fn a_linker_that_fails_is_quoted_unless_cargo_has_another() {
    let course = course_with("cc", "echo 'the licence has expired' >&2; exit 1");
    check(&course, GRADE, 3, &["the licence has expired"]);
    let settings = "[target.'cfg(unix)']\nlinker = '/usr/bin/cc'";
    course.write(".cargo/config.toml", settings);
    check(&course, GRADE, 0, &[FULL_MARKS]);
}

#[test]
fn only_trusted_code_is_graded_if_the_compiler_does_not_work_in_the_sandbox() {
    // This toolchain's compiler is a script that runs another one, which the sandbox hides.
    let real = Command::new("rustc").args(["--print", "sysroot"]).output();
    let real = String::from_utf8(real.unwrap().stdout).unwrap();
    let compiler = format!(
        r#"[ "$*" = "--print sysroot" ] && exec echo "${{0%/bin/*}}"; exec '{}/bin/rustc' "$@""#,
        real.trim()
    );
    let course = course_with("rustc", &compiler);
    let without_sandbox = [FULL_MARKS, "note: grading without the sandbox"];
    check(&course, "xtask grade quorum", 0, &without_sandbox);
    let own = "xtask grade-own quorum crates/quorum/src report.json";
    check(&course, own, 0, &without_sandbox);
    check(&course, GRADE, 3, &["does not work on this machine"]);
    check(&course, "xtask doctor", 3, &["MISSING confined build"]);
}

#[test]
fn a_lower_limit_changes_no_grade() {
    let course = Folder::tiny_course();
    let limits = "ulimit -v 4194304 -n 256 -f 102400 -t 30 -s 4096";
    let grade = "xtask grade quorum --no-diagnosis --submission ada";
    let copy = "cp -R crates/quorum/src ada";
    check(
        &course,
        &format!("{copy}; {limits}; {grade}"),
        0,
        &[FULL_MARKS],
    );

    let nodes = "ada/nodes.rs";
    course.change(nodes, MAJORITY, "nodes / 2");
    check(&course, &format!("{limits}; {grade}"), 1, &["NOT PASSED"]);

    // This solution is correct, but needs more stack than the machine allows.
    let deep = format!("let big = [0_u8; 5 << 20]; std::hint::black_box(&big); {MAJORITY}");
    course.change(nodes, "nodes / 2", &deep);
    let refusal = ["NO VERDICT", "`ulimit -s` allows 4096 KiB"];
    check(&course, &format!("{limits}; {grade}"), 3, &refusal);
    check(
        &course,
        &format!("ulimit -Ss 4096; {grade}"),
        0,
        &[FULL_MARKS],
    );
}

#[test]
fn a_changed_reference_is_refused_if_cargo_cannot_run_verify() {
    let course = Folder::tiny_course();
    course.change("crates/quorum/src/nodes.rs", MAJORITY, "1 + nodes / 2");
    let refusal = ["has changed since the release, and could not be verified"];
    check(&course, GRADE, 3, &refusal);
}
