//! Tests how submissions become attempts, and how their results are cached.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use formats::version::Version;
use jiff::Timestamp;
use platforms::person::{IdKind, Person};
use verdict::score::{Points, Verdict};

use super::{attempts_of, enrol, handed_in, new_gradebook, quorum, record, verdict};
use crate::{Contradiction, Delivery, Details, Gradebook, GradedAs, HandedIn, Pushed};

#[test]
fn resubmitted_code_is_the_same_attempt_and_keeps_its_first_time() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    for (content, points, time) in [
        ("a", 50.0, "2026-10-05T20:00:00Z"),
        ("b", 90.0, "2026-10-05T21:00:00Z"),
        ("a", 50.0, "2026-10-06T09:00:00Z"),
    ] {
        record(&mut book, ada, handed_in(content, points, Some(time)));
    }

    let attempts = attempts_of(&book, ada);
    let seen = attempts
        .iter()
        .map(|it| (it.number, it.is_current, it.handed_in_at));
    let expected = [
        (1, true, "2026-10-05T20:00:00Z".parse().ok()),
        (2, false, "2026-10-05T21:00:00Z".parse().ok()),
    ];
    assert_eq!(seen.collect::<Vec<_>>(), expected);
}

#[test]
fn only_a_trusted_roster_takes_a_time_away_from_code() {
    let mut book = new_gradebook();
    let members = &[Person::new("ada", [(IdKind::Username, "ada")])];
    let time = |day: u8| -> Timestamp { format!("2020-10-0{day}T20:00:00Z").parse().unwrap() };
    let mut times_after = |days: &[u8], contradiction| {
        let submissions = days.iter().map(|&day| HandedIn {
            handed_in_at: Some(time(day)),
            ..handed_in("a", 90.0, None)
        });
        let handed_in = &submissions.collect::<Vec<_>>();
        let delivery = Delivery { members, handed_in };
        let entered = book.enter(&[delivery], None, contradiction).unwrap();
        attempts_of(&book, entered.owners[0][0]).remove(0).times
    };

    assert_eq!(times_after(&[7], Contradiction::Ask), [time(7)]);
    assert_eq!(times_after(&[5], Contradiction::Ask), [5, 7].map(time));
    assert_eq!(times_after(&[7], Contradiction::Ask), [5, 7].map(time));
    // A download may have the same code twice.
    assert_eq!(
        times_after(&[6, 8], Contradiction::TrustTheList),
        [6, 8].map(time)
    );
}

#[test]
fn the_same_code_does_not_become_late_by_being_submitted_again() {
    let on_time = (false, None);
    for again in [(true, None), (true, Some("2020-10-09T20:00:00Z"))] {
        for order in [[on_time, again, again], [again, on_time, again]] {
            let mut book = new_gradebook();
            let ada = enrol(&mut book, "ada");
            for (late, time) in order {
                let mut one = handed_in("a", 90.0, time);
                one.late = Some(late);
                record(&mut book, ada, one);
            }
            let attempt = attempts_of(&book, ada).remove(0);
            assert_eq!((attempt.late, attempt.handed_in_at), (Some(false), None));
        }
    }
}

#[test]
fn code_from_a_download_does_not_become_late_by_being_pushed() {
    let time = |day: u8| -> Timestamp { format!("2020-10-0{day}T20:00:00Z").parse().unwrap() };
    let push = HandedIn {
        handed_in_at: Some(time(7)),
        push: Some(Pushed {
            commit: "c0ffee".to_owned(),
            log_end: Some(time(7)),
            logged: Arc::new(BTreeSet::from(["c0ffee".to_owned()])),
        }),
        ..handed_in("a", 90.0, None)
    };
    for (submitted_on, late, expected) in [
        (Some(5), None, Some(5)),
        (None, Some(false), None),
        // This download may be a checkout of the push.
        (None, None, Some(7)),
    ] {
        let download = HandedIn {
            handed_in_at: submitted_on.map(time),
            late,
            ..handed_in("a", 90.0, None)
        };
        for order in [[&download, &push, &push], [&push, &download, &push]] {
            let mut book = new_gradebook();
            let ada = enrol(&mut book, "ada");
            for submission in order {
                record(&mut book, ada, submission.clone());
            }
            let attempt = attempts_of(&book, ada).remove(0);
            assert_eq!(attempt.handed_in_at, expected.map(time));
            assert_eq!(attempt.late, late);
            assert_eq!(attempt.times.last(), Some(&time(7)));
        }
    }
}

