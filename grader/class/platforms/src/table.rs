//! Reads and edits CSV and similar tables without losing their formatting.
//!
//! The separator, encoding, quoting and any title lines are detected and preserved, so a table that
//! is written back differs only in the cells that were set. A workbook is read as the CSV that a
//! spreadsheet would save.

mod detect;
mod encoding;
mod error;
mod guard;
mod limits;
mod records;
mod row;
mod workbook;
mod write;

use std::fs::File;
use std::io::Read;
use std::path::Path;

pub use encoding::{Encoding, text_of};
pub use error::TableError;
use error::{MAX_FILE_MB, refuse_other_formats};
pub(crate) use guard::{guarded, is_formula, unguarded};
pub use records::Dialect;
use records::{Cell, Lines, Quotes, Records, records};
pub use row::Row;
use write::lengthen;
pub(crate) use write::pad_backslashes;

/// A table with a header.
#[derive(Debug, Clone)]
pub struct Table {
    /// The file as it was read.
    text: String,
    lines: Lines,
    encoding: Encoding,
    dialect: Dialect,
    /// Whether the file quotes cells that do not need it.
    quotes_all: bool,
    /// The offset in `text` at which the output starts. Dropping the titles advances it.
    output_start: usize,
    headers: Vec<String>,
    /// All records, including the titles and the header.
    records: Vec<Vec<Cell>>,
    /// The header's index in `records`.
    header: usize,
    /// The indices in `records` of the data rows that are not blank.
    rows: Vec<usize>,
    /// For each column of the header, whether to write it.
    written: Vec<bool>,
    /// Whether to write cells that lie beyond the header's last column.
    writes_extra_cells: bool,
}

impl Table {
    /// Reads a file.
    ///
    /// Fails if the file cannot be read as a table. The message includes its path.
    pub fn read(path: &Path) -> Result<Self, TableError> {
        let read = || {
            let mut bytes = Vec::new();
            File::open(path)?
                .take((MAX_FILE_MB << 20) + 1)
                .read_to_end(&mut bytes)?;
            Self::from_bytes(&bytes)
        };
        read().map_err(|cause| TableError::File {
            path: path.to_owned(),
            cause: Box::new(cause),
        })
    }

