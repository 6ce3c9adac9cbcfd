// Makes a `StateCall` on a state machine, and checks its state and its snapshots.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use openraft::storage::RaftStateMachine;
use openraft::type_config::alias::{EntryOf, SnapshotOf};
use openraft::{Entry, EntryPayload, Membership, RaftSnapshotBuilder};
use testbed::{Side, View};
use tokio::runtime::Runtime;

use super::api;
use super::calls::{JOINT_VOTERS, KEYS, Op, StateCall, VALID_KEYS};
use super::disk::{TestDisk, apply, describe, log_id};

type Snapshot = SnapshotOf<api::TypeConfig, Vec<u8>>;

/// The terms soon reach two digits, where comparing `LogId`s as text goes wrong.
const FIRST_TERM: u64 = 8;
const ENTRIES_PER_TERM: u64 = 4;

/// Everything that a caller can see of a state machine, as a report shows it.
#[derive(PartialEq)]
struct Observed {
    values: Vec<(&'static str, Option<Vec<u8>>)>,
    last_applied: String,
    members: String,
}

/// A state machine, with its disk and the log that it has applied.
pub(crate) struct State {
    runtime: Arc<Runtime>,
    disk: Arc<TestDisk>,
    machine: api::KvStateMachine,
    log: Vec<EntryOf<api::TypeConfig>>,
    /// The state after each batch of entries, by the `LogId` of its last entry.
    history: BTreeMap<String, Observed>,
}

impl Default for State {
    fn default() -> Self {
        let disk = Arc::<TestDisk>::default();
        let runtime = Arc::new(testbed::paused_runtime!());
        // `open` may spawn a task, so it needs the runtime.
        let machine = runtime.block_on(async { disk.open_machine() });
        Self {
            runtime,
            disk,
            machine,
            log: Vec::new(),
            history: BTreeMap::new(),
        }
    }
}

impl Side<StateCall> for State {
    fn apply(&mut self, call: &StateCall, view: &mut View) {
        let runtime = self.runtime.clone();
        runtime.block_on(self.perform(call, view));

        let state = runtime.block_on(observe(&self.machine));
        view.equal(
            "the values",
            state.values,
            "`Set` stores a value and `Delete` removes it, but a request with an empty key changes \
             nothing. A snapshot or a restart must preserve all values. (1.4)",
        );
        view.text(
            "the last applied LogId",
            state.last_applied,
            "`applied_state` returns the `LogId` of the last applied entry, even if that entry is \
             blank, invalid or a membership change. (1.4)",
        );
        view.text(
            "the members",
            state.members,
            "`applied_state` returns the members from the last membership entry that was applied, \
             together with the `LogId` of that entry. (1.4)",
        );
    }
}

impl State {
    async fn perform(&mut self, call: &StateCall, view: &mut View) {
        match call {
            StateCall::Apply(ops) => self.apply_all(ops).await,
            StateCall::Snapshot(meanwhile) => self.build_and_check_disk(meanwhile, view).await,
            StateCall::Send => {
                let snapshot = self.build_and_check_current(view).await;
                self.move_to_follower(snapshot, view).await;
            }
            StateCall::Restart => self.restart().await,
        }
    }

    /// Applies one batch of entries, and records the state after it.
    async fn apply_all(&mut self, ops: &[Op]) {
        let first = self.log.len();
        for op in ops {
            self.log.push(entry(self.log.len() as u64, op));
        }
        apply(&mut self.machine, self.log[first..].to_vec()).await;

        let state = observe(&self.machine).await;
        let last = self.log.last().map(|entry| entry.log_id);
        self.history.insert(describe(last), state);
    }

    async fn build_and_check_disk(&mut self, meanwhile: &[Op], view: &mut View) {
        let mut builder = self.machine.get_snapshot_builder().await;
        if !meanwhile.is_empty() {
            self.apply_all(meanwhile).await;
        }
        let built = builder.build_snapshot().await.expect("the disk works");

        // The snapshot may end before or after the entries that were applied meanwhile.
        let expected = self.history.get(&describe(built.meta.last_log_id));
        let on_disk = observe(&self.disk.after_crash().open_machine()).await;
        view.holds(
            "the disk has the whole snapshot",
            expected == Some(&on_disk),
            "`build_snapshot` must write the whole snapshot to disk before it returns: the keys \
             and values, the `LogId` of the last applied entry, and the members. (1.4)",
        );
    }

    async fn build_and_check_current(&mut self, view: &mut View) -> Snapshot {
        let mut builder = self.machine.get_snapshot_builder().await;
        let built = builder.build_snapshot().await.expect("the disk works");

        // The storage may keep an earlier snapshot that ends with the same entry.
        let current = self.machine.get_current_snapshot().await;
        let current = current.expect("the disk works");
        let is_equivalent = current.is_some_and(|current| current.meta == built.meta);
        view.equal(
            "whether `get_current_snapshot` returns the snapshot that was built",
            is_equivalent,
            "`get_current_snapshot` returns the newest snapshot that was built or installed. (1.4)",
        );
        built
    }

