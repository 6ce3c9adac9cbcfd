//! Free late days go to the earliest deadlines. The exercises here are due a month apart.

use std::path::Path;

use course::Course;
use gradebook::{Enrolment, HandedIn};
use jiff::{Timestamp, ToSpan};
use platforms::person::{IdKind, Person};
use verdict::score::{Outcome, Verdict};

use super::{FORMAT_4, PACKAGE, Stored, cells};

const TWO_LATE_DAYS: &str = "late-days = 2\nlate.per-day = 10\n";
const EXERCISES: [&str; 2] = ["vector-clock", "raft-core"];
const BOTH: &str = "final.groups = [{ name = 'labs', items = ['vector-clock', 'raft-core'] }]";

/// Returns a closed term of one student. Each submission has the index of its exercise, the points
/// from the tests, and the days that it is late. One with 0 points does not compile.
fn term(rules: &str, submissions: &[(usize, u32, i64)]) -> Stored {
    let start: Timestamp = "2015-01-01T12:00:00Z".parse().unwrap();
    let time = |index: usize, days: i64| start + ((index as i64 * 30 + days) * 24).hours();
    let mut rules = format!("time-zone = 'UTC'\n{rules}\n");
    for (index, name) in EXERCISES.iter().enumerate() {
        rules += &format!("exercises.{name}.due = {}\n", time(index, 0));
    }
    let course = Course::find(Path::new(PACKAGE)).unwrap();
    let mut term = Stored::in_course(&course, "", &[("class.toml", &rules)]);
    let sample = Stored::open(FORMAT_4, &[]).results().exercises.remove(0);
    let sample = &sample.entries[0].standing().unwrap().attempt.verdict;

    let person = Person::new("Ada", [(IdKind::Username, "ada")]);
    let key = term.gradebook.enrol(&[person]).unwrap()[0];
    let submissions = submissions.iter().map(|&(index, points, days)| {
        let content = format!("{index} {points} {days}");
        HandedIn {
            exercise: EXERCISES[index].to_owned(),
            fingerprint: content.clone(),
            tests: Some("earlier tests".to_owned()),
            handed_in_at: Some(time(index, days)),
            upload_number: None,
            has_zone: true,
            late: None,
            group: None,
            push: None,
            verdict: Verdict {
                exercise: EXERCISES[index].to_owned(),
                outcome: if points == 0 {
                    Outcome::DoesNotCompile
                } else {
                    Outcome::Graded
                },
                points: Some(f64::from(points).into()),
                ..sample.clone()
            },
            content,
        }
    });
    term.gradebook
        .record(&[(key, submissions.collect())].into())
        .unwrap();
    for name in EXERCISES {
        let enrolments = [(key, Enrolment::default())].into();
        term.gradebook.keep_enrolments(name, &enrolments).unwrap();
    }
    term.grade_again();
    term.close();
    term
}

#[test]
fn late_days_go_to_the_earliest_deadline_that_is_no_bonus() {
    let bonus = "final.groups = [{ weight = 100, items = ['raft-core'] }, \
                 { bonus = true, weight = 5, items = ['vector-clock'] }]";
    for (groups, expected) in [(BOTH, "85"), (bonus, "94")] {
        let rules = format!("{TWO_LATE_DAYS}{groups}");
        term(&rules, &[(0, 100, 2), (1, 90, 2)]).check(expected, "");
    }
}

#[test]
fn a_correction_does_not_refund_late_days() {
    let mut term = term(
        &format!("{TWO_LATE_DAYS}{BOTH}"),
        &[(0, 80, 2), (1, 100, 2)],
    );
    term.results().store(&mut term.gradebook).unwrap();
    term.gradebook
        .correct(1, EXERCISES[0], 90.0.into(), "oral check")
        .unwrap();
    term.check("85", "");
}

#[test]
fn an_attempt_after_closing_does_not_hide_that_an_earlier_one_needs_late_days() {
    // The first exercise is not marked yet. If it gave its late days back, the second attempt at
    // the next exercise would count.
    let rules = format!(
        "{TWO_LATE_DAYS}late.closes-after = '3d'\n\
         exercises.vector-clock.by-hand = {{ design = 20 }}\n{BOTH}"
    );
    let term = term(&rules, &[(0, 100, 2), (1, 85, 0), (1, 100, 2), (1, 50, 5)]);
    term.check("?", "the late days depend on an earlier exercise");
}

#[test]
fn an_explanation_names_no_penalty_that_took_nothing() {
    let rules = "late.per-day = 10\nfinal.groups = [{ items = ['vector-clock'] }]";
    for (points, expected) in [
        (0, "0 (the submission could not be tested)."),
        (4, "0 (after a late penalty of 4)."),
    ] {
        let (table, _) = term(rules, &[(0, points, 1)]).marks();
        assert!(
            cells(&table, "explanation")[0].ends_with(expected),
            "{table}"
        );
    }
}
