//! Tests a whole term, from the first submission to the final marks.
//!
//! `term/hand-ins.csv` has the points that the tests give each of 30 students, with `+N` for the
//! days that the submission is late. `term/expected.csv` was computed from it and the scheme
//! without this program, with exact fractions and by trying every choice of dropped exercises.
//! Students 12 and 30 spend their late day on an exercise that is dropped, and do not get it back.

use crate::school::{RIGHT, School, WRONG, rows};

/// The exercises in the order of their deadlines, each with its week and the day of its deadline
/// in 2020.
const EXERCISES: [(&str, u32, (u32, u32)); 7] = [
    ("quorum", 1, (10, 5)),
    ("leases", 2, (10, 12)),
    ("clocks", 3, (10, 19)),
    ("raft", 5, (11, 2)),
    ("sagas", 6, (11, 9)),
    ("gossip", 6, (11, 10)),
    ("tracing", 6, (11, 11)),
];

fn is_enrolled(student: u32, week: u32) -> bool {
    match student {
        13 => week != 3,
        15 => week <= 2,
        30 => week >= 3,
        _ => true,
    }
}

/// Writes the download and the roster of one exercise, and grades and closes it. `raft` is done in
/// pairs.
#[track_caller]
fn grade(school: &School, (exercise, week, (month, day)): (&str, u32, (u32, u32)), says: &str) {
    let mut roster = "name,email,student number,folder,handed in\n".to_owned();
    for row in rows(include_str!("term/hand-ins.csv"), &["student", exercise]) {
        let (student, hand_in) = row.split_once(',').unwrap();
        let student: u32 = student.parse().unwrap();
        if !is_enrolled(student, week) {
            continue;
        }
        let (points, days_late) = hand_in.split_once('+').unwrap_or((hand_in, "0"));
        let folder = match exercise {
            "raft" => format!("team{}", student.div_ceil(2)),
            _ => format!("s{student:02}"),
        };
        match points {
            "100" => school.write(&format!("hw-{exercise}/{folder}/lib.rs"), RIGHT),
            "60" => school.write(&format!("hw-{exercise}/{folder}/lib.rs"), WRONG),
            "0" => school.write(&format!("hw-{exercise}/{folder}/notes.txt"), ""),
            _ => {}
        }
        let day = day + days_late.parse::<u32>().unwrap();
        let time = match points {
            "100" | "60" | "0" => format!("2020-{month}-{day:02} 12:00"),
            _ => String::new(),
        };
        roster += &format!(
            "Student {student:02},s{student:02}@example.org,0047{student:02},{folder},{time}\n"
        );
    }
    school.write("roster.csv", &roster);
    let command = format!(
        "grade {exercise} --class hw-{exercise} --roster roster.csv --html class.html --csv all.csv"
    );
    school.check(&command, 0, says);
    school.succeed(&format!("close {exercise}"));
}

