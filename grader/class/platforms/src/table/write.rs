//! Writes a table back, with any adjustments that a platform's importer needs.

use std::collections::BTreeSet;

use super::records::{Cell, Quotes};
use super::{Encoding, Table, is_formula};

impl Table {
    /// Serialises the table. Everything except the cells that were set is reproduced byte for byte.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.to_bytes_without(&[])
    }

    /// Serialises the table without the rows in `left_out`.
    pub(crate) fn to_bytes_without(&self, left_out: &[usize]) -> Vec<u8> {
        self.encoding.encode(&self.text_without(left_out))
    }

    fn text_without(&self, left_out: &[usize]) -> String {
        let left_out: BTreeSet<usize> = left_out.iter().map(|&row| self.rows[row]).collect();
        let mut output = String::with_capacity(self.text.len() + self.text.len() / 4);
        let mut at = self.output_start;
        for (index, record) in self.records.iter().enumerate() {
            let (Some(first), Some(last)) = (record.first(), record.last()) else {
                continue;
            };
            if first.span.start < self.output_start {
                continue;
            }
            let before = std::mem::replace(&mut at, last.span.end);
            if left_out.contains(&index) {
                continue;
            }

            // Copy the line breaks before the record, and then write its cells.
            output.push_str(&self.text[before..first.span.start]);
            let is_written = |column: &usize| {
                self.written
                    .get(*column)
                    .copied()
                    .unwrap_or(self.writes_extra_cells)
            };
            for (nth, column) in (0..record.len()).filter(is_written).enumerate() {
                if nth > 0 {
                    output.push(self.dialect.separator);
                }
                self.write(&record[column], record.len() == 1, &mut output);
            }
        }
        output.push_str(&self.text[at..]);
        output
    }

    fn write(&self, cell: &Cell, alone: bool, output: &mut String) {
        let raw = &self.text[cell.span.clone()];
        let text = cell.text.as_str();
        let special =
            |char: char| char == self.dialect.separator || matches!(char, '"' | '\r' | '\n');
        if !cell.set {
            output.push_str(raw);
        } else if raw.starts_with('"')
            || self.quotes_all && !text.is_empty()
            // Without quotes this would be an empty line, which readers skip.
            || alone && text.is_empty()
            || text.contains(special)
            || text.trim().len() < text.len()
        {
            output.push('"');
            output.push_str(&text.replace('"', "\"\""));
            output.push('"');
        } else {
            output.push_str(text);
        }
    }

    /// Drops the lines above the header, and trims the header's cells.
    pub(crate) fn drop_titles(&mut self) {
        self.output_start = self.records[self.header][0].span.start;
        for (cell, name) in self.records[self.header].iter_mut().zip(&self.headers) {
            if cell.text != *name {
                cell.text = name.clone();
                cell.set = true;
            }
        }
    }

    /// Restricts the output to the columns whose index satisfies `is_kept`.
    pub(crate) fn keep_columns(&mut self, is_kept: impl Fn(usize) -> bool) {
        self.written = (0..self.headers.len()).map(is_kept).collect();
        self.writes_extra_cells = false;
    }

    /// Pads all rows to the width of the header.
    ///
    /// Returns the line number of the first row that has text beyond the header's last column.
    pub(crate) fn pad_rows(&mut self) -> Result<(), usize> {
        let width = self.headers.len();
        let has_extra_text = |row: &super::Row<'_>| {
            let record = &self.records[self.rows[row.position()]];
            record
                .iter()
                .skip(width)
                .any(|cell| !cell.text.trim().is_empty())
        };
        if let Some(row) = self.rows().find(has_extra_text) {
            return Err(row.line());
        }
        self.writes_extra_cells = false;
        for record in &mut self.records[self.header + 1..] {
            lengthen(record, width);
        }
        Ok(())
    }

    /// Applies [`pad_backslashes`] to the cells that need it.
    pub(crate) fn pad_all_backslashes(&mut self) {
        for &at in &self.rows {
            for cell in &mut self.records[at] {
                let padded = pad_backslashes(&cell.text);
                // PHP can read back its own output, and unquoted cells are safe too.
                let was_quoted = self.text[cell.span.clone()].starts_with('"');
                if padded != cell.text && (cell.set || was_quoted && !self.dialect.backslash) {
                    cell.text = padded;
                    cell.set = true;
                }
            }
        }
    }

    /// Escapes every formula with an apostrophe, including those in the header. Formulas in the
    /// `verbatim` columns are left unchanged, and returned.
    pub(crate) fn guard_formulas(&mut self, verbatim: &[usize]) -> Vec<String> {
        let mut kept = Vec::new();
        for record in &mut self.records[self.header..] {
            let cells = record.iter_mut().enumerate();
            for (column, cell) in cells.filter(|(_, cell)| is_formula(&cell.text)) {
                if verbatim.contains(&column) {
                    kept.push(cell.text.clone());
                } else {
                    cell.text.insert(0, '\'');
                    cell.set = true;
                }
            }
        }
        kept
    }

    /// Writes the table in UTF-8 if it was in something else.
    pub(crate) fn make_utf8(&mut self) {
        if !self.encoding.is_utf8() {
            self.encoding = Encoding::UTF_8;
        }
    }

    /// Leaves out the byte order mark.
    pub(crate) fn drop_byte_order_mark(&mut self) {
        self.encoding = Encoding::UTF_8;
    }

    /// Changes the separator.
    pub(crate) fn set_separator(&mut self, separator: char) {
        if separator == self.dialect.separator {
            return;
        }
        self.dialect.separator = separator;
        for cell in self.records.iter_mut().flatten() {
            // An unquoted cell that contains the new separator now needs quotes.
            cell.set |=
                !self.text[cell.span.clone()].starts_with('"') && cell.text.contains(separator);
        }
    }
}

/// Adds empty cells to a record up to `width`.
pub(super) fn lengthen(record: &mut Vec<Cell>, width: usize) {
    let end = record.last().map_or(0, |cell| cell.span.end);
    while record.len() < width {
        record.push(Cell {
            span: end..end,
            text: String::new(),
            quotes: Quotes::Valid,
            set: true,
        });
    }
}

/// Adds a space after each backslash that precedes a quote or ends the cell. PHP would otherwise
/// treat the following quote as escaped.
pub(crate) fn pad_backslashes(text: &str) -> String {
    let mut padded = text.replace("\\\"", "\\ \"");
    if padded.ends_with('\\') {
        padded.push(' ');
    }
    padded
}
