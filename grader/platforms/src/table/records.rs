//! Where the records and cells of a delimited text begin and end, and what they say.

use std::ops::Range;

use csv_core::{ReadFieldResult, ReaderBuilder};

use super::limits::{Excess, LONGEST_CELL, MOST_COLUMNS};

/// How cells are told apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Dialect {
    /// What stands between two cells.
    pub separator: char,
    /// Whether a backslash keeps the quote after it from ending a cell. PHP writes and reads tables this
    /// way, Moodle with it, and nobody else does.
    pub backslash: bool,
}

/// A cell as the file has it.
#[derive(Debug, Clone)]
pub(super) struct Cell {
    /// Its place in the text, quotes included.
    pub(super) place: Range<usize>,
    /// What it says.
    pub(super) text: String,
    /// Whether its quotes are in order.
    pub(super) quotes: Quotes,
    /// Whether it says something else than the file.
    pub(super) set: bool,
}

/// What can be wrong with a cell's quotes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Quotes {
    /// Nothing, or there are none.
    Sound,
    /// Text follows the closing one.
    TextAfter,
    /// None closes the cell.
    Open,
}

/// The records of a text that are not empty lines.
pub(super) struct Records {
    pub(super) list: Vec<Vec<Cell>>,
    /// Why the last record is not whole, and the place at which reading has stopped.
    pub(super) excess: Option<(Excess, usize)>,
}

/// Reads the first `limit` records.
pub(super) fn records(text: &str, dialect: Dialect, limit: usize) -> Records {
    let mut reader = ReaderBuilder::new()
        .delimiter(dialect.separator as u8)
        .escape(dialect.backslash.then_some(b'\\'))
        .build();
    let input = text.as_bytes();
    let mut said = vec![0; input.len().min(LONGEST_CELL) + 1];
    let mut records = Vec::new();
    let mut cells = Vec::new();
    let mut excess = None;
    let (mut at, mut from, mut written) = (0, 0, 0);
    while records.len() < limit && excess.is_none() {
        let (result, read, wrote) = reader.read_field(&input[at..], &mut said[written..]);
        at += read;
        written += wrote;
        match result {
            // Once more with nothing left ends the last record.
            ReadFieldResult::InputEmpty => {}
            ReadFieldResult::OutputFull => excess = Some((Excess::LongCell, from)),
            ReadFieldResult::End => break,
            ReadFieldResult::Field { record_end } => {
                let place = place(
                    text,
                    from..at,
                    cells.is_empty(),
                    record_end,
                    read == 0,
                    dialect,
                );
                cells.push(cell(text, place, &said[..written], dialect));
                (from, written) = (at, 0);
                if record_end {
                    records.push(std::mem::take(&mut cells));
                } else if cells.len() == MOST_COLUMNS {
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

/// Where a cell stands within what the reader took in for it: line ends before it and the separator or
/// line end after it are not its own.
fn place(
    text: &str,
    taken: Range<usize>,
    first: bool,
    last: bool,
    at_end: bool,
    dialect: Dialect,
) -> Range<usize> {
    let mut place = taken;
    if first {
        let line_ends = text[place.clone()]
            .bytes()
            .take_while(|byte| matches!(byte, b'\r' | b'\n'));
        place.start += line_ends.count();
    }
    let ending: &[char] = if last {
        &['\r', '\n']
    } else {
        &[dialect.separator]
    };
    if !at_end && text[place.clone()].ends_with(ending) {
        place.end -= 1;
    }
    place
}

fn cell(text: &str, place: Range<usize>, said: &[u8], dialect: Dialect) -> Cell {
    let raw = &text[place.clone()];
    let (text, quotes) = match raw
        .strip_prefix('"')
        .map(|inner| unquote(inner, dialect.backslash))
    {
        None => (raw.to_owned(), Quotes::Sound),
        Some(Ok(text)) => (text, Quotes::Sound),
        // What a lenient reader makes of it.
        Some(Err(fault)) => (String::from_utf8_lossy(said).into_owned(), fault),
    };
    Cell {
        place,
        text,
        quotes,
        set: false,
    }
}

/// What a cell says, from behind its opening quote. The reader would drop each backslash that protects a
/// character; PHP keeps it.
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

/// Where the lines of a text end.
#[derive(Debug, Clone)]
pub(super) struct Lines(Vec<usize>);

impl Lines {
    pub(super) fn of(text: &str) -> Self {
        let places = |sign: char| text.match_indices(sign).map(|(at, _)| at);
        let returns = places('\r').filter(|at| text.as_bytes().get(at + 1) != Some(&b'\n'));
        let mut ends: Vec<usize> = places('\n').chain(returns).collect();
        ends.sort_unstable();
        Self(ends)
    }

    /// The line in which a place stands, counted from 1.
    pub(super) fn number(&self, place: usize) -> usize {
        self.0.partition_point(|&end| end < place) + 1
    }
}
