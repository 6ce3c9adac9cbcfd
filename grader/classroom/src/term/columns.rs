//! What each student has in a column from elsewhere.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::Path;

use gradebook::StudentKey;
use gradebook::scheme::{Column, Exact, Score};
use platforms::person::Id;
use platforms::roster::{ScoreRow, read_scores};

use super::{Cell, Notes, Sources, TermFault, Topic};
use crate::summary::called;

/// What a cell says.
#[derive(Debug, Clone, PartialEq)]
enum Value {
    Points(Exact),
    Missing,
    Excused,
}

/// The cells of the students whom the rules do not excuse from the column `name`.
pub(super) fn cells(
    name: &str,
    column: &Column,
    rules_path: &Path,
    sources: &Sources<'_>,
    notes: &mut Notes,
) -> Result<BTreeMap<StudentKey, Cell>, TermFault> {
    let students = sources.concerned(name);
    let Some(file) = &column.file else {
        notes.add(
            Topic::NotGraded,
            format!("{name}: add `file` to [final.columns.{name}]"),
        );
        return Ok(students.map(|it| (it.key, Score::Open.into())).collect());
    };
    let path = rules_path.with_file_name("").join(file);
    let values = read(&path, name, column, sources, notes)?;
    let (file, mut cells) = (file.display(), BTreeMap::new());
    for student in students {
        let own = values.get(&student.key).map_or(&[][..], Vec::as_slice);
        let mut open = |why: String| {
            notes.add(
                Topic::Open,
                format!("{}, {name}: {why}", called(&student.person)),
            );
            Cell::from(Score::Open)
        };
        let cell = match own.first() {
            None if column.blank_is_missing => Score::Missing.into(),
            None => open(format!(
                "{file} has no result; write the points, `absent` or `excused`"
            )),
            Some((_, first)) if own.iter().any(|(_, value)| value != first) => {
                let lines: Vec<String> = own.iter().map(|(line, _)| line.to_string()).collect();
                open(format!(
                    "lines {} of {file} have different results; keep one",
                    lines.join(" and ")
                ))
            }
            Some((_, Value::Missing)) => Score::Missing.into(),
            Some((_, Value::Excused)) => Score::Excused.into(),
            Some((_, Value::Points(points))) => Cell {
                score: Score::Earned(points / &column.maximum * Exact::hundred()),
                points: Some(points.clone()),
                remark: None,
            },
        };
        cells.insert(student.key, cell);
    }
    Ok(cells)
}

/// The values that the file has for each student, with their lines.
fn read(
    path: &Path,
    name: &str,
    column: &Column,
    sources: &Sources<'_>,
    notes: &mut Notes,
) -> Result<BTreeMap<StudentKey, Vec<(usize, Value)>>, TermFault> {
    let mut by_id: HashMap<Id, Vec<usize>> = HashMap::new();
    for (at, student) in sources.students.iter().enumerate() {
        for id in student.ids() {
            by_id.entry(id.without_zeros()).or_default().push(at);
        }
    }
    let (mut values, mut is_of_class) = (BTreeMap::<_, Vec<_>>::new(), false);
    let rows = read_scores(path, column.header.as_deref().unwrap_or(name))?;
    for ScoreRow {
        line, person, text, ..
    } in &rows
    {
        let in_line = |fault: String| TermFault::input(path, format!("line {line}: {fault}"));
        let owners = person
            .ids
            .iter()
            .filter_map(|id| by_id.get(&id.without_zeros()));
        let owners: BTreeSet<usize> = owners.flatten().copied().collect();
        let owners: Vec<_> = owners.into_iter().map(|at| &sources.students[at]).collect();
        match owners[..] {
            [] if text.is_empty() => {}
            [] => notes.add(
                Topic::UnknownIds,
                format!(
                    "{}, line {line}: {} with `{text}`",
                    path.display(),
                    called(person)
                ),
            ),
            [student] => {
                is_of_class = true;
                if student.is_listed {
                    let value = value(text, &column.maximum).map_err(in_line)?;
                    values
                        .entry(student.key)
                        .or_default()
                        .extend(value.map(|it| (*line, it)));
                }
            }
            [one, other, ..] => {
                return Err(in_line(format!(
                    "its ids are those of both {} and {}; was one column sorted alone? Correct the file",
                    called(&one.person),
                    called(&other.person)
                )));
            }
        }
    }
    if !is_of_class {
        let fault = "no row has an id that the gradebook knows; add a column `email`, `student number` or `username` as in \
                     the roster, or give a --roster that has both kinds of id";
        return Err(TermFault::input(path, fault));
    }
    Ok(values)
}

/// Nothing for a blank; Moodle's export has a dash for that.
fn value(text: &str, maximum: &Exact) -> Result<Option<Value>, String> {
    let number = match text.to_lowercase().as_str() {
        "" | "-" => return Ok(None),
        "absent" | "missing" => return Ok(Some(Value::Missing)),
        "excused" | "ex" => return Ok(Some(Value::Excused)),
        _ if *maximum == Exact::hundred() => text.trim_end_matches('%').trim_end(),
        _ => text,
    };
    let has_three_decimals = number
        .rsplit_once(['.', ','])
        .is_some_and(|(_, it)| it.len() == 3);
    match Exact::parse(number) {
        None => Err(format!(
            "`{text}` is no result; write the points from 0 to {maximum}, `absent` or `excused`"
        )),
        Some(points) if points > *maximum => Err(format!(
            "{points} is more than the column's maximum, {maximum}; correct it, or `maximum` in class.toml"
        )),
        Some(_) if has_three_decimals && *maximum >= Exact::from(1000) => Err(format!(
            "`{text}` can mean thousands or decimals; write it without a separator for thousands, and with two decimals at most"
        )),
        Some(points) => Ok(Some(Value::Points(points))),
    }
}
