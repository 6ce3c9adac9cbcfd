//! Opens and migrates the SQLite file, and provides transactions and queries to the other modules.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::Timestamp;
use rusqlite::{Connection, ErrorCode, Params, Row, TransactionBehavior};
use serde::de::DeserializeOwned;
use verdict::private;

use crate::error::GradebookError;
use crate::migrate::{self, APPLICATION_ID, Remembered, VERSION};

/// How long to wait for another program's write lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(20);

/// A class's gradebook. Every change is atomic, even if the program is killed.
#[derive(Debug)]
pub struct Gradebook {
    pub(crate) connection: Connection,
    path: PathBuf,
    /// The fingerprints whose results must not be reused until they have been replaced.
    pub(crate) distrusted: BTreeSet<String>,
    /// Whether the transaction that converts an older format is still open.
    is_converting: bool,
    /// What an older format held that this one does not, until it has been written out.
    pub(crate) remembered: Option<Remembered>,
}

impl Gradebook {
    /// Opens the gradebook at `path`. A missing file is created.
    ///
    /// An older format is converted, but the file keeps that format until the first change after
    /// [`convert`](Self::convert). A command that is refused, or that only reads, therefore leaves it
    /// as it was.
    ///
    /// Fails if the file cannot be opened or migrated, is not a gradebook, or has the format of a
    /// newer release.
    pub fn open(path: &Path) -> Result<Self, GradebookError> {
        let to_error = |error| classify_error(path, error);
        create_if_missing(path);
        let connection = Connection::open(path).map_err(to_error)?;
        connection.busy_timeout(BUSY_TIMEOUT).map_err(to_error)?;

        // Leave the file untouched unless it is empty or a gradebook that this release can read.
        let number = |connection: &Connection, pragma: &str| {
            connection
                .pragma_query_value(None, pragma, |row| row.get::<_, i64>(0))
                .map_err(to_error)
        };
        let application_id = number(&connection, "application_id")?;
        let version = number(&connection, "user_version")?;
        let tables: i64 = connection
            .query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))
            .map_err(to_error)?;
        if application_id != APPLICATION_ID && (application_id != 0 || tables > 0) {
            return Err(GradebookError::NotAGradebook(path.to_owned()));
        }
        if version > VERSION {
            return Err(GradebookError::Newer {
                path: path.to_owned(),
                found: version,
            });
        }

        restrict(path);
        connection
            .pragma_update(None, "foreign_keys", true)
            .map_err(to_error)?;
        let mut remembered = None;
        if version < VERSION {
            remembered = migrate::begin(&connection).map_err(to_error)?;
        }
        let mut gradebook = Self {
            connection,
            path: path.to_owned(),
            distrusted: BTreeSet::new(),
            is_converting: version < VERSION,
            remembered,
        };
        if version == 0 {
            gradebook.finish_conversion()?;
        }
        Ok(gradebook)
    }

    fn finish_conversion(&mut self) -> Result<(), GradebookError> {
        if self.is_converting {
            assert!(
                self.remembered.is_none(),
                "the settings of an older format would be lost"
            );
            self.execute("COMMIT")?;
            self.is_converting = false;
        }
        Ok(())
    }

    /// Returns what an older format held that this one does not, if the file has such a format.
    pub fn remembered(&self) -> Option<&Remembered> {
        self.remembered.as_ref()
    }

    /// Calls `finish` to deal with what is [`remembered`](Self::remembered). Its changes are stored
    /// together with the conversion, and not before.
    pub fn convert<E>(
        &mut self,
        finish: impl FnOnce(&mut Self, &Remembered) -> Result<(), E>,
    ) -> Result<(), E> {
        let Some(remembered) = self.remembered.take() else {
            return Ok(());
        };
        self.is_converting = false;
        let finished = finish(self, &remembered);
        self.is_converting = true;
        self.remembered = finished.is_err().then_some(remembered);
        finished
    }

    /// Returns the path of the file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Keeps the changes that `work` makes only if it succeeds. No other program can write in the
    /// meantime.
    ///
    /// The outer error says that the file cannot be written; the inner one is that of `work`.
    pub fn all_or_nothing<T, E>(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<T, E>,
    ) -> Result<Result<T, E>, GradebookError> {
        let [begin, keep, undo] = if self.connection.is_autocommit() {
            ["BEGIN IMMEDIATE", "COMMIT", "ROLLBACK"]
        } else {
            [
                "SAVEPOINT work",
                "RELEASE work",
                "ROLLBACK TO work; RELEASE work",
            ]
        };
        self.execute(begin)?;
        // Changes inside `work` must not commit the conversion.
        let is_converting = std::mem::take(&mut self.is_converting);
        let done = work(self);
        self.is_converting = is_converting;
        let kept = if done.is_ok() {
            self.execute(keep)
        } else {
            Ok(())
        };
        // After some errors, such as a full disk, SQLite has already rolled back.
        if (done.is_err() || kept.is_err()) && !self.connection.is_autocommit() {
            self.execute(undo)?;
        }
        kept?;
        if done.is_ok() {
            self.finish_conversion()?;
        }
        Ok(done)
    }

    /// Runs `work`, and then undoes its changes.
    pub fn try_out<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> Result<T, GradebookError> {
        let undone: Result<Infallible, T> =
            self.all_or_nothing(|gradebook| Err(work(gradebook)))?;
        let Err(result) = undone;
        Ok(result)
    }

    fn execute(&self, sql: &str) -> Result<(), GradebookError> {
        let done = self.connection.execute_batch(sql);
        done.map_err(|error| self.wrap_error(error))
    }

    /// Runs `work` in a transaction, or in a savepoint if a transaction is already open.
    pub(crate) fn transaction<T>(
        &mut self,
        work: impl FnOnce(&Connection) -> rusqlite::Result<T>,
    ) -> Result<T, GradebookError> {
        let done = if self.connection.is_autocommit() {
            // Take the write lock at once. Two writers that both started by reading would deadlock.
            let tx = self
                .connection
                .transaction_with_behavior(TransactionBehavior::Immediate);
            tx.and_then(|tx| work(&tx).and_then(|done| tx.commit().map(|()| done)))
        } else {
            let tx = self.connection.savepoint();
            tx.and_then(|tx| work(&tx).and_then(|done| tx.commit().map(|()| done)))
        };
        let done = done.map_err(|error| self.wrap_error(error))?;
        self.finish_conversion()?;
        Ok(done)
    }

    /// Runs a query, and collects the results of calling `read` on each row.
    pub(crate) fn select<T, C: FromIterator<T>>(
        &self,
        sql: &str,
        parameters: impl Params,
        read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<C, GradebookError> {
        self.connection
            .prepare_cached(sql)
            .and_then(|mut query| query.query_map(parameters, read)?.collect())
            .map_err(|error| self.wrap_error(error))
    }

    /// Returns whether a query finds any row.
    pub(crate) fn exists(&self, sql: &str, value: &str) -> Result<bool, GradebookError> {
        self.connection
            .prepare_cached(sql)
            .and_then(|mut query| query.exists([value]))
            .map_err(|error| self.wrap_error(error))
    }

    /// Parses the contents of a JSON column.
    pub(crate) fn parse<T: DeserializeOwned>(&self, json: &str) -> Result<T, GradebookError> {
        serde_json::from_str(json).map_err(|error| self.damaged(error))
    }

    pub(crate) fn damaged(&self, cause: impl ToString) -> GradebookError {
        GradebookError::Damaged {
            path: self.path.clone(),
            fault: cause.to_string(),
        }
    }

    pub(crate) fn wrap_error(&self, error: rusqlite::Error) -> GradebookError {
        classify_error(&self.path, error)
    }
}

