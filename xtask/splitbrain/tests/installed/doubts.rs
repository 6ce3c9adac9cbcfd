//! For each kind of doubt, a test shows whose marks stay open, follows the advice in the output, and
//! reaches final marks. `settings` does the same for the doubts that `class.toml` causes.

use std::fs;

use crate::school::{RIGHT, School, WRONG};

pub const SCHEME: &str = "final.groups = [{ items = ['quorum'] }]\n";
/// The rules of a class in which the exercise was due on 5 October 2020.
pub const LATE: &str = "time-zone = 'UTC'\nlate.per-day = 10\nexercises.quorum.due = 2020-10-05\n";
pub const GRADE: &str = "grade quorum --class hw --roster list.csv --csv all.csv";

/// Returns a class with these `rules`, in which Ada has earned 100 points and Bob 60. Cy has
/// submitted nothing.
pub fn class(rules: &str) -> School {
    let school = School::new();
    school.write("class.toml", &format!("{SCHEME}{rules}"));
    school.write("hw/ada/lib.rs", RIGHT);
    school.write("hw/bob/lib.rs", WRONG);
    school.write("list.csv", "username\nada\nbob\ncy\n");
    school
}

/// Writes a roster with the days of October 2020 on which Ada and Bob submitted.
pub fn submitted_on(school: &School, ada: u8, bob: u8) {
    let time = |day| format!("2020-10-{day:02} 12:00");
    let roster = format!(
        "username,submitted at\nada,{}\nbob,{}\ncy,\n",
        time(ada),
        time(bob)
    );
    school.write("list.csv", &roster);
}

impl School {
    /// Checks the final marks, in which `?` stands for an open one, and the exit code that goes
    /// with them.
    #[track_caller]
    pub fn expect_marks(&self, flags: &str, expected: &str, says: &str) {
        let summary = self.marks(flags, i32::from(expected.contains('?')), says);
        let marks = self.rows("marks.csv", &["mark"]);
        let marks: Vec<&str> = marks
            .iter()
            .map(|it| if it.is_empty() { "?" } else { it })
            .collect();
        assert_eq!(marks.join(" "), expected, "{summary}");
    }

    /// Grades the class and closes `quorum`. Checks that the run and the final marks both have the
    /// `expected` open students and say the same, since closing settles no other doubt.
    #[track_caller]
    pub fn expect(&self, command: &str, expected: &str, says: &str) {
        self.check(command, i32::from(expected.contains('?')), says);
        self.succeed("close quorum");
        self.expect_marks("", expected, says);
    }
}

#[test]
fn an_orderly_class_has_no_doubt() {
    let school = class(LATE);
    submitted_on(&school, 7, 5);
    school.check(GRADE, 0, "cy (cy): submitted nothing");
    school.expect_marks("", "? ? ?", "the exercise is not closed");
    school.expect(GRADE, "80 60 0", "Nothing needs your attention");
}

#[test]
fn open_points_reach_neither_the_table_nor_the_feedback_nor_the_upload() {
    let school = School::new();
    school.write("class.toml", &format!("{SCHEME}{LATE}"));
    school.write("hw/ada_LATE_1_901_lib.rs", RIGHT);
    school.write("hw/bob_2_902_lib.rs", RIGHT);
    let header = "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,100.00\n";
    school.write("list.csv", &format!("{header}Ada,1,ada,A,\nBob,2,bob,A,\n"));
    let grade = format!("{GRADE} --grades list.csv --feedback feedback --html class.html");

    school.expect(
        &grade,
        "? 100",
        "Ada (ada), quorum: late by an unknown time",
    );
    assert_eq!(
        school.read("list-graded.csv"),
        format!("{header}Bob,2,bob,A,100\n")
    );
    assert_eq!(
        school.rows("all.csv", &["grade", "passed", "so far", "open because"]),
        [",,100,the time of a submission is unknown", "100,yes,,"]
    );
    let feedback = school.read("feedback/ada_LATE_1_901_feedback.md");
    assert!(
        feedback.starts_with("**Your grade: not final yet"),
        "{feedback}"
    );
    assert!(school.read("class.html").contains("The points are open"));
    school.check(
        "correct ada quorum +2 --reason oral",
        2,
        "no settled points",
    );

    school.write("times.csv", "login,submitted at\nada,2020-10-06 09:00\n");
    school.expect(&format!("{grade} --roster times.csv"), "90 100", "2 ");
    assert!(school.read("list-graded.csv").contains("Ada,1,ada,A,90\n"));
}

