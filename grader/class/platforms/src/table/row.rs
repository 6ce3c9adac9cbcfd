//! One row of a table.

use std::ops::Index;

use super::Table;
use super::records::Cell;

/// A row of a table. `row[column]` is the text of a cell, and is empty if the row is too short.
#[derive(Debug, Clone, Copy)]
pub struct Row<'t> {
    pub(super) table: &'t Table,
    pub(super) index: usize,
}

impl<'t> Row<'t> {
    /// Returns the row's index, for [`Table::cell`] and [`Table::set`].
    pub fn position(&self) -> usize {
        self.index
    }

    /// The line of the file in which the row begins, counted from 1.
    pub fn line(&self) -> usize {
        let offset = self.cells().first().map_or(0, |cell| cell.span.start);
        self.table.lines.number(offset)
    }

    /// How many cells the row has, which may be fewer or more than the header has.
    pub fn width(&self) -> usize {
        self.cells().len()
    }

    /// Returns the text of one cell for each column of the header.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &'t str> + use<'t> {
        let Self { table, index } = *self;
        (0..table.headers.len()).map(move |column| table.cell(index, column))
    }

    /// Whether a cell is written in quotes.
    pub(crate) fn is_quoted(&self, column: usize) -> bool {
        let cell = self.cells().get(column);
        cell.is_some_and(|cell| self.table.text[cell.span.clone()].starts_with('"'))
    }

    fn cells(&self) -> &'t [Cell] {
        &self.table.records[self.table.rows[self.index]]
    }
}

impl Index<usize> for Row<'_> {
    type Output = str;

    fn index(&self, column: usize) -> &str {
        self.table.cell(self.index, column)
    }
}
