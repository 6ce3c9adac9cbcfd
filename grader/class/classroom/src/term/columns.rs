//! Reads external results, such as an exam's, from the tables that the scheme names.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};

use gradebook::scheme::{Column, Exact, Score};
use gradebook::{Student, StudentKey};
use platforms::note::excerpt;
use platforms::number::Number;
use platforms::roster::{ScoreRow, ScoreTable};

use super::{Cell, Notes, TermError, Topic};
use crate::assessments::with_copies;
use crate::doubt::Kind;
use crate::people::{IdLookup, display_name};
use crate::results::Results;

/// The parsed contents of a cell.
#[derive(Debug, Clone, PartialEq)]
enum Value {
    Points(Exact),
    Missing,
    Excused,
    /// There is work, which the platform has not fully graded.
    Pending,
}

/// The files of the columns. Each is read once, however many columns it has.
pub(super) struct Tables<'a> {
    class: &'a Results,
    rules_path: &'a Path,
    students: IdLookup<'a>,
    files: HashMap<PathBuf, File<'a>>,
}

struct File<'a> {
    table: ScoreTable,
    /// The student of each row.
    owners: Vec<Option<&'a Student>>,
}

impl<'a> Tables<'a> {
    pub(super) fn new(class: &'a Results, rules_path: &'a Path) -> Self {
        Self {
            class,
            rules_path,
            students: IdLookup::new(&class.students),
            files: HashMap::new(),
        }
    }

    /// The cells of the students whom the rules do not excuse from the column `name`.
    pub(super) fn cells(
        &mut self,
        name: &str,
        column: &Column,
        is_bonus: bool,
        notes: &mut Notes,
    ) -> Result<BTreeMap<StudentKey, Cell>, TermError> {
        let class = self.class;
        let is_excused = |key| class.excused.contains(&(key, name.to_owned()));
        let students = class.students.iter();
        let concerned = students.filter(|it| !class.left.contains(&it.key) && !is_excused(it.key));
        let concerned: Vec<StudentKey> = concerned.map(|student| student.key).collect();
        let mut all_open = |why: String| {
            notes
                .doubts
                .add(Kind::NotGraded, name, &why, concerned.iter().copied());
            Ok(concerned
                .iter()
                .map(|&key| (key, Score::Open.into()))
                .collect())
        };
        let Some(file) = &column.file else {
            return all_open(format!("add `file` to [final.columns.{name}]"));
        };
        let path = self.rules_path.with_file_name("").join(file);
        let (rows, owners) = self.read(&path, column.header.as_deref().unwrap_or(name))?;
        if rows.iter().all(|row| row.text == "N/A") {
            return all_open(format!(
                "{} has N/A for all students; if Canvas hides these grades, post them and export \
                 again",
                file.display()
            ));
        }

        let Parsed { values, unmatched } = parse_rows(&path, &rows, owners, &class.left, column)?;
        let file = file.display();
        // A row with a mistyped id may belong to any student without a result.
        let lacking = concerned
            .iter()
            .copied()
            .filter(|it| !values.contains_key(it));
        for row in &unmatched {
            if lacking.clone().next().is_some() {
                notes
                    .doubts
                    .add(Kind::UnknownRow, name, row, lacking.clone());
            } else {
                notes.add(Topic::UnknownIds, row.clone());
            }
        }

        let mut cells = BTreeMap::new();
        for &student in &concerned {
            let results = values.get(&student).map_or(&[][..], Vec::as_slice);
            let mut open = |why: String| {
                notes.doubts.add(Kind::NoResult, name, &why, [student]);
                Cell::from(Score::Open)
            };
            let cell = match results.first() {
                None if !unmatched.is_empty() => Score::Open.into(),
                None if column.blank_is_missing || is_bonus => Score::Missing.into(),
                None => open(format!(
                    "{file} has no result; write the points, `absent` or `excused`"
                )),
                Some((_, first)) if results.iter().any(|(_, value)| value != first) => {
                    let lines: Vec<String> =
                        results.iter().map(|(line, _)| line.to_string()).collect();
                    open(format!(
                        "lines {} of {file} have different results; keep one",
                        lines.join(" and ")
                    ))
                }
                Some((line, Value::Pending)) => open(format!(
                    "line {line} of {file} is not graded yet; grade it on the platform, and \
                     export again"
                )),
                Some((_, Value::Missing)) => Score::Missing.into(),
                Some((_, Value::Excused)) => Score::Excused.into(),
                Some((_, Value::Points(points))) => Cell {
                    score: Score::Earned(points / &column.maximum * Exact::hundred()),
                    points: Some(points.clone()),
                    remarks: Vec::new(),
                },
            };
            cells.insert(student, cell);
        }
        Ok(cells)
    }

