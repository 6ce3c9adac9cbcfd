//! Overlays that use helpers of earlier releases must keep working. If one breaks, restore the
//! helper in the exercise's `compat/` folder instead of editing the overlay.

use std::path::Path;
use std::process::Command;

use grader::grade::{HIDDEN, Prepared};
use grader::score::Status;
use grader::stage::Suite;
use libtest_mimic::Trial;
use test_support::files::Folder;

use crate::support::{self, MACHINE, options, trial};

/// An overlay with names that had already changed in release 0.3.0.
const STORED_OVERLAY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/old-overlay");

/// The commits of the releases whose helpers overlays may use: 0.3.0, 0.4.0 and 0.5.0.
const RELEASES: [&str; 3] = ["0d11321c", "754c2637", "9f4eb5cab"];

/// Released helpers that are copied too, because nothing else includes their sides in `compat/`.
const USERS_OF_FORMER_SIDES: [&str; 2] = [
    "0d11321c:crates/paxos-engine/hidden/sides.rs",
    "0d11321c:crates/raft-consensus-deep/hidden/parts.rs",
];

pub fn trials() -> Vec<Trial> {
    let stored = Path::new(STORED_OVERLAY);
    let mut trials = Vec::new();
    for entry in support::course().entries() {
        let name = entry.package.clone();
        if stored.join(&name).is_dir() {
            let name = name.clone();
            trials.push(trial(format!("old_overlay::stored::{name}"), move || {
                check(&name, stored);
            }));
        }
        for release in RELEASES {
            let title = format!("old_overlay::copied::{release}::{name}");
            let name = name.clone();
            trials.push(trial(title, move || {
                check_copies_of_released_tests(&name, release);
            }));
        }
    }
    // These build the libraries of further exercises, which is too slow for `cargo test`.
    let ignore = |trial: Trial| trial.with_ignored_flag(true);
    trials.into_iter().map(ignore).collect()
}

/// Instructors start an overlay by copying a file of hidden tests, so this one copies them all.
fn check_copies_of_released_tests(name: &str, release: &str) {
    let hidden = format!("crates/{name}/hidden");
    if git(&["ls-tree", release, &hidden]).is_empty() {
        // The exercise was added after that release.
        return;
    }

    let overlay = Folder::empty();
    let files = format!(":(glob){hidden}/*.rs");
    let tests = git(&["grep", "-lE", r"^#\[(tokio::)?test", release, "--", &files]);
    let helpers = USERS_OF_FORMER_SIDES.into_iter();
    let helpers = helpers.filter(|object| object.starts_with(&format!("{release}:{hidden}/")));
    for object in tests.lines().chain(helpers) {
        let (_, file) = object.rsplit_once('/').unwrap();
        overlay.write(&format!("{name}/ours_{file}"), &git(&["show", object]));
    }
    check(name, overlay.path());
}

fn git(args: &[&str]) -> String {
    let output = Command::new("git")
        .args(args)
        .current_dir(support::course().root())
        .output()
        .expect("git should be installed");
    assert!(
        output.status.success(),
        "git {args:?} failed; in a shallow clone, run `git fetch --unshallow`: {output:?}"
    );
    String::from_utf8(output.stdout).unwrap()
}

/// Compiles the whole overlay, and runs its first test on the reference.
fn check(name: &str, overlay: &Path) {
    let course = support::course();
    let exercise = course.exercise(name).unwrap();
    let kit = Prepared::of(&course, &exercise).unwrap().kit;

    let course = course.with_overlay(overlay).unwrap();
    let files = course.exercise(name).unwrap().hidden_files().unwrap();
    let mut suite = Suite::read(&files, Path::new(HIDDEN)).unwrap();
    // The other tests become dead code, which saves most of the compiler's time.
    suite.tests.retain(|test| test.name.starts_with("ours"));
    suite.tests.truncate(1);
    assert_eq!(suite.tests.len(), 1, "expected a test in the overlay");

    let reference = exercise.reference().unwrap().without_tests().texts();
    let options = options(MACHINE.strictest(), name);
    let result = support::run_first_test(&kit, &reference, &suite, &options);
    assert_eq!(result.status, Status::Passed, "{result:#?}");
}
