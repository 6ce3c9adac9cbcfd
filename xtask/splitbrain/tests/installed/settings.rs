//! Tests the doubts and refusals that the settings of a class cause, and its time zone.

use std::fs;

use crate::check;
use crate::doubts::{GRADE, LATE, SCHEME, class, submitted_on};
use crate::school::{Namespaces, School};

#[test]
fn a_mistyped_name_or_year_keeps_the_students_that_it_could_help_open() {
    let school = class("");
    submitted_on(&school, 7, 5);
    let extend = |student: &str, due: &str| {
        let extension = format!("extensions = [{{ student = '{student}', due = {due} }}]");
        school.write("class.toml", &format!("{SCHEME}{LATE}{extension}"));
    };
    extend("adda", "2020-10-08");
    school.check(GRADE, 1, "ada (ada), quorum: [[extensions]]: no student");
    assert_eq!(school.points("all.csv"), ["ada ", "bob 60", "cy "]);
    school.marks("", 2, "has the id `adda`");
    extend("ada", "2019-10-08");
    school.expect(GRADE, "? 60 0", "check both dates, including the year");
    extend("ada", "2020-10-08");
    school.expect(GRADE, "100 60 0", "");

    // Bob was on time, so his extension changes nothing, whatever its year is.
    extend("bob", "2019-10-08");
    school.expect(GRADE, "80 60 0", "For your information");
    school.write("class.toml", &format!("{SCHEME}choose.bbo = 'v2'"));
    school.check(GRADE, 1, "no graded submission is called `bbo`");
}

#[test]
fn a_late_policy_that_cannot_work_keeps_late_work_open() {
    let school = class("");
    submitted_on(&school, 7, 5);
    for (rules, expected, says) in [
        (
            "due = 2020-10-05\nlate.at-most = 30",
            "? 60 0",
            "`at-most` needs `per-day`",
        ),
        ("late.per-day = 10", "? ? 0", "set `due`"),
        (LATE, "80 60 0", ""),
    ] {
        school.write("class.toml", &format!("{SCHEME}{rules}"));
        school.expect(GRADE, expected, says);
    }
    school.write("class.toml", &format!("{SCHEME}final.bonus-needs = 50"));
    school.succeed(GRADE);
    school.marks("", 2, "applies only to groups with `bonus = true`");
}

