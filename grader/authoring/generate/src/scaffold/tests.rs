use std::assert_matches;
use std::process::Command;

use course::{Course, WhoseFault};
use mutation::mutant;
use source_checks::contract::Contract;
use test_support::files::Folder;
use test_support::fixtures::{run, write};
use texts::concepts;
use texts::handout::{self, Handout};

use super::{MARKER, ScaffoldError, new, unfilled};
use crate::generated;

const ROOT: &str = r#"[workspace]
resolver = "3"
members = ["crates/*"]

[workspace.package]
version = "0.1.0"
edition = "2024"
rust-version = "1.88"
license = "MIT"
publish = false

[workspace.dependencies]
serde_json = "1"
test-kit = { path = "crates/test-kit" }
testbed = { path = "crates/testbed" }

[workspace.lints.rust]
missing_docs = "warn"
"#;

const PLAN: &str = r#"{
  "title": "Votes",
  "seed": "s",
  "complete": ["vote-count"],
  "exercises": [
    {"id": "EX07", "crate": "vote-count", "title": "Counting \"votes\""}
  ]
}
"#;

/// A stand-in for the test kit, whose attribute is the ordinary `#[test]`.
const TEST_KIT: &str = "pub use core::prelude::v1::test;\n";

/// A course with a plan of one exercise, and nothing written.
fn course() -> (Folder, Course) {
    let manifest = |name: &str| {
        format!("[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\n")
    };
    let concepts = r#"{"vote-count": ["5.4.1.a", "5.4.1.b"]}"#;
    let folder = Folder::with(&[
        ("Cargo.toml", ROOT),
        ("spec/course.json", PLAN),
        ("spec/concepts.json", concepts),
        ("crates/test-kit/Cargo.toml", &manifest("test-kit")),
        ("crates/test-kit/src/lib.rs", TEST_KIT),
        ("crates/testbed/Cargo.toml", &manifest("testbed")),
        ("crates/testbed/src/lib.rs", ""),
    ]);
    let course = Course::find(folder.path()).unwrap();
    (folder, course)
}

fn plan(course: &Course) -> String {
    std::fs::read_to_string(course.spec_folder().join("course.json")).unwrap()
}

#[test]
fn a_planned_exercise_is_scaffolded_under_its_number_and_title() {
    let (_folder, course) = course();
    let created = new(&course, "vote-count").unwrap();
    assert!(
        created
            .files
            .iter()
            .all(|path| course.root().join(path).is_file())
    );
    assert_eq!(plan(&course), PLAN);
    let exercise = course.exercise("vote-count").unwrap();
    assert_eq!(exercise.spec.id, "EX07");
    assert_eq!(exercise.spec.title, "Counting \"votes\"");
    let handout = std::fs::read_to_string(exercise.handout_path()).unwrap();
    assert!(
        handout.starts_with("# EX07 · Counting \"votes\"\n"),
        "{handout}"
    );
}

#[test]
fn a_new_name_gets_the_next_number_and_a_line_in_the_plan() {
    let (_folder, course) = course();
    let created = new(&course, "leader-lease").unwrap();
    assert!(
        created
            .files
            .iter()
            .any(|path| path.ends_with("spec/course.json"))
    );
    let line = r#"    {"id": "EX08", "crate": "leader-lease", "title": "Leader lease"}"#;
    assert!(plan(&course).contains(line), "{}", plan(&course));
    let course = Course::find(course.root()).unwrap();
    assert_eq!(course.exercise("leader-lease").unwrap().spec.id, "EX08");
    assert_eq!(course.outline().complete, ["vote-count"]);
}

#[test]
fn the_files_of_a_new_exercise_agree_and_only_wait_to_be_filled_in() {
    let (_folder, course) = course();
    new(&course, "vote-count").unwrap();
    generated::write(&course).unwrap();
    let exercise = course.exercise("vote-count").unwrap();
    let handout = Handout::read(&exercise.handout_path()).unwrap();
    let text = std::fs::read_to_string(exercise.contract_path()).unwrap();
    let breaches = handout::check(
        &handout,
        &exercise.spec,
        &text,
        &exercise.folder,
        course.root(),
    );
    assert!(breaches.is_empty(), "{breaches:#?}");
    assert!(
        handout
            .usage_example()
            .unwrap()
            .code
            .contains("use vote_count::majority;")
    );
    Contract::load(&exercise.contract_path()).unwrap();
    let (mutants, faults) = mutant::load_folder(&exercise.folder.join("mutants"));
    assert_eq!((mutants.len(), faults.len()), (1, 0), "{faults:?}");
    assert!(mutant::fit_all(&mutants, &exercise.reference().unwrap())[0].is_ok());
    let codes = ["5.4.1.a".to_owned(), "5.4.1.b".to_owned()];
    assert!(concepts::check(&exercise.spec, &codes, &["vote-count"]).is_empty());
    exercise.reference().unwrap();
}

