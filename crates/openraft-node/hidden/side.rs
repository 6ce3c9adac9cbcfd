// One side of the comparisons, included once for the reference and once for the submission: `api` is either.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeBounds;
use std::pin::pin;
use std::sync::{Arc, Mutex};

use openraft::storage::{RaftLogStorage, RaftLogStorageExt, RaftStateMachine};
use openraft::{
    CommittedLeaderId, Entry, EntryPayload, LogId, Membership, RaftLogReader, RaftSnapshotBuilder,
    Vote,
};
use testbed::{Side, View, lock};
use tokio::runtime::Runtime;
use tokio::time::{Duration, timeout};

use super::super::calls::{KEYS, LogCall, Op, StateCall};

type Hook = Arc<dyn Fn(&TestDisk) + Send + Sync>;

/// A disk that can be full, and that keeps what was written before a crash.
#[derive(Default)]
pub(crate) struct TestDisk {
    records: Mutex<BTreeMap<String, Vec<u8>>>,
    is_full: Mutex<bool>,
    is_unreadable: bool,
    /// Called before each write, with the records as a crash would leave them then.
    pub(crate) before_write: Mutex<Option<Hook>>,
}

impl TestDisk {
    /// What a machine finds on this disk when it starts again now.
    pub(crate) fn after_crash(&self) -> Arc<Self> {
        Arc::new(Self {
            records: Mutex::new(lock(&self.records).clone()),
            ..Self::default()
        })
    }

    pub(crate) fn unreadable() -> Arc<Self> {
        Arc::new(Self {
            is_unreadable: true,
            ..Self::default()
        })
    }

    /// From now on each write fails.
    pub(crate) fn fill(&self) {
        *lock(&self.is_full) = true;
    }
}

impl api::Disk for TestDisk {
    fn read(&self) -> io::Result<BTreeMap<String, Vec<u8>>> {
        if self.is_unreadable {
            return Err(io::ErrorKind::Other.into());
        }
        Ok(lock(&self.records).clone())
    }

    fn write(&self, changes: Vec<(String, Option<Vec<u8>>)>) -> io::Result<()> {
        let hook = lock(&self.before_write).clone();
        hook.inspect(|hook| hook(self));
        if *lock(&self.is_full) {
            return Err(io::ErrorKind::StorageFull.into());
        }
        let mut records = lock(&self.records);
        for (key, value) in changes {
            match value {
                Some(value) => records.insert(key, value),
                None => records.remove(&key),
            };
        }
        Ok(())
    }
}

pub(crate) fn log_id(term: u64, index: u64) -> LogId<u64> {
    LogId::new(CommittedLeaderId::new(term, 1), index)
}

/// Stores a snapshot that ends with `last`.
pub(crate) async fn store_snapshot(storage: &api::MemStorage, last: LogId<u64>) {
    let mut machine = api::KvStateMachine::open(storage.clone()).expect("the disk works");
    let entry = Entry {
        log_id: last,
        payload: EntryPayload::Blank,
    };
    machine.apply([entry]).await.expect("blanks can be applied");
    let mut builder = machine.get_snapshot_builder().await;
    builder.build_snapshot().await.expect("the disk works");
}

/// Whether a restart finds the log purged up to `last`.
pub(crate) async fn is_purged(disk: &TestDisk, last: LogId<u64>) -> bool {
    let mut opened =
        api::MemStorage::open(disk.after_crash()).expect("the storage wrote this disk");
    let state = opened.get_log_state().await.expect("the disk works");
    state.last_purged_log_id == Some(last)
}

/// A purge may wait for the snapshot that covers its entries, or be stored with it (1.4). Only then does it get one, so that
/// these tests otherwise need no state machine.
pub(crate) async fn purge(
    storage: &mut api::MemStorage,
    disk: &TestDisk,
    last: LogId<u64>,
) -> Result<(), api::StorageError> {
    let clone = storage.clone();
    let mut purging = pin!(storage.purge(last));
    let early = timeout(Duration::from_secs(1), &mut purging).await;
    match early {
        Ok(Ok(())) if is_purged(disk, last).await => Ok(()),
        Ok(result) => {
            result?;
            store_snapshot(&clone, last).await;
            Ok(())
        }
        Err(_) => {
            store_snapshot(&clone, last).await;
            purging.await
        }
    }
}

