//! The README follows one bug through a student's tests, a grade and `verify`. These tests keep its
//! quotations current.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use test_support::quotation::assert_quoted;

use crate::{cargo_xtask, checkout};

const MUTANT: &str = "crates/vector-clock/mutants/merge-without-tick.patch";

fn read(path: &str) -> String {
    fs::read_to_string(checkout().join(path)).unwrap()
}

/// Returns the lines of the README's code block that follow the line `start`.
fn block_after(start: &str) -> String {
    let readme = read("README.md");
    let (_, rest) = readme.split_once(&format!("{start}\n")).expect(start);
    rest.split_once("\n```").unwrap().0.to_owned()
}

#[track_caller]
fn stdout(command: &mut Command, code: i32) -> String {
    let output: Output = command.env("COLUMNS", "100").output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{command:?}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Fills the exercise's `folder` in a workspace with the reference solution, and applies the
/// mutant.
fn write_adas_solution(folder: &Path, scratch: &Path) {
    // The course writes into a workspace only if that workspace's own commands ask it to.
    let written = scratch.join("solution");
    stdout(
        cargo_xtask(&["write-solution", "vector-clock"]).arg(&written),
        0,
    );
    let sources = folder.join("src");
    fs::remove_dir_all(&sources).unwrap();
    fs::rename(written, &sources).unwrap();
    let solution = fs::read_to_string(sources.join("lib.rs")).unwrap();
    let public_tests = "#[cfg(test)]\n#[path = \"../public/mod.rs\"]\nmod public;\n";
    fs::write(sources.join("lib.rs"), solution + public_tests).unwrap();
    let mut git = Command::new("git");
    git.arg("apply").arg(checkout().join(MUTANT));
    stdout(git.current_dir(folder), 0);
}

#[test]
fn the_readme_quotes_the_spec_and_the_mutant() {
    for (language, file) in [("json", "spec/vector-clock/spec.json"), ("diff", MUTANT)] {
        let quotation = block_after(&format!("```{language}"));
        assert_quoted(&format!("…\n{quotation}\n…"), &read(file));
    }
}

#[test]
#[ignore = "needs a minute to build a workspace and to verify an exercise"]
fn the_readme_shows_what_its_three_commands_print() {
    let scratch = tempfile::tempdir().unwrap();
    let workspace = scratch.path().join("ada");
    stdout(
        cargo_xtask(&["export", "vector-clock", "--to"]).arg(&workspace),
        0,
    );
    write_adas_solution(&workspace.join("crates/vector-clock"), scratch.path());

    let mut test = Command::new(env!("CARGO"));
    test.args(["test", "-p", "vector-clock"])
        .env_remove("CARGO_TARGET_DIR")
        .current_dir(&workspace);
    let mut grade = cargo_xtask(&["grade", "vector-clock", "--submission"]);
    grade.arg(&workspace);
    let verify = cargo_xtask(&["verify", "vector-clock"]);
    for (typed, mut command, code) in [
        ("$ cargo test -p vector-clock", test, 101),
        (
            "$ cargo xtask grade vector-clock --submission ../ada",
            grade,
            1,
        ),
        ("$ cargo xtask verify vector-clock", verify, 0),
    ] {
        assert_quoted(&block_after(typed), &stdout(&mut command, code));
    }
}