/// Every release changes all fingerprints, because they cover the workspace's version.
#[test]
fn grading_the_same_code_under_a_new_fingerprint_keeps_the_attempt() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    let first = handed_in("a", 90.0, Some("2026-10-05T20:00:00Z"));
    let mut again = handed_in("a", 90.0, None);
    again.fingerprint = "from the next release".to_owned();
    record(&mut book, ada, first.clone());
    record(&mut book, ada, again);

    let attempts = attempts_of(&book, ada);
    assert_eq!(attempts.len(), 1);
    assert_eq!(attempts[0].handed_in_at, first.handed_in_at);
    assert!(book.result(&first.fingerprint).unwrap().is_some());
}

#[test]
fn a_result_is_kept_and_another_gradebook_can_take_it_over() {
    let mut first = new_gradebook();
    let mut second = new_gradebook();
    first
        .keep_result("f", &verdict(33.33, "ada"), GradedAs::default())
        .unwrap();
    assert_eq!(second.result("f").unwrap(), None);
    assert_eq!(second.take_results_of(&first).unwrap(), 1);
    assert_eq!(second.result("f").unwrap(), Some(verdict(33.33, "ada")));
}

#[test]
fn a_distrusted_result_counts_until_it_is_replaced() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    let points = |book: &Gradebook| attempts_of(book, ada)[0].verdict.points;
    record(&mut book, ada, handed_in("a", 69.0, None));

    book.distrust_results_of(ada).unwrap();
    assert_eq!(book.result("result of a").unwrap(), None);
    assert_eq!(points(&book), Some(Points::from(69.0)));

    let again = verdict(100.0, "a");
    book.keep_result("result of a", &again, GradedAs::default())
        .unwrap();
    assert_eq!(book.result("result of a").unwrap(), Some(again));
    assert_eq!(points(&book), Some(Points::from(100.0)));
}

#[test]
fn attempts_share_a_score_only_if_each_of_their_tests_ended_alike() {
    let mut book = new_gradebook();
    let statuses = ["passed", "passed", "failed", "passed"];
    for (at, status) in statuses.into_iter().enumerate() {
        let name = at.to_string();
        let student = enrol(&mut book, &name);
        record(&mut book, student, handed_in(&name, at as f64, None));
        let sql = "INSERT INTO test_outcome VALUES ('result of ' || ?, 'majority', ?)";
        book.connection.execute(sql, [&name, status]).unwrap();
    }
    let points = |score: &dyn Fn(&Verdict) -> Option<Verdict>| -> Vec<f64> {
        let attempts = book
            .attempts(&quorum(Version::Full), Details::Points, score)
            .unwrap();
        attempts
            .values()
            .map(|own| own[0].verdict.points.unwrap().into())
            .collect()
    };
    assert_eq!(
        points(&|verdict| Some(verdict.clone())),
        [0.0, 0.0, 2.0, 0.0]
    );
    // Attempts that cannot be rescored do not share their points.
    assert_eq!(points(&|_| None), [0.0, 1.0, 2.0, 3.0]);
}

#[test]
fn only_changed_points_are_reported() {
    let mut book = new_gradebook();
    let [ada, bob] = ["ada", "bob"].map(|name| enrol(&mut book, name));
    let mut tell = |of_ada: f64| {
        let points = BTreeMap::from([(ada, of_ada.into()), (bob, Points::whole(100))]);
        book.tell_points("quorum", &points).unwrap()
    };
    assert_eq!(tell(62.5), []);
    let changes = tell(70.0);
    assert_eq!(changes.len(), 1);
    assert_eq!((changes[0].student, changes[0].before), (ada, 62.5.into()));
    assert_eq!(tell(70.0), []);
}