#[test]
fn one_setting_settles_the_unknown_times_of_an_exercise() {
    let school = class(LATE);
    school.expect(
        GRADE,
        "? ? 0",
        "`assume-on-time = true` under [exercises.quorum]",
    );
    let rules = format!("{SCHEME}{LATE}exercises.quorum.assume-on-time = true");
    school.write("class.toml", &rules);
    school.expect(GRADE, "100 60 0", "");
    // Without a penalty, the times do not matter.
    school.write("class.toml", &format!("{SCHEME}due = 2020-10-05"));
    school.expect(GRADE, "100 60 0", "");
}

#[test]
fn new_code_does_not_inherit_the_time_of_earlier_code() {
    let school = class(LATE);
    submitted_on(&school, 5, 5);
    school.expect(GRADE, "100 60 0", "");
    // Ada's new code earns nothing more, so its time does not matter.
    school.write("hw/ada/lib.rs", &format!("{RIGHT}// Tidied up.\n"));
    school.write("hw/bob/lib.rs", RIGHT);
    school.expect(
        GRADE,
        "100 ? 0",
        "two versions of the code have the same time",
    );
    submitted_on(&school, 9, 7);
    school.expect(GRADE, "100 80 0", "");
}

#[test]
fn a_submission_that_needs_a_decision_keeps_its_earlier_points_open() {
    let school = class("");
    school.expect(GRADE, "100 60 0", "");
    fs::remove_dir_all(school.path("hw/bob")).unwrap();
    school.write("hw/bob/v1/src/lib.rs", WRONG);
    school.write("hw/bob/v2/src/lib.rs", RIGHT);
    school.expect(GRADE, "100 ? 0", "name the one to grade under [choose]");
    school.write("class.toml", &format!("{SCHEME}choose.bob = 'v2'"));
    school.expect(GRADE, "100 100 0", "");
}

#[test]
fn an_unidentified_submission_keeps_those_without_one_open() {
    let school = class("");
    school.write("hw/cyy/lib.rs", RIGHT);
    school.expect(GRADE, "100 60 ?", "cy (cy), quorum: `cyy`: no student");
    fs::rename(school.path("hw/cyy"), school.path("hw/cy")).unwrap();
    school.expect(GRADE, "100 60 100", "");

    // It needs attention even if every student has a submission, unless its author is known.
    school.write("hw/bbo/lib.rs", RIGHT);
    school.check(GRADE, 1, "quorum: `bbo`: no student");
    school.marks("", 1, "quorum: `bbo`: no student");
    fs::remove_dir_all(school.path("hw/bbo")).unwrap();
    school.write("list.csv", "username\nada\nbob\n");
    school.check(GRADE, 0, "`left` in class.toml (1)\n    cy (cy)");
    school.expect_marks("", "100 60 100", "");
    school.write("class.toml", &format!("{SCHEME}left = ['cy']"));
    school.expect(GRADE, "100 60", "");
}

#[test]
fn work_that_only_the_roster_shows_stays_open_until_it_is_downloaded() {
    let school = class(LATE);
    submitted_on(&school, 5, 4);
    fs::rename(school.path("hw/bob"), school.path("bob")).unwrap();
    school.expect(GRADE, "100 ? 0", "download all submissions");
    fs::rename(school.path("bob"), school.path("hw/bob")).unwrap();
    school.expect(GRADE, "100 60 0", "");

    // A selection is enough as long as it lacks nothing new.
    fs::remove_dir_all(school.path("hw/bob")).unwrap();
    school.expect(GRADE, "100 60 0", "");
    submitted_on(&school, 5, 5);
    school.expect(GRADE, "100 ? 0", "missing from the download");
}

#[test]
fn a_shard_has_final_marks_only_once_the_others_are_merged() {
    let school = class("");
    school.check(
        &format!("{GRADE} --shard 1/2"),
        0,
        "Nothing needs your attention",
    );
    school.succeed("close quorum");
    school.expect_marks("", "100 ? 0", "merge the shards with --results-of");
    school.succeed(&format!("{GRADE} --shard 2/2 --gradebook 2.db"));
    school.expect(&format!("{GRADE} --results-of 2.db"), "100 60 0", "");
}

