//! Tests writing grades and feedback for upload.

mod canvas;
mod csv;
mod feedback;
mod formulas;
mod gradebooks;
mod moodle;
mod rounds;

use platforms::grades::{Filled, Grade};
use platforms::person::{IdKind, Person};

use crate::table::table;

/// Creates a grade for a student with a single id.
fn grade(kind: IdKind, id: &str, points: f64) -> Grade {
    Grade {
        person: Person::new(id, [(kind, id)]),
        points: Some(points),
        ..Grade::default()
    }
}

fn text(filled: &Filled) -> &str {
    std::str::from_utf8(&filled.bytes).unwrap()
}

#[track_caller]
fn assert_has(filled: &Filled, part: &str) {
    let text = text(filled);
    assert!(text.contains(part), "expected `{part}` in:\n{text}");
}

/// Returns the students in the one note that contains `part`.
#[track_caller]
fn named(filled: &Filled, part: &str) -> String {
    let notes = &filled.notes;
    let found: Vec<_> = notes.iter().filter(|it| it.text.contains(part)).collect();
    assert_eq!(found.len(), 1, "{part:?} in {notes:#?}");
    found[0].people.join("; ")
}
