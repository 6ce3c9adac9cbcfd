//! How many lines and cells a table may have. The limits are far above any class, and keep a wrong file from filling the memory.

use std::io;

use super::TableError;

/// In bytes.
pub(super) const LONGEST_CELL: usize = 1 << 20;
/// As many as a spreadsheet has.
pub(super) const MOST_COLUMNS: usize = 16_384;
const MOST_ROWS: usize = 200_000;
const MOST_CELLS: usize = 2_000_000;

/// What the reader has met in a record, and stopped at.
#[derive(Debug, Clone, Copy)]
pub(super) enum Excess {
    LongCell,
    ManyColumns,
}

impl Excess {
    pub(super) fn fault(self, line: usize) -> TableError {
        too_large(match self {
            Self::LongCell => format!(
                "line {line} has a cell of more than {} MB, or a quote that is never closed",
                LONGEST_CELL >> 20
            ),
            Self::ManyColumns => format!("line {line} has more than {MOST_COLUMNS} columns"),
        })
    }
}

/// Refuses a text by the number of its separators and line ends, before any cell is stored.
pub(super) fn check_text(text: &str, separators: &[char]) -> Result<(), TableError> {
    let most_of = |signs: &[char], limit: usize| {
        let counts = signs
            .iter()
            .map(|&sign| text.matches(sign).take(limit + 1).count());
        counts.max().unwrap_or_default()
    };
    if most_of(&['\n', '\r'], MOST_ROWS) > MOST_ROWS {
        return Err(too_large(format!(
            "it has more than {MOST_ROWS} lines, empty ones included"
        )));
    }
    check_cells(most_of(separators, MOST_CELLS))
}

pub(super) fn check_cells(cells: usize) -> Result<(), TableError> {
    if cells > MOST_CELLS {
        return Err(too_large(format!(
            "it has more than {MOST_CELLS} cells, empty ones included"
        )));
    }
    Ok(())
}

fn too_large(what: String) -> TableError {
    let text = format!("{what}; check that this is the right file, and remove what is not needed");
    io::Error::new(io::ErrorKind::FileTooLarge, text).into()
}
