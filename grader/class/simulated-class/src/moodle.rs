//! Imitates Moodle's folder names and grading worksheet.

use jiff::ToSpan;
use jiff::civil::DateTime;

use crate::calendar::{format_time, time_between};
use crate::student::Student;

/// The columns of the grading worksheet.
const COLUMNS: [&str; 10] = [
    "Identifier",
    "Full name",
    "ID number",
    "Email address",
    "Status",
    "Grade",
    "Maximum grade",
    "Last modified (submission)",
    "Last modified (grade)",
    "Feedback comments",
];

/// The folder of one student's files.
pub(crate) fn folder(student: &Student, participant: &str) -> String {
    let name = student.name.replace('_', " ");
    clean(&format!("{name}_{participant}_assignsubmission_file"))
}

/// Removes the characters that Moodle strips from file names.
fn clean(name: &str) -> String {
    let refused = |letter: char| letter.is_control() || "&<>\"`|':\\/".contains(letter);
    name.chars().filter(|letter| !refused(*letter)).collect()
}

/// A student's row in the grading worksheet.
pub(crate) struct Row<'a> {
    pub(crate) student: &'a Student,
    /// The student's number within this assignment.
    pub(crate) participant: String,
    pub(crate) submitted_at: Option<DateTime>,
}

/// The grading worksheet, as it is some days after the due date.
pub(crate) fn worksheet(mut rows: Vec<Row<'_>>, due: DateTime) -> String {
    rows.sort_by_cached_key(|row| (row.student.sortable_name.clone(), row.participant.clone()));
    let header = COLUMNS.map(str::to_owned);
    let lines = rows.iter().map(|row| cells(row, due));
    let lines = std::iter::once(header).chain(lines);
    let lines = lines.map(|fields| fields.map(|field| quoted(&field)).join(",") + "\n");
    format!("\u{feff}{}", lines.collect::<String>())
}

fn cells(row: &Row<'_>, due: DateTime) -> [String; 10] {
    let student = row.student;
    let status = match row.submitted_at {
        Some(at) if at > due => format!("Submitted for grading - {} late", time_between(due, at)),
        Some(_) => "Submitted for grading".to_owned(),
        None => {
            let overdue = time_between(due, due + 100.hours());
            format!("No submission - Assignment is overdue by: {overdue}")
        }
    };
    [
        format!("Participant {}", row.participant),
        student.name.clone(),
        student.student_number.clone(),
        student.email.clone(),
        status,
        String::new(),
        "100.00".to_owned(),
        row.submitted_at.map_or("-".to_owned(), format_time),
        "-".to_owned(),
        String::new(),
    ]
}

/// Quotes a CSV field as Moodle does, which includes fields with spaces.
fn quoted(field: &str) -> String {
    if field.contains([',', '"', ' ', '\t', '\n', '\r', '\\']) {
        format!("\"{}\"", field.replace('"', "\"\""))
    } else {
        field.to_owned()
    }
}
