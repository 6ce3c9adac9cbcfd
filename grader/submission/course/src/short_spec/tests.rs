use std::path::Path;

use formats::spec::Spec;
use serde_json::json;

use crate::Course;

fn course() -> Course {
    Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn spec_of_course() -> Spec {
    course().exercise("vector-clock").unwrap().spec
}

/// Returns the spec of `vector-clock` under an instructor's file with these `contents`.
fn apply(contents: impl AsRef<[u8]>) -> Result<Spec, String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("ours.json");
    std::fs::write(&file, contents).unwrap();
    let course = course().with_spec(&file, &["vector-clock".to_owned()]);
    let spec = course.and_then(|course| course.spec_of("vector-clock"));
    spec.map_err(|error| error.to_string())
}

#[test]
fn only_the_given_fields_change() {
    let mut expected = spec_of_course();
    expected.passing_score = 85;
    expected.essential_cap = Some(69);
    expected.limits.cpu_seconds = 7;
    expected.tags.push("ours".to_owned());
    let short = json!({"passing_score": 85, "limits": {"cpu_seconds": 7}, "tags": ["ours"]});
    assert_eq!(apply(short.to_string()), Ok(expected));
}

#[test]
fn criteria_may_be_an_object_or_a_list() {
    let mut expected = spec_of_course();
    expected.criteria[0].points = 0;
    expected.criteria[1].points = 30;
    for criteria in [
        json!({"ticks": 0, "merging": 30}),
        json!({"ticks": {"points": 0}, "merging": {"points": 30}}),
        json!([{"name": "merging", "points": 30}, {"name": "ticks", "points": 0}]),
    ] {
        let short = json!({ "criteria": criteria }).to_string();
        assert_eq!(apply(&short).as_ref(), Ok(&expected), "{short}");
    }
}

#[test]
fn the_six_fields_of_the_syllabus_are_a_spec() {
    let short = json!({
        "name": "vector_clock", "language": "rust", "type": "code", "tier": 3,
        "tags": ["phase5"], "passing_score": 60
    });
    let spec = apply(short.to_string()).unwrap();
    assert_eq!((spec.tier, spec.passing_score), (3, 60));
}

#[test]
fn the_cap_is_above_the_courses_only_if_the_spec_says_so() {
    let complete = |field: &str, value: u32| {
        let mut spec = json!(spec_of_course());
        spec[field] = json!(value);
        spec
    };
    for (spec, expected) in [
        (complete("essential_cap", 0), 0),
        (complete("passing_score", 90), 69),
        (json!({"passing_score": 90}), 69),
        (json!({"passing_score": 50}), 49),
        (json!({"passing_score": 90, "essential_cap": 85}), 85),
        (json!({"passing_score": 90, "essential_cap": 55}), 55),
        (json!({"passing_score": 90, "essential_cap": null}), 69),
        (json!({"passing_score": 90, "tags": ["essential_cap=5"]}), 5),
    ] {
        let spec = apply(spec.to_string()).unwrap();
        assert_eq!(spec.max_points_with_broken_rule(), expected);
    }
}

#[test]
fn a_file_that_is_named_after_another_exercise_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("ex1")).unwrap();
    let mut entries = course().entries().to_vec();
    entries.retain(|entry| entry.package == "consistent-hash");
    let title = format!("{}.json", entries[0].title.replace(':', ""));
    for name in [
        "consistent_hash.json",
        "ConsistentHash.spec.json",
        "EX01.json",
        "ex1/spec.json",
        &title,
    ] {
        let file = folder.path().join(name);
        std::fs::write(&file, "{}").unwrap();
        let used_for = |exercise: &str| course().with_spec(&file, &[exercise.to_owned()]);
        let error = used_for("vector-clock").unwrap_err().to_string();
        assert!(error.contains("spec of `consistent-hash`"), "{error}");
        used_for("consistent-hash").unwrap();
    }
}