#[test]
fn a_result_from_earlier_tests_is_a_doubt_only_if_it_counts() {
    let school = class("");
    school.write(
        "hw/cy/lib.rs",
        &RIGHT.replace("{ nodes / 2", "{ if nodes == 5 { return 9; } nodes / 2"),
    );
    school.expect(GRADE, "100 60 100", "");
    let tests = "crates/quorum/hidden/majorities.rs";
    let stricter = school
        .read(tests)
        .replace("assert_eq!", "assert_eq!(majority(5), 3);\n    assert_eq!");
    school.write(tests, &stricter);
    school.expect_marks("", "100 60 100", "");

    // Ada's new attempt is as good as her old one, Bob has none, and Cy's is worse.
    fs::rename(school.path("hw"), school.path("old")).unwrap();
    school.write("hw/ada/lib.rs", &format!("{RIGHT}// Again.\n"));
    school.write("hw/cy/lib.rs", WRONG);
    school.expect(GRADE, "100 ? ?", "cy (cy), quorum: attempt 1, `cy`");
    school.succeed("correct bob quorum 65 --reason oral");
    school.expect_marks("", "100 65 ?", "grade the download that contains it again");
    school.expect(&GRADE.replace("hw", "old"), "100 65 60", "");

    // Another seed makes other tests.
    school.expect(&format!("{GRADE} --seed ours"), "100 65 60", "");
    school.succeed("correct bob quorum --withdraw");
    school.expect_marks("", "100 ? 60", "earlier tests");
}

#[test]
fn code_that_an_earlier_policy_refused_is_a_doubt() {
    let school = class("");
    let with_pointer = format!("{WRONG}pub struct Rule<T>(pub fn(T) -> usize);\n");
    school.write("hw/bob/lib.rs", &with_pointer);
    school.write("hw/cy/notes.txt", "");
    school.expect(GRADE, "100 0 0", "");

    // No policy can give points to Cy, who has submitted no code.
    let exception = r#"{"policy_exceptions": [{"allow": "fn_pointers", "reason": "Harmless."}],"#;
    let spec = school.read("spec/quorum.json").replacen('{', exception, 1);
    school.write("spec/quorum.json", &spec);
    school.write("mailed/ada/lib.rs", RIGHT);
    school.expect(&GRADE.replace("hw", "mailed"), "100 ? 0", "earlier tests");
    school.expect(GRADE, "100 60 0", "");
}

#[test]
fn a_correction_is_a_doubt_only_if_the_tests_have_since_overtaken_it() {
    let school = class("");
    school.expect(GRADE, "100 60 0", "");
    school.check(
        "correct ada quorum -30 --reason copied",
        0,
        "70 of 100 points for `quorum` instead of 100",
    );
    school.succeed("correct bob quorum +2 --reason appeal");
    school.succeed("correct bob quorum +2,5 --reason appeal");
    school.check(
        "correct cy quorum +2 --reason appeal",
        2,
        "no settled points",
    );
    school.succeed("correct cy quorum 50 --reason oral");
    school.expect(GRADE, "70 64.5 50", "");

    school.write("hw/bob/lib.rs", RIGHT);
    school.write("hw/cy/lib.rs", WRONG);
    school.expect(
        GRADE,
        "70 ? ?",
        "corrected from 60 to 64.5, but has now earned 100",
    );
    school.succeed("correct bob quorum --withdraw");
    school.succeed("correct cy quorum 50 --reason oral");
    school.expect_marks("", "70 100 50", "");
}

#[test]
fn a_grade_or_an_excuse_that_only_the_platform_has_keeps_the_mark_open() {
    let school = School::new();
    let both = "final.groups = [{ name = 'all', items = ['quorum', 'talk'] }]\n\
                final.columns.talk = { file = 'talk.csv', maximum = 100 }\n";
    school.write("class.toml", both);
    school.write("talk.csv", "login,talk\nada,100\nbob,100\ncy,100\n");
    school.write("hw/ada_1_901_lib.rs", WRONG);
    school.write("hw/bob_2_902_lib.rs", WRONG);
    let export = |[ada, bob, cy]: [&str; 3]| {
        let text = format!(
            "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,20.00\n\
             Ada,1,ada,A,{ada}\nBob,2,bob,A,{bob}\nCy,3,cy,A,{cy}\n"
        );
        school.write("list.csv", &text);
    };
    let upload = format!("{GRADE} --grades list.csv");
    export(["", "", ""]);
    school.expect(&upload, "80 80 50", "");
    export(["12.00", "12.00", ""]);
    school.expect_marks("--roster list.csv", "80 80 50", "");

    // Even an export that is passed only as a roster shows the changes.
    export(["18.00", "16.00", "EX"]);
    school.expect_marks(
        "--roster list.csv",
        "? ? ?",
        "90 of 100 on the platform, 60 in the",
    );
    school.expect(&upload, "? ? ?", "--overwrite STUDENT");
    school.succeed("correct ada quorum 80 --reason compromise");
    school.check(&format!("{upload} --overwrite bob"), 0, "");
    school.expect_marks("", "90 80 ?", "add the student under [[final.excused]]");
    let excuse = "final.excused = [{ student = 'cy', from = ['quorum'] }]";
    school.write("class.toml", &format!("{both}{excuse}"));
    school.expect_marks("", "90 80 100", "");
}

