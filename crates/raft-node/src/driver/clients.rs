//! Clients that wait for an answer.

use std::collections::BTreeMap;

use tokio::sync::oneshot;
use tokio::time::{Duration, Instant};
use uuid::Uuid;

use super::links::Links;
use crate::catalogue::Catalogue;
use crate::restartable_raft::{Command, Entry, Index};
use crate::shared::WriteResult;

/// Writes whose entry is not applied yet.
#[derive(Default)]
pub(super) struct PendingWrites {
    /// By the index at which each was proposed. A later leader may commit another entry at that index.
    writes: BTreeMap<Index, Write>,
}

struct Write {
    event_id: Uuid,
    fingerprint: u64,
    since: Instant,
    answer: oneshot::Sender<WriteResult>,
}

impl PendingWrites {
    pub(super) fn add(
        &mut self,
        index: Index,
        (event_id, fingerprint): (Uuid, u64),
        answer: oneshot::Sender<WriteResult>,
    ) {
        let write = Write {
            event_id,
            fingerprint,
            since: Instant::now(),
            answer,
        };
        // An older write at this index was overwritten: its answer is dropped, and so unknown.
        self.writes.insert(index, write);
    }

    /// Answers the client that waits for an entry that was just applied, and returns how long that took.
    pub(super) fn answer(
        &mut self,
        entry: &Entry<Catalogue>,
        after: &Catalogue,
    ) -> Option<Duration> {
        if entry.is_snapshot() {
            // It may cover several writes. If it lacks the key of one, that outcome is unknown.
            let later = self.writes.split_off(&(entry.index + 1));
            for write in std::mem::replace(&mut self.writes, later).into_values() {
                if let Some(result) = after.answer_to(write.event_id, write.fingerprint) {
                    let _ = write.answer.send(result.into());
                }
            }
            return None;
        }
        let write = self.writes.remove(&entry.index)?;
        let event_id = write.event_id;
        let is_own_event =
            matches!(&*entry.command, Command::Event(event) if event.event_id == event_id);
        let result = match after.answer_to(event_id, write.fingerprint) {
            Some(result) if is_own_event => result.into(),
            _ => WriteResult::NotDone,
        };
        let _ = write.answer.send(result);
        is_own_event.then(|| write.since.elapsed())
    }
}

/// Strong reads that wait for the two conditions of ReadIndex (thesis, 6.4).
#[derive(Default)]
pub(super) struct PendingReads {
    waiting: Vec<Read>,
}

struct Read {
    /// The catalogue must have applied this entry: the commit index when the read arrived, but at least the leader's no-op.
    read_index: Index,
    /// A majority must have answered this call or a later one. All earlier calls were sent before the read arrived.
    first_call: u64,
    answer: oneshot::Sender<()>,
}

impl PendingReads {
    pub(super) fn add(&mut self, read_index: Index, first_call: u64, answer: oneshot::Sender<()>) {
        self.waiting.push(Read {
            read_index,
            first_call,
            answer,
        });
    }

    pub(super) fn answer(&mut self, last_applied: Index, links: &Links) {
        let ready = |read: &mut Read| {
            last_applied >= read.read_index && links.is_confirmed_since(read.first_call)
        };
        for read in self.waiting.extract_if(.., ready) {
            let _ = read.answer.send(());
        }
    }

    /// For a node that does not lead. The handlers see their channels close, and forward the reads.
    pub(super) fn abort_all(&mut self) {
        self.waiting.clear();
    }
}
