// Performs the calls of `clusters.rs`. This file is included twice: `api` is the reference in one
// copy, and the submission in the other.

use std::collections::BTreeMap;

use testbed::{Side, View};

use super::super::poll::now;
use super::super::rules::{NOTHING_SKIPPED, STAYS_DELETED};
use super::{ALL, Call, NAMES};
use api::{ChitchatCluster, Delta, NodeDelta, NodeDigest, NodeState};

const SET: &str = "`set` stores the value in the node's own state, and raises the version of that \
                   state by 1. (1.3)";
const DELETE: &str = "`delete` removes the key and raises the version by 1. If the key is not \
                      there, nothing changes. (1.4)";
const PURGE: &str = "`purge(before)` raises the node's version by 1 if it finds a tombstone that \
                     the node made before that time. Otherwise nothing changes. (1.4)";
const MERGE: &str = "`merge` must have the same effect as applying the other state's whole answer \
                     to this node's digest. (1.3)";

/// Three nodes, and the deltas that were sent.
pub struct Nodes {
    nodes: [ChitchatCluster; 3],
    sent: Vec<SentDelta>,
    /// Rises with each call, and provides new values and generations.
    time: u64,
    /// Whether a node's state is compared after each call that may change it.
    shows_states: bool,
}

struct SentDelta {
    to: usize,
    delta: Delta,
}

impl Default for Nodes {
    fn default() -> Self {
        Self {
            nodes: NAMES.map(|name| ChitchatCluster::with_generation(name.into(), 0)),
            sent: Vec::new(),
            time: 1,
            shows_states: true,
        }
    }
}

impl Side<Call> for Nodes {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.time += 1;
        match *call {
            Call::CatchUp { checks_deleted } => self.check_catching_up(checks_deleted, view),
            Call::Set { node, key } => {
                // Values may be empty, repeat, and contain spaces and non-ASCII letters.
                let value = match self.time % 3 {
                    0 => String::new(),
                    _ => format!("välue {} ", self.time / 6),
                };
                now(self.nodes[node].set(key.into(), value));
                self.observe(node, SET, view);
            }
            Call::Delete {
                node,
                key,
                now: time,
            } => {
                now(self.nodes[node].delete(key, time));
                self.observe(node, DELETE, view);
            }
            Call::Purge { node, before } => {
                now(self.nodes[node].purge(before));
                self.observe(node, PURGE, view);
            }
            Call::Restart { node } => {
                // Like a real timestamp, the generation does not fit in 32 bits.
                self.nodes[node] =
                    ChitchatCluster::with_generation(NAMES[node].into(), self.time << 32);
            }
            Call::Send {
                from,
                to,
                about,
                most,
            } => self.send(from, to, NAMES[about], most, view),
            Call::DeliverAgain { nth } => self.deliver(nth, view),
            Call::Merge { from, to } => {
                let state = now(self.nodes[from].state.read()).clone();
                now(self.nodes[to].merge(&state));
                self.observe(to, MERGE, view);
            }
        }
    }
}

impl Nodes {
    pub fn without_states() -> Self {
        Self {
            shows_states: false,
            ..Self::default()
        }
    }

    fn check_catching_up(&self, checks_deleted: bool, view: &mut View) {
        let [owner, copies @ ..] = &self.nodes;
        let keys_at = |node: &ChitchatCluster| {
            let state = now(node.node_states()).remove("a");
            state.map(|state| state.key_values).unwrap_or_default()
        };
        for copy in copies {
            // One answer should be enough, but needing a few does not break an essential rule.
            for _ in 0..3 {
                let delta = now(owner.delta(&now(copy.digest()), ALL));
                now(copy.apply(delta));
            }

            let id = &copy.node_id;
            let expected = keys_at(owner);
            let actual = keys_at(copy);
            if checks_deleted {
                view.holds(
                    format!("{id} has no key that a no longer has"),
                    actual.keys().all(|key| expected.contains_key(key)),
                    STAYS_DELETED,
                );
            } else {
                view.holds(
                    format!("{id} has all keys and values of a"),
                    expected
                        .iter()
                        .all(|(key, value)| actual.get(key) == Some(value)),
                    NOTHING_SKIPPED,
                );
            }
        }
    }

    /// Compares and delivers a delta about `owner`.
    fn send(&mut self, from: usize, to: usize, owner: &str, max_changes: usize, view: &mut View) {
        // The order of nodes in a delta is unspecified, so start from the sender's own digest,
        // which lacks nothing of the other two nodes.
        let mut digest = now(self.nodes[from].digest());
        let at_sender = digest.remove(owner);
        if let Some(at_receiver) = now(self.nodes[to].digest()).remove(owner) {
            digest.insert(owner.to_owned(), at_receiver);
        }
        let at_receiver = digest.get(owner);

        // The answer to a digest with a greater generation but a smaller version is unspecified.
        if let (Some(sender), Some(receiver)) = (&at_sender, at_receiver)
            && receiver.generation > sender.generation
            && receiver.version < sender.version
        {
            self.sent.push(SentDelta {
                to,
                delta: Delta::new(),
            });
            return;
        }

        let delta = now(self.nodes[from].delta(&digest, max_changes));
        let parts: Vec<String> = delta.iter().map(show_delta).collect();
        let rule = rule_for_sending(at_sender.as_ref(), at_receiver, max_changes);
        view.text("the delta", format!("[{}]", parts.join(", ")), rule);
        self.sent.push(SentDelta { to, delta });
        self.deliver(self.sent.len() - 1, view);
    }

