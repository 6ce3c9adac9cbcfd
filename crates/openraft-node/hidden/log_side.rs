// Makes a `LogCall` on a storage, and checks what it reports and what its disk holds.

use std::collections::BTreeMap;
use std::ops::RangeBounds;
use std::sync::Arc;

use openraft::storage::{RaftLogStorage, RaftLogStorageExt};
use openraft::type_config::alias::{EntryOf, VoteOf};
use openraft::{Entry, EntryPayload, RaftLogReader, Vote};
use testbed::{Side, View};
use tokio::runtime::Runtime;

use super::api;
use super::calls::LogCall;
use super::disk::{TestDisk, describe, log_id, purge};

type StorageResult<T> = Result<T, api::StorageError>;

/// A storage, and a model of what it must hold.
pub(crate) struct Log {
    runtime: Arc<Runtime>,
    disk: Arc<TestDisk>,
    storage: api::MemStorage,
    /// The term of each entry, by index.
    terms: BTreeMap<u64, u64>,
    purged: Option<api::LogId>,
    next_index: u64,
    /// The term of the leader that appends entries.
    term: u64,
    vote: Option<VoteOf<api::TypeConfig>>,
    checks_only_the_disk: bool,
}

impl Default for Log {
    fn default() -> Self {
        let disk = Arc::<TestDisk>::default();
        let runtime = Arc::new(testbed::paused_runtime!());
        // `open` may spawn a task, so it needs the runtime.
        let storage = runtime.block_on(async { disk.open_storage() });
        Self {
            runtime,
            disk,
            storage,
            terms: BTreeMap::new(),
            purged: None,
            next_index: 0,
            term: 1,
            vote: None,
            checks_only_the_disk: false,
        }
    }
}

impl Side<LogCall> for Log {
    fn apply(&mut self, call: &LogCall, view: &mut View) {
        self.runtime.clone().block_on(async {
            self.perform(call).await.expect("the disk works");
            if !self.checks_only_the_disk {
                self.observe(view).await.expect("the disk works");
            }
            self.check_disk(view).await.expect("the disk works");
        });
    }
}

impl Log {
    pub(crate) fn checking_only_the_disk() -> Self {
        Self {
            checks_only_the_disk: true,
            ..Self::default()
        }
    }

    fn first_index(&self) -> u64 {
        self.terms.keys().next().copied().unwrap_or(self.next_index)
    }

    fn last_log_id(&self) -> Option<api::LogId> {
        let last = self.terms.last_key_value();
        last.map(|(&index, &term)| log_id(term, index))
            .or(self.purged)
    }

    /// Makes the call on the storage and on the model, unless the library would never make it.
    async fn perform(&mut self, call: &LogCall) -> StorageResult<()> {
        match *call {
            LogCall::Append {
                entries,
                in_next_term,
                with_callback,
            } => {
                self.term += u64::from(in_next_term);
                let entries = self.append_to_model(entries);
                if with_callback {
                    Ok(self.storage.blocking_append(entries).await?)
                } else {
                    self.storage.append_to_log(entries).await
                }
            }
            LogCall::Truncate { last, by_old_name } => {
                let since = self.next_index.saturating_sub(last);
                let Some(&term) = self.terms.get(&since) else {
                    return Ok(());
                };
                self.terms.retain(|&index, _| index < since);
                self.next_index = since;
                // The entries that replace these come from a later leader.
                self.term += 1;
                if by_old_name {
                    self.storage.delete_conflict_logs(log_id(term, since)).await
                } else {
                    self.storage.truncate_after(self.last_log_id()).await
                }
            }
            LogCall::Purge(offset) => {
                let last = self.first_index() + offset;
                let term = self.terms.get(&last).copied().unwrap_or(self.term);
                self.terms.retain(|&index, _| index > last);
                self.next_index = self.next_index.max(last + 1);
                self.purged = Some(log_id(term, last));
                purge(&mut self.storage, &self.disk, log_id(term, last)).await
            }
            LogCall::Restart => {
                self.disk = self.disk.after_crash();
                self.storage = self.disk.open_storage();
                Ok(())
            }
            LogCall::Vote {
                terms_later,
                node,
                is_committed,
            } => {
                let term = self.vote.map_or(0, |vote| vote.leader_id.term);
                let mut vote = Vote::new(term + terms_later, node);
                vote.committed = is_committed;
                if Some(vote) < self.vote {
                    return Ok(());
                }
                self.vote = Some(vote);
                self.storage.save_vote(&vote).await
            }
        }
    }

