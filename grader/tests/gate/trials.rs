//! Runs `verify` on the unchanged course, and on one copy for each planted mistake.

use libtest_mimic::Arguments;
use test_support::files::Folder;
use verify::{Breach, Report};

use super::breaches::{
    BREACHES, COURSE, Change, Expected, HALF_IS_A_MAJORITY, Planted, STRICT, WAITS_FOR_ALL,
};
use super::stories::stories_are_checked_in_both_directions;
use super::students;
use super::tiny::{self, Tiny};
use crate::support::trial;

const FEATURES: &str = "spec/quorum/features.json";

pub fn run() -> ! {
    // The longest trials start first, so that short ones fill the end.
    let mut trials = students::trials();
    trials.extend(trials![
        stories_are_checked_in_both_directions,
        an_unknown_exercise_gets_a_suggestion,
        the_result_of_generated_mutants_is_kept,
        measured_costs_are_written_and_kept_exact,
        only_an_independent_feature_is_optional,
        a_finished_step_must_earn_its_points,
        a_test_that_ends_late_still_kills_a_mutant,
        a_public_test_that_hangs_rejects_a_mutant,
        a_mutant_that_does_not_compile_keeps_no_other_from_being_tried,
        a_mutant_that_cannot_be_read_keeps_no_other_from_being_tried,
        a_complete_exercise_needs_more,
        a_valid_course_passes,
    ]);
    let breaches = BREACHES.iter().rev();
    trials.extend(breaches.map(|planted| trial(planted.name, || assert_reported(planted))));
    let conclusion = libtest_mimic::run(&Arguments::from_args(), trials);
    tiny::clean_up();
    conclusion.exit()
}

#[track_caller]
fn assert_passes(report: &Report) {
    assert_eq!(report.exit_code(), 0, "{}", verify::render(report));
}

fn a_valid_course_passes() {
    let (_, report) = tiny::original();
    assert_passes(report);
}

