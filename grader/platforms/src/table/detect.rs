//! Finds out how a text is delimited, and which of its records is the header.

use super::records::{Cell, Dialect, Quotes, records};

/// So many records say how the others are written.
const SAMPLE: usize = 200;

/// The separators that tables are saved with. A comma wins where nothing speaks for another.
pub(super) const SEPARATORS: [char; 3] = [',', ';', '\t'];

/// Excel's own first line that names the separator: where the table begins behind it, and the separator.
pub(super) fn separator_line(text: &str) -> Option<(usize, char)> {
    let line = text.lines().next()?;
    let said = line.trim_matches('"').to_ascii_lowercase();
    let separator = said.strip_prefix("sep=")?.chars().next()?;
    SEPARATORS
        .contains(&separator)
        .then_some((line.len(), separator))
}

/// The dialect in which most records have the same number of cells, and the fewest are torn.
pub(super) fn dialect(text: &str, separator: Option<char>) -> Dialect {
    let backslashes: &[bool] = if text.contains("\\\"") {
        &[true, false]
    } else {
        &[false]
    };
    let separators = SEPARATORS
        .iter()
        .filter(|known| separator.is_none_or(|said| said == **known));
    separators
        .rev()
        .flat_map(|&separator| {
            backslashes.iter().map(move |&backslash| Dialect {
                separator,
                backslash,
            })
        })
        .max_by_key(|&dialect| fitness(&records(text, dialect, SAMPLE).list))
        .expect("there are separators to try")
}

/// How many in a thousand records have the usual width, less those that are torn; then the width. A list
/// of one column is taken apart as little as possible.
fn fitness(records: &[Vec<Cell>]) -> (isize, isize) {
    let is_torn = |record: &&Vec<Cell>| record.iter().any(|cell| cell.quotes != Quotes::Sound);
    let torn = records.iter().filter(is_torn).count() as isize;
    let (width, alike) = usual_width(records);
    let (alike, all) = (alike as isize, records.len().max(1) as isize);
    if width < 2 {
        return (-torn, alike - all);
    }
    ((alike - torn) * 1000 / all, width as isize)
}

/// The width that most records have, the greater one of two, and how many have it.
fn usual_width(records: &[Vec<Cell>]) -> (usize, usize) {
    let mut widths: Vec<usize> = records.iter().map(Vec::len).collect();
    widths.sort_unstable();
    let runs = widths
        .chunk_by(|one, next| one == next)
        .map(|run| (run[0], run.len()));
    runs.max_by_key(|&(width, count)| (count, width))
        .unwrap_or_default()
}

/// Which record is the header: the first that is no title. A title fills at most half of the columns that
/// the table has, from the first one on.
pub(super) fn header(records: &[Vec<Cell>]) -> Option<usize> {
    let filled = |record: &Vec<Cell>| record.iter().filter(|cell| !is_blank(cell)).count();
    let sample = &records[..records.len().min(SAMPLE)];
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
