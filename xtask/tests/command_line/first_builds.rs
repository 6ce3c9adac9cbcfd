//! What cargo compiles on a learner's way to the first grade. One more feature of `serde` could
//! double the wait.
//!
//! `start`, `student` and `xtask-start` must not turn on extra features in a library that they
//! share with `xtask`, except for `commands`. The feature `rules/sandbox` must stay off in all
//! four, or `start` would wait for the sandbox to compile.

use std::collections::BTreeSet;
use std::process::Command;

/// The packages that the launcher passes to cargo.
const PROGRAMS: [&str; 3] = ["--package=start", "--package=student", "--package=xtask"];

/// Returns the dependency trees of the packages that `flags` select. Each line has a package, its
/// version, a `|` and its features.
fn trees(flags: &[&str]) -> String {
    let output = Command::new(env!("CARGO"))
        .args([
            "tree",
            "--edges=normal,build",
            "--prefix=none",
            "--no-dedupe",
        ])
        .arg("--format={p}|{f}")
        .args(flags)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn name(line: &str) -> &str {
    line.split(' ').next().unwrap()
}

/// Returns the packages whose features differ between the `first` and the `second` trees.
fn rebuilt<'a>(first: &'a str, second: &str) -> Vec<&'a str> {
    let built: BTreeSet<&str> = second.lines().collect();
    let changed = first.lines().filter(|line| !built.contains(line));
    let names: BTreeSet<_> = changed.map(name).collect();
    names.into_iter().collect()
}

/// Returns those of the `packages` that occur in `tree`.
fn among<'a>(tree: &'a str, packages: &[&str]) -> Vec<&'a str> {
    let names = tree.lines().map(name);
    names.filter(|name| packages.contains(name)).collect()
}

#[test]
fn start_is_built_without_the_grader() {
    let all = trees(&PROGRAMS);
    let tree = all
        .split("\n\n")
        .find(|tree| name(tree) == "start")
        .unwrap();
    let heavy = [
        "clap", "diffy", "libc", "sandbox", "similar", "tar", "tempfile", "verdict", "zip",
    ];
    assert_eq!(among(tree, &heavy), [""; 0]);
}

#[test]
fn the_first_grade_is_built_without_diagnosis() {
    let later = ["mutation", "diffy"];
    let all = trees(&PROGRAMS);
    assert_eq!(among(&all, &later), [""; 0]);
}

#[test]
fn macros_and_programs_share_one_build_of_each_library() {
    let all = trees(&PROGRAMS);
    let builds: BTreeSet<_> = all
        .lines()
        .filter_map(|line| line.split_once('|'))
        .collect();
    let mut packages = BTreeSet::new();
    let twice: Vec<_> = builds
        .iter()
        .filter(|(package, _)| !packages.insert(package))
        .collect();
    assert!(
        twice.is_empty(),
        "built with two sets of features: {twice:?}"
    );
}

#[test]
fn cargo_test_reuses_the_libraries_of_the_first_grade() {
    let first = trees(&PROGRAMS);
    let tested = trees(&["--edges=dev", "--manifest-path=../Cargo.toml"]);
    let mut again = rebuilt(&first, &tested);
    again.retain(|package| tested.lines().any(|line| name(line) == *package));
    // These two get the feature `rules/sandbox`.
    assert_eq!(again, ["rules", "verdict"]);
}

#[test]
fn the_program_for_diagnosis_reuses_every_library_of_the_first_builds() {
    let alone = trees(&["--package=xtask"]);
    assert_eq!(rebuilt(&alone, &trees(&PROGRAMS)), [""; 0]);
    let with_diagnosis = trees(&["--package=xtask", "--features=start"]);
    assert_eq!(rebuilt(&alone, &with_diagnosis), ["commands", "xtask"]);
}
