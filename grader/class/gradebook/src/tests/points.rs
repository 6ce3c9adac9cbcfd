//! Tests how the rules of a class turn a student's attempts into points.

use jiff::Timestamp;
use verdict::score::Points;

use super::{new_gradebook, parsed, refusal, verdict};
use crate::calculation::Calculation;
use crate::rules::{Conditions, Counting};
use crate::standing::{calculate, end_of_time};
use crate::worth::HandMark;
use crate::{Attempt, Correction, Rules};

const CLASS: &str = r#"
time-zone = "Europe/Berlin"
due = 2026-10-05T23:59:00
maximum = 20
step = 0.5

[late]
grace = "10m"
per-day = 10
at-most = 40
closes-after = "7d"

[exercises.quorum]
attempt = "last"

[[extensions]]
student = "ada@example.org"
exercise = "quorum"
due = 2026-10-08
reason = "ill"
"#;

fn attempt(number: u32, points: f64, time: Option<&str>) -> Attempt {
    Attempt {
        student: 1,
        number,
        handed_in_at: time.map(|time| time.parse().unwrap()),
        times: time.iter().map(|time| time.parse().unwrap()).collect(),
        late: None,
        commit: None,
        is_time_reused: false,
        is_current: true,
        tests: None,
        upload_number: None,
        group: None,
        content: format!("code {number}"),
        verdict: verdict(points, "a"),
        cap: None,
        marks: Vec::new(),
    }
}

/// Calculates the points of a student without an extension in an exercise of [`CLASS`].
fn calculate_in(exercise: &str, attempts: &[Attempt]) -> Calculation {
    calculate(attempts, &parsed(CLASS).conditions(exercise, &[]))
}

/// Returns the number of the attempt that counts.
fn counted(calculation: Calculation) -> u32 {
    calculation.standing.unwrap().attempt.number
}

/// Returns the points that count for an attempt that `earned` these points and was submitted at
/// `time`.
fn points_at(rules: &str, earned: f64, time: &str) -> f64 {
    let conditions = parsed(rules).conditions("quorum", &[]);
    let attempts = [attempt(1, earned, Some(time))];
    f64::from(calculate(&attempts, &conditions).points())
}

#[test]
fn being_late_costs_what_the_rules_say() {
    let conditions = parsed(CLASS).conditions("vector-clock", &["bob@example.org"]);
    assert_eq!(conditions.attempt, Counting::Best);
    let points = |time| {
        let attempts = [attempt(1, 90.0, time)];
        f64::from(calculate(&attempts, &conditions).points())
    };
    // The deadline is 21:59 in UTC.
    assert_eq!(points(Some("2026-10-05T21:59:00Z")), 90.0);
    assert_eq!(points(Some("2026-10-05T22:09:59Z")), 90.0);
    assert_eq!(points(Some("2026-10-05T22:10:00Z")), 80.0);
    assert_eq!(points(Some("2026-10-06T22:00:00Z")), 70.0);
    assert_eq!(points(Some("2026-10-12T12:00:00Z")), 50.0);
    assert_eq!(points(Some("2026-10-13T12:00:00Z")), 0.0);
    assert_eq!(points(None), 90.0);
}

#[test]
fn the_best_attempt_is_chosen_by_the_whole_grade() {
    let rules = parsed(
        "time-zone = 'UTC'\ndue = 2026-10-05\nlate.per-day = 10\n\
         exercises.quorum.by-hand.design = 40",
    );
    let marked = |number, tests, day: u8, design: Option<u32>| Attempt {
        marks: vec![HandMark {
            points: design.map(Points::whole),
            ..HandMark::full(&rules.by_hand("quorum")[0])
        }],
        ..attempt(number, tests, Some(&format!("2026-10-0{day}T12:00:00Z")))
    };
    let counts = |attempts: &[Attempt], late_days| {
        let conditions = Conditions {
            late_days,
            ..rules.conditions("quorum", &[])
        };
        counted(calculate(attempts, &conditions))
    };

    // The later attempt gains 15 in the tests, but that is worth only 9 points and a day costs 10.
    assert_eq!(
        counts(&[marked(1, 80.0, 5, None), marked(2, 95.0, 6, None)], 0),
        1
    );
    // Of equals, the newest counts, unless it would use up a late day or is marked lower.
    assert_eq!(
        counts(&[marked(1, 80.0, 4, Some(30)), marked(2, 80.0, 5, None)], 0),
        2
    );
    assert_eq!(
        counts(&[marked(1, 80.0, 5, None), marked(2, 80.0, 6, None)], 1),
        1
    );
    assert_eq!(
        counts(
            &[marked(1, 80.0, 4, Some(30)), marked(2, 80.0, 5, Some(20))],
            0
        ),
        1
    );
    // Low marks are no reason to read a worse attempt.
    assert_eq!(
        counts(&[marked(1, 70.0, 4, None), marked(2, 80.0, 5, Some(0))], 0),
        2
    );
}

