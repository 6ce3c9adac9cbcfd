//! `tests/` has the files of a term as the first release with `[final]` wrote and read them, with a
//! gradebook of format 3. `tests/format-4/` and `tests/format-5/` have those of the next two
//! releases. Never change these files.

mod by_hand;
mod extensions;
mod settings;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use course::Course;
use gradebook::{Contradiction, Gradebook, Rules};
use platforms::grades::Flavour;
use platforms::table::Table;
use tempfile::TempDir;

use super::{Inputs, Term, TermError};
use crate::{Overlays, Overwrite};

const PACKAGE: &str = env!("CARGO_MANIFEST_DIR");

/// Opens the gradebook that `sql` creates, together with the small course that it was graded in.
fn open(sql: &str) -> (Gradebook, Course, TempDir) {
    let course = Course::find(&Path::new(PACKAGE).join("../../tests/gate/course")).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("gradebook.db");
    let old = rusqlite::Connection::open(&path).unwrap();
    old.execute_batch(sql).unwrap();
    drop(old);
    (Gradebook::open(&path).unwrap(), course, folder)
}

fn term<'a>(
    gradebook: &mut Gradebook,
    course: &'a Course,
    rules: &'a Rules,
    rules_path: &'a Path,
    rosters: &'a [PathBuf],
) -> Result<Term<'a>, TermError> {
    let inputs = Inputs {
        course,
        rules,
        rules_path,
        rosters,
        contradiction: Contradiction::Ask,
        not_applied: &[],
    };
    Term::new(gradebook, inputs)
}

/// Returns the table of marks and the summary for the gradebook that `sql` creates.
fn stored_term(sql: &str, rules_path: &Path, rosters: &[PathBuf]) -> (String, String) {
    let (mut gradebook, course, _folder) = open(sql);
    let rules = Rules::read(rules_path).unwrap();
    let term = term(&mut gradebook, &course, &rules, rules_path, rosters).unwrap();
    let table = String::from_utf8(term.csv(Flavour::Plain)).unwrap();
    (table, term.summary())
}

/// Returns the cells of one column of a table.
fn cells(table: &str, header: &str) -> Vec<String> {
    let table = Table::from_bytes(table.as_bytes()).unwrap();
    let column = table.column(&[header]).unwrap();
    table.rows().map(|row| row[column].to_owned()).collect()
}

#[test]
fn a_term_of_format_4_gives_the_same_table_as_in_its_release() {
    let files = Path::new(PACKAGE).join("src/term/tests/format-4");
    let sql = include_str!("tests/format-4/gradebook.sql");
    for rosters in [&[][..], &[files.join("worksheet.csv")]] {
        let (table, _) = stored_term(sql, &files.join("class.toml"), rosters);
        assert_eq!(table, include_str!("tests/format-4/marks.csv"));
    }
}

#[test]
fn a_term_of_format_5_with_a_short_spec_gives_the_same_table_as_in_its_release() {
    let files = Path::new(PACKAGE).join("src/term/tests/format-5");
    let (mut gradebook, course, _folder) = open(include_str!("tests/format-5/gradebook.sql"));
    let rules_path = files.join("class.toml");
    let rules = Rules::read(&rules_path).unwrap();

    let mut overlays = Overlays::choose(&course, &[], None, &gradebook, &[]).unwrap();
    let with_copy = overlays.course().unwrap();
    let with_file = course.with_spec(&files.join("quorum.json"), &[]).unwrap();
    for course in [with_copy, with_file] {
        let term = term(&mut gradebook, &course, &rules, &rules_path, &[]).unwrap();
        let table = String::from_utf8(term.csv(Flavour::Plain)).unwrap();
        assert_eq!(table, include_str!("tests/format-5/marks.csv"));
    }
}

#[test]
fn a_score_in_canvas_is_no_late_penalty_if_format_3_does_not_say_which_grade_it_belongs_to() {
    let regraded = "UPDATE grade SET earlier = '[95.0]' WHERE student = 1;";
    let sql = format!("{}{regraded}", include_str!("tests/gradebook.sql"));
    let rules = Path::new(PACKAGE).join("src/term/tests/class.toml");
    let (table, summary) = stored_term(&sql, &rules, &[]);
    assert_eq!(cells(&table, "mark"), ["", "64.5", "55", "75"], "{summary}");
}

#[test]
fn a_late_attempt_in_canvas_does_not_cost_the_points_of_one_that_was_on_time() {
    // Canvas shows 20 of 100 for Ada's late attempt. Bo's code, which has 60 points, becomes her
    // first attempt.
    let earlier = "INSERT INTO attempt SELECT 1, exercise, content, 0, fingerprint, label, \
                   folder, ignored, NULL, 0, 0, times, NULL, tests, NULL FROM attempt WHERE \
                   student = 2; UPDATE upload SET record = json_set(record, '$.kept.percent', \
                   20.0) WHERE platform_row = 'Canvas/55/1';";
    let sql = format!("{}{earlier}", include_str!("tests/gradebook.sql"));
    let rules = Path::new(PACKAGE).join("src/term/tests/class.toml");
    let (table, _) = stored_term(&sql, &rules, &[]);
    assert_eq!(cells(&table, "quorum (of 100)")[0], "60", "{table}");
}

#[test]
fn a_term_of_an_earlier_release_opens_whole_and_gives_its_marks() {
    let files = Path::new(PACKAGE).join("src/term/tests");
    let (mut gradebook, course, folder) = open(include_str!("tests/gradebook.sql"));
    let rules_path = files.join("class.toml");
    let rules = Rules::read(&rules_path).unwrap();
    let term = term(&mut gradebook, &course, &rules, &rules_path, &[]).unwrap();
    assert!(term.is_complete());
    let table = String::from_utf8(term.csv(Flavour::Plain)).unwrap();
    let rows: Vec<&str> = table.lines().collect();
    let earlier: Vec<&str> = include_str!("tests/marks.csv").lines().collect();
    assert_eq!(rows[0], format!("{},platform mark", earlier[0]));
    assert_eq!(rows[2], format!("{},64.5", earlier[2]));
    assert_eq!(rows[4], format!("{},75", earlier[4]));
    // That release gave Ada 91, without Canvas's late penalty of 10, and wrote 55 into Canvas for
    // Cy, who has failed.
    assert!(rows[1].starts_with("Ada,,,ada,,87,B,"), "{}", rows[1]);
    let lowered = earlier[3].replace(
        "grade F.",
        "grade F. The platform shows 49, which has the same grade.",
    );
    assert_eq!(rows[3], format!("{lowered},49"));

    // The marks that the old release uploaded are still recognised as ours, and are replaced.
    let uploaded = folder.path().join("export.csv");
    let export = "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
                  Ada,1,ada,A,91\nBo,2,bo,A,64.5\nCy,3,cy,A,55\nDi,4,di,A,75\n";
    std::fs::write(&uploaded, export).unwrap();
    let mut records = gradebook.upload_records(Term::RECORDS).unwrap();
    let overwrite = Overwrite::Students(BTreeSet::new());
    let filled = term
        .fill(&uploaded, None, &overwrite, &mut records)
        .unwrap();
    let expected = "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
                    Ada,1,ada,A,87\nCy,3,cy,A,49\n";
    assert_eq!(String::from_utf8(filled.bytes).unwrap(), expected);
}