#[test]
fn a_term_of_six_weeks_ends_in_the_marks_that_were_computed_separately() {
    let school = School::with_exercises(&EXERCISES.map(|(name, ..)| name)[1..]);
    school.write("spec/course.json", include_str!("term/course.json"));
    // Student 30 can be excused only once they have joined.
    let rules = include_str!("term/class.toml");
    school.write(
        "class.toml",
        &rules.replace("s30@", "s15@").replace("left", "# left"),
    );
    school.write("exam.csv", include_str!("term/exam.csv"));
    let [quorum, leases, clocks, later @ ..] = EXERCISES;
    grade(&school, quorum, "");
    grade(&school, leases, "");
    let leavers = "`left` in class.toml (2)\n    Student 13 (004713)\n    Student 15";
    grade(&school, clocks, leavers);
    school.write("class.toml", rules);
    school.marks("", 1, "0 of 29 students have a final mark");
    school.marks("", 1, "and 19 more, raft: grade it");
    let so_far = school.rows("marks.csv", &["mark", "letter", "so far", "raft (of 100)"]);
    // This is the weighted mean of 100 (weight 55) and 66.67 (weight 30).
    assert_eq!(so_far[0], ",,88.2,not graded yet");

    for exercise in later {
        grade(&school, exercise, "");
    }
    school.succeed("correct s09@example.org leases 85 --reason oral");
    school.marks("", 1, "leases: 0 of 100 before, now 85");
    school.marks("", 1, "(004713), clocks: grade it with a roster");
    school.succeed("correct s13@example.org clocks 0 --reason absent");
    school.succeed("close clocks");

    school.marks("", 0, "29 of 29 students have a final mark");
    school.marks("", 0, "no mark (1)\n    Student 15 (004715)\n");
    let table = school.read("marks.csv");
    let columns = ["email", "mark", "letter", "labs (%)", "electives (%)"];
    assert_eq!(
        rows(&table, &columns),
        rows(include_str!("term/expected.csv"), &columns)
    );
    let cells = rows(&table, &["leases (of 100)", "clocks (of 100)"]);
    assert_eq!(cells[6], "missing,excused");
    assert_eq!(
        rows(&table, &["explanation"])[2],
        "Mark: 86 of 100 (85.9687... rounded), grade B. labs is 55% of the mark, with 88.125%: \
         quorum 100, leases 100, clocks 52.5 (after a late penalty of 7.5), raft 60 (dropped), \
         sagas 100. electives is 15% of the mark, with 100%: gossip 100, tracing 60 (dropped). \
         exam is 30% of the mark, with 75%: 45 of 60."
    );

    grade(&school, EXERCISES[6], "");
    let page = school.read("class.html");
    assert!(
        page.contains("Student 13") && !page.contains("Student 15") && !page.contains("004715")
    );
    let records = school.rows(
        "all.csv",
        &["name", "exercise", "points of 100", "on the roster"],
    );
    assert!(
        records.contains(&"Student 15,leases,60,no".to_owned()),
        "{records:?}"
    );
}

const EXAM: &str = "[[final.groups]]\n\
    items = [\"exam\"]\n\
    [final.columns.exam]\n\
    file = \"exam.csv\"\n\
    maximum = 60\n";
const CANVAS: &str = "Student,ID,SIS Login ID,Section,Quorum (55),Course mark (56)\n\
    Points Possible,,,,20.00,100.00\n\
    Ada,1,ada,A,15.00,\n\
    Bob,2,bob,A,EX,\n\
    Cy,3,cy,A,,70.00\n";

/// Ada, Bob and Cy are on the roster, and Ada has 0 points in `quorum`, for which nothing is
/// compiled.
pub fn small_class() -> School {
    let school = School::new();
    school.write("hw/ada_1_901_notes.txt", "");
    school.write("canvas.csv", CANVAS);
    let command = "grade quorum --class hw --roster canvas.csv --grades canvas.csv --column 55";
    school.check(command, 1, "75 of 100 on the platform, 0 in the gradebook");
    school
}

