//! Records a cluster's events while a failed run is repeated, so that the report can draw them.

use std::sync::{Arc, Mutex};

use testbed::{Recording, lock};

use super::diagram;
pub(crate) use super::diagram::{Event, Write};
use crate::LogEntry;

/// A shared list of events. The default journal is switched off, so it does not slow a run down.
#[derive(Clone, Default)]
pub(crate) struct Journal(Option<Arc<Mutex<Vec<Event>>>>);

impl Journal {
    /// Creates a journal that is switched on.
    pub(crate) fn recording() -> Self {
        Self(Some(Arc::default()))
    }

    /// Adds an event, which is built only if the journal is switched on.
    pub(crate) fn add(&self, event: impl FnOnce() -> Event) {
        if let Some(events) = &self.0 {
            lock(events).push(event());
        }
    }

    /// Converts entries for an `Event::Append`. Returns nothing if the journal is switched off.
    pub(crate) fn writes(&self, entries: &[LogEntry]) -> Vec<Write> {
        if self.0.is_none() {
            return Vec::new();
        }
        let write = |entry: &LogEntry| Write {
            lsn: entry.record.lsn.0,
            text: String::from_utf8_lossy(&entry.record.data).into_owned(),
        };
        entries.iter().map(write).collect()
    }

    /// The picture of a lost record or of two primaries in one epoch; `None` if the run had
    /// neither.
    pub(crate) fn picture(&self) -> Option<Recording> {
        diagram::draw(&lock(self.0.as_ref()?))
    }
}