fn a_complete_exercise_needs_more() {
    let complete = r#""tiny", "complete": ["quorum"],"#;
    let tiny = Tiny::with(&[(COURSE, r#""tiny","#, complete), STRICT]);
    let text = verify::render(&tiny.verify(1));
    for expected in [
        "LESSON.md: is missing",
        "tests/campaign.rs: is missing",
        "mutants/costs.json: is missing",
        "mutants/generated.json: is missing",
        "the public tests: name no section",
        "has a test without a time limit",
        "hints.json: `decisions::a_majority_decides` has the hints []",
    ] {
        assert!(text.contains(expected), "expected {expected:?} in:\n{text}");
    }
}

fn a_mutant_that_cannot_be_read_keeps_no_other_from_being_tried() {
    keeps_no_other_from_being_tried((HALF_IS_A_MAJORITY, "What is wrong:", "Wrong:"));
}

fn a_mutant_that_does_not_compile_keeps_no_other_from_being_tried() {
    keeps_no_other_from_being_tried((HALF_IS_A_MAJORITY, "nodes.div_ceil(2)", "nodes.half()"));
}

/// Breaks one mutant with `change`, and checks that `verify` still reports another that survives.
fn keeps_no_other_from_being_tried(change: Change) {
    let report = Tiny::with(&[change, (WAITS_FOR_ALL, "nodes.max(", "1.max(")]).verify(1);
    let breaches = &report.exercises[0].breaches;
    let survives = |breach: &&Breach| breach.message.starts_with("survives");
    let counts = (breaches.len(), breaches.iter().filter(survives).count());
    assert_eq!(counts, (2, 1), "{}", verify::render(&report));
}

/// Makes a mutant as slow as a busy machine would: its test fails after its first deadline.
fn a_test_that_ends_late_still_kills_a_mutant() {
    let late = "{ std::thread::sleep(std::time::Duration::from_millis(2_500)); nodes }.max(";
    assert_passes(&Tiny::with(&[(WAITS_FOR_ALL, "nodes.max(", late)]).verify(1));
}

fn a_public_test_that_hangs_rejects_a_mutant() {
    let hang = "{ while nodes == 1_001 { std::thread::park(); } nodes.div_ceil(2) }";
    let public = "crates/quorum/public/first_steps.rs";
    let report = Tiny::with(&[
        (HALF_IS_A_MAJORITY, "nodes.div_ceil(2)", hang),
        (public, "majority(3), 2", "majority(1_001), 501"),
    ])
    .verify(1);
    let counts = &report.exercises[0].counts;
    let found = (counts.killed, counts.unseen_by_public);
    assert_eq!(found, (2, 1), "{}", verify::render(&report));
}

/// Tries the generated mutants and writes the result, which `verify` then accepts.
fn the_result_of_generated_mutants_is_kept() {
    let tiny = Tiny::with(&[]);
    let course = tiny.course();
    let options = tiny.options();
    let results = verify::try_generated(&course, &[], &options).unwrap();
    let [generated] = results.try_into().expect("there is one exercise");
    let text = generated.render();
    assert!(generated.is_enough() && generated.viable > 0, "{text}");
    let written = verify::write_record(&course, &generated).unwrap();
    assert!(written.is_some(), "expected mutants/generated.json");
    let again = verify::try_generated_keeping_survivors(&course, &[], &options).unwrap();
    assert_eq!(again[0].render(), text);
    assert_passes(&tiny.verify(1));
}

/// Neither mutant of the tiny course has a `Costs:` line, although both fail the exercise.
fn measured_costs_are_written_and_kept_exact() {
    let tiny = Tiny::with(&[("crates/quorum/mutants/costs.json", "", "\n")]);
    let culprits = || -> Vec<String> {
        let report = tiny.verify(1);
        let breaches = report.exercises[0].breaches.iter();
        breaches.map(|breach| breach.culprit.clone()).collect()
    };
    assert_eq!(culprits(), ["mutants/costs.json"], "nothing is measured");

    let course = tiny.course();
    let matrices = verify::matrix_for_headers(&course, &[], &tiny.options()).unwrap();
    verify::write_proposals(&course, &matrices[0]).unwrap();

    // The author decides that one mutant deserves to fail, but not the other. An instructor adds a
    // third that was never measured.
    let added = tiny
        .folder
        .read(WAITS_FOR_ALL)
        .replace("Costs: serious\n", "");
    tiny.change(&[
        (WAITS_FOR_ALL, "Costs: serious", "Costs: fails"),
        ("crates/quorum/mutants/added.patch", "", &added),
    ]);
    assert_eq!(culprits(), ["mutants/half-is-a-majority.patch"]);
}

fn measure_features(tiny: &Tiny) -> Vec<String> {
    let course = tiny.course();
    let exercise = course.exercise("quorum").unwrap();
    verify::update_features(&course, &exercise, &tiny.options()).unwrap()
}

/// These steps are in the wrong order, because a decision needs a majority.
fn a_finished_step_must_earn_its_points() {
    let decide = r#"{"functions": ["is_decided"], "criteria": ["decisions"]}"#;
    let count = r#"{"functions": ["majority"], "criteria": ["majorities"]}"#;
    let problems = |steps: [&str; 2]| {
        let features = format!(r#"{{"steps": [{}]}}"#, steps.join(", "));
        let tiny = Tiny::with(&[(FEATURES, "", &features)]);
        assert_eq!(measure_features(&tiny), [""; 0]);
        verify::render(&tiny.verify(1))
    };
    let text = problems([decide, count]);
    let expected = "`decisions` earns 0 of 40 points after step 1, although its steps are finished";
    assert!(text.contains(expected), "{text}");

    // Here the first step has the code that the second is said to add.
    let text = problems([
        &count.replace("\"majority\"", "\"majority\", \"is_decided\""),
        r#"{"criteria": ["decisions"]}"#,
    ]);
    let expected = "`decisions` earns 40 of 40 points after step 1, before its first step";
    assert!(text.contains(expected), "{text}");

    let text = problems([count, decide]);
    assert!(!text.contains("earns"), "{text}");
}

/// A decision needs a majority, but a majority needs no decision.
fn only_an_independent_feature_is_optional() {
    // Release 0.5.0 wrote this file. It is still up to date, and measuring again gives the same.
    let released = include_str!("features-0.5.0.json");
    let outdated = released.replace("\"made_from\": \"", "\"made_from\": \"0");
    let tiny = Tiny::with(&[(FEATURES, "", &outdated)]);
    assert_eq!(measure_features(&tiny), [""; 0]);
    assert_eq!(tiny.folder.read(FEATURES), released);
    let text = verify::render(&tiny.verify(1));
    let expected = "calls `majorities` optional, but a solution without it also loses points";
    assert!(text.contains(expected), "{text}");
    assert!(!text.contains("calls `decisions`"), "{text}");

    // An instructor is warned about dropping the first criterion, but not the second.
    let notes = |points: &str| {
        let spec = format!(r#"{{"criteria": {points}}}"#);
        let overlay = Folder::with(&[("quorum.json", &spec)]);
        let course = tiny.course().with_overlay(overlay.path()).unwrap();
        course.exercise("quorum").unwrap().notes_on_spec().concat()
    };
    let note = notes(r#"{"majorities": 0, "decisions": 100}"#);
    assert!(note.contains("still loses points in `decisions`"), "{note}");
    assert_eq!(notes(r#"{"majorities": 100, "decisions": 0}"#), "");
}

/// Plants a mistake, and checks that `verify` reports it and nothing else.
fn assert_reported(planted: &Planted) {
    let report = Tiny::with(planted.changes).verify(planted.repeat);
    let text = verify::render(&report);
    if std::env::var_os("SHOW_BREACHES").is_some() {
        eprintln!("== {}\n{text}", planted.name);
    }
    let exercises = report.exercises.iter();
    let breaches = exercises.clone().flat_map(|exercise| &exercise.breaches);
    let breaches: Vec<&Breach> = breaches.chain(&report.course).collect();
    let errors: Vec<&String> = exercises.filter_map(|it| it.fault.as_ref()).collect();
    let (message, exit_code) = match (&planted.expected, &breaches[..], &errors[..]) {
        (Expected::Check(check, culprit), [only], [])
            if (only.check.number(), only.culprit.as_str()) == (*check, *culprit) =>
        {
            (&only.message, 1)
        }
        (Expected::GraderError, [], [error]) => (*error, 3),
        (expected, ..) => panic!("expected {expected:?} alone in:\n{text}"),
    };
    for part in planted.says {
        assert!(message.contains(part), "expected {part:?} in:\n{text}");
    }
    assert_eq!(report.exit_code(), exit_code, "{text}");
}

fn an_unknown_exercise_gets_a_suggestion() {
    let (tiny, _) = tiny::original();
    let error = verify::verify(&tiny.course(), &["quorums".to_owned()], &tiny.options());
    let error = error.unwrap_err().to_string();
    assert!(error.ends_with("did you mean `quorum`?"), "{error}");
}
