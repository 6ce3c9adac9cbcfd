//! Helpers for the tests of this package.

mod attempts;
mod migration;
mod owners;
mod points;
mod storage;

use std::collections::BTreeMap;
use std::path::Path;

use course::{Course, Exercise};
use formats::version::Version;
use platforms::person::{IdKind, Person};
use verdict::score::{Outcome, Points, Times, Verdict};

use crate::{Attempt, Details, Gradebook, HandedIn, Rules, StudentKey};

fn verdict(points: f64, label: &str) -> Verdict {
    Verdict {
        exercise: "quorum".to_owned(),
        id: "EX99".to_owned(),
        title: "Quorums".to_owned(),
        submission: label.to_owned(),
        folder: None,
        provenance: None,
        outcome: Outcome::Graded,
        summary: String::new(),
        points: Some(Points::from(points)),
        passing_score: 70,
        passed: points >= 70.0,
        broken_rules: Vec::new(),
        criteria: Vec::new(),
        findings: Vec::new(),
        ignored: Vec::new(),
        student_tests: None,
        profile: "full".to_owned(),
        times: Times::default(),
    }
}

fn handed_in(content: &str, points: f64, time: Option<&str>) -> HandedIn {
    HandedIn {
        exercise: "quorum".to_owned(),
        content: content.to_owned(),
        fingerprint: format!("result of {content}"),
        tests: None,
        handed_in_at: time.map(|time| time.parse().unwrap()),
        upload_number: None,
        has_zone: true,
        late: None,
        group: None,
        push: None,
        verdict: verdict(points, content),
    }
}

pub(crate) fn new_gradebook() -> Gradebook {
    Gradebook::open(Path::new(":memory:")).unwrap()
}

/// Adds a student with this name, which is also their username.
fn enrol(book: &mut Gradebook, name: &str) -> StudentKey {
    let person = Person::new(name, [(IdKind::Username, name)]);
    book.enrol(&[person]).unwrap()[0]
}

fn record(book: &mut Gradebook, student: StudentKey, one: HandedIn) {
    let handed_in = BTreeMap::from([(student, vec![one])]);
    book.record(&handed_in).unwrap();
}

/// Returns the exercise of the tiny course, in the given `version`.
fn quorum(version: Version) -> Exercise {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/gate/course");
    let versions = [("quorum".to_owned(), version)].into();
    let course = Course::find(&root).unwrap();
    let course = course.with_class_versions(&root, &versions).unwrap();
    course.exercise("quorum").unwrap()
}

/// Returns a student's attempts at an `exercise`, with their stored points.
fn attempts_at(book: &Gradebook, exercise: &Exercise, student: StudentKey) -> Vec<Attempt> {
    let attempts = book.attempts(exercise, Details::Summaries, |_| None);
    attempts.unwrap().remove(&student).unwrap_or_default()
}

fn attempts_of(book: &Gradebook, student: StudentKey) -> Vec<Attempt> {
    attempts_at(book, &quorum(Version::Full), student)
}

pub(crate) fn parsed(rules: &str) -> Rules {
    Rules::parse(rules, Path::new("class.toml")).unwrap()
}

pub(crate) fn refusal(rules: &str) -> String {
    let refused = Rules::parse(rules, Path::new("class.toml"));
    refused.expect_err(rules).to_string()
}