#[test]
#[cfg(unix)]
fn a_spec_from_a_pipe_is_refused() {
    use std::io::Write;
    use std::os::fd::AsRawFd;

    let (reader, mut writer) = std::io::pipe().unwrap();
    writer.write_all(b"{}").unwrap();
    drop(writer);
    let pipe = format!("/dev/fd/{}", reader.as_raw_fd());
    let result = course().with_spec(Path::new(&pipe), &["vector-clock".to_owned()]);
    let error = result.unwrap_err().to_string();
    assert!(error.contains("is not a regular file"), "{error}");
}

#[test]
fn a_file_from_notepad_is_read() {
    let spec = apply("\u{feff}{\r\n\"passing_score\": 85\r\n}\r\n").unwrap();
    assert_eq!(spec.passing_score, 85);
}

#[test]
fn no_mistake_is_ignored() {
    for (text, expected) in [
        (r#"{"pasing_score": 8}"#, "did you mean `passing_score`?"),
        (r#"{"student_test_percent": 8}"#, "`student_tests_percent`?"),
        (r#"{"weights": {}}"#, "`weights`; a spec looks like {"),
        (r#"{"limits": {"cpu_second": 1}}"#, "mean `cpu_seconds`?"),
        (r#"{"tier": "one"}"#, "has an invalid `tier`"),
        (r#"{"passing_score": "80"}"#, "without quotes"),
        (r#"{"passing_score": 80,}"#, "trailing comma"),
        (r#"{"name": "raft_core"}"#, "is the spec of `raft-core`"),
        (r#"{"name": "vector_clok"}"#, "did you mean `vector-clock`?"),
        (r#"{"criteria": {"mergin": 18}}"#, "did you mean `merging`?"),
        (r#"{"criteria": {"style": 0}}"#, "the criteria are `ticks`,"),
        (r#"{"criteria": {"ours": {"tests": []}}}"#, "be complete"),
        (r#"{"criteria": {"ticks": {"point": 1}}}"#, "mean `points`?"),
        (r#"{"criteria": {"ticks": 17.5}}"#, "a whole number"),
        (r#"{"criteria": {"ticks": 0}}"#, "gives 88 points in total"),
        (r#"{"criteria": {"ticks": 1, "ticks": 12}}"#, "second time"),
        (r#"{"criteria": [{"name": "a"}, {"name": "a"}]}"#, "twice"),
        (r#"{"criteria": [12]}"#, "should look like"),
        ("[]", "should look like"),
        ("passing_score = 80", "A spec is a JSON file"),
        (r#"{"id": "EX01"}"#, "is the spec of `consistent-hash`"),
        (r#"{"cap": 50}"#, "`essential_cap`?"),
        (r#"{"essential_cap": 70}"#, "`passing_score` of 70"),
        (r#"{"essential_cap": -1}"#, "a whole number"),
        (r#"{"essential_cap": "50"}"#, "a whole number"),
    ] {
        let error = apply(text).unwrap_err();
        assert!(
            error.contains("ours.json") && error.contains(expected),
            "{text}: expected {expected:?} in {error:?}"
        );
    }
}

#[test]
fn a_stored_spec_keeps_its_points_for_tcp_and_cannot_waive_it_by_default() {
    let name = ["replication-manager".to_owned()];
    let test = "managers::the_manager_uses_tcp";
    let load = |stored: serde_json::Value| {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("ours.json");
        std::fs::write(&file, stored.to_string()).unwrap();
        let course = course().with_syllabus(&name).unwrap();
        let course = course.with_spec(&file, &name).unwrap();
        course.spec_of(&name[0]).unwrap()
    };
    let owner = |spec: &Spec| {
        let criterion = spec.criterion_of(test).unwrap();
        (criterion.name.clone(), criterion.points)
    };

    // The manual of 0.6.0 recommended this spec.
    let spec = load(json!({"criteria": {"tcp": 5, "replicate_sync": 10}}));
    assert_eq!(owner(&spec), ("tcp".to_owned(), 5));

    // A complete copy of that release's spec has the criterion without points.
    let mut copy = json!(spec);
    let criteria = copy["criteria"].as_array_mut().unwrap();
    criteria[2]["points"] = json!(15);
    criteria.last_mut().unwrap()["points"] = json!(0);
    assert_eq!(owner(&load(copy)), ("replicate_sync".to_owned(), 15));
}
