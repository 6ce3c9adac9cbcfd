//! The state space of one owner and two copies, with deltas that are cut, late, repeated or lost.
//!
//! The same node states and deltas occur in many combinations. Each is therefore stored once and
//! referred to by an id, and the results of `delta` and `apply` are cached.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{Hash, Hasher};

use testbed::{Interner, Steps};

use super::poll::{attempt, now};
use crate::{ChitchatCluster, ClusterState, Delta, Digest};

/// A `max_changes` that no delta of these tests reaches.
pub(super) const ALL: usize = 10_000;

pub(super) const OWNER: usize = 0;
pub(super) const NODES: [&str; 3] = ["a", "b", "c"];
pub(super) const B: usize = 1;
pub(super) const C: usize = 2;

/// An index into `Copies::states`.
type StateId = usize;
/// An index into `Copies::deltas`.
type DeltaId = usize;

/// The state of the whole system. Node a is the owner, and b and c ask both a and each other.
#[derive(Debug, Clone, Hash)]
pub(super) struct State {
    nodes: [StateId; 3],
    /// The delayed delta. Allowing only one keeps the search small.
    late: Option<Message>,
    /// How many events have happened at the owner.
    events: usize,
}

/// A delta on its way to a node. It may arrive later, more than once, or never.
#[derive(Debug, Clone, Copy)]
struct Message {
    /// The sender appears in the diagram, but does not distinguish two states.
    from: usize,
    to: usize,
    delta: DeltaId,
}

impl Message {
    fn key(self) -> (usize, DeltaId) {
        (self.to, self.delta)
    }
}

impl Hash for Message {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.key().hash(hasher);
    }
}

