//! Tests that invalid input is refused with exit code 2 and an explanation, and changes no file.

use std::fs::{self, File};

use crate::check;
use crate::school::School;
use crate::term::small_class;

const SCHEME: &str = "[final]\n\
    groups = [{ items = ['exam'] }]\n\
    columns.exam = { file = 'exam.csv', maximum = 60 }\n";

#[test]
fn a_refused_command_leaves_the_gradebook_and_the_marks_as_they_were() {
    let school = small_class();
    school.write("class.toml", SCHEME);
    school.write("exam.csv", "login,exam\nada,30\nbob,40\ncy,50\n");
    let list = "canvas id,email\n1,ada@example.org\n2,bob@example.org\n3,cy@example.org\n";
    school.write("list.csv", list);
    school.marks("--roster list.csv", 0, "3 of 3");
    school.write(
        "swapped.csv",
        "canvas id,email\n2,ada@example.org\n1,bob@example.org\n4,di@example.org\n",
    );
    school.write("new.csv", "name,login,canvas id\nAda,ada,1\nDi,di,4\n");
    school.write("wrong.toml", &SCHEME.replace("60", "6"));
    school.write(
        "excuse.toml",
        &format!("{SCHEME}excused = [{{ student = 'eve', from = ['exam'] }}]"),
    );
    let state = || {
        ["gradebook.db", "marks.csv", "canvas-graded.csv"]
            .map(|name| fs::read(school.path(name)).unwrap())
    };
    let before = state();
    let marks = "grade --final marks.csv --roster";
    let roster = "--class hw --roster new.csv";
    let upload = "--grades canvas.csv --column 55";
    for (command, says) in [
        (format!("{marks} swapped.csv"), "--trust-roster"),
        (
            format!("{marks} new.csv --rules wrong.toml"),
            "more than the column's maximum",
        ),
        (format!("{marks} new.csv --rules excuse.toml"), "`eve`"),
        (
            format!("{marks} new.csv --grades canvas.csv --column 55"),
            "has 20 points",
        ),
        (
            format!("{marks} new.csv --grades canvas.csv --column 56 --overwrite eve"),
            "--overwrite: no student",
        ),
        (
            format!("grade quorum {roster} {upload} --overwrite eve"),
            "--overwrite: no student",
        ),
        (
            format!("grade quorum {roster} --retest eve"),
            "--retest: no student",
        ),
        (
            format!("grade quorum {roster} --retest bob"),
            "`bob` has no submission in this run",
        ),
        (
            format!("grade quorum leases {roster} {upload}"),
            "can hold the grades of only one exercise",
        ),
        (format!("grade quorum {roster} --excel"), "needs --csv"),
        (
            "grade --class hw --roster new.csv".to_owned(),
            "no submission is named after an exercise",
        ),
    ] {
        school.check(&command, 2, says);
        assert!(state() == before, "`{command}` has changed a file");
    }
    let command = "grade quorum --class hw --roster class.toml --gradebook other.db";
    school.check(command, 2, "class.toml");
    assert!(!school.path("other.db").exists());
}

#[test]
fn no_output_may_replace_an_input_or_another_output() {
    let school = School::new();
    school.write("hw/ada/notes.txt", "");
    let class = "grade quorum --class hw";
    school.succeed(class);
    school.write("class.toml", SCHEME);
    for (flags, expected) in [
        ("--final a-graded.csv --grades a.csv", "would both write"),
        ("--submission a.rs --output a.rs", "would replace a.rs"),
    ] {
        school.check(&format!("grade {flags}"), 2, expected);
    }
    for (flags, expected) in [
        ("--csv out --html ./out", "would both write"),
        ("--junit out.zip --feedback out.zip", "would both write"),
        ("--csv a.csv --roster a.csv", "would replace a.csv"),
        ("--csv exam.csv", "would replace exam.csv"),
        ("--html gradebook.db", "would replace gradebook.db"),
    ] {
        school.check(&format!("{class} {flags}"), 2, expected);
    }
}

#[test]
fn a_book_is_not_written_into_a_full_folder_by_way_of_a_missing_one() {
    let school = School::new();
    school.write("work/src/notes.txt", "mine");
    school.check(
        "book --to missing/../work",
        2,
        "neither an empty folder nor an earlier book",
    );
}

#[test]
fn a_file_above_its_limit_is_refused_by_name() {
    let school = School::new();
    school.write("hw/ada/notes.txt", "");
    school.succeed("grade quorum --class hw");
    school.write("class.toml", SCHEME);
    let class = "grade quorum --class hw";
    for (file, megabytes, command) in [
        ("exam.csv", 32, "grade --final marks.csv".to_owned()),
        ("list.csv", 32, format!("{class} --roster list.csv")),
        ("grades.csv", 32, format!("{class} --grades grades.csv")),
        ("rules.toml", 1, format!("{class} --rules rules.toml")),
        (
            "specs/quorum.json",
            4,
            "grade quorum --overlay specs".to_owned(),
        ),
        ("tests/quorum/own.rs", 4, format!("{class} --overlay tests")),
        (
            "similar/pairs.json",
            128,
            format!("{class} --html class.html --similar similar"),
        ),
    ] {
        school.write(file, "");
        let large = File::options().write(true).open(school.path(file));
        large.unwrap().set_len((megabytes << 20) + 1).unwrap();
        let output = school.run(&command);
        check(&output, 2, &format!("larger than {megabytes} MB"));
        check(&output, 2, file);
    }
    let unclosed = format!("fn a() {{ {}{}", "(".repeat(50_000), ")".repeat(50_000));
    for nested in [unclosed.clone() + "}", unclosed] {
        school.write("tests/quorum/own.rs", &nested);
        school.check(
            &format!("{class} --overlay tests"),
            2,
            "nested more than 3000 levels",
        );
    }
    for nested in ["[".repeat(100_000), "{ a = ".repeat(100_000)] {
        school.write("class.toml", &format!("choose = {nested}"));
        school.check(class, 2, "class.toml is not a valid rules file");
    }
}