#[test]
fn a_missing_or_doubtful_result_is_never_a_silent_zero() {
    let school = small_class();
    school.write("class.toml", EXAM);
    let marks = |exam: &str, code, says| {
        school.write("exam.csv", exam);
        school.marks("", code, says)
    };
    let table = || school.rows("marks.csv", &["mark", "exam (of 60)"]);

    let exam = "login,exam\nada,30\nADA,30.0\nbob,12\nbob,48\ncyy,60\nAverage,36\n";
    for says in [
        "Bob (bob), exam: lines 4 and 5 of exam.csv have different results",
        "matches no student's work\n    Cy (cy), exam: exam.csv, line 6: cyy",
    ] {
        marks(exam, 1, says);
    }
    assert_eq!(table(), ["50,30", ",not graded yet", ",not graded yet"]);
    marks(
        "login,exam\nada,0\nbob,1\n",
        1,
        "Cy (cy), exam: exam.csv has no result",
    );
    marks(
        "login,exam\nada,0\nbob,Absent\ncy,EX\n",
        1,
        "Cy (cy): excused from everything that counts",
    );
    assert_eq!(table(), ["0,0", "0,missing", ",excused"]);

    for (exam, says) in [
        (
            "login,exam\nada,450\n",
            "line 2: 450 is more than the column's maximum, 60",
        ),
        (
            "login,exam\nada,ill\n",
            "line 2: `ill` is not a valid result",
        ),
        ("login,exam\nada,-3\n", "line 2: `-3` is not a valid result"),
        (
            "login,exam\nada,45,5\nbob,30\ncy,20\n",
            "line 2 has more cells than the header",
        ),
        (
            "login,total\nada,45\n",
            "expected one column `exam`, found 0; the columns are `login`, `total`",
        ),
        ("name,exam\nAda,45\n", "no column identifies the students"),
        (
            "email,exam\nada@example.org,45\n",
            "no row has an id that the gradebook knows",
        ),
        (
            "login,canvas id,exam\nada,2,45\n",
            "two students, Ada (ada) and Bob (bob)",
        ),
    ] {
        marks(exam, 2, says);
    }
    school.check("grade --final exam.csv", 2, "would replace exam.csv");

    // Save the rules in UTF-16, which Windows calls "Unicode".
    let rules = format!("\u{feff}{EXAM}blank-is-missing = true\n").replace('\n', "\r\n");
    let rules: Vec<u8> = rules.encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(school.path("class.toml"), rules).unwrap();
    marks("login;exam\nada;45,3\nbob;\n", 0, "counts as 0 (2)");
    assert_eq!(table(), ["75.5,45.3", "0,missing", "0,missing"]);

    school.marks("--excel", 0, "3 of 3 students");
    assert!(school.read("marks.csv").contains(";75,5;"));
}

#[test]
fn marks_go_into_canvas_and_what_was_entered_there_stays() {
    let school = small_class();
    school.marks("", 2, "there is no scheme for the final mark");
    let scheme = "[[final.groups]]\nitems = [\"quorum\"]\n";
    school.write(
        "class.toml",
        &format!("{scheme}[[final.excused]]\nstudent = \"eve\"\nfrom = [\"quorum\"]\n"),
    );
    school.marks("", 2, "no student in the gradebook has the id `eve`");
    school.write("class.toml", scheme);
    school.succeed("close quorum");
    school.expect_marks("", "? ? 0", "Ada (ada), quorum: 75 of 100 on the platform");
    school.succeed("correct ada quorum 75 --reason Canvas");
    school.expect_marks(
        "",
        "75 ? 0",
        "excused only on the platform\n    Bob (bob), quorum",
    );
    school.marks(
        "--grades canvas.csv --column 56",
        1,
        "1 mark, ready to upload",
    );
    assert!(!school.read("canvas-graded.csv").contains("Bob"));
    school.succeed("correct bob quorum 0 --reason Canvas");

    school.marks(
        "--grades canvas.csv --column 55",
        2,
        "has 20 points, but the marks go up to 100",
    );
    school.marks("--grades canvas.csv --column 56", 0, "Cy (70 instead of 0)");
    assert_eq!(
        school.read("canvas-graded.csv"),
        "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
         Ada,1,ada,A,75\nBob,2,bob,A,0\n"
    );
}

#[test]
fn an_anonymous_roster_does_not_unenrol_students() {
    let school = small_class();
    school.write(
        "anonymous/Participant_7_assignsubmission_file/notes.txt",
        "",
    );
    school.write(
        "hidden.csv",
        "Identifier,Status\nParticipant 7,Submitted for grading\n",
    );
    let command = "grade leases --class anonymous --roster hidden.csv --html class.html";
    school.check(command, 1, "Ada (ada), quorum: 75 of 100 on the platform");
    assert!(school.read("class.html").contains("Ada"));
    school.write("class.toml", "[[final.groups]]\nitems = [\"quorum\"]\n");
    school.succeed("close quorum");
    school.expect_marks("", "? ? 0 ?", "Participant 7, quorum: grade it");
}
