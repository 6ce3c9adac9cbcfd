//! Tests reading scores from the platforms' exports.

use platforms::roster::{ScoreRow, ScoreTable, ScoresError};

use super::support::Fixture;

fn try_read(content: &str, header: &str) -> Result<Vec<ScoreRow>, ScoresError> {
    ScoreTable::read(&Fixture::file(content).path, header)?.column(header)
}

/// Each row as its first id and its cell, with a `?` if it is not graded yet.
fn read(content: &str, header: &str) -> Vec<String> {
    let rows = try_read(content, header).unwrap();
    let described = rows.iter().map(|row| {
        let pending = if row.is_pending { "?" } else { "" };
        format!("{} {}{pending}", row.person.ids[0], row.text)
    });
    described.collect()
}

#[test]
fn the_rows_that_canvas_adds_are_skipped() {
    let digest = "0123456789abcdef0123456789abcdef01234567";
    for (names, rest, test_student) in [
        ("Student", "", "\"Student, Test\""),
        ("Student", "", "Testteilnehmer"),
        ("LastName,FirstName", ",", "Student,Test"),
    ] {
        let export = format!(
            "{names},ID,SIS User ID,SIS Login ID,Section,Exam (901),Current Score\n\
             {rest},,,,,Manual Posting,\n    Points Possible{rest},,,,,60.00,(read only)\n\
             Ada{rest},11,,ada,Section 1,45.00,75.00\n\
             Bo{rest},12,,bo,Section 1,EX,\n\
             Cy{rest},13,,cy,Section 2,N/A,\n\
             {test_student},14,,{digest},Section 1,60.00,100.00\n"
        );
        assert_eq!(
            read(&export, "Exam (901)"),
            ["ada 45.00", "bo EX", "cy N/A"],
            "{export}"
        );
    }
}

#[test]
fn gradescope_tells_which_work_is_not_graded_yet() {
    let assignment = "Name,SID,Email,Sections,Total Score,Max Points,Status,Submission ID,1: Raft \
        (30.0 pts)\n\
        Ada,1,ada@example.org,Section 101,45.0,60.0,Graded,71,20.0\n\
        Bo,2,bo@example.org,Section 101,12.0,60.0,Ungraded,72,12.0\n\
        Cy,3,cy@example.org,Section 102,,60.0,Missing\n";
    assert_eq!(read(assignment, "Total Score"), ["1 45.0", "2 12.0?", "3 "]);
    let course = "Name,SID,Email,Exam,Exam - Max Points,Exam - Submission Time,Exam - Lateness \
        (H:M:S)\n\
        Ada,1,ada@example.org,45.0,60.0,2026-10-05 14:03:22 +0200,00:00:00\n\
        Bo,2,bo@example.org,,60.0,2026-10-05 14:03:22 +0200,00:00:00\n\
        Cy,3,cy@example.org,,60.0,,00:00:00\n";
    assert_eq!(read(course, "Exam"), ["1 45.0", "2 ?", "3 "]);
}

#[test]
fn scores_are_read_from_blackboard_moodle_and_brightspace() {
    let header = "Exam [Total Pts: 60 Score] |1344236";
    let blackboard = format!(
        "Last Name\tFirst Name\tUsername\t{header}\n\
         A\tAda\tada\t45.00\n\
         B\tBo\tbo\tNeeds Grading(12.00)\n\
         C\tCy\tcy\tIn Progress\n\
         T_PreviewUser\tTe\tte_previewuser\t60.00\n"
    );
    assert_eq!(
        read(&blackboard, header),
        ["ada 45.00", "bo Needs Grading(12.00)?", "cy In Progress?"]
    );
    let quiz = "Last name,First name,Email address,State,Grade/60.00\n\
        A,Ada,ada@example.org,Finished,45.00\n\
        B,Bo,bo@example.org,Finished,Not yet graded\n\
        C,Cy,cy@example.org,Never submitted,'-\n\
        Overall average,,,,45.00\n";
    assert_eq!(
        read(quiz, "Grade/60.00"),
        [
            "ada@example.org 45.00",
            "bo@example.org Not yet graded?",
            "cy@example.org -"
        ]
    );
    let header = "Exam Points Grade <Numeric MaxPoints:60>";
    let brightspace = format!(
        "OrgDefinedId,Username,{header},End-of-Line Indicator\n#001,#ada,45,#\n#002,#bo,,#\n"
    );
    assert_eq!(read(&brightspace, header), ["001 45", "002 "]);
    let own = "username,exam\nPoints possible,60\nada,45\nClass average,45\n";
    assert_eq!(read(own, "exam"), ["ada 45"]);
}

#[test]
fn a_decimal_comma_is_not_lost_to_the_next_column() {
    for table in [
        "username,exam,comment\nada,45,5\n",
        "username,exam,comment\nada,45,5,\n",
        "username,exam,why\nada,45,5\nbo,30,left early\n",
        "username,exam,bonus\nada,45,5,\nbo,30,2\n",
        "username,exam,note\nada,45,5\nbo,40\n",
        "username,exam,room,seat\nada,45,5\nbo,40\ncy,30,7\n",
        "username,exam,room\nada,45,5\nbo,40,\n",
        // Every row has one.
        "username,exam,bonus\nada,45,5,\nbo,40,3,\n",
        "username,exam,room\nada,45,5\nbo,40,25\ncy,30,0\n",
        "username,exam,note\nada,45,5\nbo,40,3\n",
        "username,exam,\nada,45,5\nbo,40,3\n",
        // A number in an earlier column shifts the exam's.
        "username,quiz,exam,note\nada,45,5,30\nbo,40,20\n",
        "username,quiz,essay,exam,note\nada,45,5,10.0,30\nbo,40,5,12.0,20\n",
    ] {
        let error = try_read(table, "exam").unwrap_err().to_string();
        assert!(error.contains("line 2: `45,5` may be"), "{error}");
    }
    for (table, expected) in [
        ("username,exam,bonus\nada,45,5\nbo,30,absent\n", "ada 45"),
        ("username,exam,comment\nada,45.0,5\n", "ada 45.0"),
        ("username,exam,comment\nada,\"45,5\",\n", "ada 45,5"),
        ("username,exam,bonus\nada,45,5\nbo,30,2\n", "ada 45"),
        ("username,exam,bonus\nada,45.0,5\nbo,30,5\n", "ada 45.0"),
        ("username,midterm,exam\nada,45,50\nbo,30,75\n", "ada 50"),
        (
            "username,exam,quiz,note\nada,45.0,7,5\nbo,30.0,8\n",
            "ada 45.0",
        ),
        ("student number,exam,note\n1001,45,ill\n1002,5\n", "1001 45"),
        (
            "Username,exam,quiz,End-of-Line Indicator\n#ada,45,5,#\n",
            "ada 45",
        ),
        ("username;exam;comment\nada;45;5\n", "ada 45"),
    ] {
        assert_eq!(read(table, "exam")[0], expected, "{table}");
    }
    for number in ["75,5 %", "33,333", "-1,5"] {
        let table = format!("username,exam,room\nbo,40\nada,{number}\n");
        let error = try_read(&table, "exam").unwrap_err().to_string();
        assert!(error.contains(&format!("line 3: `{number}`")), "{error}");
    }
}