    /// Delivers the `nth` delta, if there is one.
    fn deliver(&self, nth: usize, view: &mut View) {
        let Some(SentDelta { to, delta }) = self.sent.get(nth) else {
            return;
        };
        let rule = rule_for_applying(&self.nodes[*to], delta);
        now(self.nodes[*to].apply(delta.clone()));
        self.observe(*to, rule, view);
    }

    fn observe(&self, node: usize, rule: &'static str, view: &mut View) {
        if self.shows_states {
            observe_state(&self.nodes[node], rule, view);
        }
    }
}

fn observe_state(node: &ChitchatCluster, rule: &'static str, view: &mut View) {
    let states = now(node.node_states());
    let digest = now(node.digest());
    for id in NAMES {
        let name = format!("the state of {id} in {}.node_states()", node.node_id);
        view.text(
            name,
            states.get(id).map_or("missing".to_owned(), show_state),
            rule,
        );

        let purged = digest.get(id).map(|known| known.purged.to_string());
        let name = format!("`purged` of {id} in {}.digest()", node.node_id);
        let rule = if id == node.node_id {
            "A digest must list its own sender. In that entry, `purged` is the version of the last \
             tombstone that the sender has purged, or 0. (1.3, 1.4)"
        } else {
            "A digest lists every copy that the node has. A copy's `purged` is the greatest \
             `purged` of the deltas that were applied to it. (1.3, 1.4)"
        };
        view.text(name, purged.unwrap_or("missing".to_owned()), rule);
    }
}

/// The rule that says what a delta contains, given the two nodes' digests of its owner.
fn rule_for_sending(
    sender: Option<&NodeDigest>,
    receiver: Option<&NodeDigest>,
    max_changes: usize,
) -> &'static str {
    match (sender, receiver) {
        (Some(sender), Some(receiver)) if receiver.generation < sender.generation => {
            "If the digest has an older generation of a node, the delta starts from version 0. \
             (1.3)"
        }
        (Some(sender), Some(receiver))
            if needs_reset(receiver, sender.generation, sender.purged) =>
        {
            "The receiver has missed a deletion whose tombstone the sender has purged, so the \
             delta must start from version 0. (1.4)"
        }
        _ if max_changes < ALL => {
            "A delta has the oldest changes that the digest lacks, up to `max_changes`. If the \
             delta is cut short, its `version` is that of its last change. (1.3)"
        }
        _ => {
            "A delta has the last change of each key that is newer than the digest, oldest first. \
             If the digest lacks nothing, the delta is empty. (1.3)"
        }
    }
}

/// Whether `copy` has missed a deletion that a sender with this `generation` and `purged` has
/// forgotten.
fn needs_reset(copy: &NodeDigest, generation: u64, purged: u64) -> bool {
    copy.generation == generation && copy.version.max(copy.purged) < purged
}

/// The rule that says what `receiver` must do with `delta`, which is about one node at most.
fn rule_for_applying(receiver: &ChitchatCluster, delta: &Delta) -> &'static str {
    let Some(delta) = delta.first() else {
        return "An empty delta changes nothing. (1.3)";
    };
    match now(receiver.digest()).get(&delta.id) {
        _ if delta.id == receiver.node_id => "A node must ignore a `NodeDelta` about itself. (1.3)",
        Some(copy) if copy.generation > delta.generation => {
            "A node must ignore a `NodeDelta` whose generation is older than that of its copy. \
             (1.3)"
        }
        Some(copy) if needs_reset(copy, delta.generation, delta.purged) => {
            "This copy has missed a deletion whose tombstone was purged. A delta with `after` 0 \
             replaces such a copy, and any other delta is ignored. (1.4)"
        }
        Some(copy) if copy.generation == delta.generation => {
            if copy.version < copy.purged && delta.purged < copy.purged {
                "A copy that is being rebuilt after a purge must ignore a sender that has not \
                 heard of that purge. The sender may still have the deleted keys. (1.4)"
            } else if delta.after > copy.version {
                "A node must ignore a `NodeDelta` whose `after` is greater than the version of its \
                 copy, or it would skip the changes in between. (1.3)"
            } else {
                "A node applies the changes that are newer than its copy. The copy then has the \
                 delta's `version`, unless its own is greater. (1.3)"
            }
        }
        _ => {
            "If a node has no copy of this generation yet, a delta with `after` 0 starts a new \
             copy. Any other delta is ignored. (1.3)"
        }
    }
}

fn show_state(state: &NodeState) -> String {
    let NodeState {
        id,
        generation,
        version,
        key_values,
        ..
    } = state;
    let keys: BTreeMap<_, _> = key_values.iter().collect();
    format!("{{ id: {id}, generation: {generation}, version: {version}, key_values: {keys:?} }}")
}

/// Formats a delta without `Debug`, whose output depends on the order of a solution's fields.
fn show_delta(delta: &NodeDelta) -> String {
    let changes = delta.changes.iter().map(|change| {
        let value = change.value.as_deref().unwrap_or("None");
        format!("{} = {value} in version {}", change.key, change.version)
    });
    format!(
        "{{ id: {}, generation: {}, purged: {}, after: {}, version: {}, changes: [{}] }}",
        delta.id,
        delta.generation,
        delta.purged,
        delta.after,
        delta.version,
        changes.collect::<Vec<_>>().join(", ")
    )
}