#[test]
fn a_day_late_ends_when_the_clocks_show_the_same_time_again() {
    let summer_ends =
        "time-zone = \"Europe/Berlin\"\ndue = 2026-10-24T23:59:00\n[late]\nper-day = 10";
    let points = |time| points_at(summer_ends, 100.0, time);
    // The 25th has 25 hours there.
    assert_eq!(points("2026-10-25T22:59:00Z"), 90.0);
    assert_eq!(points("2026-10-25T23:00:00Z"), 80.0);
    assert_eq!(points("2026-10-26T22:59:00Z"), 80.0);
}

#[test]
fn a_deadline_includes_its_minute_and_closing_counts_days_of_the_calendar() {
    let class = "time-zone = \"Europe/Berlin\"\ndue = 2026-10-20T23:59:00\n[late]\nper-day = 1\n\
                 closes-after = \"7d\"";
    let points = |time| points_at(class, 100.0, time);
    assert_eq!(points("2026-10-20T21:59:30Z"), 100.0);
    assert_eq!(points("2026-10-20T22:00:00Z"), 99.0);
    // The clocks went back on the 25th, so these are 23:30 and 00:00 in Berlin.
    assert_eq!(points("2026-10-27T22:30:00Z"), 93.0);
    assert_eq!(points("2026-10-27T23:00:00Z"), 0.0);
}

#[test]
fn a_span_that_outlasts_the_calendar_never_ends() {
    let class = |late| format!("time-zone = 'UTC'\ndue = 2026-10-05\n[late]\nper-day = 10\n{late}");
    let points = |late| points_at(&class(late), 100.0, "2026-10-07T12:00:00Z");
    assert_eq!(points("closes-after = '9999999d'"), 80.0);
    assert_eq!(points("grace = '9999999d'"), 100.0);
}

#[test]
fn a_submission_at_the_end_of_the_calendar_gets_the_largest_penalty() {
    let class = "time-zone = 'UTC'\ndue = 2026-10-05\n[late]\nper-day = 10\nat-most = 40";
    assert_eq!(points_at(class, 100.0, "9999-12-30T21:00:00Z"), 60.0);
}

#[test]
fn an_extension_never_shortens_a_deadline() {
    let moved = CLASS.replace("2026-10-05T23:59:00", "2026-10-19T23:59:00");
    let rules = parsed(&moved);
    let due = rules.conditions("quorum", &["ada@example.org"]).due;
    let common: Timestamp = "2026-10-19T21:59:00Z".parse().unwrap();
    assert_eq!(due.unwrap().timestamp(), common);
}

#[test]
fn what_comes_after_closing_does_not_replace_the_last_attempt() {
    let attempts = [
        attempt(1, 90.0, Some("2026-10-05T10:00:00Z")),
        attempt(2, 100.0, Some("2026-10-20T10:00:00Z")),
    ];
    let calculation = calculate_in("quorum", &attempts);
    assert_eq!(
        (calculation.points(), counted(calculation)),
        (90.0.into(), 1)
    );
}

#[test]
fn an_extension_moves_the_deadline_of_its_student_and_exercise_only() {
    let rules = parsed(CLASS);
    let due = |exercise, id| rules.conditions(exercise, &[id]).due.unwrap().timestamp();
    let common: Timestamp = "2026-10-05T21:59:00Z".parse().unwrap();
    assert_eq!(due("quorum", "bob@example.org"), common);
    assert_eq!(due("vector-clock", "ada@example.org"), common);
    // A date without a time means the end of that day.
    let extended: Timestamp = "2026-10-08T21:59:59Z".parse().unwrap();
    assert_eq!(due("quorum", "Ada@example.org"), extended);
}

#[test]
fn the_best_attempt_counts_unless_the_rules_want_the_last() {
    let attempts = [
        attempt(1, 90.0, Some("2026-10-01T10:00:00Z")),
        attempt(2, 60.0, Some("2026-10-02T10:00:00Z")),
    ];
    let number = |exercise| counted(calculate_in(exercise, &attempts));
    assert_eq!((number("vector-clock"), number("quorum")), (1, 2));
}

#[test]
fn a_correction_counts_whatever_the_tests_and_the_deadline_say() {
    let late = [attempt(1, 20.0, Some("2026-10-09T10:00:00Z"))];
    let correction = Correction {
        points: Points::from(75.0),
        ..Correction::default()
    };
    let calculation = calculate_in("vector-clock", &late).with_correction(Some(&correction));
    assert_eq!(calculation.points(), correction.points);
    assert_eq!(calculation.earned(), Some(Points::ZERO));
}