    /// Returns the rows of a column, and the student whom each belongs to.
    fn read(
        &mut self,
        path: &Path,
        header: &str,
    ) -> Result<(Vec<ScoreRow>, &[Option<&'a Student>]), TermError> {
        if !self
            .files
            .get(path)
            .is_some_and(|file| file.table.has_column(header))
        {
            let table = ScoreTable::read(path, header)?;
            let owners = self.owners(path, &table.column(header)?)?;
            self.files.insert(path.to_owned(), File { table, owners });
        }
        let file = &self.files[path];
        let rows = file.table.column(header)?;
        self.check_copies(path, header, &rows, &file.owners)?;
        Ok((rows, &file.owners))
    }

    /// Fails if a workbook or a conflicted copy beside the table at `path` has a result that its `rows`
    /// lack, because someone may have saved their changes there.
    fn check_copies(
        &self,
        path: &Path,
        header: &str,
        rows: &[ScoreRow],
        owners: &[Option<&Student>],
    ) -> Result<(), TermError> {
        let result = |row: &ScoreRow, owner: &Option<&Student>| {
            let number = row.text.parse::<Number>();
            let text =
                number.map_or_else(|_| row.text.to_lowercase(), |it| it.to_f64().to_string());
            (!row.is_blank()).then_some((owner.as_ref()?.key, text))
        };
        for copy in with_copies(path)?.iter().filter(|it| *it != path) {
            let known: BTreeSet<_> = rows
                .iter()
                .zip(owners)
                .filter_map(|(row, owner)| result(row, owner))
                .collect();
            let table = ScoreTable::read(copy, header)?;
            let theirs = table.column(header)?;
            for (row, owner) in theirs.iter().zip(&self.owners(copy, &theirs)?) {
                if result(row, owner).is_some_and(|it| !known.contains(&it)) {
                    let error = format!(
                        "line {} has a result that {} lacks; name the file that counts in class.toml, \
                         and move the other away",
                        row.line,
                        path.display()
                    );
                    return Err(TermError::input(copy, error));
                }
            }
        }
        Ok(())
    }

    fn owners(
        &self,
        path: &Path,
        rows: &[ScoreRow],
    ) -> Result<Vec<Option<&'a Student>>, TermError> {
        let mut owners = Vec::new();
        for row in rows {
            let in_row = |error| TermError::input(path, format!("line {}: {error}", row.line));
            owners.push(self.students.find(&row.person).map_err(in_row)?);
        }
        if owners.iter().all(Option::is_none) {
            let error = "no row has an id that the gradebook knows; add a column `email`, \
                         `student number` or `username` with the same ids as the roster, or pass \
                         a --roster that has both kinds of id";
            return Err(TermError::input(path, error));
        }
        Ok(owners)
    }
}

/// The results in one column.
struct Parsed {
    /// Each student's values, with their line numbers.
    values: BTreeMap<StudentKey, Vec<(usize, Value)>>,
    /// A description of each row whose id matches no student.
    unmatched: Vec<String>,
}

