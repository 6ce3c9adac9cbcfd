//! Tests the gradebook's file: opening it, and undoing changes.

use std::assert_matches;

use super::enrol;
use crate::{Gradebook, GradebookError};

#[test]
fn a_foreign_or_newer_file_is_left_alone() {
    let folder = tempfile::tempdir().unwrap();
    let text = folder.path().join("notes.txt");
    let notes = "not a gradebook, but long enough to have the head of one ".repeat(4);
    std::fs::write(&text, &notes).unwrap();

    let foreign = folder.path().join("foreign.db");
    let other = rusqlite::Connection::open(&foreign).unwrap();
    other
        .execute_batch("CREATE TABLE recipe (name TEXT)")
        .unwrap();
    for path in [&text, &foreign] {
        let error = Gradebook::open(path).unwrap_err();
        assert_matches!(error, GradebookError::NotAGradebook(_), "{error}");
    }
    assert_eq!(std::fs::read_to_string(&text).unwrap(), notes);

    let newer = folder.path().join("newer.db");
    let book = Gradebook::open(&newer).unwrap();
    book.connection
        .pragma_update(None, "user_version", 99)
        .unwrap();
    drop(book);
    let error = Gradebook::open(&newer).unwrap_err().to_string();
    assert!(error.contains("format 99"), "{error}");
}

/// A second assistant has to roll back the journal of a run that was killed.
#[cfg(unix)]
#[test]
fn the_journal_has_the_permissions_of_the_gradebook() {
    use std::os::unix::fs::PermissionsExt;

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("class.db");
    let book = Gradebook::open(&path).unwrap();
    std::fs::set_permissions(&path, PermissionsExt::from_mode(0o664)).unwrap();
    let unfinished = "BEGIN; INSERT INTO student (name) VALUES ('Ada')";
    book.connection.execute_batch(unfinished).unwrap();
    let journal = folder.path().join("class.db-journal").metadata().unwrap();
    assert_eq!(journal.permissions().mode() & 0o777, 0o664);
}

#[test]
fn work_that_fails_leaves_the_gradebook_as_it_was() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut book = Gradebook::open(file.path()).unwrap();
    let enrol = |book: &mut Gradebook, name: &str, outcome: Result<(), ()>| {
        enrol(book, name);
        outcome
    };
    let refused = book.all_or_nothing(|book| {
        book.all_or_nothing(|book| enrol(book, "ada", Ok(())))
            .unwrap()?;
        enrol(book, "bo", Err(()))
    });
    assert_eq!(refused.unwrap(), Err(()));
    let accepted = book.all_or_nothing(|book| {
        book.all_or_nothing(|book| enrol(book, "cy", Err(())))
            .unwrap()
            .unwrap_err();
        enrol(book, "di", Ok(()))
    });
    assert_eq!(accepted.unwrap(), Ok(()));
    let students = Gradebook::open(book.path()).unwrap().students().unwrap();
    let names = students.iter().map(|student| student.person.name.as_str());
    assert_eq!(names.collect::<Vec<_>>(), ["di"]);
}
