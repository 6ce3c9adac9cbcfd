//! Grades exercises that have criteria marked by hand, or that require a check.

use std::fs;

use platforms::table::{Row, Table};

use crate::doubts::{GRADE, LATE, class, submitted_on};
use crate::school::{RIGHT, School, WRONG};

/// The tests keep 70 points, so Ada has 70 and Bob 42 before any marks.
const BY_HAND: &str = "exercises.quorum.by-hand = { design = 20, style = 10 }\n";
const ORAL: &str = "checks.oral.exercises = ['quorum']\n";
const TABLE: &str = "quorum-marks.csv";

impl School {
    /// Returns the paths of the markers' tables in a `folder`, sorted by their names.
    pub fn tables(&self, folder: &str) -> Vec<String> {
        let names = fs::read_dir(self.path(folder))
            .unwrap()
            .map(|it| it.unwrap().file_name());
        let mut names: Vec<String> = names
            .map(|it| format!("{folder}{}", it.display()))
            .collect();
        names.retain(|name| name.contains("quorum-marks"));
        names.sort_by_key(|name| name.replace('.', " "));
        names
    }

    /// Sets a cell in the last of the markers' rows that has this `name` in any column.
    pub fn enter(&self, name: &str, header: &str, text: &str) {
        let is_meant = |row: Row<'_>| row.iter().any(|cell| cell == name);
        let mut tables = self.tables("").into_iter();
        let file = tables.rfind(|file| Table::read(&self.path(file)).unwrap().rows().any(is_meant));
        let path = self.path(&file.expect(name));
        let mut table = Table::read(&path).unwrap();
        let row = table.rows().rposition(is_meant).unwrap();
        table.set(row, table.column(&[header]).expect(header), text);
        fs::write(path, table.to_bytes()).unwrap();
    }

    pub fn mark(&self, name: &str, design: &str, style: &str) {
        self.enter(name, "design (of 20)", design);
        self.enter(name, "style (of 10)", style);
    }

    #[track_caller]
    pub fn has(&self, file: &str, parts: &[&str]) {
        let text = self.read(file);
        for part in parts {
            assert!(text.contains(part), "expected `{part}` in:\n{text}");
        }
    }
}

#[test]
fn one_grade_reaches_every_output_and_comments_stay_text() {
    let school = School::new();
    let scheme = "final.groups = [{ items = ['quorum'] }]\n";
    school.write("class.toml", &format!("{scheme}{LATE}{BY_HAND}"));
    school.write("hw/ada_LATE_1_901_lib.rs", RIGHT);
    let header = "Student,ID,SIS Login ID,Section,Quorum (55)\nPoints Possible,,,,20.00\n";
    school.write("list.csv", &format!("{header}Ada,1,ada,A,\n"));
    school.write("times.csv", "username,submitted at\nada,2020-10-07 12:00\n");
    let grade =
        format!("{GRADE} --roster times.csv --grades list.csv --feedback fb --html class.html");
    let feedback = "fb/ada_LATE_1_901_feedback";

    school.expect(
        &grade,
        "?",
        "fill in `design (of 20)` and `style (of 10)` in",
    );
    school.enter("ada", "design (of 20)", "7,5");
    school.enter("ada", "design comment", "<b>Split</b> `a|b`\n*now*");
    school.expect(&grade, "?", "fill in `style (of 10)` in");
    assert_eq!(school.read("list-graded.csv"), header);
    school.has(&format!("{feedback}.md"), &["not final yet", "Split"]);

    // 70 + 7.5 + 10, minus 20 for two days.
    school.enter("ada", "style (of 10)", "10");
    school.expect(&grade, "67.5", "Nothing needs your attention");
    school.check(&grade, 0, "1 student     0 passed  median 13.5 of 20");
    assert_eq!(school.points("all.csv"), ["Ada 67.5"]);
    school.has("list-graded.csv", &["Ada,1,ada,A,13.5\n"]);
    school.has(
        &format!("{feedback}.md"),
        &[
            "**Your grade: 13.5 of 20 points: not passed.**",
            "| Submission | submitted on 2020-10-07 12:00 UTC |",
            "| Deadline | 2020-10-05 23:59 UTC |",
            "| Tests | 100 of 100, which gives 70 of 70 points | 70 |",
            r"<br>&lt;b&gt;Split&lt;/b&gt; &#96;a\|b&#96;<br>\*now\* | +7.5 |",
            "| Late penalty | 1 day 12 hours late, 20 points deducted | −20 |",
        ],
    );
    for page in [&format!("{feedback}.html"), "class.html"] {
        school.has(page, &["&lt;b&gt;Split", ">−20<", ">67.5<", ">13.5<"]);
        assert!(!school.read(page).contains("PASSED"), "{page}");
    }
}

