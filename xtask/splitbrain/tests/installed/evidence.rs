//! No later roster or download erases what an earlier one has shown.

use crate::downloads::{GRADE, Participant, rules};
use crate::school::{RIGHT, School, WRONG};

fn school() -> School {
    let school = School::with_exercises(&[]);
    school.write("class.toml", &rules());
    school
}

/// Grades the term, checks the exit code and the output, and returns each name and its points.
#[track_caller]
fn grade(school: &School, flags: &str, code: i32, says: &str) -> Vec<String> {
    school.check(format!("{GRADE} {flags}").trim_end(), code, says);
    school.points("results/grades.csv")
}

#[test]
fn a_student_stays_in_the_class_and_the_team_until_the_instructor_says_otherwise() {
    let school = school();
    let others: (&str, &[&str], _) = ("red", &["cy"], Some((RIGHT, 9)));
    school.teams("hw", &[("blue", &["ada", "bo"], Some((WRONG, 8))), others]);
    assert_eq!(grade(&school, "", 0, ""), ["ada 60", "bo 60", "cy 100"]);

    school.teams("hw", &[("blue", &["ada"], Some((RIGHT, 9))), others]);
    school.edit("hw.csv", "cy,cy@example.org,red,2026-03-09 20:00\n", "");
    let points = grade(
        &school,
        "",
        0,
        "missing from a roster, but still in the class",
    );
    assert_eq!(points, ["ada 100", "bo 100", "cy 100"]);

    school.check(
        "correct blue quorum -5 --reason copied",
        0,
        "bo (bo@example.org) now has 95",
    );
    school.edit("class.toml", "[late]", "left = ['cy@example.org']\n[late]");
    school.succeed("close quorum");
    assert_eq!(school.final_marks(0, "have left"), ["ada,95", "bo,95"]);
}

#[test]
fn an_omitted_student_gets_the_first_work_of_their_team() {
    let school = school();
    let others: (&str, &[&str], _) = ("red", &["cy"], Some((WRONG, 8)));
    school.teams("hw", &[("blue", &["ada", "bo"], None), others]);
    school.succeed(GRADE);

    school.teams("hw", &[("blue", &["ada"], Some((RIGHT, 9))), others]);
    for _ in 0..2 {
        let points = grade(&school, "", 0, "missing from a roster");
        assert_eq!(points, ["ada 100", "bo 100", "cy 60"]);
    }
}

/// Writes the download `hw` and its roster. The team `blue` has these `members` and has solved these
/// `exercises`, while cy has 60 points in `quorum`.
fn blue_solves(school: &School, members: &[&str], exercises: &[&str]) {
    school.teams("hw", &[("blue", members, None), ("red", &["cy"], None)]);
    school.write("hw/red/quorum/src/lib.rs", WRONG);
    for exercise in exercises {
        school.write(&format!("hw/blue/{exercise}/src/lib.rs"), RIGHT);
    }
}

/// Returns the name, the exercise and the points in each row of a table that has any points.
fn results(school: &School, file: &str) -> Vec<String> {
    let mut rows = school.rows(file, &["name", "exercise", "points of 100"]);
    rows.retain(|row| !row.ends_with(','));
    rows.sort();
    rows
}

#[test]
fn an_omitted_student_stays_in_the_team_only_for_its_exercise_even_if_none_is_named() {
    const GRADE_ANY: &str = "grade --class hw --roster hw.csv --csv all.csv";
    let school = School::with_exercises(&["leases"]);
    blue_solves(&school, &["ada", "bo"], &[]);
    school.succeed(GRADE_ANY);

    blue_solves(&school, &["ada"], &["quorum"]);
    school.succeed(GRADE_ANY);
    let expected = ["ada,quorum,100", "bo,quorum,100", "cy,quorum,60"];
    assert_eq!(results(&school, "all.csv"), expected);

    // The next assignment has its own download, and no roster of it has ever listed bo.
    school.teams("hw", &[("blue", &["ada"], None)]);
    school.write("hw/blue/leases/src/lib.rs", RIGHT);
    school.succeed(GRADE_ANY);
    let mut leases = results(&school, "all.csv");
    leases.retain(|row| row.contains("leases"));
    assert_eq!(leases, ["ada,leases,100"]);
}

#[test]
fn an_omitted_student_stays_in_the_team_when_its_download_gets_another_exercise() {
    let school = School::with_exercises(&["leases"]);
    let rules = "download = 'hw'\nroster = 'hw.csv'\n[exercises.quorum]\n";
    school.write("class.toml", rules);
    blue_solves(&school, &["ada", "bo"], &[]);
    school.succeed(GRADE);

    school.write("class.toml", &format!("{rules}[exercises.leases]\n"));
    blue_solves(&school, &["ada"], &["quorum", "leases"]);
    for _ in 0..2 {
        school.check(GRADE, 0, "missing from a roster");
        let expected = [
            "ada,leases,100",
            "ada,quorum,100",
            "bo,leases,100",
            "bo,quorum,100",
            "cy,quorum,60",
        ];
        assert_eq!(results(&school, "results/grades.csv"), expected);
    }
}