fn place(id: Option<LogId<u64>>) -> String {
    id.map_or("none".to_owned(), |id| {
        format!("index {} of term {}", id.index, id.leader_id.term)
    })
}

/// A storage, and what it must hold.
pub(crate) struct Log {
    runtime: Runtime,
    disk: Arc<TestDisk>,
    storage: api::MemStorage,
    /// The term of each entry.
    entries: BTreeMap<u64, u64>,
    next: u64,
    term: u64,
    vote: Option<Vote<u64>>,
}

impl Default for Log {
    fn default() -> Self {
        let disk = Arc::<TestDisk>::default();
        let runtime = testbed::paused_runtime!();
        // `open` may start a task.
        let entered = runtime.enter();
        let storage = api::MemStorage::open(disk.clone()).expect("the disk is empty");
        drop(entered);
        let entries = BTreeMap::new();
        Self {
            runtime,
            disk,
            storage,
            entries,
            next: 0,
            term: 1,
            vote: None,
        }
    }
}

impl Log {
    /// The places and terms of all entries in the range.
    fn read(&self, storage: &api::MemStorage, range: impl RangeBounds<u64>) -> Vec<(u64, u64)> {
        let range = (range.start_bound().cloned(), range.end_bound().cloned());
        let entries = self
            .runtime
            .block_on(storage.clone().try_get_log_entries(range));
        let entries = entries.expect("the disk works").into_iter();
        entries
            .map(|entry| (entry.log_id.index, entry.log_id.leader_id.term))
            .collect()
    }

    fn change(&mut self, call: &LogCall) {
        let storage = &mut self.storage;
        let done = match *call {
            LogCall::Append {
                entries,
                in_next_term,
                with_callback,
            } => {
                self.term += u64::from(in_next_term);
                let new: Vec<Entry<api::TypeConfig>> = (self.next..self.next + entries)
                    .map(|index| Entry {
                        log_id: log_id(self.term, index),
                        payload: EntryPayload::Blank,
                    })
                    .collect();
                self.entries
                    .extend(new.iter().map(|entry| (entry.log_id.index, self.term)));
                self.next += entries;
                if with_callback {
                    self.runtime.block_on(storage.blocking_append(new))
                } else {
                    self.runtime.block_on(storage.append_to_log(new))
                }
            }
            LogCall::Truncate { last, by_old_name } => {
                let since = self.next.saturating_sub(last);
                let Some(&term) = self.entries.get(&since) else {
                    return;
                };
                self.entries.split_off(&since);
                self.next = since;
                // What replaces them comes from a later leader.
                self.term += 1;
                if by_old_name {
                    self.runtime
                        .block_on(storage.delete_conflict_logs(log_id(term, since)))
                } else {
                    self.runtime.block_on(storage.truncate(log_id(term, since)))
                }
            }
            LogCall::Purge(first) => {
                let from = self.entries.keys().next().copied().unwrap_or(self.next);
                let upto = from + first;
                let term = self.entries.get(&upto).copied().unwrap_or(self.term);
                self.entries = self.entries.split_off(&(upto + 1));
                self.next = self.next.max(upto + 1);
                self.runtime
                    .block_on(purge(storage, &self.disk, log_id(term, upto)))
            }
            LogCall::Restart => {
                self.disk = self.disk.after_crash();
                api::MemStorage::open(self.disk.clone()).map(|opened| *storage = opened)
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
                    return;
                }
                self.vote = Some(vote);
                self.runtime.block_on(storage.save_vote(&vote))
            }
        };
        done.expect("the disk works");
    }
}

