//! Several markers work at once, with spreadsheets and sync clients, and nothing is lost.

use std::fs;
use std::io::Write;
use std::os::unix::fs::{MetadataExt, PermissionsExt};

use platforms::table::Table;
use zip::write::SimpleFileOptions;

use crate::doubts::{GRADE, LATE, class, submitted_on};
use crate::school::{RIGHT, School, WRONG};

/// The tests keep 80 points, so Ada has 80 and Bob 48 before any marks.
const BY_HAND: &str = "exercises.quorum.by-hand = { design = 20 }\n";
pub const DESIGN: &str = "design (of 20)";
const COMMENT: &str = "design comment";
const TABLE: &str = "quorum-marks.csv";

impl School {
    /// Writes a workbook that has each of the CSV `tables` on a sheet.
    pub fn workbook(&self, file: &str, tables: &[&str]) {
        const RELATION: &str =
            "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        let mut zip = zip::ZipWriter::new(fs::File::create(self.path(file)).unwrap());
        let mut add = |name: &str, xml: String| {
            zip.start_file(name, SimpleFileOptions::default()).unwrap();
            zip.write_all(xml.as_bytes()).unwrap();
        };
        let mut sheets = String::new();
        let mut relations = String::new();
        for (id, table) in (1..).zip(tables) {
            let table = Table::from_bytes(table.as_bytes()).unwrap();
            let cell = |text: &str| match text.parse::<f64>() {
                Ok(number) => format!("<c><v>{number}</v></c>"),
                Err(_) => format!("<c t='inlineStr'><is><t>{text}</t></is></c>"),
            };
            let mut rows = vec![
                table
                    .headers()
                    .iter()
                    .map(|it| cell(it))
                    .collect::<String>(),
            ];
            rows.extend(table.rows().map(|row| row.iter().map(cell).collect()));
            let rows = rows.join("</row><row>");
            add(
                &format!("xl/{id}.xml"),
                format!("<worksheet><sheetData><row>{rows}</row></sheetData></worksheet>"),
            );
            sheets += &format!("<sheet name='Sheet{id}' sheetId='{id}' r:id='s{id}'/>");
            relations += &format!(
                "<Relationship Id='s{id}' Type='{RELATION}/worksheet' Target='{id}.xml'/>"
            );
        }
        let root = format!(
            "<Relationship Id='w' Type='{RELATION}/officeDocument' Target='xl/workbook.xml'/>"
        );
        add(
            "_rels/.rels",
            format!("<Relationships>{root}</Relationships>"),
        );
        add(
            "xl/_rels/workbook.xml.rels",
            format!("<Relationships>{relations}</Relationships>"),
        );
        add(
            "xl/workbook.xml",
            format!("<workbook xmlns:r='{RELATION}'><sheets>{sheets}</sheets></workbook>"),
        );
        zip.finish().unwrap();
    }

    pub fn remove(&self, file: &str) {
        fs::remove_file(self.path(file)).unwrap();
    }
}

/// Returns a class in which Ada has 5 points for design, and Bob 12, together with its empty table.
fn marked() -> (School, String) {
    let school = class(BY_HAND);
    school.check(GRADE, 1, "with 2 new rows");
    let empty = school.read(TABLE);
    school.enter("ada", DESIGN, "5");
    school.enter("ada", COMMENT, "Explain why merge ticks");
    school.enter("bob", DESIGN, "12");
    school.expect(GRADE, "85 60 0", "");
    (school, empty)
}

