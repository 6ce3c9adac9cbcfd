//! The file: opening, migrating, and telling what SQLite says in our words.

use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::{Connection, ErrorCode, Params, Row, TransactionBehavior};
use serde::de::DeserializeOwned;

use crate::error::GradebookError;
use crate::schema::{APPLICATION_ID, MIGRATIONS, VERSION};

/// How long to wait for another program that writes.
const PATIENCE: Duration = Duration::from_secs(20);

/// A class's gradebook. Each change is written whole or not at all, whatever ends the program.
#[derive(Debug)]
pub struct Gradebook {
    pub(crate) connection: Connection,
    path: PathBuf,
}

impl Gradebook {
    /// Opens the gradebook at `path`, makes it if there is none, and brings one of an earlier format
    /// to today's.
    ///
    /// # Errors
    ///
    /// [`GradebookError`], which says what to do.
    pub fn open(path: &Path) -> Result<Self, GradebookError> {
        let fault = |error| told(path, error);
        create_if_missing(path);
        let mut connection = Connection::open(path).map_err(fault)?;
        connection.busy_timeout(PATIENCE).map_err(fault)?;
        let number = |connection: &Connection, pragma: &str| {
            connection
                .pragma_query_value(None, pragma, |row| row.get::<_, i64>(0))
                .map_err(fault)
        };
        let (mark, version) = (
            number(&connection, "application_id")?,
            number(&connection, "user_version")?,
        );
        let tables: i64 = connection
            .query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))
            .map_err(fault)?;
        if mark != APPLICATION_ID && (mark != 0 || tables > 0) {
            return Err(GradebookError::NotAGradebook(path.to_owned()));
        }
        if version > VERSION {
            return Err(GradebookError::Newer {
                path: path.to_owned(),
                found: version,
            });
        }
        connection
            .pragma_update(None, "foreign_keys", true)
            .map_err(fault)?;
        migrate(&mut connection).map_err(fault)?;
        Ok(Self {
            connection,
            path: path.to_owned(),
        })
    }

    /// The file.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Keeps the changes that `work` makes only if it succeeds. No other program can write in the meantime.
    ///
    /// # Errors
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
        let done = work(self);
        let kept = if done.is_ok() {
            self.execute(keep)
        } else {
            Ok(())
        };
        // After some faults, such as a full disk, SQLite has undone everything by itself.
        if (done.is_err() || kept.is_err()) && !self.connection.is_autocommit() {
            self.execute(undo)?;
        }
        kept.map(|()| done)
    }

    fn execute(&self, sql: &str) -> Result<(), GradebookError> {
        let done = self.connection.execute_batch(sql);
        done.map_err(|error| self.fault(error))
    }

    /// Does `work` in one step: all of it is written, or nothing.
    pub(crate) fn in_one_step<T>(
        &mut self,
        work: impl FnOnce(&Connection) -> rusqlite::Result<T>,
    ) -> Result<T, GradebookError> {
        let done = if self.connection.is_autocommit() {
            // A writer asks for the lock at once: two that both read first would wait for each other.
            let step = self
                .connection
                .transaction_with_behavior(TransactionBehavior::Immediate);
            step.and_then(|step| work(&step).and_then(|done| step.commit().map(|()| done)))
        } else {
            let step = self.connection.savepoint();
            step.and_then(|step| work(&step).and_then(|done| step.commit().map(|()| done)))
        };
        done.map_err(|error| self.fault(error))
    }

    /// What `read` makes of each row of a query.
    pub(crate) fn select<T, C: FromIterator<T>>(
        &self,
        sql: &str,
        parameters: impl Params,
        read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<C, GradebookError> {
        self.connection
            .prepare_cached(sql)
            .and_then(|mut query| query.query_map(parameters, read)?.collect())
            .map_err(|error| self.fault(error))
    }

    /// The value in a column of JSON.
    pub(crate) fn parse<T: DeserializeOwned>(&self, json: &str) -> Result<T, GradebookError> {
        serde_json::from_str(json).map_err(|error| GradebookError::Damaged {
            path: self.path.clone(),
            fault: error.to_string(),
        })
    }

    /// What SQLite said, in our words.
    pub(crate) fn fault(&self, error: rusqlite::Error) -> GradebookError {
        told(&self.path, error)
    }
}

/// Creates the file with the permissions that the umask allows. SQLite would never let the group write; its journal gets
/// the permissions of this file.
fn create_if_missing(path: &Path) {
    let name = path.to_string_lossy();
    // These two name no file for SQLite.
    if name != ":memory:" && !name.starts_with("file:") && !path.exists() {
        // If this fails, so does SQLite, which says why.
        let _ = std::fs::File::options()
            .append(true)
            .create(true)
            .open(path);
    }
}

/// Takes each step that is still to take, with its new number, as one.
fn migrate(connection: &mut Connection) -> rusqlite::Result<()> {
    let step = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    // Read again: another program may have migrated in the meantime.
    let version: i64 = step.pragma_query_value(None, "user_version", |row| row.get(0))?;
    let taken = usize::try_from(version).unwrap_or_default();
    for migration in MIGRATIONS.iter().skip(taken) {
        step.execute_batch(migration)?;
    }
    if taken < MIGRATIONS.len() {
        step.pragma_update(None, "application_id", APPLICATION_ID)?;
        step.pragma_update(None, "user_version", VERSION)?;
    }
    step.commit()
}

fn told(path: &Path, fault: rusqlite::Error) -> GradebookError {
    let path = path.to_owned();
    match fault.sqlite_error_code() {
        Some(ErrorCode::NotADatabase) => GradebookError::NotAGradebook(path),
        Some(ErrorCode::DiskFull) => GradebookError::Full(path),
        Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked) => GradebookError::InUse(path),
        _ => GradebookError::Sqlite { path, fault },
    }
}

/// The word that a variant has in reports and in the file.
pub(crate) fn word(variant: impl serde::Serialize) -> String {
    let word = serde_json::to_value(variant).expect("a variant is a word");
    word.as_str().expect("a variant is a word").to_owned()
}