    /// Installs the snapshot on another node, which then takes the place of this one.
    async fn move_to_follower(&mut self, snapshot: Snapshot, view: &mut View) {
        let disk = Arc::<TestDisk>::default();
        let mut receiver = disk.open_machine();
        let clone = receiver.clone();

        // The receiver has other values, but fewer entries, or it would get no snapshot.
        let indexes = 0..self.log.len().saturating_sub(1) as u64;
        for (index, key) in indexes.zip(VALID_KEYS) {
            let stale = entry(index, &Op::Set(key, vec![99]));
            apply(&mut receiver, [stale]).await;
        }

        let installed = receiver
            .install_snapshot(&snapshot.meta, snapshot.snapshot)
            .await;
        installed.expect("the disk works");

        let sent = observe(&self.machine).await;
        view.holds(
            "the receiver and its clones have the state of the sender",
            observe(&receiver).await == sent && observe(&clone).await == sent,
            "`install_snapshot` replaces the values, the last applied `LogId` and the members with \
             those of the snapshot. Every clone of the state machine must see the new state. \
             (1.4)",
        );
        view.holds(
            "the receiver's disk has the installed snapshot",
            observe(&disk.after_crash().open_machine()).await == sent,
            "`install_snapshot` must write the snapshot to disk before it returns, so that a \
             restart finds the installed state. (1.4)",
        );
        for machine in [clone, disk.after_crash().open_machine()] {
            let passed_on = pass_snapshot_on(machine).await;
            view.holds(
                "a snapshot that the receiver passes on has the state of the sender",
                passed_on.as_ref().is_none_or(|state| *state == sent),
                "A snapshot holds the whole state that its entries have produced. (1.4)",
            );
            view.equal(
                "whether the receiver can pass the snapshot on, even after a restart",
                passed_on.is_some(),
                "`get_current_snapshot` must return the newest snapshot, even if that snapshot was \
                 installed from another node and the receiver has restarted since. (1.4)",
            );
        }

        self.disk = disk;
        self.machine = receiver;
    }

    /// Reopens the state machine and applies the entries that it lacks, as the library would.
    async fn restart(&mut self) {
        self.disk = self.disk.after_crash();
        self.machine = self.disk.open_machine();
        let (last, _) = self.machine.applied_state().await.expect("the disk works");
        let next = last.map_or(0, |last| last.index as usize + 1);
        if next < self.log.len() {
            apply(&mut self.machine, self.log[next..].to_vec()).await;
        }
    }
}

/// Installs the sender's current snapshot on an empty node, and returns that node's state.
async fn pass_snapshot_on(mut sender: api::KvStateMachine) -> Option<Observed> {
    let current = sender.get_current_snapshot().await;
    let Snapshot { meta, snapshot } = current.expect("the disk works")?;
    let mut receiver = Arc::<TestDisk>::default().open_machine();
    receiver.install_snapshot(&meta, snapshot).await.ok()?;
    Some(observe(&receiver).await)
}

async fn observe(machine: &api::KvStateMachine) -> Observed {
    let state = machine.clone().applied_state().await;
    let (last, members) = state.expect("the disk works");
    let voters = members.membership().get_joint_config();
    let nodes: Vec<_> = members.nodes().map(|(_, node)| &node.addr).collect();
    let since = describe(*members.log_id());
    Observed {
        values: KEYS.iter().map(|&key| (key, machine.get(key))).collect(),
        last_applied: describe(last),
        members: format!("{voters:?} of {nodes:?} since {since}"),
    }
}

fn entry(index: u64, op: &Op) -> EntryOf<api::TypeConfig> {
    let payload = match *op {
        Op::Set(key, ref value) => EntryPayload::Normal(api::Request::Set {
            key: key.to_owned(),
            value: value.clone(),
        }),
        Op::Delete(key) => EntryPayload::Normal(api::Request::Delete {
            key: key.to_owned(),
        }),
        Op::Blank => EntryPayload::Blank,
        Op::Members(voters) => EntryPayload::Membership(membership(voters)),
    };
    Entry {
        log_id: log_id(FIRST_TERM + index / ENTRIES_PER_TERM, index),
        payload,
    }
}

fn membership(voters: u64) -> Membership<u64, api::NodeInfo> {
    let mut configs = vec![(1..=voters).collect()];
    if voters == JOINT_VOTERS {
        configs.push(BTreeSet::from([1]));
    }

    let learner = voters + 1;
    let mut nodes = BTreeMap::new();
    for id in 1..=learner {
        let addr = format!("node-{id}");
        nodes.insert(id, api::NodeInfo { id, addr });
    }
    Membership::new(configs, nodes).expect("each voter has an address")
}
