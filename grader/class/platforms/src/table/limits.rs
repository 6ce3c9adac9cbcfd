//! Limits on the size of a table. They are far above what any class needs, and only keep a wrong
//! file from exhausting memory.

use std::io;

use super::TableError;

pub(super) const MAX_CELL_BYTES: usize = 1 << 20;
/// This is also Excel's limit.
pub(super) const MAX_COLUMNS: usize = 16_384;
const MAX_ROWS: usize = 200_000;
const MAX_CELLS: usize = 2_000_000;

/// A limit that a record exceeded.
#[derive(Debug, Clone, Copy)]
pub(super) enum Excess {
    LongCell,
    ManyColumns,
}

impl Excess {
    pub(super) fn into_error(self, line: usize) -> TableError {
        too_large(match self {
            Self::LongCell => format!(
                "line {line} has a cell of more than {} MB, or a quote that is never closed",
                MAX_CELL_BYTES >> 20
            ),
            Self::ManyColumns => format!("line {line} has more than {MAX_COLUMNS} columns"),
        })
    }
}

/// Estimates the table's size from its separators and line breaks, before any cell is allocated.
pub(super) fn check_text(text: &str, separators: &[char]) -> Result<(), TableError> {
    let max_count = |signs: &[char], limit: usize| {
        let counts = signs
            .iter()
            .map(|&sign| text.matches(sign).take(limit + 1).count());
        counts.max().unwrap_or_default()
    };
    if max_count(&['\n', '\r'], MAX_ROWS) > MAX_ROWS {
        return Err(too_large(format!(
            "it has more than {MAX_ROWS} lines, empty ones included"
        )));
    }
    check_cells(max_count(separators, MAX_CELLS))
}

pub(super) fn check_cells(cells: usize) -> Result<(), TableError> {
    if cells > MAX_CELLS {
        return Err(too_large(format!(
            "it has more than {MAX_CELLS} cells, empty ones included"
        )));
    }
    Ok(())
}

fn too_large(what: String) -> TableError {
    let text = format!("{what}; check that this is the right file, and remove what is not needed");
    io::Error::new(io::ErrorKind::FileTooLarge, text).into()
}