/// What happens at the owner.
#[derive(Debug, Clone, Copy)]
pub(super) enum Event {
    Set(&'static str),
    Delete(&'static str),
    ForgetTombstones,
    Restart,
}

/// A step of the search.
#[derive(Debug, Clone, Copy)]
pub(super) enum Move {
    /// An event at the owner, and the owner's state after it.
    Owner(Event, StateId),
    /// This node restarts, and loses its copy.
    Restart(usize),
    /// A delta is sent, arrives, or both.
    Delta {
        from: usize,
        to: usize,
        delta: DeltaId,
        is_sent_now: bool,
        /// The receiver's state, if the delta arrives now.
        after: Option<StateId>,
    },
}

/// The keys and values of node a.
pub(super) type Keys = BTreeMap<String, String>;

/// Computes the steps of the search by calling the submission.
pub(super) struct Copies {
    history: &'static [Event],
    state_ids: Interner<String>,
    states: Vec<ClusterState>,
    delta_ids: Interner<String>,
    deltas: Vec<Delta>,
    /// The result of `delta`, by the receiver's state, the sender's state and `max_changes`.
    answers: HashMap<(StateId, StateId, usize), DeltaId>,
    /// The result of `apply`, by the receiver's state and the delta.
    applied: HashMap<(StateId, DeltaId), StateId>,
    /// The states of a copy and of its owner that have passed `check` together.
    checked: HashSet<(StateId, StateId)>,
    /// The exchange in which `check` has found wrong keys.
    pub(super) failed: Option<Move>,
}

impl Copies {
    pub(super) fn new(history: &'static [Event]) -> (Self, State) {
        let mut copies = Self {
            history,
            state_ids: Interner::default(),
            states: Vec::new(),
            delta_ids: Interner::default(),
            deltas: Vec::new(),
            answers: HashMap::new(),
            applied: HashMap::new(),
            checked: HashSet::new(),
            failed: None,
        };
        let nodes = NODES.map(|id| copies.intern(&ChitchatCluster::with_generation(id.into(), 1)));
        let start = State {
            nodes,
            late: None,
            events: 0,
        };
        (copies, start)
    }

    /// Returns the id of a node's state. Its fields are private, so two states count as equal if
    /// they have the same node id, the same digest, and the same delta for a new node.
    fn intern(&mut self, node: &ChitchatCluster) -> StateId {
        let digest = now(node.digest());
        let delta = of_owner(now(node.delta(&Digest::new(), ALL)));
        let text = format!("{}: {:?} {delta:?}", node.node_id, digest.get(NODES[OWNER]));
        let id = self.state_ids.id(text);
        if id == self.states.len() {
            self.states.push(now(node.state.read()).clone());
        }
        id
    }

    fn restore(&self, index: usize, state: StateId) -> ChitchatCluster {
        let node = ChitchatCluster::with_generation(NODES[index].into(), 1);
        *now(node.state.write()) = self.states[state].clone();
        node
    }

    /// Returns the owner's state after an event. `time` also serves as a new value or generation.
    fn apply_event(&mut self, state: StateId, event: Event, time: u64) -> StateId {
        let mut owner = self.restore(OWNER, state);
        match event {
            Event::Set(key) => now(owner.set(key.into(), time.to_string())),
            Event::Delete(key) => now(owner.delete(key, time)),
            Event::ForgetTombstones => attempt(owner.purge(time)),
            Event::Restart => owner = ChitchatCluster::with_generation(NODES[OWNER].into(), time),
        }
        self.intern(&owner)
    }

    /// Returns the answer of node `from` to the digest of node `to`.
    fn ask(&mut self, state: &State, to: usize, from: usize, max_changes: usize) -> DeltaId {
        let key = (state.nodes[to], state.nodes[from], max_changes);
        if let Some(&delta) = self.answers.get(&key) {
            return delta;
        }

        let mut digest = now(self.restore(to, state.nodes[to]).digest());
        digest.retain(|id, _| id == NODES[OWNER]);
        let sender = self.restore(from, state.nodes[from]);
        let delta = of_owner(now(sender.delta(&digest, max_changes)));

        let id = self.delta_ids.id(format!("{delta:?}"));
        if id == self.deltas.len() {
            self.deltas.push(delta);
        }
        self.answers.insert(key, id);
        id
    }

    /// The state of a node after a delta has arrived.
    fn apply_delta(&mut self, index: usize, state: StateId, delta: DeltaId) -> StateId {
        let key = (state, delta);
        if let Some(&state) = self.applied.get(&key) {
            return state;
        }
        let node = self.restore(index, state);
        now(node.apply(self.deltas[delta].clone()));
        let state = self.intern(&node);
        self.applied.insert(key, state);
        state
    }

    /// Lets each copy ask the owner for all that it lacks, and fails if `is_wrong(owner, copy)`.
    /// It then stores that exchange in `failed`, as the last move for the diagram.
    pub(super) fn check(
        &mut self,
        state: &State,
        is_wrong: impl Fn(&Keys, &Keys) -> bool,
        rule: &str,
    ) -> Result<(), String> {
        for index in [B, C] {
            let key = (state.nodes[index], state.nodes[OWNER]);
            if self.checked.contains(&key) {
                continue;
            }

            let delta = self.ask(state, index, OWNER, ALL);
            let copy = self.apply_delta(index, state.nodes[index], delta);
            let expected = self.keys(state.nodes[OWNER]);
            let actual = self.keys(copy);
            if is_wrong(&expected, &actual) {
                self.failed = Some(Move::Delta {
                    from: OWNER,
                    to: index,
                    delta,
                    is_sent_now: true,
                    after: Some(copy),
                });
                return Err(format!(
                    "{} has asked a for everything that it lacks: got {actual:?}, expected \
                     {expected:?}. {rule}",
                    NODES[index]
                ));
            }
            self.checked.insert(key);
        }
        Ok(())
    }

    pub(super) fn delta(&self, id: DeltaId) -> &Delta {
        &self.deltas[id]
    }

    /// The version of the owner's keys in a state.
    pub(super) fn version(&self, state: StateId) -> u64 {
        let digest = now(self.restore(B, state).digest());
        digest.get(NODES[OWNER]).map_or(0, |owner| owner.version)
    }

    pub(super) fn keys(&self, state: StateId) -> Keys {
        let owner = self.states[state].nodes.get(NODES[OWNER]);
        let keys = owner.into_iter().flat_map(|owner| owner.key_values.clone());
        keys.collect()
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State, Move>) {
        self.add_owner_event(state, steps);
        self.add_restart(state, steps);
        for (to, from) in [(B, OWNER), (C, OWNER), (B, C), (C, B)] {
            for max_changes in [1, ALL] {
                let delta = self.ask(state, to, from, max_changes);
                if !self.deltas[delta].is_empty() {
                    self.add_sending(state, Message { from, to, delta }, steps);
                }
            }
        }
        self.add_late_arrival(state, steps);
    }

    fn add_owner_event(&mut self, state: &State, steps: &mut Steps<State, Move>) {
        let Some(&event) = self.history.get(state.events) else {
            return;
        };
        let mut next = state.clone();
        next.events += 1;
        let owner = self.apply_event(state.nodes[OWNER], event, next.events as u64);
        next.nodes[OWNER] = owner;
        steps.add(next, || Move::Owner(event, owner));
    }

    /// Restarts b. The two copies are symmetric, so c never restarts.
    fn add_restart(&mut self, state: &State, steps: &mut Steps<State, Move>) {
        let mut next = state.clone();
        next.nodes[B] = self.intern(&ChitchatCluster::with_generation(NODES[B].into(), 1));
        steps.add(next, || Move::Restart(B));
    }

    /// Adds a step in which `message` arrives at once, and one in which it is delayed.
    fn add_sending(&mut self, state: &State, message: Message, steps: &mut Steps<State, Move>) {
        let Message { from, to, delta } = message;
        let step = |after| Move::Delta {
            from,
            to,
            delta,
            is_sent_now: true,
            after,
        };

        let mut delivered = state.clone();
        let receiver = self.apply_delta(to, state.nodes[to], delta);
        delivered.nodes[to] = receiver;
        steps.add(delivered, || step(Some(receiver)));

        if state.late.map(Message::key) != Some(message.key()) {
            let mut delayed = state.clone();
            delayed.late = Some(message);
            steps.add(delayed, || step(None));
        }
    }

    /// Delivers the delayed delta. It stays in the network, so it may arrive again.
    fn add_late_arrival(&mut self, state: &State, steps: &mut Steps<State, Move>) {
        let Some(Message { from, to, delta }) = state.late else {
            return;
        };
        let mut next = state.clone();
        next.nodes[to] = self.apply_delta(to, state.nodes[to], delta);
        let after = Some(next.nodes[to]);
        steps.add(next, || Move::Delta {
            from,
            to,
            delta,
            is_sent_now: false,
            after,
        });
    }
}

/// Keeps only the `NodeDelta` about the owner.
fn of_owner(mut delta: Delta) -> Delta {
    delta.retain(|delta| delta.id == NODES[OWNER]);
    delta
}
