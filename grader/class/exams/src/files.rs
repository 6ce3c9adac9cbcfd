//! Reads an exam from its folder.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use formats::text::{Undecodable, decode, read_at_most};
use serde::{Deserialize, Serialize};

use crate::migrate::{self, Document, PageError};
use crate::printed::Printed;

/// The version of the record's format.
const VERSION: u32 = 1;
/// Enough for an exam of more than 10,000 students.
const MAX_FILE_MB: u64 = 256;

/// The paths of an exam's files.
pub struct ExamFiles {
    /// The record, from which both pages are written.
    pub record: PathBuf,
    /// The page with the students' sheets.
    pub sheets: PathBuf,
    /// The page with the answers.
    pub key: PathBuf,
    /// The folder from which an interrupted run resumes.
    pub unfinished: PathBuf,
}

/// The contents of the record's file.
#[derive(Serialize, Deserialize)]
struct Stored<T> {
    version: u32,
    exam: T,
}

impl ExamFiles {
    /// Names the files of the exam on `exercise` in `folder`.
    #[must_use]
    pub fn new(folder: &Path, exercise: &str) -> Self {
        Self {
            record: folder.join(format!("{exercise}-exam.json")),
            sheets: folder.join(format!("{exercise}-sheets.html")),
            key: folder.join(format!("{exercise}-key.html")),
            unfinished: folder.join(format!("{exercise}-unfinished")),
        }
    }

    /// Reads the exam, which is empty if none of the files exists.
    ///
    /// # Errors
    ///
    /// A file cannot be read, or is not as `exam` has written it.
    pub fn read(&self) -> Result<Printed, String> {
        let sheets = read_text(&self.sheets)?;
        let key = read_text(&self.key)?;
        let Some(record) = read_text(&self.record)? else {
            let printed = migrate::read(sheets.as_deref(), key.as_deref());
            return printed.map_err(|error| self.describe(&error));
        };
        let printed = self.parse_record(&record)?;

        // A page that differs may have been printed as it is, so it must not be replaced.
        for (path, text, recorded) in [
            (&self.sheets, sheets, printed.sheets_page()),
            (&self.key, key, printed.key_page()),
        ] {
            if text.is_some_and(|text| text.trim_end() != recorded.trim_end()) {
                return Err(format!(
                    "{} differs from the exam in {}, so nothing was replaced; delete the page to \
                     have it written again, or, only if the sheets and the key are both there, \
                     delete the record to keep the page as it is",
                    path.display(),
                    self.record.display()
                ));
            }
        }
        Ok(printed)
    }

    fn parse_record(&self, text: &str) -> Result<Printed, String> {
        let damaged = |error| refusal(&self.record, &format!("is damaged ({error})"));
        let stored: Stored<serde_json::Value> = serde_json::from_str(text).map_err(damaged)?;
        if stored.version > VERSION {
            return Err(format!(
                "{} was written by a newer release; use that release, or name another folder with \
                 `--to`",
                self.record.display()
            ));
        }
        serde_json::from_value(stored.exam).map_err(damaged)
    }

    fn describe(&self, error: &PageError) -> String {
        let foreign = "is not an exam, or was edited or cut short";
        match error {
            PageError::Foreign(Document::Sheets) => refusal(&self.sheets, foreign),
            PageError::Foreign(Document::Key) => refusal(&self.key, foreign),
            PageError::Mismatched => format!(
                "{} is not the key of {}, since their codes differ; put the sheets and the key \
                 of the same exam into this folder",
                self.key.display(),
                self.sheets.display()
            ),
        }
    }
}

/// Returns the contents of the record's file.
pub(crate) fn record_text(exam: &Printed) -> String {
    let stored = Stored {
        version: VERSION,
        exam,
    };
    serde_json::to_string_pretty(&stored).expect("an exam is JSON") + "\n"
}

/// Reads and decodes a file. Returns `None` if it does not exist.
fn read_text(path: &Path) -> Result<Option<String>, String> {
    match read_at_most(path, MAX_FILE_MB).map(|bytes| decode(&bytes)) {
        Ok(Ok(text)) => Ok(Some(text)),
        Ok(Err(Undecodable::Utf16)) => Err(refusal(path, "is saved as UTF-16")),
        Ok(Err(_)) => Err(refusal(path, "is not saved as UTF-8")),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(refusal(path, &format!("cannot be read ({error})"))),
    }
}

fn refusal(path: &Path, cause: &str) -> String {
    format!(
        "{} {cause}, so nothing was replaced; restore the file that `exam` wrote, or name another \
         folder with `--to`",
        path.display()
    )
}