fn parse_rows(
    path: &Path,
    rows: &[ScoreRow],
    owners: &[Option<&Student>],
    left: &BTreeSet<StudentKey>,
    column: &Column,
) -> Result<Parsed, TermError> {
    let mut values = BTreeMap::<_, Vec<_>>::new();
    let mut unmatched = Vec::new();
    for (row, owner) in rows.iter().zip(owners) {
        let line = row.line;
        let value = parse_cell(row, column);
        match owner {
            Some(student) if !left.contains(&student.key) => {
                let value = value
                    .map_err(|error| TermError::input(path, format!("line {line}: {error}")))?;
                if let Some(value) = value {
                    values.entry(student.key).or_default().push((line, value));
                }
            }
            None if value != Ok(None) => {
                let name = display_name(&row.person);
                let text = format!(
                    "{}, line {line}: {name} with `{}`",
                    path.display(),
                    excerpt(&row.text)
                );
                unmatched.push(text);
            }
            _ => {}
        }
    }
    Ok(Parsed { values, unmatched })
}

/// Parses a cell, and returns `None` if it is blank.
fn parse_cell(row: &ScoreRow, column: &Column) -> Result<Option<Value>, String> {
    Ok(Some(match row.text.as_str() {
        _ if row.is_pending => Value::Pending,
        _ if row.is_blank() => return Ok(None),
        _ if row.is_absent() => Value::Missing,
        _ if row.is_excused() => Value::Excused,
        text => Value::Points(parse_points(text, column)?),
    }))
}

/// Reads the points or the percentage in a cell.
fn parse_points(text: &str, column: &Column) -> Result<Exact, String> {
    const PERCENT: [char; 2] = ['%', '\u{66a}'];
    let maximum = &column.maximum;
    let highest = maximum + &column.bonus_points;
    let invalid = |reason: &str| {
        format!(
            "`{}` is not a valid result, because {reason}; write the points from 0 to {maximum}, \
             `absent` or `excused`",
            excerpt(text)
        )
    };
    // Turkish puts the sign in front.
    let percent = text.strip_suffix(PERCENT).or(text.strip_prefix(PERCENT));
    let number = percent.unwrap_or(text).parse::<Number>();
    let number = number.map_err(|error| invalid(&error.to_string()))?;
    if number.is_negative() {
        return Err(invalid("it is negative"));
    }

    let mut points = Exact::from(&number);
    // A reading as thousands is plausible even somewhat above a large maximum, since the student
    // may have extra credit.
    if percent.is_some() {
        points = &points * maximum / Exact::hundred();
    } else if let Some(other) = number.as_thousands().as_ref().map(Exact::from)
        && (other <= highest
            || *maximum >= Exact::from(1000) && other <= maximum * &Exact::from(10))
    {
        return Err(format!(
            "the separator in `{text}` can mean thousands or decimals, so the result can be \
             {other} or {points}; write `{other}`, or `{text}0` if you mean {points}"
        ));
    }
    if points > highest {
        let bonus = (!column.bonus_points.is_zero())
            .then(|| format!(", and {} bonus points", column.bonus_points));
        return Err(format!(
            "{points} is more than the column's maximum, {maximum}{}; correct the result, or \
             change `maximum` or `bonus-points` in class.toml",
            bonus.unwrap_or_default()
        ));
    }
    Ok(points)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_that_may_well_be_in_thousands_is_not_read_as_decimals() {
        for (maximum, bonus, text, expected) in [
            (1000, 0, "1,080", "the result can be 1080 or 1.08"),
            (900, 200, "1,080", "the result can be 1080 or 1.08"),
            (900, 0, "1,080", "read as 1.08"),
            (900, 200, "5.250", "read as 5.25"),
            (1200, 0, "600.000", "read as 600"),
        ] {
            let column = serde_json::json!({ "maximum": maximum, "bonus-points": bonus });
            let found = parse_points(text, &serde_json::from_value(column).unwrap());
            let found = found.map_or_else(|error| error, |points| format!("read as {points}"));
            assert!(
                found.contains(expected),
                "expected `{expected}` in: {found}"
            );
        }
    }
}
