//! Tests when a mark becomes final, and how it is uploaded.

use jiff::{Timestamp, ToSpan};

use crate::doubts::LATE;
use crate::school::{RIGHT, School};
use crate::term::small_class;

const SCHEME: &str = "[[final.groups]]\nitems = [\"quorum\"]\n";

fn column(school: &School, name: &str) -> Vec<String> {
    school.rows("marks.csv", &[name])
}

#[test]
fn a_mark_stays_open_until_the_students_own_deadline() {
    let school = School::new();
    school.write("hw/ada/notes.txt", "");
    school.write(
        "worksheet.csv",
        "Identifier,Full name,Username,Group,Status\n\
         Participant 1,Ada,ada,,Submitted for grading\n\
         Participant 2,Bob,bob,Night Owls,No submission\n\
         Participant 3,Cy,cy,,\"No submission - Extension granted until: Friday, 18 December \
         2099, 11:59 PM\"\n",
    );
    school.succeed("grade quorum --class hw --roster worksheet.csv");
    let due = (Timestamp::now() - 48.hours())
        .strftime("due = %Y-%m-%d")
        .to_string();
    let extension =
        |name: &str| format!("{due}\nextensions = [{{ student = '{name}', due = 2099-01-10 }}]");
    let bobs_time = "(bob): can submit until 2099-01-10 23:59";
    // Cy has an extension in Moodle throughout.
    for (rules, code, says, expected) in [
        (
            "due = 2099-01-10".to_owned(),
            2,
            "until 2099-01-10 23:59",
            "? ? ?",
        ),
        (
            format!("{due}\nlate.closes-after = '7d'"),
            2,
            "cannot be closed yet",
            "? ? ?",
        ),
        (extension("night owls"), 0, bobs_time, "0 ? ?"),
        (
            due.clone(),
            0,
            "Cy (cy): can submit until 2099-12-1",
            "0 0 ?",
        ),
        (
            String::new(),
            0,
            "Cy (cy): can submit until 2099-12-1",
            "0 0 ?",
        ),
        (extension("bob"), 0, bobs_time, "0 ? ?"),
    ] {
        school.write("class.toml", &format!("{rules}\n{SCHEME}"));
        school.check("close quorum", code, says);
        school.expect_marks("", expected, "the exercise is not closed");
    }
    // Only a worksheet lists extensions, so a plain roster must not withdraw them.
    school.write("list.csv", "username\nada\nbob\ncy\n");
    school.succeed("grade quorum --class hw --roster list.csv");
    school.check("close quorum", 0, "(cy): can submit until 2099-12-1");
    school.succeed("correct cy quorum 50 --reason oral");
    school.check("close quorum", 0, bobs_time);
    school.expect_marks("", "0 ? 50", "");

    // Once the time has passed, closing settles the rest.
    school.write("class.toml", &format!("{due}\n{SCHEME}"));
    school.expect("grade quorum --class hw --roster list.csv", "0 0 50", "");
}

#[test]
fn a_late_hand_in_counts_with_the_penalty_of_canvas() {
    let school = School::new();
    let export = |ada: &str, bob: &str| {
        let text = format!(
            "Student,ID,SIS Login ID,Section,Quorum (55)\n\
             Points Possible,,,,20.00\n\
             Ada,1,ada,A,{ada}\n\
             Bob,2,bob,A,{bob}\n"
        );
        school.write("canvas.csv", &text);
    };
    school.write("hw/ada_LATE_1_901_lib.rs", RIGHT);
    school.write("hw/bob_2_902_lib.rs", RIGHT);
    school.write("class.toml", SCHEME);
    export("", "");
    let grade = "grade quorum --class hw --roster canvas.csv";
    school.expect(grade, "100 100", "Nothing needs your attention");

    school.succeed(&format!("{grade} --grades canvas.csv"));
    school.marks(
        "--roster canvas.csv",
        1,
        "Canvas's late policy may deduct points",
    );
    assert_eq!(column(&school, "mark"), ["", "100"]);
    for (score, marks) in [("20.00", "100 100"), ("0.00", "? 100"), ("16.00", "? 100")] {
        export(score, "20.00");
        school.expect_marks("--roster canvas.csv", marks, "");
    }
    school.succeed("close quorum");
    school.expect_marks("", "80 100", "Nothing needs your attention");
    assert!(
        column(&school, "explanation")[0].ends_with("80 (after a late penalty of 20 in Canvas).")
    );
}

#[test]
fn a_second_late_penalty_in_canvas_is_a_doubt_and_never_counts() {
    let school = School::new();
    let export = |score: &str| {
        let header = "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,20.00\n";
        school.write("canvas.csv", &format!("{header}Ada,1,ada,A,{score}\n"));
    };
    school.write("hw/ada_LATE_1_901_lib.rs", RIGHT);
    school.write("times.csv", "login,submitted at\nada,2020-10-06 09:00\n");
    school.write("class.toml", &format!("{LATE}{SCHEME}"));
    let grade =
        "grade quorum --class hw --roster canvas.csv --roster times.csv --grades canvas.csv";
    export("");
    school.expect(grade, "90", "");
    export("16.00");
    school.expect(grade, "?", "80 of 100 on the platform, 90 in the gradebook");
    school.expect(&format!("{grade} --overwrite ada"), "90", "");
}

