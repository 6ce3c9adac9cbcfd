//! Formats and parses points.

use super::FillError;
use crate::number::{Number, parse_number};
use crate::table::Table;

/// Rounds to two decimal places, which is what platforms display. Halves round away from zero.
pub(super) fn rounded(points: f64) -> f64 {
    (points * 100.0).round() / 100.0
}

/// Formats [`rounded`] points without trailing zeros.
pub(super) fn points(points: f64, decimal: char) -> String {
    let text = format!("{:.2}", rounded(points));
    let text = text.trim_end_matches('0').trim_end_matches('.');
    match text {
        "-0" => "0".to_owned(),
        _ => text.replace('.', decimal.encode_utf8(&mut [0; 4])),
    }
}

/// Returns the first number among the words of a column's title, such as `1 200` in
/// `Total Pts: 1 200 Score`.
pub(super) fn first_number(title: &str) -> String {
    let is_number = |word: &&str| parse_number(word).is_some();
    let words = title.split(' ').skip_while(|word| !is_number(word));
    words.take_while(is_number).collect::<Vec<_>>().join(" ")
}

/// How many decimal places a platform writes in an assignment's maximum.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Decimals {
    AtMostTwo,
    Any,
}

/// Reads an assignment's maximum. If `text` has two readings, as `1,200` has, the numbers from the
/// column `first_grades` on show which separator the file uses for decimals.
pub(super) fn maximum(
    text: &str,
    decimals: Decimals,
    table: &Table,
    first_grades: usize,
) -> Result<Option<f64>, FillError> {
    let number = text.parse::<Number>().ok();
    let as_decimals = number.as_ref().map(Number::to_f64);
    let as_thousands = number
        .and_then(|it| it.as_thousands())
        .map(|it| it.to_f64());
    let Some((as_decimals, as_thousands)) = as_decimals.zip(as_thousands) else {
        return Ok(as_decimals);
    };

    let shows = |separator: char| {
        let mut cells = table.rows().flat_map(|row| row.iter().skip(first_grades));
        cells.any(|cell| decimal_separator(cell) == Some(separator))
    };
    let is_thousands = match (text.contains(','), shows('.'), shows(',')) {
        (true, true, false) | (false, false, true) => true,
        (true, false, true) | (false, _, _) => false,
        _ if decimals == Decimals::AtMostTwo => true,
        _ => {
            return Err(FillError::NotThis {
                expected: "a file with a clear maximum",
                missing: format!(
                    "the assignment's maximum `{text}` can mean {as_thousands} or {as_decimals}. \
                     Enter a grade with one decimal place on the platform, so that the file shows \
                     which separator it uses for decimals"
                ),
            });
        }
    };
    Ok(Some(if is_thousands {
        as_thousands
    } else {
        as_decimals
    }))
}

/// Returns the decimal separator of the number in a cell, if that number has decimals and only one
/// reading.
fn decimal_separator(cell: &str) -> Option<char> {
    let number = cell.parse::<Number>().ok()?;
    let has_decimals = !number.digits().1.is_empty() && number.as_thousands().is_none();
    let separator = cell.chars().rfind(|char| matches!(char, '.' | ','));
    if has_decimals { separator } else { None }
}
