//! With marks by hand, the documents that a student has written belong to the attempt.

use std::fs;
use std::io::Write;

use crate::doubts::{self, LATE, class, submitted_on};
use crate::markers::DESIGN;
use crate::school::{RIGHT, School};
use crate::server::{GRADE, Server};

const BY_HAND: &str = "by-hand = { design = 20 }\n";

impl Server {
    /// Pushes a correct solution together with these `files`.
    fn push_with(&self, student: &str, files: &[(&str, &str)], day: u32) -> String {
        let files = files.iter().chain(&[("lib.rs", RIGHT)]);
        let entries =
            files.map(|(name, text)| format!("100644 blob {}\t{name}\n", self.blob(student, text)));
        let commit = self.commit_tree(student, &entries.collect::<String>());
        self.push_commit(student, &commit, day);
        commit
    }
}

impl School {
    /// Lists the files in the folder of the last row of the newest table.
    fn newest_work(&self) -> Vec<String> {
        let work = self
            .rows(&self.tables("").pop().unwrap(), &["work"])
            .pop()
            .unwrap();
        let work = self.path(&work);
        let entries = walkdir::WalkDir::new(&work).sort_by_file_name().into_iter();
        let files = entries
            .map(Result::unwrap)
            .filter(|it| it.file_type().is_file());
        files
            .map(|it| it.path().strip_prefix(&work).unwrap().display().to_string())
            .collect()
    }

    /// Gives the gradebook what its conversion records about attempts that were marked without their
    /// documents, and writes a table with 15 points for each of them.
    fn mark_the_code_alone(&self) {
        let gradebook = rusqlite::Connection::open(self.path("gradebook.db")).unwrap();
        gradebook
            .execute(
                "INSERT INTO marked_as_code SELECT exercise, label, content FROM attempt",
                [],
            )
            .unwrap();
        let sql = "SELECT group_concat(replace(label, '.git', '') || ',code-' || substr(content, 1, 12) \
                   || ',15', char(10)) FROM attempt";
        let rows: String = gradebook.query_row(sql, [], |row| row.get(0)).unwrap();
        self.write(
            "quorum-marks.csv",
            &format!("username,code,{DESIGN}\n{rows}\n"),
        );
    }
}

#[test]
fn a_pushed_document_has_the_deadline_of_the_code() {
    let server = Server::new(&["ada", "bo"], BY_HAND);
    let school = &server.school;
    let design = ("DESIGN.md", "My design\n");
    let [_, of_bo] = [("ada", 2), ("bo", 1)].map(|(student, day)| {
        server.push_with(student, &[], 1);
        server.push_with(student, &[design], day)
    });
    school.check(GRADE, 1, "with 2 new rows");
    assert_eq!(school.rows("quorum-marks.csv", &["commit"])[1], of_bo);
    assert_eq!(school.newest_work(), ["DESIGN.md", "src/lib.rs"]);

    // Ada's document is a day late. Her punctual attempt has none, and is marked as it is.
    school.enter("ada", DESIGN, "20");
    school.enter("bo", DESIGN, "20");
    server.grade(1, "attempt 1 counts now", &["ada ", "bo 100"]);
    assert_eq!(school.newest_work(), ["src/lib.rs"]);
    school.enter("ada", DESIGN, "0");
    server.grade(0, "", &["ada 90", "bo 100"]);

    // Neither the course's files, nor feedback, nor other line endings make an attempt.
    let files = [
        ("DESIGN.md", "My design\r\n"),
        ("README.md", "New handout"),
        ("feedback.md", "Good"),
    ];
    server.push_with("bo", &files, 3);
    server.grade(0, "", &["ada 90", "bo 100"]);
    assert_eq!(school.rows("grades.csv", &["attempts"]), ["2", "2"]);
}

#[test]
fn a_document_is_marked_even_if_a_later_attempt_lacks_it() {
    let server = Server::new(&["ada"], BY_HAND);
    let school = &server.school;
    school.edit("class.toml", "2026-03-01", "2026-03-02");
    server.push_with("ada", &[("DESIGN.md", "My design\n")], 1);
    server.push_with("ada", &[], 2);
    school.check(GRADE, 1, "");
    school.enter("ada", DESIGN, "0");
    server.grade(1, "attempt 1 counts now", &["ada "]);
    assert_eq!(school.newest_work(), ["DESIGN.md", "src/lib.rs"]);
    school.enter("ada", DESIGN, "20");
    server.grade(0, "", &["ada 100"]);
}

