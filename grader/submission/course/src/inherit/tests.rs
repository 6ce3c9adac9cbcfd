use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::Path;

use formats::spec::Spec;
use serde_json::{Value, json};
use source::names_of_tests;

use super::Inheritance;
use crate::{Course, Exercise, short_spec};

/// The complete specs of the releases, as `VERSION/EXERCISE/COMMIT.json`.
const RELEASED: &[u8] = include_bytes!("released-specs.tar.gz");

/// An essential test of the criterion `hostile input`.
const ESSENTIAL: &str = "hostile_input::every_cut_of_a_valid_clock_is_refused";
const ORDINARY: &str = "zero_entries::a_zero_is_not_written";

fn course() -> Course {
    Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn spec_of_course() -> Spec {
    course().exercise("vector-clock").unwrap().spec
}

/// Returns a copy of the file of the course's spec for `vector-clock`.
fn complete() -> Value {
    json!(course().full_spec_of("vector-clock").unwrap())
}

fn criterion<'a>(spec: &'a mut Value, name: &str) -> &'a mut Value {
    let mut criteria = spec["criteria"].as_array_mut().unwrap().iter_mut();
    criteria.find(|it| it["name"] == name).unwrap()
}

/// Loads `vector-clock` with an instructor's `spec`, and checks it as the grader does. The spec is
/// passed on its own, although it lies in an overlay with the test `ours::rule`.
fn apply(spec: &Value) -> Result<Spec, String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("vector-clock.json");
    std::fs::write(&file, spec.to_string()).unwrap();
    let tests = folder.path().join("vector-clock");
    std::fs::create_dir(&tests).unwrap();
    std::fs::write(tests.join("ours.rs"), "#[test] fn rule() {}").unwrap();

    let course = course().with_spec(&file, &[]);
    let exercise = course.and_then(|course| course.exercise("vector-clock"));
    let checked = exercise.and_then(|it| it.check_tests().map(|()| it.spec));
    checked.map_err(|error| error.to_string())
}

/// Returns the tests whose failure caps the grade.
fn fatal_tests(spec: &Spec) -> BTreeSet<&str> {
    let tests = spec.essential_rules.iter().flat_map(|rule| &rule.tests);
    let graded = tests.filter(|test| !spec.leaves_out(test));
    graded.map(String::as_str).collect()
}

fn owner<'a>(spec: &'a Spec, test: &str) -> &'a str {
    &spec.criterion_of(test).unwrap().name
}

#[test]
fn an_empty_spec_and_an_unchanged_copy_change_nothing() {
    assert_eq!(apply(&json!({})), Ok(spec_of_course()));
    assert_eq!(apply(&complete()), Ok(spec_of_course()));
}

#[test]
fn essential_rules_can_be_added_but_not_removed() {
    let of_course = spec_of_course();
    for mut spec in [json!({}), complete()] {
        spec["essential_rules"] = json!([]);
        assert_eq!(apply(&spec).as_ref(), Ok(&of_course));

        spec["essential_rules"] = json!([
            {"rule": "An earlier wording.", "tests": [ESSENTIAL]},
            {"rule": "Ours.", "tests": [ORDINARY]},
        ]);
        let spec = apply(&spec).unwrap();
        let (added, inherited) = spec.essential_rules.split_last().unwrap();
        assert_eq!(inherited, of_course.essential_rules);
        assert_eq!(added.tests, [ORDINARY]);
    }
}

#[test]
fn zero_points_waive_the_essential_tests_of_that_criterion_only() {
    let spec = apply(&json!({"criteria": {"hostile input": 0, "ticks": 20}})).unwrap();
    let of_course = spec_of_course();
    let mut expected = fatal_tests(&of_course);
    expected.retain(|test| !test.starts_with("hostile_input::"));
    assert_eq!(fatal_tests(&spec), expected);
}

#[test]
fn a_deleted_criterion_waives_no_essential_test() {
    let mut spec = complete();
    criterion(&mut spec, "ticks")["points"] = json!(28);
    let criteria = spec["criteria"].as_array_mut().unwrap();
    criteria.retain(|it| it["name"] != "hostile input" && it["name"] != "zero entries");

    let spec = apply(&spec).unwrap();
    assert_eq!(fatal_tests(&spec), fatal_tests(&spec_of_course()));
    assert!(spec.leaves_out(ORDINARY));
}

#[test]
fn a_named_test_moves_and_the_others_stay_with_their_criterion() {
    let spec = apply(&json!({"criteria": {"ticks": {"tests": [ORDINARY]}}})).unwrap();
    let mut expected = spec_of_course();
    for criterion in &mut expected.criteria {
        criterion.tests.retain(|test| test != ORDINARY);
    }
    expected.criteria[0].tests.push(ORDINARY.to_owned());
    assert_eq!(spec, expected);
}

#[test]
fn a_renamed_criterion_gets_the_tests_that_it_does_not_name() {
    for tests in [json!([ORDINARY]), json!(["a_removed_file"])] {
        let mut spec = complete();
        let renamed = criterion(&mut spec, "zero entries");
        renamed["name"] = json!("Nullen");
        renamed["tests"] = tests;

        let mut expected = spec_of_course();
        expected.criteria[5].name = "Nullen".to_owned();
        let spec = apply(&spec).unwrap();
        assert_eq!(spec.criteria.len(), expected.criteria.len());
        for test in expected.tests() {
            assert_eq!(owner(&spec, test), owner(&expected, test));
        }
    }
}

