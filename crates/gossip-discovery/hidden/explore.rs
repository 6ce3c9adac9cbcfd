//! All states that a node and two copies of its keys can reach, with deltas that are cut, late, repeated or lost.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt::Write as _;
use std::hash::{Hash, Hasher};

use testbed::{Interner, Steps};

use super::poll::now;
use crate::{ChitchatCluster, ClusterState, Delta, Digest};

/// A `max_changes` that no delta of these tests reaches.
pub(super) const ALL: usize = 10_000;

pub(super) const OWNER: usize = 0;
pub(super) const NODES: [&str; 3] = ["a", "b", "c"];

/// The owner is node a; b and c ask each other, and a.
#[derive(Debug, Clone, Hash)]
pub(super) struct State {
    /// The number of each node's state.
    nodes: [usize; 3],
    late: Option<Late>,
    /// How many events have happened at the owner.
    events: usize,
}

/// A delta on its way to a node. It may arrive later, more than once, or never.
#[derive(Debug, Clone, Copy)]
struct Late {
    /// Only for the picture: states that differ in the sender alone are one.
    from: usize,
    to: usize,
    delta: usize,
}

impl Late {
    fn key(self) -> (usize, usize) {
        (self.to, self.delta)
    }
}

impl Hash for Late {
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

/// A step of the search. States and deltas are given by their numbers.
#[derive(Debug, Clone, Copy)]
pub(super) enum Move {
    /// An event at the owner, and the owner's state after it.
    Owner(Event, usize),
    Restart(usize),
    Delta {
        from: usize,
        to: usize,
        delta: usize,
        is_sent_now: bool,
        /// The receiver's state, if the delta arrives now.
        after: Option<usize>,
    },
}

/// The keys and values of node a.
pub(super) type Keys = BTreeMap<String, String>;

/// Each step is made once for each pair of states.
pub(super) struct Copies {
    history: &'static [Event],
    states: Interner<String>,
    kept: Vec<ClusterState>,
    deltas: Interner<String>,
    sent: Vec<Delta>,
    asked: HashMap<(usize, usize, usize), usize>,
    taken: HashMap<(usize, usize, usize), usize>,
    checked: HashSet<(usize, usize, usize)>,
    /// The exchange in which `check` has found wrong keys.
    pub(super) failed: Option<Move>,
}

impl Copies {
    pub(super) fn new(history: &'static [Event]) -> (Self, State) {
        let mut copies = Self {
            history,
            states: Interner::default(),
            kept: Vec::new(),
            deltas: Interner::default(),
            sent: Vec::new(),
            asked: HashMap::new(),
            taken: HashMap::new(),
            checked: HashSet::new(),
            failed: None,
        };
        let nodes = NODES.map(|id| copies.keep(&ChitchatCluster::with_generation(id.into(), 1)));
        let start = State {
            nodes,
            late: None,
            events: 0,
        };
        (copies, start)
    }

    /// The number of a node's state: its digest, and its delta for a new node, are all that it knows.
    fn keep(&mut self, node: &ChitchatCluster) -> usize {
        let digest = now(node.digest());
        let mut text = format!("{}: {:?}", node.node_id, digest.get(NODES[OWNER]));
        for delta in of_owner(now(node.delta(&Digest::new(), ALL))) {
            write!(text, "{delta:?}").expect("a string takes any text");
        }
        let id = self.states.id(text);
        if id == self.kept.len() {
            self.kept.push(now(node.state.read()).clone());
        }
        id
    }

    fn node(&self, at: usize, state: usize) -> ChitchatCluster {
        let node = ChitchatCluster::with_generation(NODES[at].into(), 1);
        *now(node.state.write()) = self.kept[state].clone();
        node
    }

    /// The owner's state after an event. The time and the generation are the number of the event.
    fn happen(&mut self, state: usize, event: Event, time: u64) -> usize {
        let mut owner = self.node(OWNER, state);
        match event {
            Event::Set(key) => now(owner.set(key.into(), time.to_string())),
            Event::Delete(key) => now(owner.delete(key, time)),
            Event::ForgetTombstones => now(owner.purge(time)),
            Event::Restart => owner = ChitchatCluster::with_generation(NODES[OWNER].into(), time),
        }
        self.keep(&owner)
    }