impl Side<LogCall> for Log {
    fn apply(&mut self, call: &LogCall, view: &mut View) {
        let runtime = self.runtime.handle().clone();
        let _entered = runtime.enter();
        self.change(call);
        let state = self
            .runtime
            .block_on(self.storage.get_log_state())
            .expect("the disk works");
        let rule = "In the result of `get_log_state`, `last_purged_log_id` is the `LogId` up to which the log \
                    was last purged, or `None` before the first purge. (1.3)";
        view.text("last_purged_log_id", place(state.last_purged_log_id), rule);
        let rule = "In the result of `get_log_state`, `last_log_id` is the `LogId` of the last entry. If no \
                    entries are left, `last_log_id` equals `last_purged_log_id`. (1.3)";
        view.text("last_log_id", place(state.last_log_id), rule);
        let rule = "`try_get_log_entries` returns exactly those entries in the range that were appended, and \
                    have been neither truncated nor purged. (1.3)";
        view.equal(
            "the (index, term) of all entries",
            self.read(&self.storage, ..),
            rule,
        );
        view.equal(
            "the (index, term) of the entries in 2..5",
            self.read(&self.storage, 2..5),
            rule,
        );
        let others = [
            self.read(&self.storage, 1..=3),
            self.read(&self.storage, ..3),
            self.read(&self.storage, 3..3),
            self.read(&self.storage, self.next + 1..),
        ];
        view.equal(
            "the entries in 1..=3, in ..3, in 3..3, and after the end",
            others,
            rule,
        );
        let vote = self
            .runtime
            .block_on(self.storage.read_vote())
            .expect("the disk works");
        view.equal(
            "the vote",
            vote,
            "`read_vote` returns the vote that was saved last, even after a restart. (1.3)",
        );

        let opened = api::MemStorage::open(self.disk.after_crash())
            .expect("this disk was written by the storage");
        let found = self.read(&opened, ..);
        let first = self.entries.keys().next().copied().unwrap_or(self.next);
        let kept = |entries: Vec<(u64, u64)>| -> Vec<(u64, u64)> {
            let kept = entries.into_iter().filter(|(index, _)| *index >= first);
            kept.collect()
        };
        let live = kept(self.read(&self.storage, ..));
        let has_all = kept(found.clone()) == live
            && self
                .entries
                .iter()
                .all(|(&index, &term)| found.contains(&(index, term)));
        let rule = "Every entry that the storage reports as stored must already be on the disk, so that a crash \
                    cannot lose the entry. (1.3)";
        view.holds("the disk has all entries that were stored", has_all, rule);
        let vote = self
            .runtime
            .block_on(opened.clone().read_vote())
            .expect("the disk works");
        let rule = "`save_vote` must write the vote to disk before it returns, so that a crash cannot lose the vote. (1.3)";
        view.holds("the disk has the last vote", vote == self.vote, rule);
        let found = self
            .runtime
            .block_on(opened.clone().get_log_state())
            .expect("the disk works");
        let is_same = found == state;
        view.holds(
            "a storage that is reopened on this disk returns the same get_log_state()",
            is_same,
            "The last purged `LogId` and the last `LogId` must be on the disk, so that a restart does not change them. (1.3)",
        );
    }
}

