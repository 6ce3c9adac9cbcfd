//! Splits delimited text into records and cells, keeping their positions in the text.

use std::ops::Range;

use csv_core::{ReadFieldResult, ReaderBuilder};

use super::limits::{Excess, MAX_CELL_BYTES, MAX_COLUMNS};

/// The separator and escaping style of a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Dialect {
    /// The character between two cells.
    pub separator: char,
    /// Whether a backslash escapes a following quote. This is peculiar to PHP, and so to Moodle.
    pub backslash: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Cell {
    /// The cell's byte range in the text, including its quotes.
    pub(super) span: Range<usize>,
    /// The content, without quotes.
    pub(super) text: String,
    pub(super) quotes: Quotes,
    /// Whether the cell must be written from `text`, instead of being copied from the file.
    pub(super) set: bool,
}

/// The state of a cell's quotes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Quotes {
    /// The cell is correctly quoted, or not quoted at all.
    Valid,
    /// Text follows the closing quote.
    TextAfter,
    /// The closing quote is missing.
    Open,
}

/// The parsed records of a text. Empty lines are skipped.
pub(super) struct Records {
    pub(super) list: Vec<Vec<Cell>>,
    /// The limit that cut the last record short, and the offset at which reading stopped.
    pub(super) excess: Option<(Excess, usize)>,
}

/// Reads the first `limit` records.
pub(super) fn records(text: &str, dialect: Dialect, limit: usize) -> Records {
    let mut reader = ReaderBuilder::new()
        .delimiter(dialect.separator as u8)
        .escape(dialect.backslash.then_some(b'\\'))
        .build();
    let input = text.as_bytes();
    let mut buffer = vec![0; input.len().min(MAX_CELL_BYTES) + 1];
    let mut records = Vec::new();
    let mut cells = Vec::new();
    let mut excess = None;
    let mut at = 0;
    let mut from = 0;
    let mut written = 0;

    while records.len() < limit && excess.is_none() {
        let (result, read, wrote) = reader.read_field(&input[at..], &mut buffer[written..]);
        at += read;
        written += wrote;
        match result {
            // The next call passes empty input, which ends the last record.
            ReadFieldResult::InputEmpty => {}
            ReadFieldResult::OutputFull => excess = Some((Excess::LongCell, from)),
            ReadFieldResult::End => break,
            ReadFieldResult::Field { record_end } => {
                let span = span(
                    text,
                    from..at,
                    cells.is_empty(),
                    record_end,
                    read == 0,
                    dialect,
                );
                cells.push(cell(text, span, &buffer[..written], dialect));
                from = at;
                written = 0;
                if record_end {
                    records.push(std::mem::take(&mut cells));
                } else if cells.len() == MAX_COLUMNS {
                    excess = Some((Excess::ManyColumns, from));
                }
            }
        }
    }
    if excess.is_some() {
        records.push(cells);
    }
    Records {
        list: records,
        excess,
    }
}

/// Narrows the range that the reader consumed to the cell itself, by excluding preceding line
/// breaks and the following separator or line break.
fn span(
    text: &str,
    taken: Range<usize>,
    first: bool,
    last: bool,
    at_end: bool,
    dialect: Dialect,
) -> Range<usize> {
    let mut span = taken;
    if first {
        let line_ends = text[span.clone()]
            .bytes()
            .take_while(|byte| matches!(byte, b'\r' | b'\n'));
        span.start += line_ends.count();
    }
    let ending: &[char] = if last {
        &['\r', '\n']
    } else {
        &[dialect.separator]
    };
    if !at_end && text[span.clone()].ends_with(ending) {
        span.end -= 1;
    }
    span
}

fn cell(text: &str, span: Range<usize>, buffer: &[u8], dialect: Dialect) -> Cell {
    let raw = &text[span.clone()];
    let (text, quotes) = match raw
        .strip_prefix('"')
        .map(|inner| unquote(inner, dialect.backslash))
    {
        None => (raw.to_owned(), Quotes::Valid),
        Some(Ok(text)) => (text, Quotes::Valid),
        // Fall back on the reader's lenient interpretation.
        Some(Err(quotes)) => (String::from_utf8_lossy(buffer).into_owned(), quotes),
    };
    Cell {
        span,
        text,
        quotes,
        set: false,
    }
}

/// Unquotes a cell, given the text after its opening quote. We cannot leave this to `csv_core`,
/// which drops the escaping backslashes that PHP keeps.
fn unquote(inner: &str, backslash: bool) -> Result<String, Quotes> {
    let mut text = String::with_capacity(inner.len());
    let mut chars = inner.chars();
    while let Some(next) = chars.next() {
        match next {
            '\\' if backslash => {
                text.push('\\');
                text.extend(chars.next());
            }
            '"' => match chars.next() {
                Some('"') => text.push('"'),
                Some(_) => return Err(Quotes::TextAfter),
                None => return Ok(text),
            },
            _ => text.push(next),
        }
    }
    Err(Quotes::Open)
}

/// The offsets of the line breaks in a text.
#[derive(Debug, Clone)]
pub(super) struct Lines(pub(super) Vec<usize>);

impl Lines {
    pub(super) fn new(text: &str) -> Self {
        let places = |sign: char| text.match_indices(sign).map(|(at, _)| at);
        let returns = places('\r').filter(|at| text.as_bytes().get(at + 1) != Some(&b'\n'));
        let mut ends: Vec<usize> = places('\n').chain(returns).collect();
        ends.sort_unstable();
        Self(ends)
    }

    /// Returns the line number of a byte offset, counted from 1.
    pub(super) fn number(&self, offset: usize) -> usize {
        self.0.partition_point(|&end| end < offset) + 1
    }
}
