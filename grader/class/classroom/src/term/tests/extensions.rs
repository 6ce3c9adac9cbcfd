//! No mark is final while an extension could change it.
//!
//! The tests edit the stored term of format 4. Its exercise was due on 5 October 2020. Ada
//! submitted three days late, Bo within his extension, and Cy on time with 60 points. Di and Ed
//! submitted nothing, and Di had an extension until the 12th.

use gradebook::Contradiction;
use jiff::tz::TimeZone;
use platforms::roster::Roster;

use super::{FORMAT_4, Stored};
use crate::run::Findings;
use crate::term::{TermError, enter_rosters};

const WORKSHEET: &str = include_str!("format-4/worksheet.csv");
const RULES: &str = "time-zone = 'UTC'\nlate-days = 1\nlate.per-day = 10\ndue = 2020-10-05\n\
                     final.groups = [{ items = ['quorum'] }]\n";
const GRADED_IN_DECEMBER: &str = "DELETE FROM correction; UPDATE result SET graded_at = \
     '2020-12-01T00:00:00Z'; UPDATE download SET saved_at = '2020-12-01T00:00:00Z';";
const LIST: &str =
    "email\nada@example.org\nbo@example.org\ncy@example.org\ndi@example.org\ned@example.org\n";

/// Converts the term after the SQL `edit`, and with more `rules`.
fn open(edit: &str, rules: &str) -> Stored {
    let sql = format!("{FORMAT_4}{GRADED_IN_DECEMBER}{edit}");
    Stored::open(&sql, &[("class.toml", &format!("{RULES}{rules}"))])
}

fn read_worksheet(term: &mut Stored, text: &str) -> Result<(), TermError> {
    let paths = [term.path("worksheet.csv")];
    std::fs::write(&paths[0], text).unwrap();
    enter_rosters(&mut term.gradebook, &term.setup, &paths, Contradiction::Ask)
}

/// Converts the term, which closes it, and then reads these `worksheets`.
fn with_worksheets(worksheets: &[&str]) -> Stored {
    let mut term = open("", "");
    for text in worksheets {
        read_worksheet(&mut term, text).unwrap();
    }
    term
}

fn with_extension(status: &str, until: &str) -> String {
    let extended = format!("{status} - Extension granted until: {until},");
    WORKSHEET.replace(&format!("{status},"), &extended)
}

#[test]
fn the_conversion_closes_only_those_who_could_no_longer_gain() {
    for (day, expected) in [
        ("2020-10-07", "? 100 ? ? ?"),
        ("2020-10-12", "80 100 60 ? ?"),
        ("2020-10-16", "80 100 60 ? 0"),
        ("2020-10-23", "80 100 60 0 0"),
    ] {
        let edit = format!("UPDATE download SET saved_at = '{day}T00:00:00Z';");
        open(&edit, "").check(expected, "");
    }
}

#[test]
fn the_extension_of_group_1_does_not_reach_participant_1() {
    let ed_in_group = "INSERT INTO enrolment VALUES(5, 'quorum', '1', NULL);";
    for (edit, name, expected) in [
        ("", "1", "100 100 60 0 0"),
        (ed_in_group, "1", "80 100 60 0 0"),
        (ed_in_group, "Participant 1", "100 100 60 0 0"),
    ] {
        let mut term = open(
            edit,
            &format!("extensions = [{{ student = '{name}', due = 2020-10-09 }}]"),
        );
        term.close();
        term.check(expected, "");
    }
}

#[test]
fn an_extension_that_a_later_worksheet_shows_reopens_the_exercise() {
    for (status, until, expected, says) in [
        (
            "No submission",
            "2099-01-10 12:00",
            "80 100 60 0 ?",
            "given more time",
        ),
        (
            "No submission",
            "2020-12-10 12:00",
            "80 100 60 0 ?",
            "given more time",
        ),
        (
            "No submission",
            "2020-10-20 12:00",
            "80 100 60 0 0",
            "5 of 5",
        ),
        (
            "3 days late",
            "2020-10-09 12:00",
            "? 100 60 0 0",
            "closed with 80 points, but now has 100",
        ),
    ] {
        let worksheet = with_extension(status, until);
        with_worksheets(&[WORKSHEET, &worksheet]).check(expected, says);
    }
}

