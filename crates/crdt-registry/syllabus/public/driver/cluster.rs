//! Plays steps on the replicas, and records which updates each state has seen.

use test_kit::Run;

use super::super::version::REMOVES_ABSENT_KEYS;
use super::replica::Replica;
use super::steps::{Action, Kind, Settings, Update};
use crate::ReplicaId;

/// What a state knows of an update. A merge keeps the later of two stages.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Unseen,
    Current,
    /// A later write has replaced it, or a removal has taken it away.
    Superseded,
}

#[derive(Clone)]
pub(super) struct State {
    pub value: Replica,
    /// The stage of each update, by its number. Missing ones are unseen.
    pub stages: Vec<Stage>,
}

pub(super) struct Node {
    pub state: State,
    /// The numbers of the replica's earlier states, including a copy of the current one.
    pub copies: Vec<usize>,
}

pub(super) struct Cluster<'a> {
    pub settings: &'a Settings,
    /// The keys that the checks read.
    pub sample: Vec<usize>,
    pub nodes: Vec<Node>,
    /// A copy of the state after each step.
    pub states: Vec<State>,
    pub updates: Vec<Update>,
    run: &'a Run,
}

impl<'a> Cluster<'a> {
    pub fn new(settings: &'a Settings, run: &'a Run) -> Self {
        let mut nodes = Vec::new();
        let mut states = Vec::new();
        for (number, id) in settings.ids.iter().enumerate() {
            run.step(format!("state {number}: {id} is new"));
            let state = State {
                value: Replica::new(settings.kind, id.clone()),
                stages: Vec::new(),
            };
            states.push(state.clone());
            let copies = vec![number];
            nodes.push(Node { state, copies });
        }
        Self {
            settings,
            sample: settings.sample(),
            nodes,
            states,
            updates: Vec::new(),
            run,
        }
    }

    pub fn take_step(&mut self, index: usize, action: Action) {
        let new = self.states.len();
        let name = &self.settings.ids[index];
        let guest = format!("guest{new}");
        match action {
            Action::Update(update) => self.update(index, update, None),
            Action::Visit(update) => self.update(index, update, Some(guest)),
            Action::Merge { sender, delay } => {
                let copies = &self.nodes[sender].copies;
                self.merge(index, copies[copies.len().saturating_sub(delay + 1)]);
            }
            Action::MergeNew => {
                let text = format!("state {new}: {name} merges {guest}, which is new");
                self.run.step(text);
                let empty = Replica::new(self.settings.kind, guest);
                self.nodes[index].state.value.merge(&empty);
            }
        }

        let node = &mut self.nodes[index];
        node.copies.push(new);
        self.states.push(node.state.clone());
    }

    fn merge(&mut self, index: usize, number: usize) {
        let new = self.states.len();
        let name = &self.settings.ids[index];
        self.run
            .step(format!("state {new}: {name} merges state {number}"));
        let ours = &mut self.nodes[index].state;
        let theirs = &self.states[number];
        ours.value.merge(&theirs.value);
        ours.stages.resize(self.updates.len(), Stage::Unseen);
        for (ours, theirs) in ours.stages.iter_mut().zip(&theirs.stages) {
            *ours = (*ours).max(*theirs);
        }
    }

    /// Makes an update at a replica, or at a `guest` that merges it before and is merged after.
    fn update(&mut self, index: usize, mut update: Update, guest: Option<ReplicaId>) {
        let new = self.states.len();
        let name = &self.settings.ids[index];
        let state = &mut self.nodes[index].state;
        let kind = self.settings.kind;
        if matches!(kind, Kind::LWWRegister | Kind::LWWMap) {
            // No two writes have the same value.
            update.value = new as i64;
        }

        let keys = self.settings.batch_of(update.key);
        let supersedes = match kind {
            Kind::GCounter | Kind::PNCounter => false,
            Kind::ORSet => update.removes,
            // In a batch, some keys can be absent while others are not.
            Kind::LWWMap if update.removes && !REMOVES_ABSENT_KEYS => {
                !state.value.read(&keys).contains(&None)
            }
            Kind::LWWRegister | Kind::LWWMap => true,
        };
        state.stages.resize(self.updates.len(), Stage::Unseen);
        for (stage, earlier) in state.stages.iter_mut().zip(&self.updates) {
            if supersedes && *stage == Stage::Current && earlier.key == update.key {
                *stage = Stage::Superseded;
            }
        }
        state.stages.push(Stage::Current);
        self.updates.push(update);

        let apply = |value: &mut Replica, id: &ReplicaId| {
            let calls = keys
                .iter()
                .map(|&key| value.apply(id, Update { key, ..update }));
            match &calls.collect::<Vec<_>>()[..] {
                [first, second, .., last] => format!("{first}, {second}, …, {last}"),
                calls => calls.join(", "),
            }
        };
        let text = match guest {
            None => format!("{name} calls {}", apply(&mut state.value, name)),
            Some(guest) => {
                let mut visitor = Replica::new(kind, guest.clone());
                visitor.merge(&state.value);
                let call = apply(&mut visitor, &guest);
                state.value.merge(&visitor);
                format!("{guest} is new, merges {name}, calls {call}, and is merged by {name}")
            }
        };
        self.run.step(format!("state {new}: {text}"));
    }
}
