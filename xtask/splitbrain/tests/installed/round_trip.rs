//! Tests the round trip from a platform's download to the files that are uploaded.

use std::os::unix::fs::PermissionsExt;

use crate::check;
use crate::school::Namespaces::Allowed;
use crate::school::{RIGHT, School, WRONG};

const WORKSHEET: &str = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can \
    be changed,Last modified (submission),Last modified (grade),Feedback comments\n\
    Participant 1,Ada,ada@x.org,Submitted for grading - Graded,0.00,20.00,Yes,2026-12-13 \
    10:00,2026-12-15 10:00,Plagiarism\n\
    Participant 2,Bob,bob@x.org,Submitted for grading,,20.00,Yes,2026-12-13 10:00,-,\n\
    Participant 3,Cy,cy@x.org,Draft (not submitted),,20.00,Yes,2026-12-13 10:00,-,\n\
    Participant 4,Di,di@x.org,Submitted for grading,,20.00,Yes,2026-12-13 10:00,-,\n\
    Participant 5,Ed,ed@x.org,No submission,,20.00,Yes,-,-,\n";

#[test]
fn a_grade_by_hand_stays_on_the_platform_until_it_is_overwritten() {
    let school = School::new();
    school.write("hw/Ada_1_assignsubmission_file/lib.rs", RIGHT);
    school.write("hw/Bob_2_assignsubmission_file/lib.rs", WRONG);
    school.write("hw/Cy_3_assignsubmission_file/lib.rs", WRONG);
    school.write(
        "hw/Di_4_assignsubmission_onlinetext/onlinetext.html",
        "See my repository",
    );
    school.write("sheet.csv", WORKSHEET);
    let class = "grade quorum --class hw --roster sheet.csv --feedback back";
    let grade = |more: &str, code, says| {
        school.check(&format!("{class} --grades sheet.csv{more}"), code, says)
    };
    let check_feedback = |says: &str| {
        let feedback = school.read("back/Ada_1_assignsubmission_file_/feedback.md");
        assert!(feedback.contains(says), "expected `{says}` in: {feedback}");
    };

    let output = school.run(&format!("{class} --grades sheet.csv"));
    check(&output, 1, "Ada (0 instead of 20)");
    check(&output, 1, "median 12 of 20  1 more open");
    check(&output, 1, "Ed (ed@x.org): submitted nothing");
    check_feedback("Your grade: not final yet, because the platform shows another grade");

    school.succeed("correct Ada quorum 90 --reason oral");
    school.succeed("correct Bob quorum 85 --reason oral");
    grade("", 0, "Ada (0 instead of 18)");
    let sheet = school.read("sheet-graded.csv");
    assert!(!sheet.contains("Ada"), "{sheet}");
    assert!(
        sheet.contains("<p>85 of 100 points: passed") && !sheet.contains("not passed"),
        "{sheet}"
    );

    grade(
        " --overwrite eve@x.org",
        2,
        "no student in the gradebook has the id `eve@x.org`",
    );
    grade(" --overwrite ada@x.org", 0, "Ada (0 becomes 18)");
    let sheet = school.read("sheet-graded.csv");
    assert!(
        sheet.contains("Graded,18,") && !sheet.contains("Plagiarism"),
        "{sheet}"
    );
    check_feedback("Your grade: 18 of 20 points: passed");
}

#[test]
fn every_file_has_the_permissions_that_the_umask_allows_its_owner_and_group() {
    let school = School::new();
    // A submission without sources keeps the test fast.
    school.write("hw/ada/notes.txt", "");
    // The folder is shared with its group.
    std::fs::set_permissions(school.path(""), PermissionsExt::from_mode(0o2770)).unwrap();
    for (umask, expected) in [("002", 0o660), ("077", 0o600)] {
        let script = format!(
            "umask {umask}; splitbrain grade quorum --class hw --gradebook {umask}.db --csv \
             {umask}.csv --feedback {umask}.zip"
        );
        let mut shell = school.command(Allowed, "sh");
        check(&shell.args(["-c", &script]).output().unwrap(), 0, "");
        for ending in ["db", "csv", "zip"] {
            let file = format!("{umask}.{ending}");
            let permissions = school.path(&file).metadata().unwrap().permissions();
            assert_eq!(permissions.mode() & 0o777, expected, "{file}");
        }
    }
}

#[test]
fn a_zero_in_canvas_is_replaced_only_on_request() {
    let school = School::new();
    school.write("hw/ada_LATE_1_901_lib.rs", RIGHT);
    school.write("hw/bob_2_902_lib.rs", RIGHT);
    school.write(
        "canvas.csv",
        "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,20.00\n\
         Ada,1,ada,A,0.00\nBob,2,bob,A,\nCy,3,cy,A,0.00\n",
    );
    school.write("times.csv", "username,handed in\nada,2026-10-06 10:00\n");
    school.write("class.toml", "due = 2026-10-05\n[late]\nper-day = 10\n");
    let command =
        "grade quorum --class hw --roster canvas.csv --roster times.csv --grades canvas.csv";
    school.run(command);
    let graded = school.read("canvas-graded.csv");
    assert!(graded.ends_with(",20.00\nBob,2,bob,A,20\n"), "{graded}");

    let output = school.run(&format!("{command} --overwrite ada"));
    check(&output, 0, "Ada (0 becomes 18)");
    check(
        &output,
        0,
        "Late Policies in the gradebook's settings): Ada\n",
    );
    let graded = school.read("canvas-graded.csv");
    assert!(
        graded.ends_with("Ada,1,ada,A,18\nBob,2,bob,A,20\n"),
        "{graded}"
    );
}

#[test]
fn an_export_without_its_maximum_needs_one_in_the_rules() {
    let school = School::new();
    school.write("hw/ada_1_901_lib.rs", RIGHT);
    let export = "Student,ID,SIS Login ID,Section,Quorum (55)\nAda,1,ada,A,\n";
    school.write("canvas.csv", export);
    let command = "grade quorum --class hw --roster canvas.csv --grades canvas.csv";
    school.check(command, 2, "no maximum points");
    assert!(!school.path("gradebook.db").exists());

    school.write("class.toml", "[exercises.quorum]\nmaximum = 20\n");
    school.succeed(command);
    assert_eq!(
        school.read("canvas-graded.csv"),
        export.replace("A,\n", "A,20\n")
    );
}
