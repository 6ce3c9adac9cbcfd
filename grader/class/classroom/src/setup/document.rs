//! Edits `class.toml`, and keeps the instructor's comments and layout.

use std::io::{self, Write};
use std::path::Path;

use gradebook::Rules;
use toml_edit::{DocumentMut, Item, Table, TableLike, Value};
use verdict::private;

use super::SetupError;
use crate::error::ClassError;

/// The text of `class.toml`, with the changes that have not been saved.
#[derive(Debug)]
pub(super) struct Document {
    /// The text as it was read, or `None` if there was no file.
    original: Option<String>,
    edited: DocumentMut,
    /// A description of each change.
    changes: Vec<String>,
}

impl Document {
    /// Reads the file at `path`, which need not exist.
    pub(super) fn read(path: &Path) -> Result<(Self, Rules), ClassError> {
        let original = Self::read_text(path)?;
        let text = original.as_deref().unwrap_or_default();
        let rules = Rules::parse(text, path)?;
        let document = Self {
            edited: text.parse().expect("the rules have been parsed"),
            original,
            changes: Vec::new(),
        };
        Ok((document, rules))
    }

    fn read_text(path: &Path) -> Result<Option<String>, gradebook::rules::RulesError> {
        let exists = path.symlink_metadata().is_ok();
        exists.then(|| Rules::read_text(path)).transpose()
    }

    /// Returns the text with all changes. Until there is one, errors quote the file as it is.
    pub(super) fn text(&self) -> String {
        match &self.original {
            Some(text) if self.changes.is_empty() => text.clone(),
            Some(text) if text.contains("\r\n") => self
                .edited
                .to_string()
                .replace("\r\n", "\n")
                .replace('\n', "\r\n"),
            _ => self.edited.to_string(),
        }
    }

    pub(super) fn is_changed(&self) -> bool {
        !self.changes.is_empty()
    }

    /// Returns a setting of an `exercise`'s own section, or of the top level.
    pub(super) fn get(&self, exercise: Option<&str>, key: &str) -> Option<&Value> {
        let table = match exercise {
            Some(name) => self.edited.get("exercises")?.get(name)?,
            None => self.edited.as_item(),
        };
        table.get(key)?.as_value()
    }

    /// Sets a value in an `exercise`'s own section, or at the top level.
    pub(super) fn set(&mut self, exercise: Option<&str>, key: &str, value: impl Into<Value>) {
        let mut value = value.into();
        let bare = |value: &Value| value.clone().decorated("", "").to_string();
        let line = format!("{key} = {}", bare(&value));
        if let Some(old) = self.get(exercise, key) {
            if bare(old) == bare(&value) || old.as_str().is_some() && old.as_str() == value.as_str()
            {
                return;
            }
            *value.decor_mut() = old.decor().clone();
        }

        let mut table: &mut dyn TableLike = self.edited.as_table_mut();
        for name in exercise.into_iter().flat_map(|name| ["exercises", name]) {
            let mut new = Table::new();
            new.set_implicit(true);
            if !table.contains_key(name) {
                table.insert(name, Item::Table(new));
            }
            let inner = table.get_mut(name).and_then(Item::as_table_like_mut);
            table = inner.expect("the rules have been parsed");
        }
        // Replacing only the value keeps the comments above its key.
        match table.get_mut(key) {
            Some(item) => *item = Item::Value(value),
            None => drop(table.insert(key, Item::Value(value))),
        }
        self.changes.push(match exercise {
            Some(name) => format!("`{line}` under [exercises.{name}]"),
            None => format!("`{line}`"),
        });
    }

    /// Saves the changes to the file at `path`, and describes them.
    pub(super) fn save(&mut self, path: &Path) -> Result<Vec<String>, SetupError> {
        if self.changes.is_empty() {
            return Ok(Vec::new());
        }
        if Self::read_text(path).ok().as_ref() != Some(&self.original) {
            return Err(SetupError::Unwritable {
                path: path.to_owned(),
                fault: io::Error::other("it has just been edited; repeat the command"),
            });
        }
        let text = self.text();
        replace(path, &text)?;
        self.original = Some(text);
        let changes = self.changes.drain(..);
        Ok(changes
            .map(|it| format!("Wrote {it} into {}", path.display()))
            .collect())
    }
}

/// Replaces a file atomically. An existing file keeps its permissions, and a new one is private.
pub(super) fn replace(path: &Path, text: &str) -> Result<(), SetupError> {
    let write = || {
        let target = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let folder = target.with_file_name(".");
        private::create_dir_all(&target.with_file_name(""))?;
        let mut file = private::temp_file_in(&folder)?;
        if let Ok(old) = target.metadata() {
            file.as_file().set_permissions(old.permissions())?;
        }
        file.write_all(text.as_bytes())?;
        file.as_file().sync_all()?;
        file.persist(target)?;
        Ok(())
    };
    write().map_err(|fault| SetupError::Unwritable {
        path: path.to_owned(),
        fault,
    })
}
