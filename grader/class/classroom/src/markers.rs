//! Gives the markers a row for each submission that counts, and leaves their own text as it is.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use gradebook::worth::HandCriterion;
use gradebook::{Attempt, Student};
use platforms::grades::{self, Flavour, Value};
use platforms::roster::{ScoreTable, ScoresError};

use crate::assessments::marks::{
    CODE, Marks, MarksTable, SUBMISSION, code_of, headers, submission_of,
};
use crate::message::local_time;
use crate::people::IdLookup;
use crate::results::{Entry, Standings};
use crate::tables::IDS;

const NAME: &str = "name";
const COMMIT: &str = "commit";
const TIME: &str = "submitted at";

/// The cells that tell a marker which submission a row is for, by header. None is empty.
type Description = HashMap<&'static str, String>;

/// The new contents of a markers' table.
#[derive(Debug)]
pub struct Update {
    /// The whole file.
    pub bytes: Vec<u8>,
    /// How many submissions have got a row.
    pub new_rows: usize,
    /// The headers of the columns for points that an existing file lacked.
    pub new_columns: Vec<String>,
}

/// Returns the table at `path` with a row for each attempt that counts, or `None` if it is up to
/// date. A row for another attempt is removed unless it has something that the markers wrote.
///
/// A new table has the given `flavour`, and an existing one keeps its own.
pub fn updated_table(
    path: &Path,
    criteria: &[HandCriterion],
    standings: &Standings,
    students: &[Student],
    flavour: Flavour,
) -> Result<Option<Update>, ScoresError> {
    // Read the file again, because a marker may have saved it while the tests ran.
    let table = MarksTable::read(path, criteria)?;
    let marks = Marks::new(&table, &IdLookup::new(students));

    let mut groups = HashSet::new();
    let mut rows = Vec::new();
    for (entry, standing) in standings.submitted() {
        let attempt = &standing.attempt;
        let has_row = marks.rows_for(attempt).iter().any(|rows| !rows.is_empty());
        let group = attempt.group.as_ref();
        if !has_row && group.is_none_or(|group| groups.insert((group, &attempt.content))) {
            rows.push(describe(entry, attempt, standings));
        }
    }

    let mut columns = describing_columns(&rows, table.file.as_ref());
    columns.extend(criteria.iter().flat_map(headers));
    let cells = |row: &Description| {
        let cell = |header: &String| row.get(header.as_str()).cloned().unwrap_or_default();
        columns.iter().map(cell).collect()
    };
    let rows: Vec<Vec<String>> = rows.iter().map(cells).collect();
    let new_rows = rows.len();

    let Some(file) = &table.file else {
        let cells = rows.into_iter().map(|row| row.into_iter().map(Value::from));
        return Ok((new_rows > 0).then(|| Update {
            bytes: grades::csv(&columns, cells, flavour),
            new_rows,
            new_columns: Vec::new(),
        }));
    };
    let counting = standings
        .entries
        .iter()
        .filter_map(|it| Some(&it.standing()?.attempt));
    let needed = marks.lines_for(counting);
    let mut obsolete = file.lines_with_only(&describing_headers());
    obsolete.retain(|line| !needed.contains(line));

    let points = criteria.iter().map(|it| headers(it)[0].clone());
    let new_columns: Vec<String> = points.filter(|it| !file.has_column(it)).collect();
    if new_rows == 0 && obsolete.is_empty() && new_columns.is_empty() {
        return Ok(None);
    }
    Ok(Some(Update {
        bytes: file.extended(&columns, &rows, &obsolete)?,
        new_rows,
        new_columns,
    }))
}

/// Returns the headers that a [`Description`] can have, in the order of a new table.
fn describing_headers() -> Vec<&'static str> {
    let ids = IDS.map(|(header, _)| header);
    [&[NAME], &ids[..], &[SUBMISSION, COMMIT, TIME, CODE]].concat()
}

/// Returns the columns that the new `rows` need in the `file`, or in a new one.
fn describing_columns(rows: &[Description], file: Option<&ScoreTable>) -> Vec<String> {
    let is_id = |header: &str| IDS.iter().any(|(id, _)| *id == header);
    let mut headers = describing_headers();
    headers.retain(|header| rows.iter().any(|row| row.contains_key(header)));
    match file {
        // The markers may delete the columns that are only for their information.
        Some(file) => headers.retain(|&it| is_id(it) || it == SUBMISSION || file.has_column(it)),
        // A table cannot be read without a column for ids, even if all its rows are for groups.
        None if !headers.iter().any(|it| is_id(it)) => headers.insert(0, "email"),
        None => {}
    }
    headers.into_iter().map(str::to_owned).collect()
}

fn describe(entry: &Entry, attempt: &Attempt, standings: &Standings) -> Description {
    let person = &entry.student.person;
    let mut cells = Description::from([
        (NAME, attempt.group.as_ref().unwrap_or(&person.name).clone()),
        (SUBMISSION, submission_of(attempt).to_owned()),
        (CODE, code_of(attempt)),
    ]);
    if attempt.group.is_none() {
        for (header, kind) in IDS {
            cells.extend(person.id(kind).map(|id| (header, id.text.clone())));
        }
    }
    cells.extend(attempt.commit.clone().map(|commit| (COMMIT, commit)));
    if let Some(time) = attempt.handed_in_at {
        cells.insert(TIME, local_time(time, &standings.zone));
    }
    cells.retain(|_, text| !text.is_empty());
    cells
}