#[test]
fn points_come_in_steps_of_the_platforms_scale() {
    let rules = parsed(CLASS);
    let scale = rules.scale("quorum");
    assert_eq!(scale.of(100.0), 20.0);
    assert_eq!(scale.of(66.66), 13.0);
    // A failing 69 must stay below the passing grade of 14.
    assert_eq!(scale.of(69.0), 13.5);
    assert_eq!(scale.of(70.0), 14.0);
    assert_eq!(Rules::default().scale("quorum").of(66.66), 66.66);
}

#[test]
fn invalid_rules_are_refused_with_advice() {
    assert!(refusal("maximum = -3").contains("must be more than 0"));
    assert!(refusal("time-zone = \"Berlin\"").contains("like `Europe/Berlin`"));
    assert!(refusal("due = 23:59:00").contains("has no date"));
    assert!(refusal("deadline = 2026-10-05").contains("deadline"));
    assert!(refusal("[late]\nper-day = 400").contains("between 0 and 100"));
    assert!(refusal("[late]\ngrace = \"soon\"").contains("like 10m, 36h or 7d"));
}

#[test]
fn the_example_in_the_manual_is_understood() {
    let manual = include_str!("../../../../../docs/reference/class-grading.md");
    let (_, rest) = manual.split_once("```toml\n").unwrap();
    let (example, _) = rest.split_once("```").unwrap();
    let rules = parsed(example);
    let gradebook = new_gradebook();
    assert_eq!(rules.ineffective_settings(&[], &gradebook).unwrap(), []);
    let due = |id| rules.conditions("raft-core", &[id]).due.unwrap();
    assert!(due("ada@example.org") > due("bob@example.org"));
    assert_eq!(rules.scale("vector-clock").maximum, 20.0);
    let chosen = rules.choice("Ada Example_4711_assignsubmission_file");
    assert_eq!(chosen, Some("v2/vector-clock"));
}

#[test]
fn the_version_that_was_handed_in_last_is_the_last_attempt() {
    let mut first = attempt(1, 90.0, Some("2026-10-01T10:00:00Z"));
    let second = attempt(2, 60.0, Some("2026-10-02T10:00:00Z"));
    let counts = |again: &str, first: &mut Attempt| {
        first.times.push(again.parse().unwrap());
        let attempts = [first.clone(), second.clone()];
        counted(calculate_in("quorum", &attempts))
    };
    // Resubmitting the old version makes it the last attempt, but only before closing.
    assert_eq!(counts("2026-10-20T10:00:00Z", &mut first.clone()), 2);
    assert_eq!(counts("2026-10-03T10:00:00Z", &mut first), 1);
}

#[test]
fn a_penalty_can_be_a_share_of_what_was_earned() {
    let rules = "due = 2026-10-05T12:00:00Z\n[late]\nper-day = 10\nof-earned = true\nat-most = 30";
    let points = |time| points_at(rules, 80.0, time);
    assert_eq!(points("2026-10-07T11:00:00Z"), 64.0); // 20% of 80
    assert_eq!(points("2026-10-25T11:00:00Z"), 56.0);
}

#[test]
fn late_days_are_taken_before_points_are() {
    let rules = "due = 2026-10-05T12:00:00Z\nlate-days = 3\n[late]\nper-day = 10";
    let rules = parsed(rules);
    let taken = |time, left| {
        let mut conditions = rules.conditions("quorum", &[]);
        assert_eq!(conditions.late_days, 3);
        conditions.late_days = left;
        let calculation = calculate(&[attempt(1, 100.0, Some(time))], &conditions);
        (f64::from(calculation.points()), calculation.late_days())
    };
    assert_eq!(taken("2026-10-05T11:00:00Z", 3), (100.0, 0));
    assert_eq!(taken("2026-10-07T11:00:00Z", 3), (100.0, 2));
    assert_eq!(taken("2026-10-07T11:00:00Z", 1), (90.0, 1));
    assert_eq!(taken("2026-10-09T11:00:00Z", 3), (90.0, 3));
}

#[test]
fn a_students_time_ends_with_the_grace_period_or_when_submissions_close() {
    // The deadline is 5 October, and the answer a day of that month.
    for (rules, expected) in [
        ("", "05 23:59"),
        ("late.per-day = 10\nlate-days = 2", "05 23:59"),
        ("late.grace = '10m'", "06 00:09"),
        ("late = { grace = '10m', closes-after = '7d' }", "12 23:59"),
        (
            "extensions = [{ student = 'Ada', due = 2026-10-20 }]",
            "20 23:59",
        ),
    ] {
        let text = format!("time-zone = 'UTC'\ndue = 2026-10-05\n{rules}");
        let end = end_of_time(&parsed(&text).conditions("quorum", &["ada"])).unwrap();
        assert_eq!(end.strftime("%d %H:%M").to_string(), expected, "{rules}");
    }
    assert_eq!(end_of_time(&parsed("").conditions("quorum", &[])), None);
}
