//! `class.toml` holds every setting, and one command grades the whole term.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use test_support::assert_contains;

use crate::downloads::{GRADE, Participant, rules};
use crate::school::{RIGHT, School, WRONG};

const UPLOAD: &str = "results/quorum-upload.csv";

#[test]
fn an_upload_is_written_only_for_new_grades_and_from_a_new_worksheet() {
    let school = School::with_exercises(&["leases"]);
    school.write(
        "class.toml",
        &(rules() + "[exercises.leases]\ndownload = 'hw2'\n"),
    );
    school.moodle("hw", 10, &[Participant::new("ada", (WRONG, 9))]);
    let output = school.check(GRADE, 0, "To grade leases, save the submissions as hw2");
    assert_contains(
        &output,
        &["overview.html", "grades.csv", "quorum-feedback.zip", UPLOAD],
    );
    assert_eq!(school.rows(UPLOAD, &["Grade"]), ["12"]);
    assert!(!school.check(GRADE, 0, "").contains(UPLOAD));
    // A copy of the worksheet has another date, but nothing new.
    school.write("hw.csv", &school.read("hw.csv"));
    assert!(!school.check(GRADE, 0, "").contains(UPLOAD));

    // An upload that is lost comes back with the next worksheet.
    fs::remove_file(school.path(UPLOAD)).unwrap();
    school.check(GRADE, 0, "Download that file again");
    school.write("hw.csv", &school.read("hw.csv"));
    school.check(GRADE, 0, &format!("Upload {UPLOAD}"));

    // Ada's grade changes after the upload, which Moodle may have got.
    let uploaded = school.read(UPLOAD);
    school.succeed("correct ada@example.org quorum 80 --reason appeal");
    school.check(GRADE, 0, "Download that file again");
    assert!(!school.path(UPLOAD).exists());
    school.write("hw.csv", &uploaded);
    school.check(GRADE, 0, &format!("Upload {UPLOAD}"));
    assert_eq!(school.rows(UPLOAD, &["Grade"]), ["16"]);

    school.write("hw.csv", &school.read(UPLOAD));
    school.succeed(GRADE);
    assert!(!school.path(UPLOAD).exists());
}

#[test]
fn each_exercise_gets_an_upload_from_its_own_worksheet() {
    let school = School::with_exercises(&["leases"]);
    let leases = "[exercises.leases]\ndownload = 'hw2'\nroster = 'hw2.csv'\n";
    school.write("class.toml", &(rules() + leases));
    let class = [
        Participant::new("ada", (WRONG, 9)),
        Participant::new("bo", (RIGHT, 9)),
    ];
    school.moodle("hw", 10, &class);
    school.succeed(GRADE);

    // Bo leaves, and the second assignment has the same participant numbers as the first.
    school.write(
        "class.toml",
        &format!("left = ['bo@example.org']\n{}{leases}", rules()),
    );
    school.moodle("hw2", 10, &[Participant::new("ada", (RIGHT, 9))]);
    school.succeed(GRADE);
    assert_eq!(school.rows(UPLOAD, &["Grade"]), ["12", "20"]);
    assert_eq!(school.rows("results/leases-upload.csv", &["Grade"]), ["20"]);
}

#[test]
fn each_sections_worksheet_gets_an_upload() {
    let school = School::with_exercises(&[]);
    let rosters = rules().replace("'hw.csv'", "['hw.csv', 'second.csv']");
    school.write("class.toml", &rosters);
    let class = [
        Participant::new("ada", (WRONG, 9)),
        Participant::new("bo", (RIGHT, 9)),
    ];
    school.moodle("hw", 10, &class);
    let sheet = school.read("hw.csv");
    let rows: Vec<&str> = sheet.lines().collect();
    school.write("hw.csv", &[rows[0], rows[1]].join("\n"));
    school.write("second.csv", &[rows[0], rows[2]].join("\n"));
    school.succeed(GRADE);
    assert_eq!(school.rows(UPLOAD, &["Grade"]), ["12"]);
    assert_eq!(
        school.rows("results/quorum-upload-2.csv", &["Grade"]),
        ["20"]
    );
}