#[test]
fn points_in_a_worksheet_keep_a_student_without_a_submission_open_before_any_upload() {
    let school = School::new();
    school.write("class.toml", SCHEME);
    school.write("hw/Ada_1_assignsubmission_file/lib.rs", RIGHT);
    let worksheet = |bob: &str| {
        let text = format!(
            "Identifier,Full name,Username,Status,Grade,Maximum Grade,Last modified (grade)\n\
             Participant 1,Ada,ada,Submitted for grading,,20.00,-\n\
             Participant 2,Bob,bob,No submission,{bob},20.00,-\n"
        );
        school.write("list.csv", &text);
    };
    worksheet("0.00");
    school.expect(GRADE, "100 0", "");
    worksheet("17.00");
    let says = "Bob (bob), quorum: 85 of 100 on the platform, 0 in the gradebook";
    school.expect_marks("--roster list.csv", "100 ?", says);
    school.expect(GRADE, "100 ?", says);
    school.succeed("correct bob quorum 85 --reason mailed");
    school.expect(GRADE, "100 85", "");
}

#[test]
fn an_older_download_settles_nothing_that_a_newer_one_has_shown() {
    let school = class("attempt = 'last'");
    submitted_on(&school, 3, 3);
    school.succeed(GRADE);
    fs::rename(school.path("list.csv"), school.path("old.csv")).unwrap();
    submitted_on(&school, 5, 5);
    school.write("new/ada/lib.rs", WRONG);
    school.write("new/bob/v1/src/lib.rs", WRONG);
    school.write("new/bob/v2/src/lib.rs", RIGHT);
    let newer = GRADE.replace("hw", "new");
    school.expect(&newer, "60 ? 0", "has no verdict");
    school.expect(&GRADE.replace("list", "old"), "60 ? 0", "has no verdict");

    // A correction settles that doubt, but not one about a later submission.
    school.succeed("correct bob quorum 70 --reason oral");
    school.expect(&newer, "60 70 0", "");
    school.write("new/bob/v3/src/lib.rs", "");
    school.expect(&newer, "60 ? 0", "3 folders could be the solution");
}

#[test]
fn a_later_time_for_the_same_code_counts_only_if_the_roster_is_trusted() {
    let school = class(LATE);
    submitted_on(&school, 5, 5);
    school.succeed(GRADE);
    submitted_on(&school, 5, 6);
    school.check(GRADE, 0, "bob (bob): the same code has an earlier time");
    school.expect(GRADE, "100 60 0", "");
    school.write("hw/bob/lib.rs", RIGHT);
    school.expect(GRADE, "100 90 0", "");

    submitted_on(&school, 5, 8);
    school.expect(GRADE, "100 90 0", "");
    school.expect(&format!("{GRADE} --trust-roster"), "100 70 0", "");
}

#[test]
fn a_last_attempt_without_a_time_is_not_ignored() {
    let school = class(&format!("attempt = 'last'\n{LATE}"));
    submitted_on(&school, 5, 5);
    school.succeed(GRADE);
    school.write("hw/bob/lib.rs", RIGHT);
    school.write("list.csv", "username\nada\nbob\ncy\n");
    school.expect(GRADE, "100 ? 0", "the time of a submission is unknown");
}

#[test]
fn a_doubt_follows_the_late_days_into_the_next_exercise() {
    let school = class("");
    let rules = "late-days = 2\nexercises.leases.due = 2020-10-12\n\
                 final.groups = [{ name = 'labs', items = ['quorum', 'leases'] }]\n";
    school.write("class.toml", &format!("{LATE}{rules}"));
    submitted_on(&school, 5, 7);
    fs::rename(school.path("hw/bob"), school.path("bob")).unwrap();
    school.check(GRADE, 1, "");
    school.write("hw2/bob/lib.rs", RIGHT);
    school.write(
        "list2.csv",
        "username,submitted at\nada,\nbob,2020-10-14 12:00\ncy,\n",
    );
    let leases = "grade leases --class hw2 --roster list2.csv";
    school.check(leases, 1, "");
    school.succeed("close leases");
    school.expect(leases, "50 ? 0", "bob (bob), leases: settle quorum first");
    fs::rename(school.path("bob"), school.path("hw/bob")).unwrap();
    school.check(GRADE, 0, "leases: 100 of 100 before, now 80");
    school.succeed("close leases");
    school.expect(GRADE, "50 70 0", "");
}

