//! Tests that the gradebooks of every release open with all that is in them.

use std::path::Path;

use course::Course;
use formats::version::Version;
use tempfile::TempDir;

use super::{attempts_at, attempts_of, handed_in, new_gradebook, record};
use crate::migrate::VERSION;
use crate::{Basis, Gradebook, GradebookError, MarkValue, PlatformGrade, Ungraded};

/// A gradebook of each format. Never change them, since every later release must open them.
///
/// To sample a new format, convert the last sample, put values into the new tables and columns, and
/// dump the file. A dump lacks the pragmas, so copy those from the last sample.
const FORMATS: [&str; VERSION as usize] = [
    include_str!("format-1.sql"),
    include_str!("format-2.sql"),
    include_str!("format-3.sql"),
    include_str!("format-4.sql"),
    include_str!("format-5.sql"),
    include_str!("format-6.sql"),
    include_str!("format-7.sql"),
    include_str!("format-8.sql"),
    include_str!("format-9.sql"),
];

/// Opens a sample after running the SQL in `change` on it. The folder holds its file.
fn open(sample: &str, change: &str) -> (TempDir, Gradebook) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("class.db");
    let old = rusqlite::Connection::open(&path).unwrap();
    old.execute_batch(sample).unwrap();
    old.execute_batch(change).unwrap();
    drop(old);
    (folder, Gradebook::open(&path).unwrap())
}

/// Each column, as `table.column`.
fn columns(book: &Gradebook) -> Vec<String> {
    let query = "SELECT t.name || '.' || c.name FROM sqlite_schema t, pragma_table_info(t.name) \
                 c ORDER BY 1";
    let mut query = book.connection.prepare(query).unwrap();
    let names = query.query_map([], |row| row.get(0)).unwrap();
    names.map(Result::unwrap).collect()
}

#[test]
fn a_gradebook_of_each_format_opens_with_all_that_is_in_it() {
    for (format, sample) in (1..).zip(FORMATS) {
        println!("format {format}");
        let (_folder, book) = open(sample, "");
        let ada = book.student("ada@example.org").unwrap();
        assert_eq!(ada.person.name, "Ada Example");
        let attempts = attempts_of(&book, ada.key);
        let points: Vec<_> = attempts.iter().map(|it| it.verdict.points).collect();
        assert_eq!(points, [50.0, 90.0].map(|it| Some(it.into())));
        assert_eq!(attempts[1].times, ["2026-10-05T21:00:00Z".parse().unwrap()]);
        let corrections = book.corrections("quorum").unwrap();
        assert_eq!(corrections[&ada.key].reason, "the network was down");
        assert!(book.result("result of b").unwrap().is_some());
        let uploads = book.upload_records("quorum").unwrap();
        assert_eq!(uploads.len(), usize::from(format >= 3));
        let extension = book.enrolments("quorum").unwrap()[&ada.key].extended_until;
        assert_eq!(
            extension,
            (format >= 4).then(|| "2026-10-08T21:59:00Z".parse().unwrap())
        );

        // Formats 1 to 3 have to be graded again.
        let used = book.graded_with().unwrap().remove("quorum");
        assert_eq!(
            used.as_ref().map(|it| it.files.is_some()),
            (format >= 4).then_some(true)
        );
        assert_eq!(
            used.and_then(|it| it.seed).as_deref(),
            (format >= 5).then_some("our secret")
        );
        let other = book.with_other_version("quorum", Version::Full).unwrap();
        assert_eq!(
            other.get(&ada.key),
            (format >= 7).then_some(&Ungraded::ForOtherVersion)
        );

        assert_eq!(
            columns(&book),
            columns(&new_gradebook()),
            "a released migration has changed"
        );
    }
}

#[test]
fn the_settings_of_formats_1_to_8_are_remembered() {
    for (format, sample) in (1..=8).zip(FORMATS) {
        println!("format {format}");
        let (_folder, book) = open(sample, "");
        let old = book.remembered().unwrap();
        let overlay = old.overlays.get("quorum").and_then(|it| it.origin.clone());
        assert_eq!(overlay, (format >= 3).then(|| "ours".into()));
        assert_eq!(old.downloaded_at.is_empty(), format < 4);
        let seed = old.seeds.first().map(|(_, seed)| seed.as_str());
        assert_eq!(seed, (format >= 5).then_some("our secret"));
        assert_eq!(
            old.versions.get("leases"),
            (format >= 6).then_some(&Version::Syllabus)
        );
        assert_eq!(
            old.zone.as_deref(),
            (format >= 8).then_some("Europe/Berlin")
        );
    }
}

