//! An instructor may keep a complete copy of a released spec, and it must keep its meaning.
//!
//! `verify` proves that a mutant fails the tests under `Killed by:`, so this needs no test run.

use std::collections::{BTreeMap, BTreeSet};

use grader::course::Course;
use grader::mutant::{Cost, load_folder};
use grader::score::{Status, TestResult, points_of};
use grader::spec::Spec;
use serde_json::{Value, json};

use crate::{course, is_selected, read, root};

/// Has a file for each release, which `.ci/record-specs` writes, with a line for each version of
/// an exercise.
const RECORDS: &str = "grader/tests/checkout/released_specs";

#[test]
fn a_released_spec_fails_the_mutants_that_it_failed_then_and_that_still_fail() {
    let course = course();
    let mut problems = Vec::new();
    for entry in std::fs::read_dir(root().join(RECORDS)).unwrap() {
        let path = entry.unwrap().path();
        let release = path.file_stem().unwrap().display();
        for line in read(&path).lines() {
            let record: Value = serde_json::from_str(line).unwrap();
            let name = record["exercise"].as_str().unwrap();
            if !is_selected(name) {
                continue;
            }
            let (course, flag) = match record["syllabus"].as_bool() {
                Some(true) => (
                    course.clone().with_syllabus(&[name.into()]).unwrap(),
                    " --syllabus",
                ),
                _ => (course.clone(), ""),
            };
            for problem in check(&course, name, &record) {
                problems.push(format!(
                    "{name}{flag}, with the spec of {release}: {problem}"
                ));
            }
        }
    }
    assert!(
        problems.is_empty(),
        "{}\nIf a test was split or an assertion has moved, say so in the exercise's splits.json.",
        problems.join("\n")
    );
}

fn check(course: &Course, name: &str, record: &Value) -> Vec<String> {
    let today = course.exercise(name).unwrap().spec;
    let released = load_as_overlay(course, &today, record);
    let mut problems = Vec::new();

    // The grader refuses a spec that misses a test, or names one that is gone.
    let essential = released.essential_rules.iter().flat_map(|rule| &rule.tests);
    let mut named: BTreeSet<&str> = released.tests();
    problems
        .extend((today.tests().difference(&named)).map(|it| format!("`{it}` has no criterion")));
    named.extend(essential.map(String::as_str));
    problems.extend((named.difference(&today.tests())).map(|it| format!("`{it}` is gone")));

    let fatal_then = record["fatal_mutants"].as_array().unwrap();
    let folder = course.folder_of(name).join("mutants");
    for mutant in load_folder(&folder).0 {
        let mut failed = mutant.kills_by().to_vec();
        if course.uses_syllabus(name) {
            let measured: Value =
                serde_json::from_str(&read(&folder.join("syllabus-failures.json"))).unwrap();
            failed = serde_json::from_value(measured["failures"][&mutant.name].clone()).unwrap();
        }
        let failed_then = fatal_then.contains(&json!(mutant.name));
        let fails_today = mutant.costs == Some(Cost::Fails);
        if failed_then && fails_today && passes(&released, &failed) {
            problems.push(format!(
                "the mutant `{}` would pass, unless it fails more tests than it names",
                mutant.name
            ));
        }
    }
    problems
}

/// Loads the recorded spec as an instructor's complete one. Its texts are today's.
fn load_as_overlay(course: &Course, today: &Spec, record: &Value) -> Spec {
    let complete = |recorded: &Value| {
        let mut criterion = json!(today.criteria[0]);
        criterion["tests"] = json!([]);
        criterion["credit"] = json!("proportional");
        for (field, value) in recorded.as_object().unwrap() {
            criterion[field] = value.clone();
        }
        criterion
    };
    let mut spec = json!(today);
    spec["passing_score"] = record["passing_score"].clone();
    spec["criteria"] = (record["criteria"].as_array().unwrap().iter().map(complete)).collect();
    spec["essential_rules"] = json!([{"rule": "Any rule.", "tests": record["essential_tests"]}]);

    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join(format!("{}.json", today.package));
    std::fs::write(&file, spec.to_string()).unwrap();
    let course = course.clone().with_spec(&file, &[]).unwrap();
    course.exercise(&today.package).unwrap().spec
}

/// Whether a submission passes if only the tests in `failed` fail.
fn passes(spec: &Spec, failed: &[String]) -> bool {
    let mut results = BTreeMap::new();
    for test in spec.tests() {
        let mut result = TestResult::not_run(test);
        if !failed.contains(&result.name) {
            result.status = Status::Passed;
        }
        results.insert(result.name.clone(), result);
    }
    points_of(spec, &results).reaches(spec.passing_score)
}
