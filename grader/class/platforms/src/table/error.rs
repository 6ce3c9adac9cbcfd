//! Why a file cannot be read as a table.

use std::io;
use std::path::PathBuf;

/// The limit on a file's size, which allows long feedback for thousands of students.
pub(super) const MAX_FILE_MB: u64 = 32;

/// Why a file cannot be read as a table, and what to do.
#[derive(Debug, thiserror::Error)]
pub enum TableError {
    /// Another error, together with the path of the file.
    #[error("{}: {cause}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        cause: Box<TableError>,
    },
    /// Reading the file failed, or it has too many lines or cells.
    #[error("cannot be read: {0}")]
    Unreadable(#[from] io::Error),
    /// The file exceeds the size limit.
    #[error(
        "is larger than {limit} MB, too large for a table of one class: is this the right file?"
    )]
    TooLarge {
        /// The limit in megabytes.
        limit: u64,
    },
    /// The file is empty or blank.
    #[error("is empty")]
    Empty,
    /// The file looks like a workbook, but cannot be used as a table, for this reason.
    #[error("{0}; save the table as a workbook (.xlsx) with one sheet, or as \"CSV UTF-8\"")]
    Workbook(String),
    /// The file is HTML, which usually means that the browser saved a login page.
    #[error(
        "is a web page, not a table: you may not have been logged in to the platform; download \
         the file again"
    )]
    WebPage,
    /// The file is in some other binary format.
    #[error("is not a text file: save the table as \"CSV UTF-8\"")]
    NotText,
    /// The file contains bytes that are invalid in its encoding.
    #[error(
        "seems to be {encoding} text, but contains bytes that are not valid in it: download it \
         again, or save it as \"CSV UTF-8\""
    )]
    Damaged {
        /// The encoding's name.
        encoding: &'static str,
    },
    /// An unclosed quote would swallow the rows after it.
    #[error("line {line}: a cell begins with a quote that is never closed; close or remove it")]
    OpenQuote {
        /// The line on which the cell begins, counted from 1.
        line: usize,
    },
}

/// Returns a specific error for oversized files, and for formats that are often mistaken for CSV.
pub(super) fn refuse_other_formats(bytes: &[u8]) -> Result<(), TableError> {
    let start = bytes[..bytes.len().min(256)]
        .trim_ascii_start()
        .to_ascii_lowercase();
    if bytes.len() as u64 > MAX_FILE_MB << 20 {
        Err(TableError::TooLarge { limit: MAX_FILE_MB })
    } else if bytes.starts_with(b"\xD0\xCF\x11\xE0") {
        Err(TableError::Workbook(
            "is a workbook in an old format, or has a password".to_owned(),
        ))
    } else if start.starts_with(b"<!doctype")
        || start.starts_with(b"<html")
        || start.starts_with(b"<table")
    {
        Err(TableError::WebPage)
    } else if start.starts_with(b"%pdf") {
        Err(TableError::NotText)
    } else {
        Ok(())
    }
}
