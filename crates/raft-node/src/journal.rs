//! The persistent state of Figure 2 (`currentTerm`, `votedFor` and `log`), and the snapshot with which the log begins.
//!
//! After every commit, the stored entries are contiguous, and begin at index 1 or directly after the current snapshot.

mod migration;
mod parts;

use node_kit::{Store, StoreError, Writes, bounds};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub(crate) use parts::StoredSnapshot;

use crate::catalogue::Catalogue;
use crate::restartable_raft::{Entry, Id, RestartableRaft, Saved, Term};

const STATE: &str = "state";
const LOG: &str = "log";
const TERM_AND_VOTE: &[u8] = b"term and vote";

/// Knows enough of the store's content to write only what has changed.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    /// As last committed. The two are stored as one value, so a vote is never found with another term.
    term_and_vote: (Term, Option<Id>),
    /// Greater than the number of every snapshot that has parts in the store.
    next_snapshot: u64,
    /// The number of the snapshot with which the stored log begins.
    current: u64,
    /// A leader's snapshot whose parts are stored, but which is not in the log yet.
    prepared: Option<StoredSnapshot>,
}

impl Journal {
    /// Loads the persistent state. A store that cannot be read is an error, and never an empty store.
    pub(crate) fn open(store: &dyn Store) -> Result<(Self, Saved<Catalogue>), StoreError> {
        let term_and_vote = store.get(STATE, TERM_AND_VOTE)?;
        let term_and_vote: (Term, Option<Id>) = match term_and_vote {
            Some(bytes) => decode(&bytes, "the term")?,
            None => (0, None),
        };
        let (snapshot, current, next_snapshot) = Self::snapshot(store)?;
        let log = store.range(LOG, bounds::<&[u8]>(..))?;
        let stored = snapshot.iter().chain(log.iter().map(|(_, bytes)| bytes));
        let entries: Vec<Entry<Catalogue>> = stored
            .map(|bytes| decode(bytes, "an entry of the log"))
            .collect::<Result<_, _>>()?;
        let is_contiguous = entries
            .array_windows()
            .all(|[entry, next]| entry.index + 1 == next.index);
        let first = entries.first();
        if !is_contiguous || first.is_some_and(|first| first.index != 1 && !first.is_snapshot()) {
            return Err(StoreError::Damaged(
                "entries of the log are missing".to_owned(),
            ));
        }
        let saved = Saved {
            term: term_and_vote.0,
            vote: term_and_vote.1,
            entries,
        };
        let journal = Self {
            term_and_vote,
            next_snapshot,
            current,
            prepared: None,
        };
        Ok((journal, saved))
    }

    /// Reads the store again after it has failed.
    pub(crate) fn reopen(&mut self, store: &dyn Store) -> Result<Saved<Catalogue>, StoreError> {
        let (journal, saved) = Self::open(store)?;
        // A snapshot may still be on its way to the store under a number that was given out.
        let next_snapshot = journal.next_snapshot.max(self.next_snapshot);
        *self = Self {
            next_snapshot,
            ..journal
        };
        Ok(saved)
    }

    /// Stores whatever has changed, in one commit; returns at once if nothing has.
    pub(crate) fn save(
        &mut self,
        store: &dyn Store,
        raft: &mut RestartableRaft<Catalogue>,
    ) -> Result<(), StoreError> {
        let mut writes = Writes::new();
        let term_and_vote = (raft.term(), raft.vote());
        if term_and_vote != self.term_and_vote {
            writes.put(STATE, TERM_AND_VOTE, encode(&term_and_vote));
        }
        if let Some(from) = raft.take_unsaved() {
            writes.remove_range(LOG, ..raft.first_index().to_be_bytes());
            writes.remove_range(LOG, from.to_be_bytes()..);
            for entry in raft.entries_from(from) {
                if entry.is_snapshot() {
                    self.save_snapshot(store, entry, &mut writes)?;
                } else {
                    writes.put(LOG, entry.index.to_be_bytes(), encode(&entry));
                }
            }
        }
        store.commit(writes)?;
        self.term_and_vote = term_and_vote;
        Ok(())
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("it has string keys only")
}

fn decode<T: DeserializeOwned>(bytes: &[u8], what: &str) -> Result<T, StoreError> {
    serde_json::from_slice(bytes)
        .map_err(|error| StoreError::Damaged(format!("{what} cannot be read: {error}")))
}
