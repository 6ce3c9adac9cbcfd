//! Runs `verify` on the unchanged course, and on one copy for each planted mistake.

use libtest_mimic::Arguments;
use test_support::assert_contains;
use test_support::files::Folder;
use verify::{Breach, Report};

use super::breaches::{
    BREACHES, COURSE, Change, Expected, HALF_IS_A_MAJORITY, HANDOUT, HIDDEN_DECISIONS,
    HIDDEN_MAJORITIES, LISTS_ONE_MORE_TEST, ONE_MORE_TEST, Planted, SPEC, STRICT, WAITS_FOR_ALL,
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
        a_weakened_test_fails_the_thorough_check,
        an_understated_cost_fails_the_thorough_check,
        a_test_that_calls_nothing_is_reported,
        only_an_independent_feature_is_optional,
        a_finished_step_must_earn_its_points,
        a_test_that_ends_late_still_kills_a_mutant,
        a_public_test_that_hangs_rejects_a_mutant,
        public_tests_must_not_give_the_answers_away,
        a_mutant_that_does_not_compile_keeps_no_other_from_being_tried,
        the_problems_in_the_files_are_reported_together_before_any_test,
        only_a_complete_exercise_needs_the_house_style,
        a_complete_exercise_needs_more,
        a_mutant_that_times_out_passes_only_with_a_reason,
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
        "features.json: has no `steps`",
        "tests/campaign.rs: is missing",
        "mutants/survivors.txt: is missing",
        "half-is-a-majority.patch: has no line `Costs:`",
        "has a test without a time limit",
        "hints.json: `decisions::a_majority_decides` has the hints []",
    ] {
        assert!(text.contains(expected), "expected {expected:?} in:\n{text}");
    }

    tiny.change(&[(
        COURSE,
        r#""tiny","#,
        r#""tiny", "open_design": ["quorum"],"#,
    )]);
    let text = verify::render(&tiny.verify(1));
    assert!(!text.contains("has no `steps`"), "{text}");
}

fn a_mutant_that_times_out_passes_only_with_a_reason() {
    const COMPLETE: Change = (COURSE, r#""tiny","#, r#""tiny", "complete": ["quorum"],"#);
    let demands_reason = |header: &'static str| {
        let tiny = Tiny::with(&[COMPLETE, (WAITS_FOR_ALL, "decides\n", header)]);
        let expected = "decision-waits-for-all-nodes.patch: makes a test time out, but passes";
        verify::render(&tiny.verify(1)).contains(expected)
    };

    for (header, expected) in [
        ("decides\nDies by: timeout\nCosts: slight\n", true),
        ("decides\nDies by: timeout\nCosts: serious\n", true),
        (
            "decides\nDies by: timeout\nCosts: slight\nWhy it passes: It is slow.\n",
            false,
        ),
        (
            "decides\nDies by: timeout\nCosts: fails\nBreaks: a majority decides\n",
            false,
        ),
        ("decides\nCosts: slight\n", false),
    ] {
        assert_eq!(demands_reason(header), expected, "with {header:?}");
    }
}

