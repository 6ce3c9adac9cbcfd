//! Our own table of results, for machines or for spreadsheets.

use super::number;
use crate::table::{Table, TableError, guarded, is_formula};

/// Whom a table is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Flavour {
    /// Programs: UTF-8 without a byte order mark, commas, a dot before decimals, and every text as it is, but for
    /// an apostrophe before what a spreadsheet would run as a formula.
    #[default]
    Plain,
    /// Excel and its like in Europe: a byte order mark, semicolons, a comma before decimals, and an
    /// apostrophe before what would be run as a formula or lose its zeros.
    Excel,
    /// The same with commas and a dot before decimals, for Excel in English.
    ExcelInEnglish,
}

/// What one cell says.
#[derive(Debug, Clone, PartialEq)]
pub enum Value {
    /// A text, also if it looks like a number, such as an id.
    Text(String),
    /// Points, with at most two decimals.
    Number(f64),
    /// Nothing.
    Nothing,
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Self::Number(number)
    }
}

impl<T: Into<Self>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Nothing, Into::into)
    }
}

/// Writes a table with one header row. [`read_csv`] reads it back.
///
/// # Panics
///
/// If a row has not as many values as there are columns.
#[must_use]
pub fn csv<C, R>(columns: &[C], rows: impl IntoIterator<Item = R>, flavour: Flavour) -> Vec<u8>
where
    C: AsRef<str>,
    R: IntoIterator<Item = Value>,
{
    let (separator, decimal) = match flavour {
        Flavour::Plain | Flavour::ExcelInEnglish => (b',', '.'),
        Flavour::Excel => (b';', ','),
    };
    let text = |text: &str| match flavour {
        // What looks guarded would lose its own apostrophe.
        Flavour::Plain if !text.starts_with('\'') && !is_formula(text) => text.to_owned(),
        _ => guarded(text).into_owned(),
    };
    let cell = |value: Value| match value {
        Value::Text(said) => text(&said),
        Value::Number(points) if points.is_finite() => number::points(points, decimal),
        Value::Number(_) | Value::Nothing => String::new(),
    };
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .from_writer(Vec::new());
    let mut write = |record: Vec<String>| {
        writer
            .write_record(record)
            .expect("rows are as wide as the header")
    };
    write(columns.iter().map(|column| text(column.as_ref())).collect());
    rows.into_iter()
        .for_each(|row| write(row.into_iter().map(cell).collect()));
    let table = writer.into_inner().expect("memory takes everything");
    match flavour {
        Flavour::Plain => table,
        Flavour::Excel | Flavour::ExcelInEnglish => ["\u{feff}".as_bytes(), &table].concat(),
    }
}

/// Reads a table of ours back, also once a spreadsheet has saved it: without the apostrophes.
///
/// # Errors
///
/// If it is no table.
pub fn read_csv(bytes: &[u8]) -> Result<Table, TableError> {
    Table::from_bytes(bytes).map(Table::without_guards)
}
