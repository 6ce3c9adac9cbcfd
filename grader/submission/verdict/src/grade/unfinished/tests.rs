//! Grades made-up results in an exercise with three steps: counting, deciding and reporting.

use formats::spec::{Criterion, EssentialRule, Spec};
use serde_json::json;
use source::{Files, Place, ROOT_FILE};
use spacetime::failure::{Kind, Record};

use super::super::scored_anew;
use super::super::tests::{quorum, shown, shown_briefly, verdict_of};
use super::{Plan, add_notes_by};
use crate::report::{Format, next_step_lines};
use crate::score::{Status, TestResult, Verdict};

/// The tests of each criterion. Those of `safety` are essential.
const TESTS: [(&str, u32, &[&str]); 3] = [
    ("counting", 60, &["counts"]),
    ("safety", 30, &["counts_once", "decides", "decides_late"]),
    ("reporting", 10, &["reports"]),
];

/// The first step is finished. No test reaches the first two placeholders.
const AFTER_STEP_1: &str = "fn count(n: u8) { if n > 9 { todo!() } }
    fn unused_helper() { todo!() }
    fn decide() { todo!() }
    fn is_late() { todo!() }
    fn report() { todo!() }";
const DECIDE: usize = 3;
const REPORT: usize = 5;

fn spec() -> Spec {
    let mut spec = quorum();
    let names = |tests: &[&str]| tests.iter().map(|test| (*test).to_owned()).collect();
    let criteria = TESTS.map(|(name, points, tests)| Criterion {
        name: name.to_owned(),
        points,
        tests: names(tests),
        ..spec.criteria[0].clone()
    });
    spec.criteria = criteria.into();
    spec.essential_rules = vec![EssentialRule {
        rule: "A majority decides.".to_owned(),
        tests: names(TESTS[1].2),
    }];
    spec
}

fn plan() -> Plan {
    let features = json!({
        "steps": [
            {"functions": ["count"], "criteria": ["counting", "safety"],
             "earned": {"counting": "1/1", "safety": "1/3"}},
            {"functions": ["decide", "is_late"], "patches": ["no-deadline"], "criteria": ["safety"],
             "earned": {"counting": "1/1", "safety": "1/1"}},
            {"functions": ["report"], "criteria": ["reporting"]},
        ],
        "needed_to_pass": {"count": "decides", "decide": "decides", "is_late": "decides_late"},
    });
    Plan {
        features: serde_json::from_value(features).unwrap(),
        titles: ["Counting", "Deciding", "Reporting"]
            .map(str::to_owned)
            .into(),
        own_spec: spec(),
    }
}

fn todo(name: &str, line: usize) -> TestResult {
    TestResult {
        place: Some(Place::new(ROOT_FILE, line, 1)),
        ..TestResult::with_record(name, Record::new(Kind::Panic, "not yet implemented"))
    }
}

fn wrong(name: &str) -> TestResult {
    TestResult::with_record(name, Record::new(Kind::WrongValue, name))
}

/// The failures of a correct solution after the first step.
fn expected_failures() -> Vec<TestResult> {
    vec![
        todo("decides", DECIDE),
        wrong("decides_late"),
        todo("reports", REPORT),
    ]
}

/// Grades `source` with these failed `results`, and reads the verdict back from JSON.
fn graded(plan: &Plan, spec: &Spec, source: &str, mut results: Vec<TestResult>) -> Verdict {
    for name in spec.tests() {
        if results.iter().all(|test| test.name != name) {
            results.push(TestResult::ended(name, Status::Passed));
        }
    }
    let files = Files::from([(ROOT_FILE.to_owned(), source.to_owned())]);
    add_notes_by(plan, spec, &files, &mut results);
    let verdict = verdict_of(spec, &files, results);
    serde_json::from_value(serde_json::to_value(verdict).unwrap()).unwrap()
}

const STEP_2: &str = "Continue with step 2 of the lesson: Deciding";
const NEEDED: &str = "To pass, you still have to write at least `decide` and `is_late`.";

#[test]
fn every_report_begins_with_what_works_and_what_is_next_and_explains_the_cap() {
    let mut verdict = graded(&plan(), &spec(), AFTER_STEP_1, expected_failures());
    for format in Format::ALL.into_iter().filter(|it| *it != Format::Json) {
        let report = shown(&verdict, format);
        let parts = [
            "2 of 5 tests pass",
            "Continue with step 2",
            "is_late",
            "A majority decides.",
            "The criteria sum to 70",
        ];
        let positions = parts.map(|part| report.find(part).expect(&report));
        assert!(
            positions.is_sorted() && !report.contains("is broken"),
            "{report}"
        );
    }

    let brief = shown_briefly(&verdict);
    assert!(
        brief.contains("A wrong value, as expected before step 2"),
        "{brief}"
    );
    assert!(
        !brief.contains("in `report`"),
        "it belongs to a later step: {brief}"
    );

    verdict.drop_details();
    assert_eq!(next_step_lines(&verdict), [STEP_2, NEEDED]);
}

#[test]
fn a_mistake_in_a_finished_step_breaks_the_rule() {
    let mut failures = expected_failures();
    failures.push(wrong("counts_once"));
    let verdict = graded(&plan(), &spec(), AFTER_STEP_1, failures);
    assert!(
        verdict.broken_rules[0]
            .tests
            .contains(&"counts_once".to_owned())
    );
    assert_eq!(verdict.findings[0].subject, "A broken guarantee");
    assert!(next_step_lines(&verdict)[0].starts_with("Fix the broken rule first"));
}

#[test]
fn a_wrong_value_is_a_mistake_once_its_step_is_under_way() {
    let source = AFTER_STEP_1.replace("fn decide() { todo!() }", "fn decide() {}");
    let verdict = graded(&plan(), &spec(), &source, vec![wrong("decides_late")]);
    assert_eq!(verdict.broken_rules[0].tests, ["decides_late"]);
}

#[test]
fn placeholders_that_no_test_needs_do_not_make_a_solution_unfinished() {
    let source: String = AFTER_STEP_1.lines().take(2).collect();
    let verdict = graded(&plan(), &spec(), &source, vec![wrong("decides")]);
    let report = shown(&verdict, Format::Terminal);
    assert!(
        report.contains("is broken") && !report.contains("not finished"),
        "{report}"
    );
}

#[test]
fn without_steps_only_the_functions_that_ended_essential_tests_are_named() {
    let plan = Plan {
        features: Default::default(),
        ..plan()
    };
    let verdict = graded(&plan, &spec(), AFTER_STEP_1, expected_failures());
    let expected = ["To pass, you still have to write at least `decide`."];
    assert_eq!(next_step_lines(&verdict), expected);
}

#[test]
fn the_advice_follows_the_instructors_spec() {
    let mut without_safety = spec();
    without_safety.criteria[0].points = 90;
    without_safety.criteria[1].points = 0;
    without_safety.passing_score = 95;
    let verdict = graded(&plan(), &without_safety, AFTER_STEP_1, expected_failures());
    let expected = ["Continue with step 3 of the lesson: Reporting"];
    assert_eq!(next_step_lines(&verdict), expected);

    let stored = graded(&plan(), &spec(), AFTER_STEP_1, expected_failures());
    let mut lenient = spec();
    lenient.essential_rules[0].tests.pop();
    let lines = next_step_lines(&scored_anew(&lenient, &stored));
    assert_eq!(lines, [STEP_2, &NEEDED.replace(" and `is_late`", "")]);
}
