//! Tests writing grades and feedback for upload.

mod canvas;
mod csv;
mod feedback;
mod formulas;
mod gradebooks;
mod moodle;
mod rounds;

use platforms::grades::{Filled, Grade};
use platforms::person::{Id, IdKind, Person};

use crate::table::table;

fn person(name: &str, ids: &[(IdKind, &str)]) -> Person {
    let ids = ids.iter().map(|(kind, id)| Id::new(*kind, id));
    Person {
        name: name.to_owned(),
        ids: ids.collect(),
    }
}

/// Creates a grade for a student with a single id.
fn grade(kind: IdKind, id: &str, points: f64) -> Grade {
    Grade {
        person: person(id, &[(kind, id)]),
        points: Some(points),
        previous: Vec::new(),
        comment: None,
    }
}

fn text(filled: &Filled) -> &str {
    std::str::from_utf8(&filled.bytes).unwrap()
}