fn only_a_complete_exercise_needs_the_house_style() {
    let tiny = Tiny::with(&[("crates/quorum/LESSON.md", "", "# Quorums\n\nJust prose.\n")]);
    let handout = tiny.folder.read(HANDOUT);
    let (task, _) = handout.split_once("## 2. ").unwrap();
    tiny.folder.write(HANDOUT, task);
    let mut spec: serde_json::Value = serde_json::from_str(&tiny.folder.read(SPEC)).unwrap();
    spec.as_object_mut().unwrap().remove("quiz");
    tiny.folder.write(SPEC, &spec.to_string());
    assert_passes(&tiny.verify(1));

    tiny.change(&[(COURSE, r#""tiny","#, r#""tiny", "complete": ["quorum"],"#)]);
    let expected = ["has no `quiz`", "there is no section 3", "has no steps"];
    assert_contains(&verify::render(&tiny.verify(1)), &expected);
}

fn the_problems_in_the_files_are_reported_together_before_any_test() {
    let manifest = "crates/quorum/Cargo.toml";
    let report = Tiny::with(&[
        (HANDOUT, "`src/lib.rs`", "`src/quorum.rs`"),
        (
            manifest,
            "\"2024\"\n",
            "\"2024\"\n[dependencies]\nlost = { path = \"lost\" }\n",
        ),
    ])
    .verify(1);
    let expected = [
        "no test ran",
        "`src/quorum.rs`, which does not exist",
        "depends on `lost`; add it to `dependencies` in spec/quorum.json",
    ];
    assert_contains(&verify::render(&report), &expected);

    let report = Tiny::with(&[
        (HALF_IS_A_MAJORITY, "What is wrong:", "Wrong:"),
        ("README.md", "10 min", "20 min"),
        ONE_MORE_TEST,
        LISTS_ONE_MORE_TEST,
    ])
    .verify(1);
    let expected = [
        "no test ran",
        "belongs to no field",
        "no mutant names it",
        "README.md: is out of date",
    ];
    assert_contains(&verify::render(&report), &expected);
}

fn a_test_that_calls_nothing_is_reported() {
    let tiny = Tiny::with(&[
        ONE_MORE_TEST,
        LISTS_ONE_MORE_TEST,
        (HIDDEN_MAJORITIES, "majority(1), 1", "1, 1"),
        (
            HALF_IS_A_MAJORITY,
            "than_half\n",
            "than_half, majorities::one_decides_alone\n",
        ),
    ]);
    let expected = [
        "one_decides_alone: passes on the starter and on the default-value stub",
        "call a function, and assert its expected result",
    ];
    assert_contains(&verify::render(&tiny.verify(1)), &expected);
}

fn a_mutant_that_does_not_compile_keeps_no_other_from_being_tried() {
    let report = Tiny::with(&[
        (HALF_IS_A_MAJORITY, "nodes.div_ceil(2)", "nodes.half()"),
        (WAITS_FOR_ALL, "nodes.max(", "1.max("),
    ])
    .verify(1);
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
    .verify_thoroughly();
    let counts = &report.exercises[0].counts;
    let found = (counts.killed, counts.unseen_by_public);
    assert_eq!(found, (2, 1), "{}", verify::render(&report));
}

fn public_tests_must_not_give_the_answers_away() {
    let public = "crates/quorum/public/first_steps.rs";
    let tiny = Tiny::with(&[(public, "majority(3), 2", "majority(4), 3")]);
    let text = verify::render(&tiny.verify_thoroughly());
    let expected = "catch 1 of 2 mutants, but may catch at most 0: at least 6 in ten must survive";
    let words: Vec<&str> = text.split_whitespace().collect();
    assert!(words.join(" ").contains(expected), "{text}");
}

/// Says that both mutants fail the exercise, as they do.
const FATAL_COSTS: [Change; 2] = [
    (HALF_IS_A_MAJORITY, "\n\n--- a/", "\nCosts: fails\n\n--- a/"),
    (WAITS_FOR_ALL, "\n\n--- a/", "\nCosts: fails\n\n--- a/"),
];

const DECIDES_WITH_A_SPARE_VOTE: Change =
    (HIDDEN_DECISIONS, "is_decided(2, 3)", "is_decided(4, 5)");

/// The weakened test still kills the mutant that names it, so only a measurement can tell.
fn a_weakened_test_fails_the_thorough_check() {
    let tiny = Tiny::with(&FATAL_COSTS);
    tiny.change(&[("crates/quorum/mutants/survivors.txt", "", "# None.\n")]);
    assert_passes(&tiny.verify_thoroughly());

    tiny.change(&[DECIDES_WITH_A_SPARE_VOTE]);
    assert_passes(&tiny.verify(1));
    let report = tiny.verify_thoroughly();
    let text = verify::render(&report);
    assert_eq!(report.exit_code(), 1, "{text}");
    assert_contains(&text, &["check 12", "is_decided: `>=` becomes `>`"]);
}

/// The mutant names only the test that is worth 5 points, but fails the other too.
fn an_understated_cost_fails_the_thorough_check() {
    let tiny = Tiny::with(&[
        (SPEC, "\"points\": 60", "\"points\": 5"),
        (SPEC, "\"points\": 40", "\"points\": 95"),
        DECIDES_WITH_A_SPARE_VOTE,
        (
            HALF_IS_A_MAJORITY,
            "div_ceil(2)",
            "div_ceil(2) + nodes / 5 * 2",
        ),
        (
            HALF_IS_A_MAJORITY,
            "\n\n--- a/",
            "\nCosts: slight\n\n--- a/",
        ),
        FATAL_COSTS[1],
    ]);
    assert_passes(&tiny.verify(1));
    let expected = "half-is-a-majority.patch: was measured as `Costs: fails`";
    assert_contains(&verify::render(&tiny.verify_thoroughly()), &[expected]);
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
    assert!(!text.contains("points after step"), "{text}");
}

/// A decision needs a majority, but a majority needs no decision.
fn only_an_independent_feature_is_optional() {
    let features = r#"{"criteria": {
        "decisions": {"optional": true, "mutants": ["decision-waits-for-all-nodes"]},
        "majorities": {"optional": true, "functions": ["majority"]}}}"#;
    let tiny = Tiny::with(&[(FEATURES, "", features)]);
    let difference = r#"has [] as `needed_by` of `majorities`, but ["decisions"] was measured"#;
    assert_contains(&verify::render(&tiny.verify_thoroughly()), &[difference]);

    assert_eq!(measure_features(&tiny), [""; 0]);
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
