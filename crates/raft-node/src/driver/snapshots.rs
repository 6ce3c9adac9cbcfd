//! Beyond the handout: snapshots are built and written beside the loop, because a large one takes seconds, and a leader
//! that is silent for so long is replaced. A solution may call `RestartableRaft::shorten` in its loop.

use std::sync::Arc;

use node_kit::StoreError;
use tokio::sync::oneshot;
use tokio::task::spawn_blocking;

use super::{Driver, Outbox};
use crate::catalogue::Catalogue;
use crate::journal::StoredSnapshot;
use crate::restartable_raft::{AppendRequest, AppendResponse, Entry, Index, Term};
use crate::shared::Input;

type Entries = Arc<Vec<Entry<Catalogue>>>;
type Request = (AppendRequest<Catalogue>, oneshot::Sender<AppendResponse>);

#[derive(Default)]
pub(super) struct Snapshots {
    writing: Option<Writing>,
    /// This node's own snapshot, once its parts are stored.
    stored: Option<(StoredSnapshot, Entries)>,
    /// After a failure the next attempt waits for this entry.
    not_before: Index,
}

/// The snapshot that is being written.
struct Writing {
    /// The entries that it replaces, if it is this node's own.
    covered: Entries,
    /// The index and term of a leader's snapshot.
    entry: (Index, Term),
    /// The leader's requests that have brought it; none if it is this node's own.
    requests: Vec<Request>,
}

impl Driver {
    /// Begins a snapshot if enough entries were applied since the last one. It is made of that one and these entries,
    /// so that the loop does not have to copy the catalogue.
    pub(super) fn take_snapshot(&mut self) {
        let (first, applied) = (self.raft.first_index(), self.raft.applied_index());
        let is_due = applied >= first + self.shared.config.snapshot_threshold;
        if is_due && self.snapshots.writing.is_none() && applied >= self.snapshots.not_before {
            let mut covered = self.raft.entries_from(first);
            covered.retain(|entry| entry.index <= applied);
            let covered = Arc::new(covered);
            self.write_snapshot(
                Writing {
                    covered: covered.clone(),
                    entry: (applied, 0),
                    requests: Vec::new(),
                },
                move || Catalogue::snapshot(&covered),
            );
        }
    }

    /// Begins to store the snapshot in a leader's request, if it has one that this node needs. Otherwise the
    /// request is returned.
    pub(super) fn store_snapshot(
        &mut self,
        request: AppendRequest<Catalogue>,
        answer: oneshot::Sender<AppendResponse>,
    ) -> Option<Request> {
        let first = request.entries.first().filter(|first| {
            let is_new = first.index > self.raft.commit_index();
            first.is_snapshot() && is_new && request.term >= self.raft.term()
        });
        let Some(entry) = first.cloned() else {
            return Some((request, answer));
        };
        match &mut self.snapshots.writing {
            None => {
                let writing = Writing {
                    covered: Arc::default(),
                    entry: (entry.index, entry.term),
                    requests: vec![(request, answer)],
                };
                self.write_snapshot(writing, || entry);
            }
            Some(writing) if writing.entry == (entry.index, entry.term) => {
                writing.requests.push((request, answer));
            }
            // Without an answer the leader sends it again.
            Some(_) => {}
        }
        None
    }

    fn write_snapshot(
        &mut self,
        writing: Writing,
        entry: impl FnOnce() -> Entry<Catalogue> + Send + 'static,
    ) {
        self.snapshots.writing = Some(writing);
        let number = self.journal.number_snapshot();
        let (store, shared) = (self.store.clone(), self.shared.clone());
        spawn_blocking(move || {
            let stored = StoredSnapshot::write(&*store, number, entry());
            shared.send_input(Input::SnapshotStored(stored));
        });
    }

    pub(super) fn snapshot_stored(
        &mut self,
        stored: Result<StoredSnapshot, StoreError>,
        outbox: &mut Outbox,
    ) {
        let Some(Writing {
            covered, requests, ..
        }) = self.snapshots.writing.take()
        else {
            return;
        };
        match stored {
            Ok(snapshot) if requests.is_empty() => {
                self.snapshots.stored = Some((snapshot, covered));
            }
            Ok(snapshot) => {
                // The leader's snapshot removes the parts of an earlier one, which may still wait here after a failed commit.
                self.snapshots.stored = None;
                self.journal.prepare(snapshot);
                for (request, answer) in requests {
                    self.append_entries(request, answer, outbox);
                }
            }
            Err(_) => {
                let threshold = self.shared.config.snapshot_threshold;
                self.snapshots.not_before = self.raft.applied_index() + threshold;
            }
        }
    }

    /// Replaces the beginning of the log by the stored snapshot, if there is one that fits.
    pub(super) fn shorten_log(&mut self) -> Result<(), StoreError> {
        let Some((snapshot, covered)) = self.snapshots.stored.take() else {
            return Ok(());
        };
        let Entry {
            index,
            term,
            command,
        } = snapshot.entry.clone();
        let later = self.raft.entries_from(index);
        let fits = later
            .first()
            .is_some_and(|entry| (entry.index, entry.term) == (index, term));
        if !fits || index <= self.raft.first_index() || index > self.raft.applied_index() {
            return Ok(());
        }
        self.raft.shorten_to(index, command);
        // Everything else is stored already.
        self.raft.take_unsaved();
        if self.raft.first_index() == index {
            self.journal.shorten(&*self.store, &snapshot)?;
        }
        // The last snapshot is as large as this one: to free it takes long, too.
        spawn_blocking(move || drop(covered));
        Ok(())
    }
}
