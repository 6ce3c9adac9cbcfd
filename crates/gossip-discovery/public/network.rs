//! Three nodes that follow a list of steps, and the checks that their copies must pass.

use std::collections::BTreeMap;
use std::fmt;

use super::runner::{Outcome, finish};
use crate::{ChitchatCluster, Delta};

pub(super) type Name = &'static str;

pub(super) const NODES: [Name; 3] = ["api", "web", "db"];
pub(super) const KEYS: [Name; 4] = ["zone", "port", "Port", ""];

/// A `max_changes` with room for all keys of all nodes.
pub(super) const ROOM_FOR_ALL: usize = 100;

pub(super) const NOTHING_SKIPPED: &str = "No change may be skipped (1.3)";
pub(super) const STAYS_DELETED: &str = "A deleted key must disappear, and not come back (1.4)";
const NO_OLD_KEYS: &str = "A copy must not keep keys of an older generation (1.3)";

#[derive(Clone, Copy)]
pub(super) struct Step {
    /// Also serves as a restarted node's generation, and as the number of a delta.
    pub(super) time: u64,
    pub(super) node: Name,
    pub(super) action: Action,
}

#[derive(Clone, Copy)]
pub(super) enum Action {
    Set {
        key: Name,
        value: &'static str,
    },
    Delete {
        key: Name,
    },
    Purge {
        before: u64,
    },
    Restart,
    /// The node sends its digest to `peer`, and applies an answer of up to `room` changes.
    Ask {
        peer: Name,
        room: usize,
    },
    /// An earlier delta arrives, whichever node asked for it. Like the answer to a digest from
    /// before a restart, it need not fit the receiver's copy.
    Receive {
        sent_at: u64,
    },
    Merge {
        peer: Name,
    },
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { time, node, action } = self;
        match action {
            Action::Set { key, value } => write!(f, "{node}.set({key:?}, {value:?})"),
            Action::Delete { key } => write!(f, "{node}.delete({key:?}, {time})"),
            Action::Purge { before } => write!(f, "{node}.purge({before})"),
            Action::Restart => write!(f, "{node} restarts with generation {time}"),
            Action::Ask { peer, room } => write!(
                f,
                "d{time} = {peer}.delta({node}.digest(), {room}); {node}.apply(d{time})"
            ),
            Action::Receive { sent_at } => write!(f, "{node}.apply(d{sent_at})"),
            Action::Merge { peer } => write!(f, "{node}.merge({peer}.state)"),
        }
    }
}

/// The last change of a key in its owner's current generation.
#[derive(Clone, Copy)]
enum Expected {
    NeverSet,
    Set { version: u64, value: &'static str },
    Deleted { version: u64 },
}

/// One start of a node.
struct Node {
    cluster: ChitchatCluster,
    generation: u64,
    published: BTreeMap<Name, Expected>,
    /// The greatest version of this node's state that each running peer has ever had.
    reached: BTreeMap<Name, u64>,
}

impl Node {
    fn start(name: Name, generation: u64) -> Self {
        Self {
            cluster: ChitchatCluster::with_generation(name.into(), generation),
            generation,
            published: KEYS.map(|key| (key, Expected::NeverSet)).into(),
            reached: BTreeMap::new(),
        }
    }

    fn version(&self) -> u64 {
        let own = finish(self.cluster.self_node_state());
        own.expect("a node should have its own state").version
    }

    fn set(&mut self, key: Name, value: &'static str) {
        finish(self.cluster.set(key.into(), value.into()));
        let version = self.version();
        self.published.insert(key, Expected::Set { version, value });
    }

