//! Only the instructor says that the submissions are complete.

use test_support::assert_contains;

use crate::downloads::{GRADE, Participant, rules};
use crate::school::{RIGHT, School, WRONG};

const CLOSE: &str = "close quorum --class class.toml";

/// A class in which Ada is on time, Bo two days late, and Cy absent.
fn class(more_rules: &str) -> School {
    let school = School::with_exercises(&[]);
    school.write("class.toml", &(rules() + more_rules));
    let class = [
        Participant::new("ada", (WRONG, 9)),
        Participant::new("bo", (RIGHT, 12)),
        Participant::new("cy", None),
    ];
    school.moodle("hw", 10, &class);
    school
}

#[test]
fn marks_are_final_once_the_instructor_has_seen_who_lost_points() {
    let school = class("");
    let losses = [
        "bo (bo@example.org): lost 20 of 100 points; due 2026-03-10 23:59",
        "on 2026-03-12 20:00; the platform marks it as late",
        "cy (cy@example.org): submitted nothing; due 2026-03-10 23:59",
    ];
    assert_contains(&school.check(GRADE, 0, CLOSE), &losses);
    assert_eq!(school.final_marks(1, "not closed"), ["ada,", "bo,", "cy,"]);

    assert_contains(&school.check(CLOSE, 0, "for 3 students"), &losses);
    assert_eq!(school.final_marks(0, ""), ["ada,60", "bo,80", "cy,0"]);
    let output = school.check(GRADE, 0, "--final");
    assert!(!output.contains("Lost points"), "{output}");

    // A correction reopens nothing, but another change does.
    school.succeed("correct ada@example.org quorum 75 --reason appeal");
    school.edit("class.toml", "per-day = 10", "per-day = 5");
    let marks = school.final_marks(1, "closed with 80 points, but now has 90 points");
    assert_eq!(marks, ["ada,75", "bo,", "cy,0"]);
    school.succeed(CLOSE);
    assert_eq!(school.final_marks(0, ""), ["ada,75", "bo,90", "cy,0"]);
}

#[test]
fn closing_covers_the_download_as_it_is_now() {
    let school = class("");
    school.succeed(GRADE);
    school.moodle("hw", 10, &[Participant::new("cy", (RIGHT, 11))]);
    school.check(CLOSE, 0, "cy (cy@example.org): lost 10 of 100 points");
    assert_eq!(school.final_marks(0, ""), ["ada,60", "bo,80", "cy,90"]);
}

#[test]
fn an_exercise_is_not_closed_for_anyone_who_can_still_submit() {
    let school = class("[[extensions]]\nstudent = 'cy@example.org'\ndue = 2099-01-01\n");
    school.check(CLOSE, 2, "there is no gradebook");
    school.succeed(GRADE);
    school.edit(
        "class.toml",
        "per-day = 10",
        "per-day = 10\ncloses-after = '36500d'",
    );
    school.check(CLOSE, 2, "cannot be closed yet");

    school.edit("class.toml", "36500d", "7d");
    school.check(
        CLOSE,
        0,
        "cy (cy@example.org): can submit until 2099-01-08 23:59",
    );
    assert_eq!(
        school.final_marks(1, "not closed"),
        ["ada,60", "bo,80", "cy,"]
    );
}

#[test]
fn filling_in_a_result_keeps_the_exercise_closed_but_changing_it_does_not() {
    let school = class("[checks.oral]\nexercises = ['quorum']\ncap = 50\n");
    school.check(GRADE, 1, "a required check has no result");
    school.check(CLOSE, 0, "Closing settles no doubt");
    assert_eq!(school.final_marks(1, "no result"), ["ada,", "bo,", "cy,0"]);

    school.write(
        "oral.csv",
        "email,oral\nada@example.org,passed\nbo@example.org,failed\n",
    );
    assert_eq!(school.final_marks(0, ""), ["ada,60", "bo,50", "cy,0"]);
    school.check(
        "correct bo@example.org quorum +2 --reason appeal",
        2,
        "without a sign, as 52",
    );

    // Emptying a cell does not turn its next value into a first one.
    school.edit("oral.csv", "ada@example.org,passed", "ada@example.org,");
    school.final_marks(1, "no result");
    school.write(
        "oral.csv",
        "email,oral\nada@example.org,failed\nbo@example.org,passed\n",
    );
    assert_eq!(
        school.final_marks(1, "closed with"),
        ["ada,", "bo,", "cy,0"]
    );
}

#[test]
fn closing_settles_nothing_that_the_platform_contradicts() {
    let school = class("");
    let by_hand = Participant {
        grade: "18.00",
        ..Participant::new("ada", (WRONG, 9))
    };
    // In Moodle, the deadline has been moved to the 12th.
    let class = [
        by_hand,
        Participant::new("bo", (RIGHT, 12)),
        Participant::new("cy", (RIGHT, 13)),
    ];
    school.moodle("hw", 12, &class);
    school.check(GRADE, 1, "which the platform calls on time");
    school.succeed(CLOSE);
    let marks = school.final_marks(1, "90 of 100 on the platform, 60 in the gradebook");
    assert_eq!(marks[..2], ["ada,", "bo,"]);

    school.edit("class.toml", "2026-03-10", "2026-03-13");
    school.check(GRADE, 1, "which the platform calls late");
    school.edit("class.toml", "2026-03-13", "2026-03-12");
    school.succeed("correct ada@example.org quorum 90 --reason appeal");
    school.succeed(CLOSE);
    assert_eq!(school.final_marks(0, ""), ["ada,90", "bo,100", "cy,90"]);
}

#[test]
fn work_that_the_platform_calls_on_time_is_a_doubt_unless_it_has_no_deadline() {
    let school = class("");
    school.moodle("hw", 12, &[Participant::new("bo", (RIGHT, 12))]);
    school.check(GRADE, 1, "which the platform calls on time");
    school.edit("class.toml", "[late]", "due-on-platform = false\n[late]");
    school.check(GRADE, 0, "lost 20 of 100 points");
}

#[test]
fn a_correction_without_a_submission_hides_neither_a_failed_check_nor_the_absence() {
    let school = class("[checks.oral]\nexercises = ['quorum']\ncap = 50\n");
    let passed = "email,oral\nada@example.org,passed\nbo@example.org,passed\n";
    school.write("oral.csv", passed);
    school.succeed(GRADE);
    school.succeed("correct cy@example.org quorum 80 --reason lab");
    school.run(CLOSE);
    school.write("oral.csv", &format!("{passed}cy@example.org,failed\n"));
    assert_eq!(school.final_marks(1, "has not passed `oral`")[2], "cy,");

    school.succeed("correct cy@example.org quorum --withdraw");
    assert_eq!(school.final_marks(1, "has been withdrawn")[2], "cy,");
    school.check(CLOSE, 0, "cy (cy@example.org): submitted nothing");
    assert_eq!(school.final_marks(0, "")[2], "cy,0");
}
