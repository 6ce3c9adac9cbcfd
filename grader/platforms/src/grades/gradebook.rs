//! Gradebooks with one column for each assignment.

use super::error::{FillError, listed};
use crate::names::is_number;

/// Which assignment of a gradebook is meant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Assignment {
    /// The number that the platform gave it, which stands in the column's name and in web addresses.
    Id(String),
    /// Its title, or the whole name of its column.
    Title(String),
}

impl Assignment {
    /// What somebody typed: digits are an id, all else a title.
    #[must_use]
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

/// The column that is wanted, or the only one, and its id or else its title.
pub(super) fn choose(
    columns: &[Column<'_>],
    wanted: Option<&Assignment>,
) -> Result<(usize, String), FillError> {
    let same = |one: &str, other: &str| one.trim().to_lowercase() == other.trim().to_lowercase();
    let fits = |column: &&Column<'_>| match wanted {
        None => true,
        // Where the platform shows no numbers, a title may be one.
        Some(Assignment::Id(id)) if column.id.is_empty() => same(column.title, id),
        Some(Assignment::Id(id)) => column.id == id,
        Some(Assignment::Title(title)) => same(column.title, title) || same(column.header, title),
    };
    let fitting: Vec<&Column<'_>> = columns.iter().filter(fits).collect();
    let names = |columns: &[&Column<'_>]| {
        listed(
            &columns
                .iter()
                .map(|column| column.header)
                .collect::<Vec<_>>(),
        )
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