#[test]
fn the_rosters_of_the_final_marks_show_submissions_and_excuses() {
    let school = School::new();
    school.write("class.toml", SCHEME);
    school.write("hw/Ada_1_assignsubmission_file/lib.rs", RIGHT);
    let worksheet = |bob: &str| {
        let text = format!(
            "Identifier,Full name,Username,Status\nParticipant 1,Ada,ada,Submitted for grading\n\
             Participant 2,Bob,bob,{bob}\n"
        );
        school.write("list.csv", &text);
    };
    worksheet("No submission");
    school.expect(GRADE, "100 0", "");

    let export = "Student,ID,SIS Login ID,Section,Lab 1 (55)\nAda,1,ada,A,EX\nBob,2,bob,A,EX\n";
    school.write("canvas.csv", export);
    school.expect_marks(
        "--roster canvas.csv",
        "100 ?",
        "an assignment that may be this one",
    );

    worksheet("Submitted for grading");
    school.expect_marks("--roster list.csv", "100 ?", "missing from the download");
    school.succeed("correct bob quorum 0 --reason missing");
    school.expect_marks("--roster canvas.csv", "100 0", "");
}

#[test]
fn two_rosters_and_downloads_add_up_to_one_class() {
    let school = class("");
    school.write("hw/cyy/lib.rs", RIGHT);
    school.check(GRADE, 1, "");
    school.write("other/di/lib.rs", WRONG);
    school.write("other.csv", "username\ndi\ned\n");
    let other = "grade quorum --class other --roster other.csv";
    school.expect(other, "100 60 ? 60 0", "`cyy`: no student");
    fs::remove_dir_all(school.path("hw/cyy")).unwrap();
    school.expect(GRADE, "100 60 0 60 0", "");

    // A student who was on no roster of the exercise has not missed it.
    school.write("third.csv", "username\nfay\n");
    let says = "fay (fay), quorum: grade it with a roster that lists them";
    school.expect_marks("--roster third.csv", "100 60 0 60 0 ?", says);
    school.write("third/fay/lib.rs", RIGHT);
    school.expect(
        "grade quorum --class third --roster third.csv",
        "100 60 0 60 0 100",
        "",
    );
    school.expect_marks("--roster other.csv --trust-roster", "100 60 0 60 0 100", "");
}

#[test]
fn an_extension_in_a_new_worksheet_counts_once_the_exercise_is_closed_again() {
    let school = School::new();
    school.write("class.toml", &format!("{SCHEME}{LATE}"));
    school.write("hw/Ada_1_assignsubmission_file/lib.rs", RIGHT);
    let worksheet = |status: &str| {
        let header = "Identifier,Full name,Username,Status,Last modified (submission)";
        let row = format!("Participant 1,Ada,ada,Submitted for grading{status},2020-10-07 12:00");
        school.write("list.csv", &format!("{header}\n{row}\n"));
    };
    worksheet(" - 1 day 12 hours late");
    school.expect(GRADE, "80", "");
    worksheet(" - Extension granted until: 2020-10-08 12:00");
    school.expect_marks("--roster list.csv", "?", "with 80 points, but now has 100");
    school.succeed("close quorum");
    school.expect_marks("--roster list.csv", "100", "");
}

#[test]
fn a_table_of_results_is_settled_row_by_row() {
    let school = class("");
    school.succeed(GRADE);
    let rules = |column: &str| {
        let rules = format!(
            "final.groups = [{{ items = ['exam'] }}]\nfinal.columns.exam = {{ maximum = 100{column} }}"
        );
        school.write("class.toml", &rules);
    };
    rules("");
    school.expect_marks("", "? ? ?", "add `file` to [final.columns.exam]");
    rules(", file = 'exam.csv', blank-is-missing = true");
    for (rows, expected, says) in [
        ("ada,90\nbbo,80", "90 ? ?", "correct the row, or delete it"),
        ("ada,90\nbob,80\nbob,70", "90 ? 0", "keep one"),
        ("ada,90\nbob,80\ncy,excused", "90 80 ?", "remove an excuse"),
        (
            "ada,90\nbob,80\ncy,70\nguest,60",
            "90 80 70",
            "although every student has one",
        ),
    ] {
        school.write("exam.csv", &format!("login,exam\n{rows}\n"));
        school.expect_marks("", expected, says);
    }
}