#[test]
fn a_removed_test_or_file_is_skipped() {
    let mut spec = complete();
    criterion(&mut spec, "ticks")["tests"] = json!(["a_removed_file"]);
    criterion(&mut spec, "merging")["tests"] = json!(["merging::a_removed_test"]);
    spec["essential_rules"][0]["tests"] = json!(["a_removed_file::with_a_test"]);
    assert_eq!(apply(&spec), Ok(spec_of_course()));
}

#[test]
fn an_own_criterion_whose_test_was_removed_shares_the_rest_of_its_file() {
    let mut added = json!(spec_of_course().criteria[0]);
    added["name"] = json!("bonus");
    added["points"] = json!(2);
    added["tests"] = json!(["merging::a_removed_test"]);
    let spec = apply(&json!({"criteria": [{"name": "ticks", "points": 10}, added]})).unwrap();
    let merging = &spec_of_course().criteria[1].tests;
    assert_eq!(spec.criteria[1].tests, *merging);
    assert_eq!(spec.criteria.last().unwrap().tests, *merging);
}

#[test]
fn a_mistyped_name_or_a_missing_test_of_the_instructor_is_refused() {
    for (name, expected) in [
        ("zero_entires", "did you mean `zero_entries`?"),
        ("zero_entries::a_zero_is_not_writen", "did you mean"),
        ("zero_entries.rs", "does not have"),
        ("a_zero_is_not_written", "does not have"),
        ("ours", "with `--overlay`"),
        ("ours::rule", "with `--overlay`"),
    ] {
        for spec in [
            json!({"criteria": {"ticks": {"tests": [name]}}}),
            json!({"essential_rules": [{"rule": "Ours.", "tests": [name]}]}),
        ] {
            let error = apply(&spec).unwrap_err();
            assert!(error.contains(expected), "{spec}: {error}");
        }
    }
    let elsewhere = json!({"essential_rules": [{"rule": "Ours.", "tests": ["elsewhere"]}]});
    assert!(apply(&elsewhere).unwrap_err().contains("`elsewhere`"));
}

/// Release 0.6.0 graded with such a spec, so a gradebook may remember one.
#[test]
fn a_mistyped_file_costs_stored_results_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("vector-clock.json");
    let spec = json!({"criteria": {"ticks": {"tests": ["ticks", "zero_entires"]}}});
    std::fs::write(&file, spec.to_string()).unwrap();
    let course = course().with_spec(&file, &[]).unwrap();
    assert_eq!(course.spec_of("vector-clock"), Ok(spec_of_course()));
}

#[test]
fn a_complete_spec_of_the_other_version_is_refused() {
    let syllabus = course().with_syllabus(&[]).unwrap();
    let spec = json!(syllabus.course_spec_of("vector-clock").unwrap());
    let error = apply(&spec).unwrap_err();
    assert!(error.contains("for the full version"), "{error}");
}

#[test]
fn a_released_spec_keeps_its_points_and_gets_todays_essential_tests() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("spec.json");
    let syllabus = course().with_syllabus(&[]).unwrap();
    let courses = BTreeMap::from([("full", course()), ("syllabus", syllabus)]);
    // Loading an exercise reads all of its tests, so that is done once for all releases.
    let mut loaded: BTreeMap<String, (Exercise, Vec<String>)> = BTreeMap::new();

    let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(RELEASED));
    for entry in archive.entries().unwrap() {
        let mut entry = entry.unwrap();
        let path = entry.path().unwrap().display().to_string();
        let mut text = String::new();
        entry.read_to_string(&mut text).unwrap();
        std::fs::write(&file, &text).unwrap();
        let released: Spec = serde_json::from_str(&text).unwrap();

        let course = &courses[path.split_once('/').unwrap().0];
        let key = path.rsplit_once('/').unwrap().0.to_owned();
        let (today, hidden) = loaded.entry(key).or_insert_with(|| {
            let exercise = course.exercise(&released.package).unwrap();
            let hidden = names_of_tests(&exercise.hidden_files().unwrap());
            (exercise, hidden)
        });
        let written = course.course_spec_of(&today.name).unwrap();
        let own = short_spec::load(&file, &written).unwrap();
        let mut exercise = today.clone();
        (exercise.spec, exercise.unknown_tests) =
            Inheritance::new(&written, hidden, &BTreeSet::new()).complete(own);

        let existing = hidden.iter().map(String::as_str).collect();
        assert_eq!(exercise.mismatch(&existing), None, "{path}");
        assert_eq!(weights(&exercise.spec), weights(&released), "{path}");
        let fatal = fatal_tests(&exercise.spec);
        assert!(fatal.is_superset(&fatal_tests(&today.spec)), "{path}");
    }
    assert_eq!(loaded.len(), 45, "35 exercises, and ten syllabus versions");
}

fn weights(spec: &Spec) -> Vec<(&str, u32)> {
    let graded = spec.criteria.iter().filter(|it| it.points > 0);
    graded.map(|it| (it.name.as_str(), it.points)).collect()
}