#[test]
fn marks_belong_to_the_code_that_was_marked() {
    let school = class(BY_HAND);
    school.check(GRADE, 1, "a table for the markers, with 2 new rows");
    // A spreadsheet has saved the table in its own way, with a column of the markers' own.
    let code = school.rows(TABLE, &["code"]);
    let saved = format!(
        "username;submission;code;design (of 20);design comment;style (of 10);style comment;by\r\n\
         bob;bob;{};10,5;\"a; b\";5;;Kim\r\nada;ada;{};20;;10;;\r\n",
        code[1], code[0]
    );
    school.write(TABLE, &saved);
    assert!(!school.check(GRADE, 0, "").contains("points changed"));
    school.expect(GRADE, "100 57.5 0", "");
    assert_eq!(school.read(TABLE), saved);

    // The tests cannot tell these versions from the marked one.
    for version in ["tidy", "tidier"] {
        school.write("hw/bob/lib.rs", &format!("{WRONG}// {version}\n"));
        school.expect(GRADE, "100 ? 0", "the marks are for other work");
        assert_eq!(school.read(TABLE), saved);
    }
    school.mark("bob", "15", "10");
    school.expect(GRADE, "100 67 0", "");

    // A worse attempt does not count, and so needs no marks.
    school.write("hw/ada/lib.rs", WRONG);
    school.expect(GRADE, "100 67 0", "");

    // Marks out of 20 say nothing about a criterion with 25 points.
    let rules = school
        .read("class.toml")
        .replace("design = 20", "design = 25");
    school.write("class.toml", &rules);
    school.check(GRADE, 1, "fill in `design (of 25)` in quorum-marks-4.csv");
    let columns = ["username", "design (of 25)", "style (of 10)"];
    assert_eq!(
        school.rows("quorum-marks-4.csv", &columns),
        ["ada,,10", "bob,,10"]
    );
}

#[test]
fn the_cap_and_a_penalty_in_percent_apply_to_the_sum() {
    let school = class(&format!("{LATE}late.of-earned = true\n{BY_HAND}"));
    let essential = r#"{"essential_rules": [{"rule": "A majority decides.",
        "tests": ["decisions::a_majority_decides"]}],"#;
    let spec = course::Course::find(&school.path(""))
        .unwrap()
        .exercise("quorum")
        .unwrap()
        .spec_path();
    fs::write(
        &spec,
        fs::read_to_string(&spec)
            .unwrap()
            .replacen('{', essential, 1),
    )
    .unwrap();
    submitted_on(&school, 6, 6);
    school.check(GRADE, 1, "");
    school.mark("ada", "10", "0");
    school.mark("bob", "20", "10");

    // Bob's tests alone are below the cap, but 42 + 30 is above it.
    school.expect(GRADE, "72 62.1 0", "");
    school.has("all.csv", &["Cap: at most 69 points"]);
}