/// Creates a private file. SQLite would let everyone read it, and never let the group write. Its
/// journal gets the permissions of this file.
fn create_if_missing(path: &Path) {
    let name = path.to_string_lossy();
    // SQLite does not treat these names as plain paths.
    if name != ":memory:" && !name.starts_with("file:") && !path.exists() {
        // If this fails, so does SQLite, which says why.
        let _ = private::open(path);
    }
}

/// Makes an existing gradebook private, along with the files that SQLite keeps beside it.
fn restrict(path: &Path) {
    // SQLite follows links before it names those files.
    let Ok(path) = path.canonicalize() else {
        return;
    };
    for suffix in ["", "-journal", "-wal", "-shm"] {
        let mut file = path.clone().into_os_string();
        file.push(suffix);
        private::restrict(file.as_ref());
    }
}

fn classify_error(path: &Path, error: rusqlite::Error) -> GradebookError {
    let path = path.to_owned();
    match error.sqlite_error_code() {
        Some(ErrorCode::NotADatabase) => GradebookError::NotAGradebook(path),
        Some(ErrorCode::DiskFull) => GradebookError::Full(path),
        Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked) => GradebookError::InUse(path),
        _ => GradebookError::Sqlite { path, fault: error },
    }
}

/// Reads a column that has a time or `NULL`.
pub(crate) fn time_in(row: &Row<'_>, column: &str) -> rusqlite::Result<Option<Timestamp>> {
    let text: Option<String> = row.get(column)?;
    Ok(text.and_then(|text| text.parse().ok()))
}
