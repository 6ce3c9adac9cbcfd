//! Gradebooks with one column for each assignment.

use crate::fill_error::{FillError, listed};
use crate::names::is_number;

/// Selects an assignment in a gradebook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Assignment {
    /// The platform's number for it, which appears in the column's header and in URLs.
    Id(String),
    /// Its title, or the whole name of its column.
    Title(String),
}

impl Assignment {
    /// Interprets a user's input as an id if it consists of digits, and otherwise as a title.
    pub fn new(text: &str) -> Self {
        let text = text.trim();
        if is_number(text) {
            Self::Id(text.to_owned())
        } else {
            Self::Title(text.to_owned())
        }
    }
}

/// The column of an assignment.
pub(super) struct Column<'t> {
    pub(super) at: usize,
    pub(super) id: &'t str,
    pub(super) title: &'t str,
    pub(super) header: &'t str,
}

/// Finds the wanted column, or the only one if none is named. Returns its index with the
/// assignment's id, or with its title if it has no id.
pub(super) fn choose(
    columns: &[Column<'_>],
    wanted: Option<&Assignment>,
) -> Result<(usize, String), FillError> {
    let same = |one: &str, other: &str| one.trim().to_lowercase() == other.trim().to_lowercase();
    let fits = |column: &&Column<'_>| match wanted {
        None => true,
        // If the platform shows no ids, the digits may be a title.
        Some(Assignment::Id(id)) if column.id.is_empty() => same(column.title, id),
        Some(Assignment::Id(id)) => column.id == id,
        Some(Assignment::Title(title)) => same(column.title, title) || same(column.header, title),
    };
    let fitting: Vec<&Column<'_>> = columns.iter().filter(fits).collect();
    let names = |columns: &[&Column<'_>]| {
        let headers: Vec<_> = columns.iter().map(|column| column.header).collect();
        listed(&headers)
    };
    match (fitting.as_slice(), wanted) {
        ([column], _) if column.id.is_empty() => Ok((column.at, column.title.to_owned())),
        ([column], _) => Ok((column.at, column.id.to_owned())),
        ([], Some(Assignment::Id(wanted) | Assignment::Title(wanted))) => {
            Err(FillError::NoAssignment {
                wanted: wanted.clone(),
                known: names(&columns.iter().collect::<Vec<_>>()),
            })
        }
        (several, _) => Err(FillError::WhichAssignment {
            known: names(several),
        }),
    }
}