/// What a caller sees of a state machine.
#[derive(Debug, Clone, PartialEq)]
struct Visible {
    data: Vec<(&'static str, Option<Vec<u8>>)>,
    last: String,
    members: String,
}

/// A state machine with its disk.
pub(crate) struct State {
    runtime: Runtime,
    disk: Arc<TestDisk>,
    machine: api::KvStateMachine,
    entries: Vec<Entry<api::TypeConfig>>,
    /// The state after each call, by the last entry.
    history: BTreeMap<String, Visible>,
}

impl Default for State {
    fn default() -> Self {
        let disk = Arc::<TestDisk>::default();
        let runtime = testbed::paused_runtime!();
        let entered = runtime.enter();
        let machine = open(&disk);
        drop(entered);
        Self {
            runtime,
            disk,
            machine,
            entries: Vec::new(),
            history: BTreeMap::new(),
        }
    }
}

fn open(disk: &Arc<TestDisk>) -> api::KvStateMachine {
    let storage =
        api::MemStorage::open(disk.clone()).expect("this disk was written by the storage");
    api::KvStateMachine::open(storage).expect("this disk was written by the storage")
}

fn entry(index: u64, op: &Op) -> Entry<api::TypeConfig> {
    let payload = match *op {
        Op::Set(key, ref value) => EntryPayload::Normal(api::Request::Set {
            key: key.to_owned(),
            value: value.clone(),
        }),
        Op::Delete(key) => EntryPayload::Normal(api::Request::Delete {
            key: key.to_owned(),
        }),
        Op::Blank => EntryPayload::Blank,
        Op::Members(last) => {
            let mut voters = vec![(1..=last).collect()];
            voters.extend((last == 3).then(|| [1].into()));
            let nodes = (1..=last + 1).map(|id| {
                (
                    id,
                    api::NodeInfo {
                        id,
                        addr: format!("node-{id}"),
                    },
                )
            });
            EntryPayload::Membership(Membership::new(voters, BTreeMap::from_iter(nodes)))
        }
    };
    Entry {
        log_id: log_id(8 + index / 4, index),
        payload,
    }
}

impl State {
    fn apply_all(&mut self, ops: &[Op]) -> Vec<String> {
        let first = self.entries.len() as u64;
        let new: Vec<_> = ops
            .iter()
            .zip(first..)
            .map(|(op, index)| entry(index, op))
            .collect();
        self.entries.extend(new.iter().cloned());
        let responses = self
            .runtime
            .block_on(self.machine.apply(new))
            .expect("each entry can be applied");
        let shown = responses.into_iter().map(|response| match response {
            api::Response::Error(_) => "Error".to_owned(),
            other => format!("{other:?}"),
        });
        let shown = shown.collect();
        self.remember();
        shown
    }

    fn see(&self, machine: &api::KvStateMachine) -> Visible {
        let state = self.runtime.block_on(machine.clone().applied_state());
        let (last, members) = state.expect("the disk works");
        let voters = members.membership().get_joint_config();
        let nodes: Vec<_> = members.nodes().map(|(_, node)| &node.addr).collect();
        Visible {
            data: KEYS.iter().map(|&key| (key, machine.get(key))).collect(),
            last: place(last),
            members: format!("{voters:?} of {nodes:?} since {}", place(*members.log_id())),
        }
    }