    fn delete(&mut self, key: Name, time: u64) {
        finish(self.cluster.delete(key, time));
        if let Expected::Set { .. } = self.published[key] {
            let version = self.version();
            self.published.insert(key, Expected::Deleted { version });
        }
    }
}

struct Network {
    nodes: BTreeMap<Name, Node>,
    /// Every delta so far, by the time at which it was sent.
    deltas: BTreeMap<u64, Delta>,
}

/// Performs the steps on new nodes, and then lets each node catch up with the others.
pub(super) fn play(steps: &[Step]) -> Outcome {
    let mut network = Network {
        nodes: NODES.map(|name| (name, Node::start(name, 1))).into(),
        deltas: BTreeMap::new(),
    };
    for &step in steps {
        network.perform(step);
        for owner in peers_of(step.node) {
            network.observe_copy(step.node, owner)?;
        }
    }

    for owner in NODES {
        for node in peers_of(owner) {
            network.check_catching_up(node, owner)?;
        }
    }
    Ok(())
}

pub(super) fn peers_of(node: Name) -> Vec<Name> {
    NODES.into_iter().filter(|&peer| peer != node).collect()
}

/// Lets `node` apply the answer of `peer` to its digest, and returns that answer.
pub(super) fn ask(node: &ChitchatCluster, peer: &ChitchatCluster, room: usize) -> Delta {
    let delta = finish(peer.delta(&finish(node.digest()), room));
    finish(node.apply(delta.clone()));
    delta
}

impl Network {
    fn node(&mut self, name: Name) -> &mut Node {
        self.nodes.get_mut(name).unwrap()
    }

    fn perform(&mut self, Step { time, node, action }: Step) {
        let cluster = &self.nodes[node].cluster;
        match action {
            Action::Set { key, value } => self.node(node).set(key, value),
            Action::Delete { key } => self.node(node).delete(key, time),
            Action::Purge { before } => finish(cluster.purge(before)),
            Action::Restart => {
                *self.node(node) = Node::start(node, time);
                for owner in self.nodes.values_mut() {
                    owner.reached.remove(node);
                }
            }
            Action::Ask { peer, room } => {
                let delta = ask(cluster, &self.nodes[peer].cluster, room);
                self.deltas.insert(time, delta);
            }
            Action::Receive { sent_at } => {
                if let Some(delta) = self.deltas.get(&sent_at) {
                    finish(cluster.apply(delta.clone()));
                }
            }
            Action::Merge { peer } => {
                let state = finish(self.nodes[peer].cluster.state.read());
                finish(cluster.merge(&state));
            }
        }
    }

    /// Records the version of the copy that `node` has of `owner`. Fails if the copy lacks a change
    /// up to that version, because it will not ask for that change again.
    fn observe_copy(&mut self, node: Name, owner: Name) -> Outcome {
        let state = finish(self.nodes[node].cluster.state.clone().read_owned());
        let original = self.node(owner);
        let copy = match state.nodes.get(owner) {
            Some(copy) if copy.generation == original.generation => copy,
            _ => return Ok(()),
        };
        let reached = original.reached.entry(node).or_default();
        *reached = copy.version.max(*reached);

        for (&key, expected) in &original.published {
            // A reset may take a value away for a while, but must not undo a deletion.
            let is_due = match *expected {
                Expected::NeverSet => true,
                Expected::Set { version, .. } => version <= copy.version,
                Expected::Deleted { version } => version <= *reached,
            };
            if is_due && let Err(error) = expected.check(key, copy.key_values.get(key)) {
                return Err(format!(
                    "{node} has version {} of {owner} (the greatest so far is {reached}), but \
                     {error}",
                    copy.version
                ));
            }
        }
        Ok(())
    }

    fn check_catching_up(&self, node: Name, owner: Name) -> Outcome {
        let cluster = &self.nodes[node].cluster;
        ask(cluster, &self.nodes[owner].cluster, ROOM_FOR_ALL);
        let state = finish(cluster.state.read());
        let copy = state.nodes.get(owner);
        for (&key, expected) in &self.nodes[owner].published {
            let actual = copy.and_then(|copy| copy.key_values.get(key));
            expected.check(key, actual).map_err(|error| {
                format!("after the last step, {node} asks {owner} for all it lacks, but {error}")
            })?;
        }
        Ok(())
    }
}

impl Expected {
    fn check(self, key: Name, actual: Option<&String>) -> Outcome {
        let (expected, rule) = match self {
            Self::NeverSet => (None, NO_OLD_KEYS),
            Self::Set { value, .. } => (Some(value), NOTHING_SKIPPED),
            Self::Deleted { .. } => (None, STAYS_DELETED),
        };
        if actual.map(String::as_str) == expected {
            return Ok(());
        }
        Err(format!(
            "its copy has {actual:?} for the key {key:?}; expected {expected:?}. {rule}."
        ))
    }
}