#[test]
fn a_team_does_not_get_the_work_of_its_namesake_in_another_section() {
    let school = school();
    let others: (&str, &[&str], _) = ("red", &["cy"], Some((WRONG, 8)));
    school.teams("hw", &[("blue", &["ada", "bo"], None), others]);
    school.succeed(GRADE);

    school.teams("hw", &[("blue", &["di", "ed"], Some((RIGHT, 9)))]);
    for _ in 0..2 {
        let points = grade(&school, "", 0, "");
        assert_eq!(points, ["cy 60", "di 100", "ed 100", "ada ", "bo "]);
    }
}

#[test]
fn a_name_that_two_teams_have_is_not_taken_to_mean_both() {
    let school = school();
    let extend = |names: &[&str]| {
        let extensions = names
            .iter()
            .map(|name| format!("[[extensions]]\nstudent = '{name}'\ndue = 2026-03-12\n"));
        school.write("class.toml", &(rules() + &extensions.collect::<String>()));
    };
    extend(&["blue"]);
    school.teams("hw", &[("blue", &["ada", "bo"], Some((RIGHT, 11)))]);
    assert_eq!(grade(&school, "", 0, ""), ["ada 100", "bo 100"]);

    let says = "several teams are called `blue`";
    school.teams("hw", &[("blue", &["cy", "di"], Some((WRONG, 11)))]);
    assert_eq!(grade(&school, "", 1, says), ["ada ", "bo ", "cy ", "di "]);
    school.check("correct blue quorum 0 --reason copied", 2, says);

    extend(&["ada@example.org", "bo@example.org"]);
    let expected = ["ada 100", "bo 100", "cy 50", "di 50"];
    assert_eq!(grade(&school, "", 0, ""), expected);
}

#[test]
fn a_roster_that_changes_a_team_is_a_doubt_until_it_is_trusted() {
    let school = school();
    let teams = |blue: &[&str], red: &[&str]| {
        school.teams(
            "hw",
            &[
                ("blue", blue, Some((RIGHT, 9))),
                ("red", red, Some((WRONG, 9))),
            ],
        );
    };
    teams(&["ada", "bo"], &["cy"]);
    assert_eq!(grade(&school, "", 0, ""), ["ada 100", "bo 100", "cy 60"]);

    teams(&["ada"], &["bo", "cy"]);
    let says = "only an earlier roster gave them `blue`";
    assert_eq!(grade(&school, "", 1, says), ["ada 100", "bo ", "cy 60"]);
    assert_eq!(
        grade(&school, "--trust-roster", 0, ""),
        ["ada 100", "bo 60", "cy 60"]
    );
    assert_eq!(grade(&school, "", 0, ""), ["ada 100", "bo 60", "cy 60"]);
}

#[test]
fn a_student_who_joins_a_team_gets_its_earlier_work_only_from_a_trusted_roster() {
    let school = school();
    let teams = |blue: &[&str], red: &[&str]| {
        school.teams(
            "hw",
            &[("blue", blue, Some((RIGHT, 9))), ("red", red, None)],
        );
    };
    teams(&["ada", "bo"], &["cy", "di"]);
    school.succeed(GRADE);

    teams(&["ada", "bo", "cy"], &["di"]);
    for _ in 0..2 {
        assert_eq!(grade(&school, "", 1, "outside its team")[2], "cy ");
    }
    assert_eq!(grade(&school, "--trust-roster", 0, "")[2], "cy 100");
}

#[test]
fn a_wrong_time_or_extension_is_kept_until_the_roster_is_trusted() {
    let school = school();
    let class = |day| {
        [
            Participant::new("ada", (RIGHT, day)),
            Participant::new("bo", (RIGHT, 12)),
        ]
    };
    school.moodle("hw", 10, &class(9));
    let extension =
        "\"Submitted for grading - Extension granted until: Friday, 13 March 2026, 8:00 PM\"";
    school.edit("hw.csv", "Submitted for grading - 1 day late", extension);
    assert_eq!(grade(&school, "", 0, ""), ["ada 100", "bo 100"]);

    school.moodle("hw", 10, &class(11));
    school.check(GRADE, 0, "the same code has an earlier time");
    let points = grade(&school, "", 0, "an extension until 2026-03-13 20:00");
    assert_eq!(points, ["ada 100", "bo 100"]);
    assert_eq!(grade(&school, "--trust-roster", 0, ""), ["ada 90", "bo 80"]);
}

#[test]
fn a_worksheet_of_another_age_lends_its_download_no_time() {
    let school = school();
    school.moodle("hw", 10, &[Participant::new("ada", (WRONG, 9))]);
    let old = school.read("hw.csv");
    school.succeed(GRADE);

    school.moodle("hw", 10, &[Participant::new("ada", (RIGHT, 12))]);
    let new = school.read("hw.csv");
    school.write("hw.csv", &old);
    assert_eq!(
        grade(
            &school,
            "",
            1,
            "two versions of the code have the same time"
        ),
        ["ada "]
    );
    school.write("hw.csv", &new);
    assert_eq!(grade(&school, "", 0, ""), ["ada 80"]);
}