#[test]
fn new_rows_are_divided_among_the_markers_and_no_table_is_rewritten() {
    let school = class(&format!("markers = ['kim', 'Lee']\n{BY_HAND}"));
    school.check(
        GRADE,
        1,
        "quorum-marks-Lee.csv: a table for Lee, with 1 new row",
    );
    let kim = "quorum-marks-kim.csv";
    assert_eq!(
        school.rows(kim, &["username", "tests"]),
        ["ada,100 of 100 points"]
    );
    let work = school.rows("quorum-marks-Lee.csv", &["work"]).remove(0);
    assert_eq!(school.read(&format!("{work}/src/lib.rs")), WRONG);
    for path in [kim, &work, &format!("{work}/src/lib.rs")] {
        let mode = school.path(path).metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o077, 0, "{path} should be private");
    }

    // Kim has her table open while more work arrives. Bob's goes to the marker who knows it.
    let open = school.read(kim);
    let identity = || {
        school
            .path(kim)
            .metadata()
            .map(|it| (it.ino(), it.modified().unwrap()))
            .unwrap()
    };
    let before = identity();
    school.write(".~lock.quorum-marks-kim.csv#", "kim");
    school.write("~$quorum-marks-kim.xlsx", "kim");
    school.write("hw/bob/lib.rs", RIGHT);
    school.write("hw/cy/lib.rs", WRONG);
    school.check(
        GRADE,
        1,
        "cy (cy), quorum: fill in `design (of 20)` in quorum-marks-kim-2.csv",
    );
    assert_eq!(identity(), before);
    assert_eq!(
        school.rows("quorum-marks-Lee-2.csv", &["username"]),
        ["bob"]
    );
    assert_eq!(school.read(&format!("{work}/src/lib.rs")), WRONG);

    school.write(kim, &open.replace(",,", ",15,saved"));
    school.edit("quorum-marks-Lee-2.csv", ",,", ",10,");
    school.edit("quorum-marks-kim-2.csv", ",,", ",2,");
    school.expect(GRADE, "95 90 50", "Nothing needs your attention");
}

#[test]
fn neither_an_empty_copy_nor_a_lost_table_loses_a_mark_or_a_comment() {
    let (school, empty) = marked();
    let grade = format!("{GRADE} --feedback feedback");
    school.write(TABLE, &empty);
    school.expect(&grade, "85 60 0", "");
    school.has("feedback/ada/feedback.md", &["Explain why merge ticks"]);

    // The rows come back, so that an appeal can still be entered.
    school.remove(TABLE);
    school.expect_marks("", "85 60 0", "");
    school.check(&grade, 0, "has kept are filled in, in 2 rows");
    school.expect(&grade, "85 60 0", "");
    assert_eq!(
        school.rows("quorum-marks-2.csv", &[DESIGN, COMMENT]),
        ["5,Explain why merge ticks", "12,"]
    );
    school.enter("ada", DESIGN, "18");
    school.enter("ada", COMMENT, "-");
    let edit = "ada, `design (of 20)`: 5 before, now 18 in quorum-marks-2.csv";
    school.expect_marks("", "? 60 0", edit);
    assert!(
        !school.check(&grade, 0, "").contains(edit),
        "an edit is listed once"
    );
    school.expect(&grade, "98 60 0", "");
    assert!(
        !school
            .read("feedback/ada/feedback.md")
            .contains("merge ticks")
    );
}

#[test]
fn copies_that_disagree_are_a_doubt_until_one_is_changed_or_removed() {
    let (school, empty) = marked();
    let table = school.read(TABLE);
    let newer = table.replace(",5,", ",18,");
    for copy in [
        "quorum-marks (conflicted copy).csv",
        "Kopie von Quorum-Marks.csv",
        "quorum-marks.xlsx",
    ] {
        if copy.ends_with(".xlsx") {
            school.workbook(copy, &[&newer]);
        } else {
            school.write(copy, &newer);
        }
        school.expect(GRADE, "? 60 0", &format!("18 in line 2 of {copy}"));
        school.remove(copy);
        school.check(GRADE, 0, "18 before, now 5 in quorum-marks.csv");
        school.expect(GRADE, "85 60 0", "");
    }

    // An older, empty copy settles nothing, and neither does losing both files.
    let copy = "quorum-marks.sync-conflict-20261020.csv";
    school.write(copy, &newer);
    school.check(GRADE, 1, "");
    school.write(TABLE, &empty);
    school.expect(GRADE, "? 60 0", "5 in line 2 of quorum-marks.csv");
    school.remove(TABLE);
    school.remove(copy);
    school.expect(GRADE, "? 60 0", "in a lost row of");
    school.enter("ada", DESIGN, "17");
    school.expect(GRADE, "97 60 0", "");
}

