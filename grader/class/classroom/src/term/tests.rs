//! `tests/` has the files of a term as the first release with `[final]` wrote and read them, with a
//! gradebook of format 3. `tests/format-4/` and `tests/format-5/` have those of the next two
//! releases. Never change these files.

mod by_hand;
mod conversion;
mod extensions;
mod late_days;
mod settings;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use course::Course;
use gradebook::{Contradiction, Details, Gradebook};
use platforms::grades::Flavour;
use platforms::table::Table;
use tempfile::TempDir;

use super::{Term, enter_rosters};
use crate::exports::Export;
use crate::{Assessments, Overwrite, Results, Setup, closing};

const PACKAGE: &str = env!("CARGO_MANIFEST_DIR");
const FORMAT_3: &str = include_str!("tests/gradebook.sql");
const FORMAT_4: &str = include_str!("tests/format-4/gradebook.sql");

fn tiny_course() -> Course {
    Course::find(&Path::new(PACKAGE).join("../../tests/gate/course")).unwrap()
}

/// A term in a temporary folder.
struct Stored {
    gradebook: Gradebook,
    setup: Setup,
    folder: TempDir,
}

impl Stored {
    /// Opens the gradebook that `sql` creates, beside these `files`, without converting it.
    fn unconverted(sql: &str, files: &[(&str, &str)]) -> Self {
        Self::in_course(&tiny_course(), sql, files)
    }

    fn in_course(course: &Course, sql: &str, files: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in files {
            test_support::files::write(&folder.path().join(name), text);
        }
        let setup = Setup::read(course, &folder.path().join("class.toml")).unwrap();
        let old = rusqlite::Connection::open(setup.gradebook_path()).unwrap();
        old.execute_batch(&format!("PRAGMA synchronous = OFF; {sql}"))
            .unwrap();
        let gradebook = Gradebook::open(&setup.gradebook_path()).unwrap();
        Self {
            gradebook,
            setup,
            folder,
        }
    }