#[test]
fn a_group_has_one_row_and_so_has_a_student_without_ids() {
    let school = class(BY_HAND);
    school.check("grade quorum --class hw", 1, "with 2 new rows");
    school.mark("ada", "20", "5");
    school.mark("bob", "0", "0");
    school.grade("quorum --class hw", "", &["ada 95", "bob 42"]);

    let school = class(BY_HAND);
    fs::rename(school.path("hw/ada"), school.path("hw/red")).unwrap();
    school.write("list.csv", "username,group\nada,red\nbob,\ncy,red\n");
    school.check(GRADE, 1, "with 2 new rows");
    school.mark("red", "20", "5");
    school.mark("bob", "0", "0");
    school.expect(GRADE, "95 42 95", "");
}

#[test]
fn an_appeal_is_a_doubt_once_the_marks_below_it_change() {
    let school = class(BY_HAND);
    school.check(GRADE, 1, "");
    school.mark("ada", "20", "10");
    school.mark("bob", "7", "3");
    school.succeed(GRADE);
    school.succeed("correct bob quorum +2 --reason first");
    school.check("correct bob quorum +1 --reason second", 0, "55 of 100");
    school.succeed(&format!("{GRADE} --feedback feedback"));
    school.has("feedback/bob/feedback.md", &["first; second"]);

    school.write(TABLE, &school.read(TABLE).replace(",7,", ",2,"));
    school.check(GRADE, 1, "corrected from 52 to 55, but has now earned 47");
    school.succeed("correct bob quorum --withdraw");
    school.succeed(GRADE);
    school.check("correct bob quorum +3 --reason both", 0, "50 of 100");
    school.succeed(GRADE);
}

#[test]
fn bad_marks_are_refused_or_keep_the_grade_open() {
    let school = class(BY_HAND);
    school.check(GRADE, 1, "");
    school.mark("ada", "20", "10");
    school.mark("bob", "7", "3");
    let good = school.read(TABLE);
    let bob = good.lines().last().unwrap();

    for (table, says) in [
        (
            good.replace(",7,", ",21,"),
            "line 3: `21` is not a valid mark for `design`",
        ),
        (good.replace(",7,", ",-1,"), "it is negative"),
        (
            good.replace(",7,,", ",7,Err:510,"),
            "line 3: the comment `Err:510` is a spreadsheet's error",
        ),
        (good.replace(",7,,", ",7,#NAME?,"), "write it again"),
        (good.replace(",7,,", ",7,#WERT!,"), "write it again"),
        (
            good.replace(",7,", ",good,"),
            "write the points from 0 to 20",
        ),
        (
            good.replace(",7,,3,", ",7,5,,3"),
            "`7,5` may be a number with a decimal comma",
        ),
        (
            good.replace(",code,", ",version,"),
            "expected one column `code`",
        ),
    ] {
        school.write(TABLE, &table);
        school.check(GRADE, 2, says);
        school.marks("", 2, says);
        assert_eq!(school.read(TABLE), table);
    }
    for (table, says) in [
        (
            good.replace("bob,", "bop,"),
            "line 3: no student has the id of",
        ),
        (
            format!("{good}{}\n", bob.replace(",7,", ",8,")),
            "has 7 in line 3 of quorum-marks.csv, and 8 in line 4 of",
        ),
        (
            good.replace(bob, &bob.replace("code-", "code-0")),
            "line 3: the student has no code",
        ),
    ] {
        for file in school.tables("") {
            fs::remove_file(school.path(&file)).unwrap();
        }
        school.write(TABLE, &table);
        school.expect(GRADE, "100 ? 0", says);
        assert_eq!(school.read(TABLE), table);
    }
    school.check(
        &format!("{GRADE} --html {TABLE}"),
        2,
        "a table of marks by hand",
    );
}

