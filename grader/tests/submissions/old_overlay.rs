//! The overlay in `tests/old-overlay` uses helpers of earlier releases, and must keep working. If
//! it breaks, restore the helper in the exercise's `compat/` folder instead of editing the overlay.

use std::path::Path;

use grader::grade::{BuildRequest, Built, HIDDEN, NegativeControls, Prepared, build, run};
use grader::score::Status;
use grader::stage::{Names, Suite};
use libtest_mimic::Trial;

use crate::support::{self, MACHINE, options, trial};

const OVERLAY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/old-overlay");

/// Returns a test for each exercise that has a `compat/` folder.
pub fn trials() -> Vec<Trial> {
    let course = support::course();
    let mut trials = Vec::new();
    for entry in course.entries() {
        let name = entry.package.clone();
        if course.root().join(format!("crates/{name}/compat")).is_dir() {
            let test = trial(format!("old_overlay::{name}"), move || check(&name));
            // These build the libraries of further exercises, which is too slow for `cargo test`.
            trials.push(test.with_ignored_flag(true));
        }
    }
    trials
}

fn check(name: &str) {
    let course = support::course();
    let exercise = course.exercise(name).unwrap();
    let kit = Prepared::of(&course, &exercise).unwrap().kit;

    let course = course.with_overlay(Path::new(OVERLAY)).unwrap();
    let files = course.exercise(name).unwrap().hidden_files().unwrap();
    let mut suite = Suite::read(&files, Path::new(HIDDEN)).unwrap();
    // The course's own tests become dead code, which saves most of the compiler's time.
    suite.tests.retain(|test| test.name.starts_with("ours::"));
    assert_eq!(suite.tests.len(), 1, "expected one test in {name}/ours.rs");

    let request = BuildRequest {
        files: &exercise.reference().unwrap().without_tests().texts(),
        suites: &[(HIDDEN, &suite)],
        probes: None,
        own_name: None,
        names: &Names::fresh(),
    };
    let profile = MACHINE.strictest();
    let ready = match build(&kit, &request, profile).unwrap() {
        Built::Ready(ready) => ready,
        other => panic!("the overlay does not compile: {other:#?}"),
    };
    let cases = [kit.case(&ready.tests[0], 0)];
    let controls = NegativeControls::sampled(1);
    let results = run(&kit, &ready, &cases, controls, &options(profile, name)).unwrap();
    assert_eq!(results[0].status, Status::Passed, "{results:#?}");
}
