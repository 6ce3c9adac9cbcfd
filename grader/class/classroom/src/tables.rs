//! Writes the grades as a CSV table of our own, or into a platform's file (`upload`).

mod upload;

use gradebook::calculation::{Lateness, Step};
use jiff::Timestamp;
use platforms::grades::{self, Flavour, Value};
use platforms::person::Person;
use verdict::score::Verdict;

pub use self::upload::{GradesError, Overwrite, fill_grades, grades_digest, maximum_in};
use crate::explanation;
use crate::message::local_time;
use crate::people::IDS;
use crate::results::{Entry, Results};

/// Returns a table with a row for each student and exercise. Times are in UTC, except that the
/// Excel flavours use the class's zone.
///
/// Points that are open appear only in the extra column `so far`, so that they cannot be imported
/// by accident. If any student has left the course, another column says who is on the roster.
/// With marks by hand or required checks, a column has the steps of the calculation.
pub fn csv(results: &Results, flavour: Flavour) -> Vec<u8> {
    let entries = || results.graded().flat_map(|it| &it.entries);
    let has_tests = results
        .graded()
        .any(|it| it.exercise.spec.student_tests_percent.is_some());
    let has_calculation = entries().any(|entry| {
        let mut steps = entry.calculation.steps();
        steps.any(|(step, ..)| {
            matches!(
                step,
                Step::ByHand(_) | Step::Check(_) | Step::PlatformPenalty
            )
        })
    });
    let has_commits = entries()
        .filter_map(Entry::standing)
        .any(|it| it.attempt.commit.is_some());
    let has_open = entries().any(Entry::is_open);
    let has_leavers = !results.left.is_empty();

    let mut columns = vec!["name"];
    columns.extend(IDS.map(|(name, _)| name));
    columns.extend([
        "exercise",
        "grade",
        "maximum",
        "points of 100",
        "passed",
        "outcome",
        "attempts",
        "handed in at",
        "late",
        "correction",
        "hand-in",
    ]);
    columns.extend(has_commits.then_some("commit"));
    columns.extend(has_tests.then_some("own tests of 100"));
    columns.extend(has_calculation.then_some("calculation"));
    columns.extend(has_leavers.then_some("on the roster"));
    if has_open {
        columns.extend(["so far", "open because"]);
    }

    // The students with an attempt come first.
    let mut shown: Vec<_> = results
        .graded()
        .flat_map(|standings| standings.entries.iter().map(move |it| (standings, it)))
        .filter(|(_, it)| it.calculation.result().is_some() || !it.has_left && !it.may_be_hidden)
        .collect();
    shown.sort_by_key(|(_, entry)| entry.standing().is_none());

    let rows = shown.into_iter().map(|(standings, entry)| {
        let time = |time: Timestamp| match flavour {
            Flavour::Plain => time.to_string(),
            Flavour::Excel | Flavour::ExcelInEnglish => local_time(time, &standings.zone),
        };
        let settled = |value: Value| {
            if entry.is_open() {
                Value::Nothing
            } else {
                value
            }
        };
        let points = entry.calculation.result().map(f64::from);
        let standing = entry.standing();
        let attempt = standing.map(|it| &it.attempt);
        let outcome = match (attempt, &entry.pending) {
            (Some(attempt), _) => outcome_name(&attempt.verdict),
            (None, Some(pending)) => pending.reason.outcome().to_owned(),
            (None, None) => "nothing handed in".to_owned(),
        };
        let late = standing.and_then(|standing| match standing.lateness {
            Lateness::TimeUnknown => Some("time unknown".to_owned()),
            _ => explanation::lateness(standing),
        });

        let mut row = identity_cells(&entry.student.person);
        row.extend([
            standings.exercise.name.as_str().into(),
            settled(standings.grade(entry).into()),
            standings.scale.maximum.into(),
            settled(points.into()),
            settled(yes_or_no(standings.has_passed(entry))),
            outcome.into(),
            (standing.map_or(0, |it| it.attempts) as f64).into(),
            attempt.and_then(|it| it.handed_in_at).map(time).into(),
            late.into(),
            entry
                .calculation
                .correction()
                .map(|it| it.reason.clone())
                .into(),
            attempt.map(|it| it.verdict.submission.clone()).into(),
        ]);
        if has_commits {
            row.push(attempt.and_then(|it| it.commit.clone()).into());
        }
        if has_tests {
            let tests = attempt.and_then(|it| it.verdict.student_tests);
            row.push(tests.map(|tests| f64::from(tests.score)).into());
        }
        if has_calculation {
            let steps = explanation::steps(&entry.calculation).into_iter();
            let steps: Vec<String> = steps
                .map(|it| format!("{}: {}", it.label, it.text))
                .collect();
            row.push(steps.join("; ").into());
        }
        if has_leavers {
            row.push(yes_or_no(!entry.has_left));
        }
        if has_open {
            let doubt = entry.open_because().next();
            row.push(doubt.and(points).into());
            row.push(doubt.map(|kind| kind.reason()).into());
        }
        row
    });
    grades::csv(&columns, rows, flavour)
}

fn yes_or_no(is_true: bool) -> Value {
    if is_true { "yes" } else { "no" }.into()
}

/// Returns the cells with a person's name and ids.
fn identity_cells(person: &Person) -> Vec<Value> {
    let ids = IDS.iter().map(|(_, kind)| person.id(*kind));
    let ids = ids.map(|id| id.map(|id| id.text.clone()).into());
    [person.name.as_str().into()]
        .into_iter()
        .chain(ids)
        .collect()
}

/// Returns the outcome's name in JSON reports.
fn outcome_name(verdict: &Verdict) -> String {
    let word = serde_json::to_value(verdict.outcome).expect("an outcome is a word");
    word.as_str().unwrap_or_default().to_owned()
}
