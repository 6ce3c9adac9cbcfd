//! Checks that other programs can read our reports. `.ci/install tests` installs those programs,
//! and `cargo test -p verdict --lib readers -- --ignored` runs the tests.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::super::{Format, Style, junit, render, samples};
use super::hostile::nasty;
use super::report_of_a_later_release;
use crate::score::Verdict;

/// Every kind of verdict, as it is and full of what a hostile student would write.
fn classes() -> [Vec<Verdict>; 2] {
    [samples::all(), samples::all().iter().map(nasty).collect()]
}

/// Runs `program` on `file`, asserts that it succeeds, and returns its output.
#[track_caller]
fn reads(program: &str, arguments: &[&str], file: &Path) -> String {
    let output = Command::new(program).args(arguments).arg(file).output();
    let output = output.unwrap_or_else(|error| panic!("{program} does not start: {error}"));
    let errors = String::from_utf8_lossy(&output.stderr);
    let printed = String::from_utf8(output.stdout).expect("it prints text");
    assert!(output.status.success(), "{program} says: {errors}{printed}");
    printed
}

#[test]
#[ignore = "needs check-jsonschema"]
fn json_fits_its_schema() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("report.json");
    let schema = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../spec/report.schema.json"
    );
    let arguments = ["--schemafile", schema];

    for verdicts in classes().into_iter().chain([Vec::new()]) {
        fs::write(&file, render(&verdicts, Format::Json, &Style::default())).unwrap();
        reads("check-jsonschema", &arguments, &file);
    }

    // The schema allows the fields that a later release may add.
    let (_, with_more_fields) = report_of_a_later_release();
    fs::write(&file, with_more_fields).unwrap();
    reads("check-jsonschema", &arguments, &file);

    // It does not allow another version.
    fs::write(&file, r#"{ "schema_version": 2, "verdicts": [] }"#).unwrap();
    let rejected = Command::new("check-jsonschema")
        .args(arguments)
        .arg(&file)
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&rejected.stdout);
    assert!(
        errors.contains("$.schema_version"),
        "expected an error about the version, but got: {errors}"
    );
}

#[test]
#[ignore = "needs xmllint and Python"]
fn junit_is_valid_and_its_counters_agree_with_its_cases() {
    const COUNTS: &str = "
import sys, xml.etree.ElementTree as tree
for suite in tree.parse(sys.argv[1]).getroot():
    for counter, tag in ('failures', 'failure'), ('errors', 'error'), ('skipped', 'skipped'):
        assert int(suite.get(counter)) == len(suite.findall('testcase/' + tag)), counter
    assert int(suite.get('tests')) == len(suite)
    print(suite.get('failures'), suite.get('errors'), end=' ')
";
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("class.xml");
    let schema = concat!(env!("CARGO_MANIFEST_DIR"), "/src/report/tests/junit.xsd");
    for verdicts in classes() {
        let keys: Vec<String> = (0..verdicts.len())
            .map(|at| format!("s{at}\u{ffff}"))
            .collect();
        let class = keys.iter().map(String::as_str).zip(&verdicts);
        fs::write(&file, junit::of_class(class)).unwrap();
        reads("xmllint", &["--noout", "--schema", schema], &file);
        // One for the verdict itself, and one for each failed test.
        let counts = reads("python3", &["-c", COUNTS], &file);
        assert_eq!(counts, "0 0 6 0 1 0 4 0 1 0 1 0 2 0 0 1 ");
    }
}

#[test]
#[ignore = "needs Python"]
fn gradescope_finds_points_and_plain_text() {
    const CHECK: &str = "
import json, sys
results = json.load(open(sys.argv[1], encoding='utf-8'))
formats = {'output_format', 'test_output_format', 'test_name_format'}
assert all(results[key] == 'text' for key in formats)
assert not results.keys() - formats - {'score', 'execution_time', 'output', 'tests'}
# An empty list would count as no results at all.
assert results.get('tests') != []
tests = results.get('tests', [])
for test in tests:
    assert test.keys() == {'name', 'tags', 'score', 'max_score', 'status', 'output'}
    assert 0 <= test['score'] <= test['max_score']
    assert (test['status'] == 'passed') == (test['score'] == test['max_score'])
print(results['score'], sum(test['score'] for test in tests))
";
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("results.json");
    for verdicts in classes() {
        let points = verdicts.iter().map(|verdict| {
            fs::write(&file, super::shown_as(Format::Gradescope, verdict)).unwrap();
            reads("python3", &["-c", CHECK], &file)
        });
        let points: String = points.collect();
        // The fourth breaks an essential rule; the last is our fault, whose 0 is provisional.
        let expect = "100.0 100.0\n27.5 27.5\n0.0 0\n69.0 93.75\n0.0 0\n0.0 0\n0.0 0.0\n0.0 0\n";
        assert_eq!(points, expect);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_browser_finds_no_markup_in_what_a_student_wrote() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("report.html");
    let mut browser = test_support::browser::Browser::start();
    let [honest, hostile] = classes().map(|verdicts| {
        fs::write(&file, render(&verdicts, Format::Html, &Style::default())).unwrap();
        browser.open(&file);
        let tags = browser.eval("[...document.querySelectorAll('*')].map((it) => it.localName)");
        serde_json::from_value::<Vec<String>>(tags).unwrap()
    });
    assert!(honest.len() > 150, "{honest:?}");
    for tag in &hostile {
        assert!(honest.contains(tag), "<{tag}> is no element of ours");
    }
}

#[test]
#[ignore = "needs Chromium and axe-core"]
fn a_screen_reader_is_told_each_result_and_each_step_of_a_picture() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("report.html");
    let verdicts = samples::all();
    fs::write(&file, render(&verdicts, Format::Html, &Style::default())).unwrap();
    let mut browser = test_support::browser::Browser::start();
    browser.open(&file);
    browser.eval("document.querySelectorAll('details').forEach((it) => it.open = true)");
    for width in [390, 1280] {
        browser.look_like(width, 900, "light");
        browser.assert_accessible();
    }
    let spoken = browser.spoken();
    println!("{spoken}");
    for part in [
        "exactly one event of the receiver (failed)",
        "image: Diagram of the steps",
        "columnheader: New state",
        "cell: Leader <2>, log [] (breaks the rule)",
    ] {
        assert!(spoken.contains(part), "expected `{part}`");
    }
}