#[test]
fn a_student_below_a_hurdle_does_not_pass_on_the_platform_and_a_bonus_comes_on_top() {
    let school = small_class();
    school.write(
        "class.toml",
        "[final]\n\
         letters = { pass = 50, fail = 0 }\n\
         groups = [{ items = ['essay'] }, { items = ['exam'], at-least = 50 }, { items = \
         ['talk'], bonus = true, weight = 5 }]\n\
         columns.essay = { file = 'other.csv', maximum = 20 }\n\
         columns.exam = { file = 'other.csv', maximum = 300, bonus-points = 30 }\n\
         columns.talk = { file = 'other.csv', maximum = 10 }\n",
    );
    school.write(
        "other.csv",
        "login,essay,exam,talk\nada,100.00 %,149.99,N/A\nbob,10,150,4\ncy,20,330,-\neve,N/A,-,\n",
    );
    let summary = school.marks(
        "--grades canvas.csv --column 56 --overwrite cy",
        0,
        "information\n  these students are below a group's `at-least`, so they get the lowest \
         letter (1)\n    Ada (ada): exam; the platform gets 49\n",
    );
    assert!(
        summary.contains("Import the column `platform mark`"),
        "{summary}"
    );
    assert_eq!(
        school.rows(
            "marks.csv",
            &["mark", "letter", "platform mark", "exam (%)"]
        ),
        ["74.99,fail,49,49.99", "52,pass,52,50", "100,pass,100,110"]
    );
    assert_eq!(
        school.rows("canvas-graded.csv", &["Course mark (56)"])[1..],
        ["49", "52", "100"]
    );
    let explanations = column(&school, "explanation");
    for (explanation, expected) in explanations.iter().zip([
        "grade fail. The platform shows 49",
        "talk adds 2 of at most 5 to the mark, with 40%: 4 of 10.",
        "Mark: 100 of 100 (105 with bonus points, but no mark is higher)",
    ]) {
        assert!(explanation.contains(expected), "{explanation}");
    }
    school.write("other.csv", "login,essay,exam,talk\nada,20,331,\n");
    school.marks(
        "",
        2,
        "331 is more than the column's maximum, 300, and 30 bonus points",
    );
}

#[test]
fn work_that_the_platform_hides_or_has_not_graded_is_not_missing() {
    let school = small_class();
    school.write(
        "class.toml",
        "[final]\n\
         groups = [{ items = ['exam'] }]\n\
         columns.exam = { file = 'exam.csv', maximum = 60, blank-is-missing = true }\n",
    );
    school.write(
        "exam.csv",
        "login,exam\nada,30\nbob,Needs Grading\ncy,N/A\n",
    );
    school.marks("", 1, "line 3 of exam.csv is not graded yet");
    assert_eq!(column(&school, "mark"), ["50", "", "0"]);
    school.write("exam.csv", "login,exam\nada,N/A\nbob,N/A\ncy,N/A\n");
    school.marks("", 1, "exam.csv has N/A for all students");

    school.write("list.csv", "login,email\nada,ada@example.org\nbob,\n");
    school.marks(
        "--roster list.csv",
        1,
        "Moodle cannot import the table by `email`; map from `username` instead: bob (bob)",
    );
}

#[test]
fn a_result_that_was_saved_only_in_a_copy_is_noticed() {
    let school = small_class();
    let column = "columns.exam = { file = 'exam.csv', maximum = 100 }";
    school.write(
        "class.toml",
        &format!("[final]\ngroups = [{{ items = ['exam'] }}]\n{column}"),
    );
    school.write("exam.csv", "login,exam\nada,45.50\nbob,20\ncy,0\n");
    school.workbook("exam.xlsx", &["login,exam\nada,45.5\nbob,\ncy,0\n"]);
    school.marks("", 0, "");
    school.workbook("exam.xlsx", &["login,exam\nada,45.5\nbob,35\ncy,0\n"]);
    school.marks("", 2, "line 3 has a result that exam.csv lacks");
}

#[test]
fn a_result_counts_in_every_spelling_that_has_one_meaning() {
    let school = small_class();
    let write_exam = |maximum: u32, text: &str| {
        let column = format!("columns.exam = {{ file = 'exam.csv', maximum = {maximum} }}");
        let rules = format!("[final]\ngroups = [{{ items = ['exam'] }}]\n{column}");
        school.write("class.toml", &rules);
        school.write(
            "exam.csv",
            &format!("login,exam\nada,\"{text}\"\nbob,0\ncy,0\n"),
        );
    };
    for (maximum, text, expected) in [
        (1200, "1,080.00", "90"),
        (1200, "1.080,00", "90"),
        (1200, "1\u{202f}080", "90"),
        (1200, "1'080", "90"),
        (1200, "1.080E+03", "90"),
        (1200, "1,0800", "0.09"),
        // As thousands, this would be above the maximum.
        (1200, "600.000", "50"),
        (1200, "%75,5", "75.5"),
        (60, "4.5E+00", "7.5"),
        (60, "+1,500", "2.5"),
    ] {
        write_exam(maximum, text);
        school.marks("", 0, "");
        assert_eq!(column(&school, "mark")[0], expected, "{text}");
    }
    for (text, says) in [
        ("1,080", "the result can be 1080 or 1.08"),
        ("10,80.5", "do not divide the digits into thousands"),
        ("−1", "because it is negative"),
    ] {
        write_exam(1200, text);
        school.marks("", 2, says);
    }
}