    /// What node `from` answers to the digest of node `to`, in `most` changes.
    fn ask(&mut self, state: &State, to: usize, from: usize, most: usize) -> usize {
        let key = (state.nodes[to], state.nodes[from], most);
        if let Some(&delta) = self.asked.get(&key) {
            return delta;
        }
        let mut digest = now(self.node(to, state.nodes[to]).digest());
        digest.retain(|id, _| id == NODES[OWNER]);
        let delta = of_owner(now(self.node(from, state.nodes[from]).delta(&digest, most)));
        let id = self.deltas.id(format!("{delta:?}"));
        if id == self.sent.len() {
            self.sent.push(delta);
        }
        self.asked.insert(key, id);
        id
    }

    /// The state of a node after a delta has arrived.
    fn take(&mut self, at: usize, state: usize, delta: usize) -> usize {
        let key = (at, state, delta);
        if let Some(&state) = self.taken.get(&key) {
            return state;
        }
        let node = self.node(at, state);
        now(node.apply(self.sent[delta].clone()));
        let state = self.keep(&node);
        self.taken.insert(key, state);
        state
    }

    /// Fails if `is_wrong` holds for the keys of the owner and those of a copy that has asked it for all that it lacks.
    pub(super) fn check(
        &mut self,
        state: &State,
        is_wrong: impl Fn(&Keys, &Keys) -> bool,
        rule: &str,
    ) -> Result<(), String> {
        for at in [1, 2] {
            let key = (at, state.nodes[at], state.nodes[OWNER]);
            if self.checked.contains(&key) {
                continue;
            }
            let delta = self.ask(state, at, OWNER, ALL);
            let copy = self.take(at, state.nodes[at], delta);
            let (expected, found) = (self.keys(state.nodes[OWNER]), self.keys(copy));
            if is_wrong(&expected, &found) {
                self.failed = Some(Move::Delta {
                    from: OWNER,
                    to: at,
                    delta,
                    is_sent_now: true,
                    after: Some(copy),
                });
                return Err(format!(
                    "{} has asked a for everything that it lacks: got {found:?}, expected {expected:?}. {rule}",
                    NODES[at]
                ));
            }
            self.checked.insert(key);
        }
        Ok(())
    }

    pub(super) fn delta(&self, number: usize) -> &Delta {
        &self.sent[number]
    }

    /// The version of the owner's keys in a state.
    pub(super) fn version(&self, state: usize) -> u64 {
        let digest = now(self.node(OWNER + 1, state).digest());
        digest.get(NODES[OWNER]).map_or(0, |owner| owner.version)
    }

    pub(super) fn keys(&self, state: usize) -> Keys {
        let owner = self.kept[state].nodes.get(NODES[OWNER]);
        let keys = owner.into_iter().flat_map(|owner| owner.key_values.clone());
        keys.collect()
    }

    /// Adds all possible next steps.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State, Move>) {
        if let Some(event) = self.history.get(state.events) {
            let events = state.events + 1;
            let mut next = State {
                events,
                ..state.clone()
            };
            next.nodes[OWNER] = self.happen(state.nodes[OWNER], *event, events as u64);
            let step = Move::Owner(*event, next.nodes[OWNER]);
            steps.add(next, || step);
        }
        let mut next = state.clone();
        next.nodes[1] = self.keep(&ChitchatCluster::with_generation(NODES[1].into(), 1));
        steps.add(next, || Move::Restart(1));
        for (to, from) in [(1, 0), (2, 0), (1, 2), (2, 1)] {
            for most in [1, ALL] {
                let delta = self.ask(state, to, from, most);
                if self.sent[delta].is_empty() {
                    continue;
                }
                let sent = |after| Move::Delta {
                    from,
                    to,
                    delta,
                    is_sent_now: true,
                    after,
                };
                let mut next = state.clone();
                next.nodes[to] = self.take(to, state.nodes[to], delta);
                let after = Some(next.nodes[to]);
                steps.add(next, || sent(after));
                let late = Some(Late { from, to, delta });
                if state.late.map(Late::key) != Some((to, delta)) {
                    steps.add(
                        State {
                            late,
                            ..state.clone()
                        },
                        || sent(None),
                    );
                }
            }
        }
        if let Some(Late { from, to, delta }) = state.late {
            let mut next = state.clone();
            next.nodes[to] = self.take(to, state.nodes[to], delta);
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
}

/// Only what is about the owner, in one order.
fn of_owner(mut delta: Delta) -> Delta {
    delta.retain(|delta| delta.id == NODES[OWNER]);
    delta
}
