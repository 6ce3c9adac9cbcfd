//! Tests the warnings about settings that depend on who is in the class and what they submitted.
//!
//! In the stored term, Ada submitted `quorum` on 8 October 2020, and Cy on the 4th.

use super::{FORMAT_4, Stored};
use crate::doubt::Kind;

/// Checks the warnings about `rules`, after the SQL `edit`.
#[track_caller]
fn check(edit: &str, rules: &str, expected: &[&str]) {
    let text = format!("time-zone = 'UTC'\nexercises.quorum.due = 2020-10-05\n{rules}");
    let results = Stored::open(&format!("{FORMAT_4}{edit}"), &[("class.toml", &text)]).results();
    let mut lines = results.redundant.clone();
    let doubts = results.doubts_where(|kind, _| kind == Kind::Setting);
    lines.extend(doubts.iter().map(|(doubt, _)| doubt.detail.clone()));
    assert_eq!(lines.len(), expected.len(), "{lines:?}");
    for (line, expected) in lines.iter().zip(expected) {
        assert!(line.contains(expected), "expected `{expected}`: {line}");
    }
}

#[test]
fn an_extension_that_is_repeated_under_another_id_is_reported() {
    let rules = |other: &str| {
        format!(
            "extensions = [{{ student = 'ada@example.org', due = 2020-10-09 }}, \
             {{ student = '{other}', due = 2020-10-08 }}]"
        )
    };
    check("", &rules("Ada"), &["as `ada@example.org`"]);
    check("", &rules("Participant 1"), &["as `ada@example.org`"]);
    check("", &rules("Bo"), &[]);
    let team = "UPDATE attempt SET handed_in_by = 'Team 1';";
    check(team, &rules("Team 1"), &[]);
}

#[test]
fn an_excuse_that_is_repeated_under_another_id_is_reported() {
    let rules = |other: &str, from: &str| {
        format!(
            "[final]\ncolumns.exam.maximum = 60\n\
             groups = [{{ name = 'all', items = ['quorum', 'exam'] }}]\n\
             excused = [{{ student = '{other}', from = ['{from}'] }}, \
             {{ student = 'ada@example.org', from = ['quorum'] }}]"
        )
    };
    check("", &rules("Ada", "quorum"), &["excuse for `Ada`"]);
    check("", &rules("Ada", "all"), &["excuse for `ada@example.org`"]);
    check("", &rules("Ada", "exam"), &[]);
    check("", &rules("Bo", "quorum"), &[]);
}

#[test]
fn a_default_that_a_graded_exercise_uses_is_not_reported() {
    let rules = "due = 2020-10-01\nfinal.groups = [{ items = ['quorum'] }]";
    check("", rules, &["the top-level `due`"]);
    check("UPDATE attempt SET exercise = 'practice';", rules, &[]);
}

#[test]
fn last_years_date_is_reported_even_if_it_is_after_the_first_deadline() {
    let rules = |student: &str| {
        format!(
            "exercises.first.due = 2019-10-01\n\
             extensions = [{{ student = '{student}', due = 2019-10-09 }}]"
        )
    };
    let warning = "late submission of quorum, due 2020-10-05";
    check("", &rules("Ada"), &[warning]);
    check("", &rules("Cy"), &[]);
    let team = "UPDATE attempt SET handed_in_by = 'Owls';";
    check(team, &rules("owls"), &[warning]);

    let ada_used_it = "UPDATE attempt SET student = 1, exercise = 'first', \
                       handed_in_at = '2019-10-08T12:00:00Z' WHERE student = 3;";
    check(ada_used_it, &rules("Ada"), &[]);
}

#[test]
fn settings_that_match_nothing_in_the_gradebook_or_the_course_are_reported() {
    for (rules, expected) in [
        ("choose = { ada = 'v2', adda = 'v2' }", "is called `adda`"),
        ("final.groups = [{ items = ['quorun'] }]", "names `quorun`"),
        (
            "final.groups = [{ items = ['quorum'] }]\n\
             final.excused = [{ student = 'zoe', from = ['quorum'] }]",
            "has the id `zoe`",
        ),
    ] {
        check("UPDATE attempt SET label = 'ada';", rules, &[expected]);
    }
}