#[test]
fn two_markers_fill_in_different_cells_of_their_copies() {
    let school = class(BY_HAND);
    school.check(GRADE, 1, "");
    let empty = school.read(TABLE);
    school.enter("ada", DESIGN, "5");
    school.workbook(
        "quorum-marks.xlsx",
        &[&school.read(TABLE), "notes,by\nlunch,Kim\n"],
    );
    school.write(TABLE, &empty);
    school.enter("bob", DESIGN, "12");
    school.expect(GRADE, "85 60 0", "");

    school.workbook("quorum-marks.xlsx", &[&empty, &school.read(TABLE)]);
    school.check(
        GRADE,
        2,
        "quorum-marks.xlsx: has the same columns on the sheets `Sheet1` and `Sheet2`",
    );
    school.write("quorum-marks.xlsx", "PK\u{3}\u{4}");
    school.check(GRADE, 2, "quorum-marks.xlsx: is a damaged workbook");
}

#[test]
fn a_members_own_row_that_vanishes_is_a_doubt() {
    let school = class(BY_HAND);
    fs::rename(school.path("hw/ada"), school.path("hw/red")).unwrap();
    school.write("list.csv", "username,group\nada,red\nbob,\ncy,red\n");
    school.check(GRADE, 1, "");
    school.enter("red", DESIGN, "20");
    school.enter("bob", DESIGN, "12");
    let of_group = school.read(TABLE);
    let row = of_group
        .lines()
        .nth(1)
        .unwrap()
        .replacen(",,", ",cy,", 1)
        .replace(",20,", ",3,");
    school.write(TABLE, &format!("{of_group}{row}\n"));
    school.expect(GRADE, "100 60 83", "");

    school.write(TABLE, &of_group);
    school.expect(GRADE, "100 60 ?", "no longer has the student's own row");
    school.remove(TABLE);
    school.check(GRADE, 0, "with 3 new rows");
    school.expect(GRADE, "100 60 83", "");
}

#[test]
fn a_long_student_number_survives_a_spreadsheet() {
    let school = class(BY_HAND);
    let roster = "username,student number\nada,202612345678\nbob,202612345679\n";
    school.write("list.csv", roster);
    school.check(GRADE, 1, "");
    school.enter("ada", DESIGN, "15");
    school.enter("bob", DESIGN, "12");
    // This is what Excel makes of the number without its apostrophe.
    school.edit(TABLE, ",'202612345678,", ",2.02612E+11,");
    school.expect(GRADE, "95 60", "");
}

#[test]
fn a_roster_and_the_results_of_a_check_may_be_workbooks() {
    let school = class("checks.oral.exercises = ['quorum']\n");
    school.workbook(
        "list.xlsx",
        &["username,student number\nada,202612345678\nbob,7\n"],
    );
    school.workbook(
        "oral.xlsx",
        &["student number,oral\n202612345678,passed\n7,failed\n"],
    );
    let grade = GRADE.replace("list.csv", "list.xlsx");
    school.expect(&grade, "100 0", "");
    school.write("oral.csv", "username,oral\nbob,passed\n");
    school.expect(&grade, "100 ?", "oral.xlsx, line 3, have different results");
}

#[test]
fn work_that_can_earn_nothing_needs_no_marks() {
    for (rule, day) in [("late.closes-after = '2d'\n", 8), ("", 15)] {
        let school = class(&format!("{LATE}{rule}{BY_HAND}"));
        submitted_on(&school, 5, day);
        school.check(GRADE, 1, "with 1 new row");
        school.enter("ada", DESIGN, "10");
        school.expect(GRADE, "90 0 0", "");

        let extension = format!("[[extensions]]\nstudent = 'bob'\ndue = 2020-10-{day:02}\n");
        school.write("class.toml", &(school.read("class.toml") + &extension));
        school.check(GRADE, 1, "with 1 new row");
        school.expect(GRADE, "90 ? 0", "");
    }

    let school = class(&format!("{BY_HAND}checks.oral.exercises = ['quorum']\n"));
    school.write("oral.csv", "username,oral\nada,failed\nbob,absent\n");
    school.expect(GRADE, "0 0 0", "");
    assert_eq!(school.tables(""), [""; 0]);
}