#[test]
fn a_flag_writes_its_line_and_keeps_the_comments() {
    let school = School::with_exercises(&[]);
    let written = "# Spring\n\n[exercises.quorum] # the first\ndue = 2026-03-10  # a Tuesday\n";
    school.write("class.toml", written);
    school.write("own/easy.json", r#"{"passing_score": 55}"#);
    school.moodle("hw", 10, &[Participant::new("ada", (WRONG, 9))]);
    let grade = "grade quorum --class hw --roster hw.csv --csv grades.csv";
    let flags = "--spec own/easy.json --seed hush";

    school.succeed(&format!("{grade} {flags} --gradebook trial.db"));
    school.succeed(&format!("{grade} {flags} --shard 1/1"));
    assert_eq!(school.read("class.toml"), written);
    assert!(!school.path("seed.toml").exists());
    school.check(
        &format!("{grade} --seed hush --gradebook trial.db"),
        2,
        "a spec or an overlay",
    );

    let output = school.check(
        &format!("{grade} {flags}"),
        0,
        "Wrote `spec = \"own/easy.json\"`",
    );
    assert!(!output.contains("hush"), "{output}");
    let rules = school.read("class.toml");
    assert_contains(
        &rules,
        &[
            "time-zone = ",
            &format!("{written}spec = \"own/easy.json\"\n"),
        ],
    );
    let seeds = school.path("seed.toml");
    assert_eq!(seeds.metadata().unwrap().permissions().mode() & 0o077, 0);
    school.check(grade, 0, "1 of them from earlier runs");
    assert_eq!(school.rows("grades.csv", &["passed"]), ["yes"]);

    school.edit("class.toml", "spec = \"own/easy.json\"", "");
    school.succeed(grade);
    assert_eq!(school.rows("grades.csv", &["passed"]), ["no"]);
    fs::remove_file(seeds).unwrap();
    school.check(grade, 2, "was graded with a private seed");
}

#[test]
fn shards_need_nothing_but_the_folder_of_the_term() {
    let school = School::with_exercises(&[]);
    school.write("class.toml", &rules());
    school.write("seed.toml", "seed = 'hush'");
    school.moodle(
        "hw",
        10,
        &[
            Participant::new("ada", (WRONG, 9)),
            Participant::new("bo", (RIGHT, 9)),
        ],
    );
    for part in 1..=2 {
        school.succeed(&format!("{GRADE} --shard {part}/2 --gradebook {part}.db"));
    }
    assert!(!school.path("results").exists());
    let merge = format!("{GRADE} --results-of 1.db --results-of 2.db");
    school.check(&merge, 0, "2 of them from earlier runs");
    assert_eq!(school.points("results/grades.csv"), ["ada 60", "bo 100"]);
}

#[test]
fn everyone_who_submitted_gets_feedback_that_says_what_is_missing() {
    let school = School::with_exercises(&[]);
    school.write(
        "class.toml",
        &(rules() + "[checks.oral]\nexercises = ['quorum']\n"),
    );
    school.teams("hw", &[("blue", &["ada"], Some((WRONG, 11)))]);
    school.check(GRADE, 1, "");
    school.teams(
        "hw",
        &[
            ("blue", &["ada"], Some((RIGHT, 20))),
            ("red", &["bo"], None),
        ],
    );
    school.write("hw/red/v1/src/lib.rs", RIGHT);
    school.write("hw/red/v2/src/lib.rs", WRONG);
    school.check(GRADE, 1, "could be the solution");

    let feedback = |team| school.read(&format!("results/quorum-feedback/{team}/feedback.md"));
    let of_ada = [
        "not final yet, because a required check has no result",
        "10 points deducted",
        "The best attempt counts, and this one would earn 0 in all.",
        "| So far | out of 100, with 70 to pass | 50 |",
    ];
    assert_contains(&feedback("blue"), &of_ada);
    assert_contains(&feedback("red"), &["a submission has no verdict"]);
}
