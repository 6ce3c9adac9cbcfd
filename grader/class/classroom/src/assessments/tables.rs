//! Finds and reads the markers' tables of an exercise.

use std::path::{Path, PathBuf};

use gradebook::worth::HandCriterion;
use gradebook::{MarkCell, MarkValue, Rules};
use platforms::note::excerpt;
use platforms::number::Number;
use platforms::person::Person;
use platforms::roster::{ScoreRow, ScoreTable, ScoresError, is_formula_error};
use verdict::score::Points;

use super::{files_beside, invalid_cell};

pub(crate) const CODE: &str = "code";
pub(crate) const SUBMISSION: &str = "submission";

/// The markers' tables of one exercise.
#[derive(Debug)]
pub(crate) struct MarksTables {
    pub(crate) criteria: Vec<HandCriterion>,
    /// The folder with the tables.
    pub(super) folder: PathBuf,
    /// The names of the files.
    pub(super) files: Vec<String>,
    pub(crate) rows: Vec<Row>,
}

#[derive(Debug)]
pub(crate) struct Row {
    pub(crate) file: String,
    pub(super) line: usize,
    pub(crate) person: Person,
    pub(crate) submission: String,
    pub(super) code: String,
    /// The headers of the criteria for which the table has a column.
    pub(super) criteria: Vec<String>,
    /// The cells that are not empty.
    pub(super) cells: Vec<MarkCell>,
}

/// Returns what the name of each of an exercise's tables contains.
pub(crate) fn stem(exercise: &str) -> String {
    format!("{exercise}-marks")
}

/// Returns the paths of an exercise's tables, including the copies that people or programs have made.
pub(super) fn find(rules: &Rules, exercise: &str) -> Result<Vec<PathBuf>, ScoresError> {
    files_beside(rules.path(), |name| {
        // One exercise's name may end with that of another.
        let named = rules.marked_by_hand().filter(|it| name.contains(&stem(it)));
        named.max_by_key(|it| it.len()) == Some(exercise)
    })
}

impl MarksTables {
    pub(super) fn read(rules: &Rules, exercise: &str) -> Result<Self, ScoresError> {
        let mut tables = Self {
            criteria: rules.by_hand(exercise).to_vec(),
            folder: rules.beside(""),
            files: Vec::new(),
            rows: Vec::new(),
        };
        for path in find(rules, exercise)? {
            tables.add(&path)?;
        }
        Ok(tables)
    }

    fn add(&mut self, path: &Path) -> Result<(), ScoresError> {
        let advice = "Restore the header, or move the file away if it has no marks";
        let table = ScoreTable::read_with_advice(path, CODE, advice)?;
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let rows = table
            .column(CODE)?
            .into_iter()
            .zip(table.texts(SUBMISSION)?);
        let rows = rows.map(|(row, submission)| Row {
            file: file.to_string(),
            line: row.line,
            person: row.person,
            submission,
            code: row.text,
            criteria: Vec::new(),
            cells: Vec::new(),
        });
        let mut rows: Vec<Row> = rows.collect();

        for criterion in &self.criteria {
            let [header, comment_header] = headers(criterion);
            let Some(points) = table.optional_column(&header)? else {
                continue;
            };
            let cells = points.iter().zip(table.texts(&comment_header)?);
            for (row, (points, comment)) in rows.iter_mut().zip(cells) {
                let invalid = |problem: String| invalid_cell(path, row.line, &problem);
                let values = [
                    parse_points(points, criterion)
                        .map_err(invalid)?
                        .map(MarkValue::Points),
                    parse_comment(&comment)
                        .map_err(invalid)?
                        .map(MarkValue::Comment),
                ];
                row.criteria.push(header.clone());
                row.cells
                    .extend(values.into_iter().flatten().map(|value| MarkCell {
                        file: row.file.clone(),
                        ids: row.person.ids.clone(),
                        submission: row.submission.clone(),
                        code: row.code.clone(),
                        criterion: header.clone(),
                        value,
                    }));
            }
        }
        self.files.push(file.into_owned());
        self.rows.extend(rows);
        Ok(())
    }
}

/// Returns the headers above a criterion's points and comments. The first has the maximum, so that
/// marks are not reused if that changes.
pub(crate) fn headers(HandCriterion { name, points }: &HandCriterion) -> [String; 2] {
    [format!("{name} (of {points})"), format!("{name} comment")]
}

fn parse_points(cell: &ScoreRow, criterion: &HandCriterion) -> Result<Option<Points>, String> {
    if cell.is_blank() {
        return Ok(None);
    }
    let maximum = criterion.points;
    let reason = match cell.text.parse::<Number>() {
        Err(error) => error.to_string(),
        Ok(number) if number.is_negative() => "it is negative".to_owned(),
        Ok(number) if number.to_f64() > f64::from(maximum) => "it is too high".to_owned(),
        Ok(number) => return Ok(Some(number.to_f64().into())),
    };
    Err(format!(
        "`{}` is not a valid mark for `{}`, because {reason}; write the points from 0 to {maximum}",
        excerpt(&cell.text),
        criterion.name
    ))
}

/// Returns the comment in a cell, unless that is empty. A dash stands for no comment, and so removes
/// an earlier one.
fn parse_comment(cell: &str) -> Result<Option<String>, String> {
    match cell {
        "" => Ok(None),
        "-" | "–" => Ok(Some(String::new())),
        _ if is_formula_error(cell) => Err(format!(
            "the comment `{}` is a spreadsheet's error, which arises if a comment begins with `=`, \
             `+` or `-`; write it again with a word at its start",
            excerpt(cell)
        )),
        _ => Ok(Some(cell.replace("\r\n", "\n"))),
    }
}