#[test]
fn every_place_to_fill_in_is_named_with_file_and_line() {
    let (_folder, course) = course();
    assert!(unfilled(&course, "vote-count").is_empty());
    new(&course, "vote-count").unwrap();
    let places = unfilled(&course, "vote-count");
    for file in [
        "README.md",
        "lib.rs",
        "first_steps.rs",
        "majorities.rs",
        "half-is-a-majority.patch",
        "vote-count/spec.json",
        "vote-count/contract.rs",
    ] {
        assert!(
            places.iter().any(|place| place.path.ends_with(file)),
            "nothing in {file}"
        );
    }
    let first = &places[0].path;
    let last = &places[places.len() - 1].path;
    assert!(first.ends_with("lib.rs"), "the reference comes first");
    assert!(
        last.ends_with("half-is-a-majority.patch"),
        "the mutants come last"
    );
    for place in &places {
        let text = std::fs::read_to_string(&place.path).unwrap();
        let line = text.lines().nth(place.line - 1).unwrap();
        assert!(
            line.contains(MARKER) && line.trim() == place.text,
            "{place:?}"
        );
    }
}

#[test]
fn a_new_exercise_builds_and_passes_its_own_tests() {
    let (folder, course) = course();
    new(&course, "vote-count").unwrap();
    run(Command::new(env!("CARGO"))
        .args(["test", "--quiet", "--offline", "--lib", "-p", "vote-count"])
        .current_dir(course.root())
        .env("CARGO_TARGET_DIR", folder.path().join("target"))
        .env("RUSTFLAGS", "-D warnings"));
}

/// Asserts that `name` is refused for the reason `expect`, and that nothing is written.
#[track_caller]
fn check_refused(name: &str, expect: &str) {
    let (_folder, course) = course();
    let error = new(&course, name).unwrap_err();
    assert!(
        error.to_string().contains(expect) && error.is_usage(),
        "{name}: {error}"
    );
    assert_eq!(plan(&course), PLAN);
    assert_eq!(
        std::fs::read_dir(course.root().join("crates"))
            .unwrap()
            .count(),
        2
    );
}

#[test]
fn a_name_is_kebab_case_and_means_nothing_else() {
    for name in [
        "Raft",
        "raft_core",
        "raft--core",
        "-raft",
        "raft-",
        "1raft",
        "",
        "../x",
        "ràft",
    ] {
        check_refused(name, "joined by `-`");
    }
    for name in ["std", "test", "grader", "testbed"] {
        check_refused(name, "reserved name");
    }
    check_refused("async", "keyword");
    check_refused("serde-json", "already uses a crate with that name");
}

#[test]
fn nothing_is_overwritten() {
    let (_folder, course) = course();
    write(course.root(), "spec/vote-count.contract.rs", "mine");
    let error = new(&course, "vote-count").unwrap_err();
    assert_matches!(
        &error, ScaffoldError::Taken { path } if path.ends_with("vote-count.contract.rs")
    );
    assert!(!course.folder_of("vote-count").exists());
    write(course.root(), "crates/leader-lease/notes.md", "mine");
    let error = new(&course, "leader-lease").unwrap_err();
    assert!(error.is_usage(), "{error}");
    assert_eq!(
        std::fs::read_dir(course.folder_of("leader-lease"))
            .unwrap()
            .count(),
        1
    );
}

#[test]
fn a_write_that_fails_leaves_the_checkout_as_it_was() {
    let (_folder, course) = course();
    // Put a file where the `crates` folder should be.
    std::fs::remove_dir_all(course.root().join("crates")).unwrap();
    write(course.root(), "crates", "a file");
    let error = new(&course, "leader-lease").unwrap_err();
    assert!(
        matches!(error, ScaffoldError::Write { .. }) && !error.is_usage(),
        "{error}"
    );
    assert_eq!(plan(&course), PLAN);
    assert_eq!(std::fs::read_dir(course.spec_folder()).unwrap().count(), 2);
}

#[test]
fn a_new_exercise_is_formatted() {
    let (_folder, course) = course();
    new(&course, "vote-count").unwrap();
    run(Command::new(env!("CARGO"))
        .args(["fmt", "--check", "-p", "vote-count"])
        .current_dir(course.root()));
}
