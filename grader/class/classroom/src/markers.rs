//! Gives the markers a row for each submission that needs one. A marker may have any existing table
//! open, so new rows always go into new files.

mod work;

use std::collections::{HashMap, HashSet};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use gradebook::{Rules, Student};
use platforms::grades::{self, Flavour, Value};

pub use self::work::write_work;
use crate::assessments::Assessments;
use crate::assessments::cells::Owner;
use crate::assessments::marks::{NewRow, submission_of};
use crate::assessments::tables::{CODE, MarksTables, Row, SUBMISSION, headers, stem};
use crate::explanation;
use crate::message::local_time;
use crate::people::IDS;
use crate::results::Standings;

const NAME: &str = "name";
const COMMIT: &str = "commit";
const TIME: &str = "submitted at";
const TESTS: &str = "tests";
const WORK: &str = "work";

/// The cells that tell a marker which submission a row is for, by header. None is empty.
type Description = HashMap<&'static str, String>;

/// A table that does not exist yet.
#[derive(Debug)]
pub struct NewTable {
    pub path: PathBuf,
    /// The marker who gets it, if the rules name any.
    pub marker: Option<String>,
    /// How many rows it has.
    pub rows: usize,
    /// How many of them have marks from a row that was lost.
    pub restored: usize,
    bytes: Vec<u8>,
}

impl NewTable {
    /// Creates the file, and returns `false` if another program has done so first.
    pub fn write(&self) -> io::Result<bool> {
        let mut file = verdict::private::temp_file_in(&self.path.with_file_name("."))?;
        file.write_all(&self.bytes)?;
        file.as_file().sync_all()?;
        match file.persist_noclobber(&self.path) {
            Ok(_) => Ok(true),
            Err(failed) if failed.error.kind() == ErrorKind::AlreadyExists => Ok(false),
            Err(failed) => Err(failed.error),
        }
    }
}

/// Returns the tables with the rows that an exercise lacks, one for each marker who gets any.
pub fn new_tables(
    rules: &Rules,
    assessments: &Assessments,
    standings: &Standings,
    flavour: Flavour,
) -> Vec<NewTable> {
    let exercise = &standings.exercise.name;
    let Some(tables) = assessments.marks.get(exercise) else {
        return Vec::new();
    };
    let mut shares = Share::all(rules.markers(exercise), exercise, tables);
    let mut subjects = HashSet::new();
    for entry in standings.current() {
        for row in entry
            .marking
            .new_rows
            .iter()
            .filter(|it| subjects.insert(&it.subject))
        {
            let share = shares
                .iter_mut()
                .min_by_key(|it| (!it.has(&entry.student, row), it.len()));
            share
                .expect("there is a share")
                .new
                .push((&entry.student, row));
        }
    }

    let mut taken = standings.marks_files.clone();
    shares.retain(|share| !share.new.is_empty());
    let new = shares.into_iter().map(|share| {
        let mut stem = stem(exercise);
        stem.extend(share.marker.iter().map(|name| format!("-{name}")));
        let mut names = (1..).map(|number| match number {
            1 => stem.clone(),
            _ => format!("{stem}-{number}"),
        });
        // A marker may have saved a table as a workbook, and may yet save that as CSV again.
        let is_free = |name: &String| {
            !taken
                .iter()
                .any(|it| Path::new(it).file_stem() == Some(name.to_lowercase().as_ref()))
        };
        let name = names.find(is_free).expect("the numbers have no end") + ".csv";
        taken.insert(name.to_lowercase());
        let has_marks = |row: &NewRow| row.marks.iter().any(|it| it.points.is_some());
        NewTable {
            path: rules.beside(name),
            rows: share.new.len(),
            restored: share.new.iter().filter(|(_, row)| has_marks(row)).count(),
            bytes: to_csv(&share.new, tables, standings, flavour),
            marker: share.marker,
        }
    });
    new.collect()
}

/// The rows of one marker, or all rows if the rules name none.
#[derive(Default)]
struct Share<'a> {
    marker: Option<String>,
    existing: Vec<&'a Row>,
    new: Vec<(&'a Student, &'a NewRow)>,
}

impl<'a> Share<'a> {
    /// Returns each marker's share of the existing `tables`, as the names of the files show it.
    fn all(markers: Vec<String>, exercise: &str, tables: &'a MarksTables) -> Vec<Self> {
        if markers.is_empty() {
            return vec![Self::default()];
        }
        let names: Vec<String> = markers
            .iter()
            .map(|it| format!("{}-{}", stem(exercise), it.to_lowercase()))
            .collect();
        let shares = markers.into_iter().map(|marker| Self {
            marker: Some(marker),
            ..Self::default()
        });
        let mut shares: Vec<Self> = shares.collect();
        let mut seen = HashSet::new();
        for row in &tables.rows {
            let file = row.file.to_lowercase();
            let named = (0..names.len()).filter(|&at| file.contains(&names[at]));
            if let Some(at) = named.max_by_key(|&at| names[at].len())
                && seen.insert((at, &row.submission))
            {
                shares[at].existing.push(row);
            }
        }
        shares
    }

    fn len(&self) -> usize {
        self.existing.len() + self.new.len()
    }

    /// Returns whether the marker already has a row for this student or group, and so knows their work.
    fn has(&self, student: &Student, new: &NewRow) -> bool {
        self.existing.iter().any(|row| {
            row.submission == submission_of(&new.attempt)
                || row
                    .person
                    .ids
                    .iter()
                    .any(|id| student.person.ids.contains(id))
        })
    }
}

fn to_csv(
    rows: &[(&Student, &NewRow)],
    tables: &MarksTables,
    standings: &Standings,
    flavour: Flavour,
) -> Vec<u8> {
    let descriptions: Vec<Description> = rows
        .iter()
        .map(|(student, row)| describe(student, row, standings))
        .collect();
    let ids = IDS.map(|(header, _)| header);
    let mut describing = [
        &[NAME],
        &ids[..],
        &[SUBMISSION, COMMIT, TIME, TESTS, WORK, CODE],
    ]
    .concat();
    describing.retain(|header| descriptions.iter().any(|row| row.contains_key(header)));
    // A table cannot be read without a column for ids, even if all its rows are for groups.
    if !describing.iter().any(|header| ids.contains(header)) {
        describing.insert(1, "email");
    }

    let columns = describing.iter().map(ToString::to_string);
    let columns: Vec<String> = columns
        .chain(tables.criteria.iter().flat_map(headers))
        .collect();
    let cells = rows
        .iter()
        .zip(&descriptions)
        .map(|((_, row), description)| {
            let texts = describing
                .iter()
                .map(|header| Value::from(description.get(header).cloned()));
            let marks = row.marks.iter();
            texts.chain(
                marks.flat_map(|it| [it.points.map(f64::from).into(), it.comment.as_str().into()]),
            )
        });
    grades::csv(&columns, cells, flavour)
}

fn describe(student: &Student, row: &NewRow, standings: &Standings) -> Description {
    let NewRow {
        subject: (owner, code),
        attempt,
        ..
    } = row;
    let person = &student.person;
    let folder = work::folder(&standings.exercise.name, attempt);
    let mut cells = Description::from([
        (NAME, attempt.group.as_ref().unwrap_or(&person.name).clone()),
        (SUBMISSION, submission_of(attempt).to_owned()),
        (TESTS, explanation::tests(attempt).text),
        (WORK, folder),
        (CODE, code.clone()),
    ]);
    if let Owner::Student(_) = owner {
        cells.insert(NAME, person.name.clone());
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
