//! Reads the table in a workbook of Excel (`.xlsx`) or LibreOffice (`.ods`).

use std::collections::BTreeSet;
use std::fmt::Display;
use std::io::{Cursor, Read};

use calamine::{Data, Range, Reader, SheetType, SheetVisible, Sheets, StyleRange};
use zip::ZipArchive;

use super::records::Lines;
use super::{Dialect, Encoding, Table, TableError, limits};
use crate::note::excerpt;

/// The limit on the unpacked size, which keeps a wrong file from exhausting memory.
const MAX_UNPACKED_MB: u64 = 256;

/// Reads the first visible sheet that is not empty. Others may hold notes, but not the same table.
pub(super) fn read(bytes: &[u8]) -> Result<Table, TableError> {
    check_archive(bytes)?;
    let mut workbook = calamine::open_workbook_auto_from_rs(Cursor::new(bytes))
        .map_err(|_| TableError::Workbook("is an archive or a damaged workbook".to_owned()))?;
    let mut first: Option<(String, Table)> = None;
    for sheet in workbook.sheets_metadata().to_vec() {
        if sheet.visible != SheetVisible::Visible || sheet.typ != SheetType::WorkSheet {
            continue;
        }
        let cells = workbook.worksheet_range(&sheet.name).map_err(damaged)?;
        let styles = match &mut workbook {
            Sheets::Xlsx(workbook) => workbook.worksheet_style(&sheet.name).map_err(damaged)?,
            _ => StyleRange::empty(),
        };
        let table = match to_table(&cells, &styles) {
            Err(TableError::Empty) => continue,
            table => table?,
        };
        let Some((name, first)) = &first else {
            first = Some((sheet.name, table));
            continue;
        };
        let headers = table.headers().iter().filter(|it| !it.is_empty());
        if headers.filter(|it| first.column(&[it]).is_some()).count() > 1 {
            return Err(TableError::Workbook(format!(
                "has the same columns on the sheets `{}` and `{}`",
                excerpt(name),
                excerpt(&sheet.name)
            )));
        }
    }
    first.map(|(_, table)| table).ok_or(TableError::Empty)
}

/// Refuses a workbook that is too large, or that would be misread.
fn check_archive(bytes: &[u8]) -> Result<(), TableError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut remaining = MAX_UNPACKED_MB << 20;
    for index in 0..archive.len() {
        let mut content = Vec::new();
        let file = archive.by_index(index).map_err(damaged)?;
        let is_ods = file.name_raw() == b"content.xml";
        let size = file
            .take(remaining + 1)
            .read_to_end(&mut content)
            .map_err(damaged)?;
        remaining = remaining
            .checked_sub(size as u64)
            .ok_or(TableError::TooLarge {
                limit: MAX_UNPACKED_MB,
            })?;

        // `calamine` reports no formats for this kind of workbook, so 85% would become 0.85 points.
        if is_ods && String::from_utf8_lossy(&content).contains("value-type=\"percentage\"") {
            let problem = "has percentages, which cannot be read from an .ods file";
            return Err(TableError::Workbook(problem.to_owned()));
        }
    }
    Ok(())
}

/// Converts a sheet into a table whose line numbers are the sheet's row numbers.
fn to_table(cells: &Range<Data>, styles: &StyleRange) -> Result<Table, TableError> {
    limits::check_cells(cells.width().saturating_mul(cells.height()))?;
    let (top, left) = cells.start().ok_or(TableError::Empty)?;
    let mut text = "\n".repeat(top as usize);
    let mut row_ends: Vec<usize> = (0..text.len()).collect();
    let has_time = |value: &Data| matches!(value, Data::DateTimeIso(it) if it.contains('T'));
    let times = cells.used_cells().filter(|(.., value)| has_time(value));
    let with_times: BTreeSet<u32> = times.map(|(_, at, _)| left + at as u32).collect();
    for (row, values) in (top..).zip(cells.rows()) {
        let values = (left..).zip(values).map(|(column, value)| {
            let format = styles
                .get((row, column))
                .and_then(|it| it.number_format.as_ref());
            let inferred = if with_times.contains(&column) {
                "hh:mm"
            } else {
                ""
            };
            match to_text(value, format.map_or(inferred, |it| &it.format_code)) {
                text if text.is_empty() => text,
                text => format!("\"{}\"", text.replace('"', "\"\"")),
            }
        });
        text += &values.collect::<Vec<_>>().join(",");
        row_ends.push(text.len());
        text.push('\n');
    }
    let dialect = Dialect {
        separator: ',',
        backslash: false,
    };
    let mut table = Table::from_text(text, Encoding::UTF_8, Some(dialect))?;
    table.lines = Lines(row_ends);
    Ok(table)
}

/// Returns the text of a cell that has this number `format`.
fn to_text(value: &Data, format: &str) -> String {
    // A sign in quotes, or after a backslash, is only a decoration.
    let is_percentage = format
        .split('"')
        .step_by(2)
        .any(|it| it.replace("\\%", "").contains('%'));
    let has_time = format.contains(['h', 'H']);
    match value {
        Data::Float(number) if is_percentage => format!("{}%", number_to_text(number * 100.0)),
        Data::Float(number) => number_to_text(*number),
        Data::DateTime(time) if time.is_duration() => {
            let seconds = (time.as_f64() * 86_400.0).round() as i64;
            format!(
                "{}:{:02}:{:02}",
                seconds / 3600,
                seconds / 60 % 60,
                seconds % 60
            )
        }
        Data::DateTime(time) => match time.to_ymd_hms_milli() {
            (year, month, day, 0, 0, 0, 0) if !has_time => {
                format!("{year}-{month:02}-{day:02}")
            }
            (year, month, day, hour, minute, second, _) => {
                format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}")
            }
        },
        // LibreOffice leaves out the time if it is midnight.
        Data::DateTimeIso(date) if has_time && !date.contains('T') => format!("{date} 00:00:00"),
        Data::DateTimeIso(time) => time.replace('T', " "),
        other => other.to_string(),
    }
}

/// Rounds to the 15 digits that a spreadsheet keeps. A longer number has lost digits, and is written
/// with an exponent so that it is not taken for an id.
fn number_to_text(number: f64) -> String {
    let rounded = format!("{number:.14E}");
    match rounded.parse::<f64>() {
        Ok(number) if number.abs() < 1e15 => number.to_string(),
        _ => rounded,
    }
}

fn damaged(error: impl Display) -> TableError {
    TableError::Workbook(format!(
        "is a damaged workbook ({})",
        excerpt(&error.to_string())
    ))
}
