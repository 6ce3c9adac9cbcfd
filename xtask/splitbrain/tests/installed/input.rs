//! Files that are misnamed, oddly encoded or cannot be unpacked.

use crate::check;
use crate::school::Namespaces::Allowed;
use crate::school::{RIGHT, School};

#[test]
fn rules_under_a_wrong_name_are_refused() {
    let school = School::new();
    school.write("hw/ada/notes.txt", "");
    let grade = "grade quorum --class hw";
    school.write("class.txt", "username\nada\n");
    school.write("class", "Wrote `time-zone = \"UTC\"` into class.toml\n");
    school.write("class.toml.bak", "due = 2026-10-05\n");
    school.write("class-2025.toml", "due = 2025-10-05\n");
    school.succeed(grade);

    for name in [
        "class.toml.txt",
        "class.toml.txt.txt",
        "Class.toml",
        "class (1).toml",
        "class.txt",
        "hw/class.toml",
    ] {
        school.write(name, "due = 2026-10-05\n");
        school.check(grade, 2, name);
        if !name.starts_with("hw/") {
            school.check("grade --final marks.csv", 2, name);
            school.check("export quorum --to handout", 2, name);
        }
        std::fs::remove_file(school.path(name)).unwrap();
    }
}

#[test]
fn a_worksheet_in_a_code_page_is_named_and_keeps_its_comments() {
    let school = School::new();
    school.write("hw/Ada_1_assignsubmission_file/lib.rs", RIGHT);
    let worksheet = b"Identifier,Full name,Grade,Maximum grade,Last modified (grade),Feedback \
        comments\nParticipant 1,Ada,,20.00,-,B\xb3\xb9d w \xb3\xb9czeniu\n";
    std::fs::write(school.path("sheet.csv"), worksheet).unwrap();
    let command = "grade quorum --class hw --roster sheet.csv --grades sheet.csv";
    school.check(
        command,
        0,
        "is read as windows-1250. If `Błąd w łączeniu` looks wrong",
    );
    let graded = school.read("sheet-graded.csv");
    assert!(
        graded.ends_with(",20,20.00,-,Błąd w łączeniu\n"),
        "{graded}"
    );
}

#[test]
fn no_room_to_unpack_a_submission_is_the_fault_of_the_machine() {
    let school = School::new();
    school.write("hw/ada_1_901_data.bin", &"x".repeat(4 << 20));
    // A limit on the size of files stands in for a full disk.
    let script = "trap '' XFSZ; ulimit -f 2048; splitbrain grade quorum --class hw";
    let mut shell = school.command(Allowed, "sh");
    let output = shell.args(["-c", script]).output().unwrap();
    check(&output, 3, "cannot be written");
}

#[test]
fn feedback_does_not_show_where_the_instructor_keeps_an_overlay() {
    let school = School::new();
    school.write("hw/ada/lib.rs", RIGHT);
    school.write("private/ours/quorum.json", &school.read("spec/quorum.json"));
    school.succeed("grade quorum --class hw --overlay private/ours --feedback feedback");
    let feedback = school.read("feedback/ada/feedback.md");
    assert!(
        feedback.contains("the tests and specs in ours "),
        "{feedback}"
    );
}