#[test]
fn a_later_document_is_marked_if_it_could_earn_more() {
    let school = class(&format!("{LATE}exercises.quorum.{BY_HAND}"));
    submitted_on(&school, 5, 5);
    school.check(doubts::GRADE, 1, "");
    school.enter("ada", DESIGN, "0");
    school.enter("bob", DESIGN, "15");
    school.expect(doubts::GRADE, "80 63 0", "");

    // With a penalty of 10 points, only Ada can gain.
    for student in ["ada", "bob"] {
        school.write(&format!("hw/{student}/docs/design.pdf"), "%PDF");
    }
    submitted_on(&school, 6, 6);
    school.check(doubts::GRADE, 1, "with 1 new row");
    school.expect(doubts::GRADE, "? 63 0", "");
    assert_eq!(school.newest_work(), ["docs/design.pdf", "src/lib.rs"]);
    school.enter("ada", DESIGN, "18");
    school.expect(
        &format!("{} --feedback feedback", doubts::GRADE),
        "88 63 0",
        "",
    );
    assert!(
        !school.read("feedback/ada/feedback.md").contains("docs/"),
        "it is not ignored"
    );
}

#[test]
fn a_document_beside_the_uploaded_archive_belongs_to_it() {
    let school = class(&format!("exercises.quorum.{BY_HAND}"));
    school.remove("hw/bob/lib.rs");
    let mut zip = zip::ZipWriter::new(fs::File::create(school.path("hw/bob/quorum.zip")).unwrap());
    for name in ["src/lib.rs", "README.md", "notes/why.txt", "build.rs"] {
        zip.start_file(
            format!("quorum/{name}"),
            zip::write::SimpleFileOptions::default(),
        )
        .unwrap();
        zip.write_all(RIGHT.as_bytes()).unwrap();
    }
    zip.finish().unwrap();
    school.write("hw/bob/design.pdf", "%PDF");
    school.check(doubts::GRADE, 1, "");
    assert_eq!(
        school.newest_work(),
        [
            "notes/why.txt",
            "src/lib.rs",
            "uploaded separately/design.pdf"
        ]
    );
}

#[test]
fn deeply_nested_code_reaches_the_markers() {
    let school = class(&format!("exercises.quorum.{BY_HAND}"));
    let nested = format!("const N: u8 = {}1{};", "(".repeat(2_500), ")".repeat(2_500));
    school.write("hw/bob/lib.rs", &format!("{RIGHT}{nested}"));
    school.check(doubts::GRADE, 1, "with 2 new rows");
    assert_eq!(school.newest_work(), ["src/lib.rs"]);
}

#[test]
fn marks_that_name_only_the_code_stay_valid_until_the_document_changes() {
    let school = class(LATE);
    school.write("hw/ada/DESIGN.md", "My design");
    submitted_on(&school, 4, 4);
    school.succeed(doubts::GRADE);
    school.mark_the_code_alone();
    let without = school.read("class.toml");
    school.write(
        "class.toml",
        &format!("{without}exercises.quorum.{BY_HAND}"),
    );
    school.expect(doubts::GRADE, "95 63 0", "");
    assert_eq!(school.rows("all.csv", &["attempts"])[..2], ["1", "1"]);

    school.write("hw/ada/DESIGN.md", "My better design");
    submitted_on(&school, 5, 4);
    school.expect(doubts::GRADE, "? 63 0", "attempt 2 counts now");
    school.write("class.toml", &without);
    school.expect(doubts::GRADE, "100 60 0", "");

    let server = Server::new(&["ada"], "");
    server.push_with("ada", &[], 1);
    server.push_with("ada", &[("DESIGN.md", "My design")], 1);
    server.grade(0, "", &["ada 100"]);
    server.school.mark_the_code_alone();
    server
        .school
        .write("class.toml", &(server.school.read("class.toml") + BY_HAND));
    server.grade(0, "", &["ada 95"]);
    server.grade(0, "", &["ada 95"]);
}