#[test]
fn the_facts_that_format_8_added_are_read_from_its_sample() {
    let (_folder, book) = open(FORMATS[7], "");
    let [ada, bob] = ["ada@example.org", "bob"].map(|id| book.student(id).unwrap().key);

    let basis = Basis {
        better_push: None,
        earned: 90.0.into(),
        on_platform: Some(PlatformGrade::Points(80.0.into())),
        ungraded: None,
        failed_checks: vec!["oral".to_owned()],
    };
    assert_eq!(book.corrections("quorum").unwrap()[&ada].basis, basis);
    assert_eq!(book.reported("quorum").unwrap()[&ada].basis, basis);
    let ungraded = book.ungraded("quorum").unwrap();
    assert_eq!(ungraded[&bob][0].reason, Ungraded::NotInDownload);
    assert_eq!(book.strays("quorum").unwrap().len(), 1);

    // Of Ada's two attempts, only the second was graded with the class's version.
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let versions = [("vector-clock".to_owned(), Version::Syllabus)].into();
    let course = Course::find(root)
        .unwrap()
        .with_class_versions(root, &versions);
    let mut leases = course.unwrap().exercise("vector-clock").unwrap();
    leases.name = "leases".to_owned();
    let pushed = attempts_at(&book, &leases, ada).remove(0);
    assert_eq!(pushed.number, 2);
    assert!(pushed.commit.unwrap().starts_with("5d1c0ffee0"));
    let other = book.with_other_version("leases", Version::Syllabus);
    assert_eq!(other.unwrap(), [].into());
}

#[test]
fn the_presumed_order_of_old_attempts_holds_until_a_download_puts_it_in_doubt() {
    let has_numbers_after = |content: &str, upload_number| {
        let (_folder, mut book) = open(FORMATS[7], "");
        book.convert::<GradebookError>(|_, _| Ok(())).unwrap();
        let ada = book.student("ada@example.org").unwrap().key;
        let mut submission = handed_in(content, 50.0, None);
        submission.upload_number = upload_number;
        record(&mut book, ada, submission);
        let attempts = attempts_of(&book, ada).into_iter();
        attempts
            .map(|it| it.upload_number.is_some())
            .collect::<Vec<_>>()
    };
    // Ada's attempts are `a` and then `b`.
    assert_eq!(has_numbers_after("b", None), [true, true]);
    assert_eq!(has_numbers_after("c", Some(99017)), [true, true, true]);
    assert_eq!(has_numbers_after("a", Some(99017)), [true, false]);
    assert_eq!(has_numbers_after("a", None), [false, false]);
    assert_eq!(has_numbers_after("c", None), [false, false, false]);
}

#[test]
fn the_facts_that_format_9_added_are_read_from_its_sample() {
    let (_folder, mut book) = open(FORMATS[8], "");
    let [ada, bob] = ["ada@example.org", "bob"].map(|id| book.student(id).unwrap().key);

    let closing = book.closings("quorum").unwrap().remove(&ada).unwrap();
    assert_eq!(closing.earned, Some(90.0.into()));
    assert_eq!(closing.content.unwrap(), "b");
    assert_eq!(
        [closing.unmarked, closing.unchecked],
        [["design"], ["oral"]]
    );
    assert_eq!(closing.at, "2026-10-09T08:00:00Z".parse().ok());
    assert_eq!(
        book.reported("quorum").unwrap()[&ada].cap,
        Some(69.0.into())
    );
    assert_eq!(attempts_of(&book, ada)[1].upload_number, Some(99500));
    let pending = &book.ungraded("quorum").unwrap()[&bob][0];
    assert_eq!(
        (pending.upload_number, &*pending.source),
        (Some(99600), "hw1")
    );
    assert_eq!(book.enrolments("quorum").unwrap()[&ada].team, [ada].into());
    let stray = book.strays("quorum").unwrap().remove(0);
    assert_eq!([stray.label, stray.source], ["by mail", "hw1"]);
    assert_eq!(book.platform_maximum("quorum").unwrap(), Some(20.0));
    let used = book.graded_with().unwrap().remove("quorum").unwrap();
    assert_eq!(used.selection.unwrap().folders["bo"], "v2");
    let cells = book.mark_cells("quorum").unwrap().into_iter();
    assert_eq!(
        cells.map(|(_, cell)| cell.value).collect::<Vec<_>>(),
        [
            MarkValue::Points(17.5.into()),
            MarkValue::Comment("Say why".into())
        ]
    );
    assert_eq!(
        book.marked_as_code("quorum").unwrap(),
        [("ada".into(), "b".into())].into()
    );
    let used = book.used_exports("quorum").unwrap().remove(0);
    assert_eq!(used.grades, "digest of the grades");
    assert_eq!(
        book.first_read(&used.export).unwrap().as_second(),
        1_791_273_600
    );
}

#[test]
fn an_overlay_that_only_the_results_name_is_remembered_without_its_files() {
    let with_overlay = "UPDATE result SET course = 'Splitbrain, the tests and specs in ../ours'";
    let (_folder, book) = open(FORMATS[1], with_overlay);
    let overlay = &book.remembered().unwrap().overlays["quorum"];
    assert_eq!(overlay.origin, Some("../ours".into()));
    assert_eq!(overlay.files, None);
}

#[test]
fn the_name_of_an_old_submission_shows_whether_its_time_had_a_zone() {
    for (label, expected) in [
        ("Ada Example_4711_assignsubmission_file", false),
        ("HW1_aexample_attempt_2026-10-05-14-03-22", false),
        ("13394-80551 - Ada Example - Oct 5, 2026 1203 PM", false),
        ("submission_3301", true),
    ] {
        let (_folder, book) = open(FORMATS[6], &format!("UPDATE attempt SET label = '{label}'"));
        let sql = "SELECT has_zone FROM attempt";
        let has_zone = book.connection.query_row(sql, [], |row| row.get(0));
        assert_eq!(has_zone, Ok(expected), "{label}");
    }
}