#[test]
fn a_required_check_decides_whether_the_points_count() {
    let school = class(ORAL);
    school.expect(GRADE, "? ? 0", "create oral.csv");
    for (results, marks, says) in [
        (
            "ada,Passed\nbob,",
            "100 ? 0",
            "in the column `oral` of oral.csv",
        ),
        ("ada,failed\nbob,excused", "0 60 0", ""),
        ("ada,absent\nbob,passed\ncy,failed", "0 60 0", ""),
        (
            "ada,failed\nada,passed\nbob,passed",
            "? 60 0",
            "oral.csv, line 2, and oral.csv, line 3, have different results",
        ),
        (
            "ada,failed\nadda,passed\nbob,passed",
            "? 60 0",
            "oral.csv, line 3",
        ),
    ] {
        school.write("oral.csv", &format!("username,oral\n{results}\n"));
        school.expect(GRADE, marks, says);
    }
    school.write("oral.csv", "username,oral\nada,7\n");
    school.check(GRADE, 2, "line 2: `7` is not the result of a check");

    // One check covers two exercises, and its cap never raises any points.
    let rules = "[checks.oral]\nexercises = ['quorum', 'leases']\ncap = 65\n";
    school.write("class.toml", rules);
    school.write("oral.csv", "username,oral\nada,failed\nbob,failed\n");
    school.succeed(&GRADE.replace("quorum", "leases"));
    assert_eq!(
        school.rows("all.csv", &["grade"])[..4],
        ["65", "60", "65", "60"]
    );
}

#[test]
fn a_correction_neither_waives_a_check_nor_hides_a_later_failure_or_attempt() {
    let school = class(&format!("{BY_HAND}{ORAL}"));
    school.check(GRADE, 1, "");
    school.mark("ada", "10", "10");
    school.succeed("correct bob quorum 75 --reason lab");
    school.expect(GRADE, "? ? 0", "a required check has no result");

    school.write("oral.csv", "username,oral\nada,passed\nbob,failed\n");
    school.expect(
        GRADE,
        "90 ? 0",
        "corrected to 75, but has not passed `oral`",
    );
    school.succeed("correct bob quorum 75 --reason confirmed");
    school.succeed("correct ada quorum +2 --reason appeal");
    school.expect(GRADE, "92 75 0", "");

    school.write("hw/ada/lib.rs", &format!("{RIGHT}// tidy\n"));
    school.expect(GRADE, "? 75 0", "attempt 2 counts now");
}

#[test]
fn the_overview_has_the_totals_and_the_lists_of_the_terminal() {
    let school = class(ORAL);
    school.write("hw/dee/lib.rs", "pub fn majority(");
    school.write("list.csv", "username\nada\nbob\ncy\ndee\n");
    school.write("oral.csv", "username,oral\nada,passed\ndee,passed\n");
    school.check(GRADE, 1, "does not compile (1)\n    dee");
    school.succeed("correct cy quorum 80 --reason lab");

    // Ada has 100, Cy 80 without a submission, and Dee 0. Bob's grade is open.
    let totals = "3 students     2 passed  median 80 of 100  1 more open";
    school.check(&format!("{GRADE} --html class.html"), 1, totals);
    school.has(
        "class.html",
        &[
            "2 of 3 submissions passed",
            "Median 80,",
            "1 grade is open",
            "Needs your attention: a required check has no result",
            "For your information: does not compile",
        ],
    );
}

#[test]
fn a_group_with_one_grade_sees_it_although_a_member_is_excused() {
    let school = class(ORAL);
    fs::remove_dir_all(school.path("hw")).unwrap();
    school.write("hw/red_1_901_lib.rs", RIGHT);
    school.write(
        "list.csv",
        "canvas id,username,group\n1,ada,red\n2,bob,red\n",
    );
    school.write("oral.csv", "username,oral\nada,passed\nbob,excused\n");
    school.succeed(&format!("{GRADE} --feedback fb"));
    let feedback = school.read("fb/red_1_901_feedback.md");
    assert!(
        feedback.starts_with("**Your grade: 100 of 100") && !feedback.contains("excused"),
        "{feedback}"
    );
}
