//! Delimited tables as people and platforms save them.
//!
//! Separator, encoding, quoting and titles above the header are found out, and kept: a table that is
//! written again differs from the file only in the cells that were set.

mod detect;
mod encoding;
mod error;
mod guard;
mod limits;
mod records;
mod row;
mod write;

use std::fs::File;
use std::io::Read;
use std::path::Path;

pub use encoding::{Encoding, text_of};
pub use error::TableError;
use error::{LARGEST_MB, refuse_other_formats};
pub(crate) use guard::{guarded, is_formula};
pub use records::Dialect;
use records::{Cell, Lines, Quotes, Records, records};
pub use row::Row;
use write::lengthen;

#[doc(hidden)]
pub use TableError as TableFault;
pub(crate) use write::part_backslashes;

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
    /// Whether what a spreadsheet would change stands behind an apostrophe.
    guarded: bool,
    /// Where in the text the output begins: behind the titles, once they are dropped.
    begins: usize,
    headers: Vec<String>,
    /// All that is above the header, the header, and the rows.
    records: Vec<Vec<Cell>>,
    header: usize,
    /// The places of the rows among the records. Records without any text are none.
    rows: Vec<usize>,
    /// Whether a column is written, for all that the header names.
    written: Vec<bool>,
    /// Whether the cells beyond the header are written.
    overhang: bool,
}

impl Table {
    /// Reads a file.
    ///
    /// # Errors
    ///
    /// If it is no table, with the file's name in the message.
    pub fn read(path: &Path) -> Result<Self, TableError> {
        let read = || {
            let mut bytes = Vec::new();
            File::open(path)?
                .take((LARGEST_MB << 20) + 1)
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
    /// # Errors
    ///
    /// If it is no table.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, TableError> {
        refuse_other_formats(bytes)?;
        let (text, encoding) = encoding::decode(bytes)?;
        limits::check_text(&text, &detect::SEPARATORS)?;
        let lines = Lines::of(&text);
        let (body, separator) = match detect::separator_line(&text) {
            Some((body, separator)) => (body, Some(separator)),
            None => (0, None),
        };
        let dialect = detect::dialect(&text[body..], separator);
        let Records {
            list: mut records,
            excess,
        } = records(&text[body..], dialect, usize::MAX);
        if let Some((excess, place)) = excess {
            return Err(excess.fault(lines.number(body + place)));
        }
        let width = records.iter().map(Vec::len).max().unwrap_or_default();
        limits::check_cells(width.saturating_mul(records.len()))?;
        for cell in records.iter_mut().flatten() {
            cell.place = cell.place.start + body..cell.place.end + body;
            let swallows_rows = match cell.quotes {
                Quotes::Sound => false,
                Quotes::TextAfter => text[cell.place.clone()].contains(['\r', '\n']),
                Quotes::Open => true,
            };
            if swallows_rows {
                return Err(TableError::OpenQuote {
                    line: lines.number(cell.place.start),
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
        let quotes_all = cells.all(|cell| text[cell.place.clone()].starts_with('"'));
        let table = Self {
            text,
            lines,
            encoding,
            dialect,
            quotes_all,
            guarded: false,
            begins: 0,
            headers: Vec::new(),
            records,
            header,
            rows: Vec::new(),
            written: Vec::new(),
            overhang: true,
        };
        Ok(table.with_header(header))
    }

    /// The same table, in which [`guarded`] texts say what they said before.
    pub(crate) fn without_guards(mut self) -> Self {
        self.guarded = true;
        for cell in self.records.iter_mut().flatten() {
            cell.text = guard::unguarded(&cell.text).to_owned();
        }
        let header = self.header;
        self.with_header(header)
    }

    /// The same table under the first record that `is_header` knows, for callers who know what a column
    /// must be called. Without one, the header stays what it was.
    #[must_use]
    pub fn header_where(self, is_header: impl Fn(&[String]) -> bool) -> Self {
        let found = self
            .records
            .iter()
            .position(|record| is_header(&names(record)));
        let header = found.unwrap_or(self.header);
        self.with_header(header)
    }

    /// Whether any record is a header that `is_header` knows.
    pub(crate) fn has_header(&self, is_header: impl Fn(&[String]) -> bool) -> bool {
        self.records.iter().any(|record| is_header(&names(record)))
    }

    fn with_header(mut self, header: usize) -> Self {
        let says_something =
            |record: &Vec<Cell>| record.iter().any(|cell| !cell.text.trim().is_empty());
        self.header = header;
        self.headers = names(&self.records[header]);
        self.rows = (header + 1..self.records.len())
            .filter(|&at| says_something(&self.records[at]))
            .collect();
        self.written = vec![true; self.headers.len()];
        self
    }

    /// The names of the columns, without blanks around them.
    #[must_use]
    pub fn headers(&self) -> &[String] {
        &self.headers
    }

    /// The first column that is called one of `names`, whatever their capitals.
    #[must_use]
    pub fn column(&self, names: &[&str]) -> Option<usize> {
        let wanted: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
        self.headers
            .iter()
            .position(|header| wanted.contains(&header.to_lowercase()))
    }

    /// The rows below the header, without those that say nothing.
    pub fn rows(&self) -> impl ExactSizeIterator<Item = Row<'_>> + DoubleEndedIterator + Clone {
        (0..self.rows.len()).map(|index| Row { table: self, index })
    }

    /// What a cell says; empty where there is none.
    #[must_use]
    pub fn cell(&self, row: usize, column: usize) -> &str {
        let cell = self
            .rows
            .get(row)
            .and_then(|&at| self.records[at].get(column));
        cell.map_or("", |cell| &cell.text)
    }

    /// Makes a cell say `text`. Where the file's dialect has no way to write a backslash before a quote, a
    /// blank goes between them.
    ///
    /// # Panics
    ///
    /// If there is no such row, or no such column in the header.
    pub fn set(&mut self, row: usize, column: usize, text: &str) {
        assert!(
            column < self.headers.len(),
            "column {column} of {}",
            self.headers.len()
        );
        let text = if self.dialect.backslash {
            part_backslashes(text)
        } else {
            text.to_owned()
        };
        let record = &mut self.records[self.rows[row]];
        lengthen(record, column + 1);
        let cell = &mut record[column];
        if cell.text != text {
            (cell.text, cell.set) = (text, true);
        }
    }

    /// How the file is encoded.
    #[must_use]
    pub fn encoding(&self) -> Encoding {
        self.encoding
    }

    /// How the file's cells are told apart.
    #[must_use]
    pub fn dialect(&self) -> Dialect {
        self.dialect
    }
}

fn names(record: &[Cell]) -> Vec<String> {
    // Files that were marked twice have a mark left in the first name.
    let is_blank = |char: char| char.is_whitespace() || char == '\u{feff}';
    record
        .iter()
        .map(|cell| cell.text.trim_matches(is_blank).to_owned())
        .collect()
}