    fn remember(&mut self) {
        let state = self.see(&self.machine);
        self.history.insert(state.last.clone(), state);
    }
}

impl Side<StateCall> for State {
    fn apply(&mut self, call: &StateCall, view: &mut View) {
        let runtime = self.runtime.handle().clone();
        let _entered = runtime.enter();
        let rule = "`build_snapshot` must write the whole snapshot to disk before it returns: the keys and \
                    values, the `LogId` of the last applied entry, and the members. (1.4)";
        match call {
            StateCall::Apply(ops) => {
                let responses = self.apply_all(ops);
                view.equal(
                    "the responses",
                    responses,
                    "`apply` returns one response for each entry, in order. The response is `Error` for a \
                     request with an empty key, `Value` with the removed value for a valid `Delete`, and `Ok` \
                     for every other entry. (1.4)",
                );
            }
            StateCall::Snapshot(meanwhile) => {
                let mut builder = self.runtime.block_on(self.machine.get_snapshot_builder());
                if !meanwhile.is_empty() {
                    self.apply_all(meanwhile);
                }
                let built = self
                    .runtime
                    .block_on(builder.build_snapshot())
                    .expect("the disk works");
                let found = self.see(&open(&self.disk.after_crash()));
                let is_whole = self.history.get(&found.last) == Some(&found)
                    && found.last == place(built.meta.last_log_id);
                view.holds("the disk has the whole snapshot", is_whole, rule);
            }
            StateCall::Send => {
                let mut builder = self.runtime.block_on(self.machine.get_snapshot_builder());
                let snapshot = self
                    .runtime
                    .block_on(builder.build_snapshot())
                    .expect("the disk works");
                let current = self.runtime.block_on(self.machine.get_current_snapshot());
                // An earlier snapshot with the same last entry is as new.
                let is_same = current.expect("the disk works").is_some_and(|current| {
                    let is_other = current.meta.snapshot_id != snapshot.meta.snapshot_id;
                    current.meta.last_log_id == snapshot.meta.last_log_id
                        && (is_other || current.snapshot.get_ref() == snapshot.snapshot.get_ref())
                });
                view.equal(
                    "whether `get_current_snapshot` returns the snapshot that was built",
                    is_same,
                    "`get_current_snapshot` returns the newest snapshot that was built or installed. (1.4)",
                );
                // The receiver has other data. The library installs only a snapshot that is newer than they are.
                let disk = Arc::<TestDisk>::default();
                let mut receiver = open(&disk);
                let clone = receiver.clone();
                let old = KEYS[1..]
                    .iter()
                    .zip(0..self.entries.len().saturating_sub(1) as u64)
                    .map(|(key, index)| entry(index, &Op::Set(key, vec![99])));
                for entry in old {
                    let applied = self.runtime.block_on(receiver.apply([entry]));
                    applied.expect("sets can be applied");
                }
                let mut received = self
                    .runtime
                    .block_on(receiver.begin_receiving_snapshot())
                    .expect("the disk works");
                *received = *snapshot.snapshot;
                let installed = self
                    .runtime
                    .block_on(receiver.install_snapshot(&snapshot.meta, received));
                installed.expect("the disk works");
                let sent = self.see(&self.machine);
                view.holds(
                    "the receiver and its clones have the state of the sender",
                    self.see(&receiver) == sent && self.see(&clone) == sent,
                    "`install_snapshot` replaces the values, the last applied `LogId` and the members with those \
                     of the snapshot. Every clone of the state machine must see the new state. (1.4)",
                );
                let found = self.see(&open(&disk.after_crash()));
                view.holds(
                    "the receiver's disk has the installed snapshot",
                    found == sent,
                    "`install_snapshot` must write the snapshot to disk before it returns, so that a restart \
                     finds the installed state. (1.4)",
                );
                for mut machine in [clone, open(&disk.after_crash())] {
                    let current = self
                        .runtime
                        .block_on(machine.get_current_snapshot())
                        .expect("the disk works");
                    let mut third = open(&Arc::default());
                    let is_installed = current.is_some_and(|current| {
                        self.runtime
                            .block_on(third.install_snapshot(&current.meta, current.snapshot))
                            .is_ok()
                    });
                    view.holds(
                        "the receiver can pass the snapshot on with `get_current_snapshot`, even after a restart",
                        is_installed && self.see(&third) == sent,
                        "`get_current_snapshot` must return the newest snapshot, even if that snapshot was \
                         installed from another node and the receiver has restarted since. (1.4)"
                    );
                }
                (self.disk, self.machine) = (disk, receiver);
            }
            StateCall::Restart => {
                self.disk = self.disk.after_crash();
                self.machine = open(&self.disk);
                let (last, _) = self
                    .runtime
                    .block_on(self.machine.applied_state())
                    .expect("the disk works");
                let next = last.map_or(0, |last| last.index as usize + 1);
                let rest = self.entries[next.min(self.entries.len())..].to_vec();
                if !rest.is_empty() {
                    let applied = self.runtime.block_on(self.machine.apply(rest));
                    applied.expect("each entry can be applied");
                }
            }
        }
        let state = self.see(&self.machine);
        view.equal(
            "the values",
            state.data,
            "`Set` stores a value and `Delete` removes it, but a request with an empty key changes nothing. A \
             snapshot or a restart must preserve all values. (1.4)",
        );
        view.text(
            "the last applied LogId",
            state.last,
            "`applied_state` returns the `LogId` of the last applied entry, even if that entry is blank, invalid \
             or a membership change. (1.4)",
        );
        view.text(
            "the members",
            state.members,
            "`applied_state` returns the members from the last membership entry that was applied, together with \
             the `LogId` of that entry. (1.4)",
        );
    }
}