    fn append_to_model(&mut self, count: u64) -> Vec<EntryOf<api::TypeConfig>> {
        let mut entries = Vec::new();
        for _ in 0..count {
            entries.push(Entry {
                log_id: log_id(self.term, self.next_index),
                payload: EntryPayload::Blank,
            });
            self.terms.insert(self.next_index, self.term);
            self.next_index += 1;
        }
        entries
    }

    /// Records what the storage reports, for the comparison with the reference.
    async fn observe(&mut self, view: &mut View) -> StorageResult<()> {
        let storage = &mut self.storage;
        let state = storage.get_log_state().await?;
        view.text(
            "last_purged_log_id",
            describe(state.last_purged_log_id),
            "In the result of `get_log_state`, `last_purged_log_id` is the `LogId` up to which the \
             log was last purged, or `None` before the first purge. (1.3)",
        );
        view.text(
            "last_log_id",
            describe(state.last_log_id),
            "In the result of `get_log_state`, `last_log_id` is the `LogId` of the last entry. If \
             no entries are left, `last_log_id` equals `last_purged_log_id`. (1.3)",
        );

        let rule = "`try_get_log_entries` returns exactly those entries in the range that were \
                    appended, and have been neither truncated nor purged. (1.3)";
        let all = read(storage, ..).await?;
        view.equal("the (index, term) of all entries", all, rule);
        let some = read(storage, 2..5).await?;
        view.equal("the (index, term) of the entries in 2..5", some, rule);
        let others = [
            read(storage, 1..=3).await?,
            read(storage, ..3).await?,
            read(storage, 3..3).await?,
            read(storage, self.next_index + 1..).await?,
        ];
        view.equal(
            "the entries in 1..=3, in ..3, in 3..3, and after the end",
            others,
            rule,
        );

        view.equal(
            "the vote",
            storage.read_vote().await?,
            "`read_vote` returns the vote that was saved last, even after a restart. (1.3)",
        );
        Ok(())
    }

    /// Checks the essential rule: a crash at this moment would lose nothing.
    async fn check_disk(&mut self, view: &mut View) -> StorageResult<()> {
        let mut reopened = self.disk.after_crash().open_storage();
        // Keeping a purged entry is a mistake, but loses nothing.
        let on_disk = read(&reopened, self.first_index()..self.next_index).await?;
        let has_all = self
            .terms
            .iter()
            .all(|(&index, &term)| on_disk.contains(&(index, term)));

        view.holds(
            "the disk has all entries that were stored",
            has_all,
            "Every entry that the storage reports as stored must already be on the disk, so that a \
             crash cannot lose the entry. (1.3)",
        );
        view.holds(
            "the disk has the last vote",
            reopened.read_vote().await? == self.vote,
            "`save_vote` must write the vote to disk before it returns, so that a crash cannot \
             lose the vote. (1.3)",
        );
        view.holds(
            "a storage that is reopened on this disk returns the same get_log_state()",
            reopened.get_log_state().await? == self.storage.get_log_state().await?,
            "The last purged `LogId` and the last `LogId` must be on the disk, so that a restart \
             does not change them. (1.3)",
        );
        Ok(())
    }
}

/// Returns the index and the term of each entry in the range.
async fn read(
    storage: &api::MemStorage,
    range: impl RangeBounds<u64>,
) -> StorageResult<Vec<(u64, u64)>> {
    let range = (range.start_bound().cloned(), range.end_bound().cloned());
    let entries = storage.clone().try_get_log_entries(range).await?;
    let ids = entries.iter().map(|entry| entry.log_id);
    Ok(ids.map(|id| (id.index, id.leader_id.term)).collect())
}
