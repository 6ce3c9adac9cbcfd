// Included once for each side of the comparison, which is `api` there.

use std::collections::BTreeMap;

use testbed::{Side, View};

use super::super::poll::now;
use super::{ALL, Call, NAMES};
use api::{ChitchatCluster, Delta, NodeDelta, NodeState};

/// Three nodes, and the deltas that were sent.
pub struct Nodes {
    nodes: [ChitchatCluster; 3],
    sent: Vec<(usize, Delta)>,
    time: u64,
    shows_states: bool,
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
        let changed = self.make(call, view);
        let Some(node) = changed
            .filter(|_| self.shows_states)
            .map(|node| &self.nodes[node])
        else {
            return;
        };
        let states = now(node.node_states());
        let digest = now(node.digest());
        let rule = match call {
            Call::Set { .. } => {
                "`set` stores the value in the node's own state, and raises the version of that state by 1. (1.3)"
            }
            Call::Delete { .. } => {
                "`delete` removes the key and raises the version by 1. If the key is not there, nothing changes. (1.4)"
            }
            Call::Purge { .. } => {
                "`purge(before)` raises the node's version by 1 if the node holds a tombstone that it made \
                 itself before that time. With no such tombstone, nothing changes. (1.4)"
            }
            _ => {
                "A node updates its copy of another node's state with the newer changes that it receives, unless \
                 they would leave a gap. A copy that has missed a purged deletion must be rebuilt from version \
                 0. (1.3, 1.4)"
            }
        };
        for id in NAMES {
            let name = format!("the state of {id} in {}.node_states()", node.node_id);
            view.text(
                name,
                states.get(id).map_or("missing".to_owned(), show),
                rule,
            );
            let purged = digest.get(id).map(|known| known.purged.to_string());
            let name = format!("`purged` of {id} in {}.digest()", node.node_id);
            let rule = "A digest has an entry for every known node, including the sender. An entry's `purged` is \
                        the version of the latest tombstone known to have been purged from that node's state. \
                        (1.3, 1.4)";
            view.text(name, purged.unwrap_or("missing".to_owned()), rule);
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

    /// Returns the node whose state may have changed.
    fn make(&mut self, call: &Call, view: &mut View) -> Option<usize> {
        match *call {
            Call::CatchUp { checks_deleted } => {
                let [owner, copies @ ..] = &self.nodes;
                let keys = |node: &ChitchatCluster| {
                    now(node.node_states())
                        .remove("a")
                        .map(|state| state.key_values)
                        .unwrap_or_default()
                };
                for copy in copies {
                    (0..3)
                        .for_each(|_| now(copy.apply(now(owner.delta(&now(copy.digest()), ALL)))));
                    let (own, found, id) = (keys(owner), keys(copy), &copy.node_id);
                    match checks_deleted {
                        true => view.holds(
                            format!("{id} has no key that a no longer has"),
                            found.keys().all(|key| own.contains_key(key)),
                            "A key that its owner has deleted must disappear from every copy that catches up, \
                             and must not come back. (1.4)",
                        ),
                        false => view.holds(
                            format!("{id} has all keys and values of a"),
                            own.iter().all(|(key, value)| found.get(key) == Some(value)),
                            "A copy must not skip any change. Once it has caught up, it must have all of the \
                             owner's keys and values. (1.3)",
                        ),
                    }
                }
                None
            }
            Call::Set { node, key } => {
                let value = match self.time % 3 {
                    0 => String::new(),
                    _ => format!("välue {} ", self.time / 6),
                };
                now(self.nodes[node].set(key.into(), value));
                Some(node)
            }
            Call::Delete {
                node,
                key,
                now: time,
            } => {
                now(self.nodes[node].delete(key, time));
                Some(node)
            }
            Call::Purge { node, before } => {
                now(self.nodes[node].purge(before));
                Some(node)
            }
            Call::Restart { node } => {
                self.nodes[node] =
                    ChitchatCluster::with_generation(NAMES[node].into(), self.time << 32);
                None
            }
            Call::Send {
                from,
                to,
                about,
                most,
            } => {
                // Of the other two nodes there is no news, so that it does not matter which node comes first.
                let mut digest = now(self.nodes[from].digest());
                let copy = digest.remove(NAMES[about]);
                let known = now(self.nodes[to].digest()).remove_entry(NAMES[about]);
                // Whether a digest with a greater generation and a smaller version gets a `NodeDelta` is open.
                if let (Some(copy), Some((_, known))) = (copy, &known)
                    && known.generation > copy.generation
                    && known.version < copy.version
                {
                    self.sent.push((to, Delta::new()));
                    return None;
                }
                digest.extend(known);
                let delta = now(self.nodes[from].delta(&digest, most));
                let shown: Vec<String> = delta.iter().map(show_delta).collect();
                let rule = "A delta lists each key's latest change with a version above `after`, oldest first, \
                            up to `max_changes` in all. `after` is the version in the digest, but is 0 if the \
                            receiver must build its copy from scratch. (1.3, 1.4)";
                view.text("the delta", format!("[{}]", shown.join(", ")), rule);
                self.sent.push((to, delta));
                self.deliver(self.sent.len() - 1)
            }
            Call::DeliverAgain { nth } => self.deliver(nth),
            Call::Merge { from, to } => {
                let state = now(self.nodes[from].state.read()).clone();
                now(self.nodes[to].merge(&state));
                Some(to)
            }
        }
    }

    fn deliver(&mut self, nth: usize) -> Option<usize> {
        let (to, delta) = self.sent.get(nth)?;
        now(self.nodes[*to].apply(delta.clone()));
        Some(*to)
    }
}

fn show(state: &NodeState) -> String {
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

/// Not with `Debug`, which depends on the order in which the fields are declared.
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