#[test]
fn a_worksheet_with_extensions_for_an_unknown_assignment_is_refused() {
    let mut term = open("", "");
    let other = WORKSHEET.replace("Participant ", "Participant 1");
    let refused = read_worksheet(&mut term, &other).unwrap_err().to_string();
    assert!(
        refused.contains("nothing shows which exercise"),
        "{refused}"
    );
    term.check("80 100 60 0 0", "5 of 5");
}

#[test]
fn a_recorded_extension_covers_earlier_attempts_and_the_whole_team() {
    let late_grant = "INSERT INTO enrolment VALUES (1, 'quorum', NULL, '2020-10-09T00:00:00Z');";
    let team = "REPLACE INTO enrolment SELECT id, 'quorum', 'Owls', iif(name = 'Di', \
                '2099-01-10T00:00:00Z', NULL) FROM student WHERE name IN ('Di', 'Ed');";
    for (edit, expected) in [(late_grant, "100 100 60 0 0"), (team, "80 100 60 ? ?")] {
        let mut term = open(edit, "");
        term.close();
        term.check(expected, "");
    }
}

/// Returns a worksheet in which Di and Ed are in the same group, and Di's extension has not ended.
fn with_group() -> String {
    WORKSHEET
        .replace("Email address,", "Email address,Group,")
        .replace(".org,Submitted", ".org,,Submitted")
        .replace(".org,No submission", ".org,Owls,No submission")
        .replace("2020-10-12 12:00,,100.00,-", "2099-01-10 12:00,,100.00,-")
}

#[test]
fn an_extension_that_only_the_roster_shows_covers_the_whole_team() {
    with_worksheets(&[&with_group()]).check("80 100 60 ? ?", "given more time");
}

#[test]
fn an_extension_does_not_cover_a_team_of_the_same_name_in_another_section() {
    let worksheet = with_group();
    let sections = ["di@example.org", "ed@example.org"].map(|omitted| {
        let rows = worksheet.lines().filter(|row| !row.contains(omitted));
        rows.collect::<Vec<_>>().join("\n")
    });
    with_worksheets(&[&sections[0], &sections[1]]).check("80 100 60 ? 0", "given more time");
}

#[test]
fn the_latest_extension_in_several_worksheets_counts() {
    let late = with_extension("No submission", "2099-01-10 12:00");
    let early = with_extension("No submission", "2020-10-20 12:00");
    for worksheets in [[&*late, &*early], [&*early, &*late]] {
        with_worksheets(&worksheets).check("80 100 60 0 ?", "given more time");
    }
}

#[test]
fn only_a_trusted_roster_withdraws_a_team_or_an_extension() {
    let withdrawn = WORKSHEET.replace(" - Extension granted until: 2020-10-12 12:00", "");
    for (roster, is_trusted) in [(LIST, false), (&withdrawn, false), (&withdrawn, true)] {
        let mut term = open("UPDATE enrolment SET group_name = 'Owls';", "");
        let path = term.path("roster.csv");
        std::fs::write(&path, roster).unwrap();
        let roster = Roster::read(&path, &TimeZone::UTC).unwrap();
        let findings = Findings::new(Some(&roster), "hw1", is_trusted);
        findings
            .record(&mut term.gradebook, "quorum", &TimeZone::UTC)
            .unwrap();

        let of_bo = &term.gradebook.enrolments("quorum").unwrap()[&2];
        assert_eq!(of_bo.group.is_none(), is_trusted);
        assert_eq!(of_bo.extended_until.is_none(), is_trusted);
    }
}

#[test]
fn an_extension_with_last_years_date_keeps_its_students_mark_open() {
    let rules = "extensions = [{ student = 'ada@example.org', due = 2019-10-09 }]";
    let says = "quorum: the extension for `ada@example.org` until 2019-10-09";
    open("", rules).check("? 100 60 0 0", says);
}