    /// Reads a file's content.
    ///
    /// Fails if the bytes are not a valid table, or it is too large.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, TableError> {
        refuse_other_formats(bytes)?;
        if bytes.starts_with(b"PK\x03\x04") {
            return workbook::read(bytes);
        }
        let encoding = Encoding::of(bytes);
        let text = encoding.decode(bytes)?;
        Self::from_text(text, encoding, None)
    }

    /// Parses a table, and detects its `dialect` unless that is known.
    fn from_text(
        text: String,
        encoding: Encoding,
        dialect: Option<Dialect>,
    ) -> Result<Self, TableError> {
        limits::check_text(&text, &detect::SEPARATORS)?;

        // Split the text into records.
        let lines = Lines::new(&text);
        let (body, separator) = match detect::separator_line(&text) {
            Some((body, separator)) => (body, Some(separator)),
            None => (0, None),
        };
        let dialect = dialect.unwrap_or_else(|| detect::dialect(&text[body..], separator));
        let Records {
            list: mut records,
            excess,
        } = records(&text[body..], dialect, usize::MAX);
        if let Some((excess, offset)) = excess {
            return Err(excess.into_error(lines.number(body + offset)));
        }
        let width = records.iter().map(Vec::len).max().unwrap_or_default();
        limits::check_cells(width.saturating_mul(records.len()))?;

        // Make the offsets relative to the whole text, and catch stray quotes that would hide rows.
        for cell in records.iter_mut().flatten() {
            cell.span = cell.span.start + body..cell.span.end + body;
            let swallows_rows = match cell.quotes {
                Quotes::Valid => false,
                Quotes::TextAfter => text[cell.span.clone()].contains(['\r', '\n']),
                Quotes::Open => true,
            };
            if swallows_rows {
                return Err(TableError::OpenQuote {
                    line: lines.number(cell.span.start),
                });
            }
        }

        let header = detect::header(&records).ok_or(TableError::Empty)?;
        let is_binary = |char: char| char.is_control() && !char.is_whitespace();
        if records[header]
            .iter()
            .any(|cell| cell.text.contains(is_binary))
        {
            return Err(TableError::NotText);
        }

        let mut cells = records
            .iter()
            .flatten()
            .filter(|cell| !cell.text.is_empty());
        let quotes_all = cells.all(|cell| text[cell.span.clone()].starts_with('"'));
        let table = Self {
            text,
            lines,
            encoding,
            dialect,
            quotes_all,
            output_start: 0,
            headers: Vec::new(),
            records,
            header,
            rows: Vec::new(),
            written: Vec::new(),
            writes_extra_cells: true,
        };
        Ok(table.with_header(header))
    }

    /// Makes the first record that satisfies `is_header` the header. If there is none, the detected
    /// header stays.
    #[must_use]
    pub fn header_where(self, is_header: impl Fn(&[String]) -> bool) -> Self {
        let found = self
            .records
            .iter()
            .position(|record| is_header(&column_names(record)));
        let header = found.unwrap_or(self.header);
        self.with_header(header)
    }

    /// Checks whether any record satisfies `is_header`.
    pub(crate) fn has_header(&self, is_header: impl Fn(&[String]) -> bool) -> bool {
        self.records
            .iter()
            .any(|record| is_header(&column_names(record)))
    }

    fn with_header(mut self, header: usize) -> Self {
        let has_text = |record: &Vec<Cell>| record.iter().any(|cell| !cell.text.trim().is_empty());
        self.header = header;
        self.headers = column_names(&self.records[header]);
        self.rows = (header + 1..self.records.len())
            .filter(|&at| has_text(&self.records[at]))
            .collect();
        self.written = vec![true; self.headers.len()];
        self
    }

    /// Returns the trimmed names of the columns.
    pub fn headers(&self) -> &[String] {
        &self.headers
    }

    /// Finds the first column with one of these names, ignoring case.
    pub fn column(&self, names: &[&str]) -> Option<usize> {
        let wanted: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
        self.headers
            .iter()
            .position(|header| wanted.contains(&header.to_lowercase()))
    }

    /// Returns the rows below the header, skipping blank ones.
    pub fn rows(&self) -> impl ExactSizeIterator<Item = Row<'_>> + DoubleEndedIterator + Clone {
        (0..self.rows.len()).map(|index| Row { table: self, index })
    }

    /// Returns the text of a cell, or an empty string if there is no such cell.
    pub fn cell(&self, row: usize, column: usize) -> &str {
        let cell = self
            .rows
            .get(row)
            .and_then(|&at| self.records[at].get(column));
        cell.map_or("", |cell| &cell.text)
    }

    /// Returns the text of a column's cell in each row.
    pub(crate) fn cells(&self, column: usize) -> impl Iterator<Item = &str> + Clone {
        (0..self.rows.len()).map(move |row| self.cell(row, column))
    }

    /// Sets the text of a cell. If the dialect cannot represent a backslash before a quote, a space
    /// is inserted between them.
    ///
    /// Panics if there is no such row, or no such column in the header.
    pub fn set(&mut self, row: usize, column: usize, text: &str) {
        assert!(
            column < self.headers.len(),
            "column {column} of {}",
            self.headers.len()
        );
        let text = if self.dialect.backslash {
            pad_backslashes(text)
        } else {
            text.to_owned()
        };
        let record = &mut self.records[self.rows[row]];
        lengthen(record, column + 1);
        let cell = &mut record[column];
        if cell.text != text {
            cell.text = text;
            cell.set = true;
        }
    }

    /// How the file is encoded.
    pub fn encoding(&self) -> Encoding {
        self.encoding
    }

    /// Returns the file's separator and escaping style.
    pub fn dialect(&self) -> Dialect {
        self.dialect
    }
}

fn column_names(record: &[Cell]) -> Vec<String> {
    // If the file has two byte order marks, the second ends up in the first name.
    let is_blank = |char: char| char.is_whitespace() || char == '\u{feff}';
    record
        .iter()
        .map(|cell| cell.text.trim_matches(is_blank).to_owned())
        .collect()
}