#[test]
fn a_spec_that_was_not_applied_keeps_the_exercise_open() {
    let school = class("");
    school.write(
        "quorum.json",
        r#"{"criteria": {"majorities": 50, "decisions": 50}}"#,
    );
    school.expect(GRADE, "? ? 0", r#"add `spec = "quorum.json"`"#);
    school.write(
        "class.toml",
        &format!("{SCHEME}exercises.quorum.spec = 'quorum.json'"),
    );
    school.expect(GRADE, "100 50 0", "");
    school.write(
        "quorum.json",
        r#"{"criteria": {"majorities": 30, "decisions": 70}}"#,
    );
    school.expect_marks("", "? ? 0", "your spec or overlay has changed");
    school.expect(GRADE, "100 30 0", "");
}

#[test]
fn a_maximum_for_the_whole_class_must_be_the_platforms() {
    let school = class("maximum = 20");
    school.write(
        "canvas.csv",
        "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,40\nAda,1,ada,A,\n",
    );
    let upload = format!("{GRADE} --grades canvas.csv");
    school.check(
        &upload,
        2,
        "write the one that you mean under [exercises.quorum]",
    );
    school.write("class.toml", "exercises.quorum.maximum = 20");
    school.check(&upload, 0, "1 grade, ready to upload");
}

/// Runs `splitbrain` on a computer in this time `zone`.
#[track_caller]
fn check_in(school: &School, zone: &str, words: &str, code: i32, says: &str) {
    let mut command = school.command(Namespaces::Allowed, "splitbrain");
    let output = command.env("TZ", zone).args(words.split(' ')).output();
    check(&output.unwrap(), code, says);
}

#[test]
fn the_same_files_give_the_same_marks_in_any_zone() {
    let rules = format!("{SCHEME}late.per-day = 10\ndue = 2020-10-05\n");
    let school = class("");
    school.write("class.toml", &rules);
    let roster = "username,submitted at\nada,2020-10-05 23:15\nbob,2020-10-06 00:15\n";
    school.write("list.csv", roster);
    check_in(&school, "America/Los_Angeles", GRADE, 0, "");
    school.succeed("close quorum");
    let check_marks = || {
        for command in ["grade --final marks.csv", GRADE, "grade --final marks.csv"] {
            check_in(&school, "Asia/Tokyo", command, 0, "");
            assert_eq!(school.rows("marks.csv", &["mark"]), ["100", "50"]);
        }
    };
    check_marks();
    // The stored times named no zone, so they move with the deadline.
    for zone in ["Europe/Berlin", "Pacific/Honolulu"] {
        school.write("class.toml", &format!("time-zone = '{zone}'\n{rules}"));
        check_marks();
    }
}

#[test]
fn a_new_gradebook_asks_for_the_zone_if_only_the_times_or_only_the_deadlines_have_one() {
    let school = class("");
    let says = "write `time-zone = \"America/New_York\"`";
    for (due, time) in [
        ("2020-10-05T23:59:00Z", "2020-10-06 02:00"),
        ("2020-10-05", "2020-10-06T02:00:00Z"),
    ] {
        school.write("class.toml", &format!("due = {due}"));
        school.write(
            "list.csv",
            &format!("username,submitted at\nada,{time}\nbob,{time}\n"),
        );
        check_in(&school, "America/New_York", GRADE, 2, says);
        assert!(!school.path("gradebook.db").exists());
    }

    // Without a deadline, the first run writes the zone, which then applies to a later one.
    school.write("class.toml", SCHEME);
    check_in(
        &school,
        "America/New_York",
        GRADE,
        0,
        "Wrote `time-zone = \"America/New_York\"`",
    );
    let rules = school.read("class.toml") + "late.per-day = 10\ndue = 2020-10-05";
    school.write("class.toml", &rules);
    school.expect(GRADE, "100 60", "");

    // If that line is lost, another computer does not put its own zone there.
    school.write("class.toml", &rules.replace("time-zone", "# time-zone"));
    check_in(
        &school,
        "UTC",
        "grade --final marks.csv",
        2,
        "write `time-zone = ",
    );
}

/// `release-0.6.0.db` is the gradebook that release 0.6.0 wrote for [`class`] with the rules
/// [`LATE`], after Ada's 80 points were corrected to 30 and Bob's 60 to 70. Never change it.
fn released_class() -> School {
    let school = class(LATE);
    submitted_on(&school, 7, 5);
    fs::write(
        school.path("gradebook.db"),
        include_bytes!("release-0.6.0.db"),
    )
    .unwrap();
    school
}

#[test]
fn a_refused_command_leaves_an_older_gradebook_as_it_was() {
    let school = released_class();
    school.write(
        "canvas.csv",
        "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,40\nAda,1,ada,A,\n",
    );
    school.write("wrong.toml", "final.groups = [{ items = ['quorun'] }]");
    for command in [
        "grade --final marks.csv --rules wrong.toml",
        "grade --final marks.csv --roster list.csv --grades canvas.csv",
        "correct zoe quorum 50 --reason oral",
        "correct cy quorum +2 --reason oral",
        &format!("{GRADE} --retest zoe"),
        &format!("{GRADE} --retest cy"),
        &format!("{GRADE} --grades canvas.csv --overwrite zoe"),
    ] {
        school.check(command, 2, "");
        let gradebook = fs::read(school.path("gradebook.db")).unwrap();
        assert!(
            gradebook == include_bytes!("release-0.6.0.db"),
            "`{command}` changed it"
        );
    }
}

#[test]
fn an_upgrade_opens_no_mark_but_a_better_submission_overtakes_an_old_correction() {
    for grades_first in [false, true] {
        let school = released_class();
        if !grades_first {
            school.expect_marks("", "30 70 0", "");
            school.expect(GRADE, "30 70 0", "");
        }
        school.write("hw/bob/lib.rs", crate::school::RIGHT);
        submitted_on(&school, 7, 6);
        school.expect(
            GRADE,
            "30 ? 0",
            "corrected from 60 to 70, but has now earned 90",
        );
    }
}

#[test]
fn an_older_gradebook_asks_for_the_zone_if_this_computers_gives_other_points() {
    let school = released_class();
    let gradebook = rusqlite::Connection::open(school.path("gradebook.db")).unwrap();
    let uncorrected = "DELETE FROM correction; UPDATE grade SET points = earlier ->> 0";
    gradebook.execute_batch(uncorrected).unwrap();
    let rules = format!("{SCHEME}late.per-day = 10\ndue = 2020-10-05");
    school.write("class.toml", &rules);
    for command in ["grade --final marks.csv", GRADE] {
        check_in(
            &school,
            "Pacific/Auckland",
            command,
            2,
            "write `time-zone = ",
        );
    }
    check_in(&school, "UTC", "grade --final marks.csv", 0, "");
    assert_eq!(school.rows("marks.csv", &["mark"]), ["80", "60", "0"]);
}

#[test]
fn grading_again_supplies_what_an_early_gradebook_did_not_record() {
    let school = class("");
    let gradebook = rusqlite::Connection::open(school.path("gradebook.db")).unwrap();
    let sample = include_str!("../../../../grader/class/gradebook/src/tests/format-2.sql");
    gradebook.execute_batch(sample).unwrap();
    school.write("list.csv", "username,email\nada,ada@example.org\nbob,\n");
    let advice = "grade it with a roster that lists them";
    school.expect_marks("--roster list.csv", "95 ?", advice);

    // Ada's new submission does not beat her correction.
    school.write("hw/ada/lib.rs", crate::school::WRONG);
    school.expect(GRADE, "95 60", "");
}
