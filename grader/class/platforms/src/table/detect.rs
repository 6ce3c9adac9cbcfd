//! Detects a table's dialect and header row.

use super::records::{Cell, Dialect, Quotes, records};

/// The number of records that are examined.
const SAMPLE_SIZE: usize = 200;

/// The supported separators, in order of preference.
pub(super) const SEPARATORS: [char; 3] = [',', ';', '\t'];

/// Parses Excel's optional first line, such as `sep=;`. Returns its length and the separator.
pub(super) fn separator_line(text: &str) -> Option<(usize, char)> {
    let line = text.lines().next()?;
    let declared = line.trim_matches('"').to_ascii_lowercase();
    let separator = declared.strip_prefix("sep=")?.chars().next()?;
    SEPARATORS
        .contains(&separator)
        .then_some((line.len(), separator))
}

/// Tries each dialect, and returns the one that gives the most regular table.
pub(super) fn dialect(text: &str, separator: Option<char>) -> Dialect {
    let backslashes: &[bool] = if text.contains("\\\"") {
        &[true, false]
    } else {
        &[false]
    };
    let separators = SEPARATORS
        .iter()
        .filter(|known| separator.is_none_or(|declared| declared == **known));
    separators
        .rev()
        .flat_map(|&separator| {
            backslashes.iter().map(move |&backslash| Dialect {
                separator,
                backslash,
            })
        })
        .max_by_key(|&dialect| fitness(&records(text, dialect, SAMPLE_SIZE).list))
        .expect("there are separators to try")
}

/// Scores a way of parsing the table; higher is better.
///
/// Records of the usual width raise the score, and records with broken quotes lower it. Ties go to
/// the wider table or, for a single column, to the dialect that splits the fewest records.
fn fitness(records: &[Vec<Cell>]) -> (isize, isize) {
    let has_broken_quotes =
        |record: &&Vec<Cell>| record.iter().any(|cell| cell.quotes != Quotes::Valid);
    let broken = records.iter().filter(has_broken_quotes).count() as isize;
    let (width, alike) = usual_width(records);
    let alike = alike as isize;
    let all = records.len().max(1) as isize;
    if width < 2 {
        return (-broken, alike - all);
    }
    ((alike - broken) * 1000 / all, width as isize)
}

/// Returns the most common width and the number of records that have it. Ties go to the wider.
fn usual_width(records: &[Vec<Cell>]) -> (usize, usize) {
    let mut widths: Vec<usize> = records.iter().map(Vec::len).collect();
    widths.sort_unstable();
    let runs = widths
        .chunk_by(|one, next| one == next)
        .map(|run| (run[0], run.len()));
    runs.max_by_key(|&(width, count)| (count, width))
        .unwrap_or_default()
}

/// Returns the index of the first record that is neither blank nor a title. A title starts in the
/// first column, and fills at most half of the columns.
pub(super) fn header(records: &[Vec<Cell>]) -> Option<usize> {
    let filled = |record: &Vec<Cell>| record.iter().filter(|cell| !is_blank(cell)).count();
    let sample = &records[..records.len().min(SAMPLE_SIZE)];
    let width = sample.iter().map(filled).max()?.min(usual_width(sample).0);
    let is_title = |record: &Vec<Cell>| filled(record) * 2 <= width && !is_blank(&record[0]);
    let header = records
        .iter()
        .position(|record| filled(record) > 0 && !is_title(record));
    header.or_else(|| records.iter().position(|record| filled(record) > 0))
}

fn is_blank(cell: &Cell) -> bool {
    cell.text.trim().is_empty()
}
