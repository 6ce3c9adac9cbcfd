//! Why a file cannot be read as a table.

use std::io;
use std::path::PathBuf;

/// More than a course with long feedback for thousands of students needs.
pub(super) const LARGEST_MB: u64 = 32;

/// Why a file cannot be read as a table, and what to do.
#[derive(Debug, thiserror::Error)]
pub enum TableError {
    /// Which file it was.
    #[error("{}: {cause}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        cause: Box<TableError>,
    },
    /// The system does not hand it out, or it has too many lines or cells.
    #[error("cannot be read: {0}")]
    Unreadable(#[from] io::Error),
    /// Larger than any class needs.
    #[error(
        "is larger than {limit} MB, too large for a table of one class: is this the right file?"
    )]
    TooLarge {
        /// The most that is read.
        limit: u64,
    },
    /// Nothing in it.
    #[error("is empty")]
    Empty,
    /// Excel's or LibreOffice's own format.
    #[error(
        "is a workbook or an archive, not delimited text: open it and save it as \"CSV UTF-8\""
    )]
    Workbook,
    /// HTML, which a browser saves when the platform asks for a login.
    #[error(
        "is a web page, not a table: you may not have been logged in to the platform; download the file again"
    )]
    WebPage,
    /// Anything else that is not text.
    #[error("is not a text file: save the table as \"CSV UTF-8\"")]
    NotText,
    /// Bytes that its own encoding does not have.
    #[error(
        "is marked as {encoding} text, but contains bytes that are not valid in it: download or \
         save it again"
    )]
    Damaged {
        /// The encoding's name.
        encoding: &'static str,
    },
    /// A quote swallows the rows after it.
    #[error("line {line}: a cell begins with a quote that is never closed; close or remove it")]
    OpenQuote {
        /// Where the cell begins, counted from 1.
        line: usize,
    },
}

/// Names the formats that people take for a table.
pub(super) fn refuse_other_formats(bytes: &[u8]) -> Result<(), TableError> {
    let start = bytes[..bytes.len().min(256)]
        .trim_ascii_start()
        .to_ascii_lowercase();
    if bytes.len() as u64 > LARGEST_MB << 20 {
        Err(TableError::TooLarge { limit: LARGEST_MB })
    } else if bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xD0\xCF\x11\xE0") {
        Err(TableError::Workbook)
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