    fn open(sql: &str, files: &[(&str, &str)]) -> Self {
        let mut term = Self::unconverted(sql, files);
        term.setup.convert(&mut term.gradebook, true).unwrap();
        term
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn results(&self) -> Results {
        let assessments = Assessments::read(self.setup.rules()).unwrap();
        Results::calculate(&self.gradebook, &self.setup, &assessments, Details::Points).unwrap()
    }

    /// Records that all results fit the settings, as a class run does.
    fn grade_again(&mut self) {
        for name in self.gradebook.exercises().unwrap() {
            let settings = self.setup.graded_with(&name).unwrap();
            self.gradebook.keep_graded_with(&name, &settings).unwrap();
        }
    }

    /// Closes all exercises on 1 December 2020.
    fn close(&mut self) {
        let now = "2020-12-01T00:00:00Z".parse().unwrap();
        for standings in self.results().graded() {
            closing::close(&mut self.gradebook, standings, now).unwrap();
        }
    }

    /// Returns the table of marks and the summary.
    fn marks(&self) -> (String, String) {
        let term = Term::new(&self.setup, &self.results()).unwrap();
        let table = String::from_utf8(term.csv(Flavour::Plain)).unwrap();
        (table, term.summary())
    }

    /// Checks the marks, in which `?` stands for an open one, and that the summary `says` something.
    #[track_caller]
    fn check(&self, expected: &str, says: &str) {
        let (table, summary) = self.marks();
        let marks = cells(&table, "mark");
        let marks: Vec<_> = marks
            .iter()
            .map(|it| if it.is_empty() { "?" } else { it })
            .collect();
        assert_eq!(marks.join(" "), expected, "{summary}");
        assert!(summary.contains(says), "expected `{says}` in:\n{summary}");
    }
}

/// Returns the cells of one column of a table.
fn cells(table: &str, header: &str) -> Vec<String> {
    let table = Table::from_bytes(table.as_bytes()).unwrap();
    let column = table.column(&[header]).unwrap();
    table.rows().map(|row| row[column].to_owned()).collect()
}

#[test]
fn a_term_of_format_4_gives_the_same_table_as_in_its_release() {
    let files = [
        ("class.toml", include_str!("tests/format-4/class.toml")),
        ("exam.csv", include_str!("tests/format-4/exam.csv")),
    ];
    let mut term = Stored::open(FORMAT_4, &files);
    let worksheet = Path::new(PACKAGE).join("src/term/tests/format-4/worksheet.csv");
    for rosters in [&[][..], &[worksheet]] {
        enter_rosters(
            &mut term.gradebook,
            &term.setup,
            rosters,
            Contradiction::Ask,
        )
        .unwrap();
        assert_eq!(term.marks().0, include_str!("tests/format-4/marks.csv"));
    }
}

#[test]
fn a_term_of_format_5_gives_the_same_table_whatever_has_become_of_its_spec() {
    let rules = ("class.toml", include_str!("tests/format-5/class.toml"));
    let spec = include_str!("tests/format-5/quorum.json");
    let sql = include_str!("tests/format-5/gradebook.sql");
    for files in [&[rules][..], &[rules, ("quorum.json", spec)]] {
        let (table, summary) = Stored::open(sql, files).marks();
        assert_eq!(table, include_str!("tests/format-5/marks.csv"), "{summary}");
    }

    let edited = spec.replace("60", "50");
    let term = Stored::open(sql, &[rules, ("quorum.json", &edited)]);
    term.check("? ? ?", "your spec or overlay has changed");
    let copy = fs::read_to_string(term.path("saved-overlays/quorum.json"));
    assert_eq!(copy.unwrap(), spec);
}

/// Opens the term of format 3 after the SQL `edit`, grades it again, and closes it.
fn term_of_format_3(edit: &str) -> Stored {
    let files = [
        ("class.toml", include_str!("tests/class.toml")),
        ("exam.csv", include_str!("tests/exam.csv")),
    ];
    let mut term = Stored::open(&format!("{FORMAT_3}{edit}"), &files);
    term.check("? ? 55 75", "the work has to be graded again");
    term.grade_again();
    term.close();
    term
}

#[test]
fn a_score_in_canvas_is_no_late_penalty_if_format_3_does_not_say_which_grade_it_belongs_to() {
    let regraded = "UPDATE grade SET earlier = '[95.0]' WHERE student = 1;";
    term_of_format_3(regraded).check("? 64.5 55 75", "");
}

#[test]
fn a_late_attempt_in_canvas_does_not_cost_the_points_of_one_that_was_on_time() {
    // Canvas shows 20 of 100 for Ada's late attempt. Bo's code, which has 60 points, becomes her
    // first attempt.
    let earlier = "INSERT INTO attempt SELECT 1, exercise, content, 0, fingerprint, label, \
                   folder, ignored, NULL, 0, 0, times, NULL, tests, NULL FROM attempt WHERE \
                   student = 2; UPDATE upload SET record = json_set(record, '$.kept.percent', \
                   20.0) WHERE platform_row = 'Canvas/55/1';";
    let (table, _) = term_of_format_3(earlier).marks();
    assert_eq!(cells(&table, "quorum (of 100)")[0], "60", "{table}");
}

#[test]
fn a_term_of_format_3_gives_its_marks_once_it_has_been_graded_again() {
    let mut stored = term_of_format_3("");
    let (table, _) = stored.marks();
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
    let uploaded = stored.path("export.csv");
    let export = "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
                  Ada,1,ada,A,91\nBo,2,bo,A,64.5\nCy,3,cy,A,55\nDi,4,di,A,75\n";
    fs::write(&uploaded, export).unwrap();
    let uploaded = Export::read(&uploaded, &mut stored.gradebook).unwrap();
    let term = Term::new(&stored.setup, &stored.results()).unwrap();
    let mut records = stored.gradebook.upload_records(Term::RECORDS).unwrap();
    let overwrite = Overwrite::Students(BTreeSet::new());
    let filled = term
        .fill(&uploaded, None, &overwrite, &mut records)
        .unwrap();
    let expected = "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
                    Ada,1,ada,A,87\nCy,3,cy,A,49\n";
    assert_eq!(String::from_utf8(filled.bytes).unwrap(), expected);
}
