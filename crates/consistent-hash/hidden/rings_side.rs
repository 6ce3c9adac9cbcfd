// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, HashSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::{Side, View};

use super::super::{keys, positions};
use super::{COLLIDING, Call, Shown};
use api::{ConsistentHashConfig, ConsistentHashRing, LookupResult, PhysicalNode};

/// Makes a call. If it `may_panic`, a panic counts as an empty result.
fn or_empty<T: Default>(may_panic: bool, call: impl FnOnce() -> T) -> T {
    if may_panic {
        return catch_unwind(AssertUnwindSafe(call)).unwrap_or_default();
    }
    call()
}

pub struct Ring {
    ring: ConsistentHashRing,
    /// The weight of each member.
    members: BTreeMap<String, u32>,
    shown: &'static [Shown],
    keys: Vec<String>,
    /// Describes `keys` in a failure message.
    keys_text: String,
    factor: usize,
}

impl Ring {
    pub fn new(shown: &'static [Shown]) -> Self {
        Self {
            ring: ConsistentHashRing::new(ConsistentHashConfig {
                virtual_nodes: 1,
                replication_factor: 1,
            }),
            members: BTreeMap::new(),
            shown,
            // Include some keys that hash exactly to a virtual node.
            keys: [
                keys(20),
                ["", "n2#0", "n10#0", "n1#0"].map(String::from).to_vec(),
            ]
            .concat(),
            keys_text: r#"key_0 to key_19, "", n2#0, n10#0 and n1#0"#.to_owned(),
            factor: 0,
        }
    }

    /// Returns whether two members share a position.
    fn has_collision(&self) -> bool {
        COLLIDING.iter().all(|id| self.members.get(*id) > Some(&0))
    }

    fn has_positions(&self) -> bool {
        self.members.values().any(|weight| *weight > 0)
    }

    fn shows_misses_of(&self, shown: Shown) -> bool {
        self.shown.contains(&shown) && self.shown.contains(&Shown::Misses)
    }

    fn add(&mut self, id: String, weight: u32, address: String, view: &mut View) {
        // The handout does not say whether a key that had no primary counts as moving.
        let has_primaries = self.has_positions();
        let is_new = self.members.insert(id.clone(), weight).is_none();
        let node = PhysicalNode {
            id: id.clone(),
            address,
            weight,
        };
        if self.shown.contains(&Shown::Forecast) {
            let moving = self.ring.simulate_add(&node, &self.keys);
            let rule = "`simulate_add` must return the fraction of the keys, from 0.0 to 1.0, \
                        whose primary would change if the node were added. (1.13)";
            if has_primaries {
                view.near(
                    format!(
                        "simulate_add() of this node for the keys {}, before it was added,",
                        self.keys_text
                    ),
                    moving,
                    1e-9,
                    rule,
                );
            }
        }
        let moved = self.ring.add_node(node);
        // What `add_node` returns when it replaces a member is not graded.
        if is_new {
            let rule = "`add_node` must return all the positions of the new node. (1.9)";
            self.show_moved("add_node()", &id, moved, rule, view);
        }
    }

    fn remove(&mut self, id: &str, view: &mut View) {
        let was_member = self.members.remove(id).is_some();
        if self.shown.contains(&Shown::Forecast) {
            let moving = self.ring.simulate_remove(id, &self.keys);
            let rule = "`simulate_remove` must return the fraction of the keys, from 0.0 to 1.0, \
                        whose primary would change if the node were removed. (1.13)";
            view.near(
                format!(
                    "simulate_remove() of this node for the keys {}, before it was removed,",
                    self.keys_text
                ),
                moving,
                1e-9,
                rule,
            );
        }
        let is_ignored = !was_member && !self.shows_misses_of(Shown::Moved);
        let moved = or_empty(is_ignored, || self.ring.remove_node(id));
        if is_ignored {
            return;
        }
        let rule = if was_member {
            "`remove_node` must return all the positions that the node had. (1.10)"
        } else {
            "If no member has the id, `remove_node` must return an empty set. (1.10)"
        };
        self.show_moved("remove_node()", id, moved, rule, view);
    }

    fn show_moved(
        &self,
        name: &str,
        id: &str,
        mut moved: HashSet<u64>,
        rule: &'static str,
        view: &mut View,
    ) {
        if self.shown.contains(&Shown::Moved) {
            // For the node with the greater id, the result may leave out the shared position.
            if id == COLLIDING[1] && self.members.get(COLLIDING[0]) > Some(&0) {
                moved.remove(&super::hash_vnode(id, 0));
            }
            let mut moved: Vec<u64> = moved.into_iter().collect();
            moved.sort_unstable();
            let moved = positions(moved.iter().map(|position| (*position, "")));
            view.equal(name, format_args!("{moved}"), rule);
        }
    }

    fn show_found(&self, lookup: impl FnOnce() -> Option<LookupResult>, view: &mut View) {
        let may_panic = !self.has_positions() && !self.shows_misses_of(Shown::Primary);
        let found = or_empty(may_panic, lookup);
        if self.shown.contains(&Shown::Primary) {
            self.show_primary(found.as_ref(), view);
        }
        if self.shown.contains(&Shown::Distinct) {
            self.show_distinct(found.as_ref(), view);
        }
        if self.shown.contains(&Shown::Copies) {
            self.show_copies(found.as_ref(), view);
        }
    }

    fn show_primary(&self, found: Option<&LookupResult>, view: &mut View) {
        let primary = found.map(|found| &found.primary.id);
        let rule = match primary {
            None => {
                "If no node has a position on the ring, a lookup must return `None`. A node of \
                 weight 0 has no position. (1.5, 1.6)"
            }
            Some(id) if id == COLLIDING[0] && self.has_collision() => {
                "The primary is the node with the first position at or after the hash. If two \
                 nodes share that position, the node with the smaller id is the primary. \
                 (1.5, 1.8)"
            }
            Some(_) => {
                "The primary is the node with the first position at or after the hash. After the \
                 last position, the ring wraps around to the first. (1.3 to 1.6)"
            }
        };
        view.text(
            "the primary",
            primary.map_or("no node".to_string(), |id| format!("{id:?}")),
            rule,
        );
    }

    fn show_distinct(&self, found: Option<&LookupResult>, view: &mut View) {
        let nodes = found
            .iter()
            .flat_map(|found| found.replicas.iter().chain([&found.primary]));
        let ids: Vec<&String> = nodes.map(|node| &node.id).collect();
        let holders: HashSet<_> = ids
            .iter()
            .filter(|id| self.members.get(**id) > Some(&0))
            .collect();
        let wanted = self
            .members
            .values()
            .filter(|weight| **weight > 0)
            .count()
            .min(self.factor);
        let rule = "The copies of a key must be on `replication_factor` different nodes. If fewer \
                    nodes have a position on the ring, each of them holds one copy. (1.7)";
        view.equal(
            format!("the number of missing copies, of {wanted},"),
            wanted.saturating_sub(holders.len()),
            rule,
        );
        let rule = "A lookup must not return a node twice, and must not return a node that was \
                    removed or has weight 0. (1.7)";
        view.equal(
            "the number of copies on a repeated, drained or removed node",
            ids.len() - holders.len(),
            rule,
        );
    }

    fn show_copies(&self, found: Option<&LookupResult>, view: &mut View) {
        let nodes = found
            .into_iter()
            .flat_map(|found| [&found.primary].into_iter().chain(&found.replicas));
        let nodes: Vec<String> = nodes
            .map(|node| {
                format!(
                    "{} at address {} with weight {}",
                    node.id, node.address, node.weight
                )
            })
            .collect();
        let rule = if self.has_collision() {
            "A lookup lists each node once, in clockwise order from the hash. If two nodes share \
             a position, the node with the smaller id comes first. (1.7, 1.8)"
        } else {
            "A lookup lists each node once, in clockwise order from the hash. Each node has the \
             address and weight from its latest `add_node`. (1.7, 1.11)"
        };
        view.equal(
            "the number of copies",
            nodes.len(),
            "A lookup returns `replication_factor` nodes, counting the primary. If fewer nodes \
             than that have a weight above 0, the lookup returns all of those. (1.6, 1.7)",
        );
        view.equal("the list of the primary and the replicas", nodes, rule);
    }

    fn show_members(&self, view: &mut View) {
        let nodes = self.ring.nodes().into_iter();
        let nodes = nodes.map(|node| (&node.id, &node.address, node.weight));
        let rule = "`nodes()` must list the members in ascending order of id, each with the \
                    address and weight from its latest `add_node`. (1.4, 1.11)";
        view.equal(
            "nodes(), as (id, address, weight),",
            nodes.collect::<Vec<_>>(),
            rule,
        );
        let rule = "`node_count()` must return the number of current members, including those of \
                    weight 0. (1.4)";
        view.equal("node_count()", self.ring.node_count(), rule);
    }

    fn show_positions(&self, view: &mut View) {
        let mut points = self.ring.ring_debug();
        // A shared position may be listed for both nodes, in either order, so keep only the
        // entry with the smaller id.
        if points.is_sorted_by_key(|(position, _)| *position) {
            points.sort();
        }
        let mut last: Option<(u64, String)> = None;
        points.retain(|point| {
            let is_second = last
                .as_ref()
                .is_some_and(|last| last.0 == point.0 && last.1 != point.1);
            last = Some(point.clone());
            !is_second
        });
        let points = positions(points.iter().map(|(position, id)| (*position, id.as_str())));
        let rule = if self.has_collision() {
            "`ring_debug()` must list the positions of all members in ascending order. A position \
             that two nodes share belongs to the node with the smaller id. (1.4, 1.8)"
        } else {
            "`ring_debug()` must list the positions of the current members in ascending order. A \
             member has `virtual_nodes` positions for each unit of its weight. (1.4, 1.6)"
        };
        view.equal("ring_debug()", format_args!("{points}"), rule);
    }

    fn show_statistics(&self, view: &mut View) {
        let stats = self.ring.distribution_stats(&self.keys);
        let counts: BTreeMap<_, _> = stats.keys_per_node.iter().collect();
        let mut with_keys = counts.clone();
        with_keys.retain(|_, count| **count > 0);
        let rule = "The statistics must count, for each member, the keys of which it is the \
                    primary. (1.14)";
        let name = format!(
            "keys_per_node for the keys {}, without counts of 0,",
            self.keys_text
        );
        view.equal(name, with_keys, rule);
        if !self.shown.contains(&Shown::Statistics) {
            return;
        }
        let rule = "The statistics must list exactly the members, even those without keys. (1.14)";
        view.equal(
            "the ids in keys_per_node",
            counts.keys().collect::<Vec<_>>(),
            rule,
        );

        let is_even = counts
            .values()
            .all(|count| Some(count) == counts.values().next());
        let rule = if is_even {
            "The standard deviation must be 0 if all members have the same number of keys. (1.14)"
        } else {
            "The standard deviation must be greater than 0 if the members have different numbers \
             of keys. (1.14)"
        };
        let deviation = stats.standard_deviation;
        let shown = match is_even {
            true if deviation.abs() < 1e-9 => "0".to_string(),
            false if deviation.abs() >= 1e-9 => "greater than 0".to_string(),
            _ => deviation.to_string(),
        };
        view.text(format!("the standard_deviation of {counts:?}"), shown, rule);

        let sum: usize = stats.keys_per_node.values().sum();
        if sum > 0 {
            let mean = sum as f64 / counts.len() as f64;
            let squares: f64 = counts
                .values()
                .map(|count| (**count as f64 - mean).powi(2))
                .sum();
            let exact = (squares / counts.len() as f64).sqrt();
            view.holds(
                format!(
                    "the standard_deviation of {counts:?} is between half and twice {exact:.2}"
                ),
                is_even || (exact / 2.0..=exact * 2.0).contains(&deviation),
                "`standard_deviation` may use any formula, but must be between half and twice the \
                 population standard deviation of the key counts. (1.14)",
            );
            let quotient = stats.standard_deviation / mean;
            let rule = "The coefficient of variation is the standard deviation divided by the \
                        mean. (1.14)";
            let name = "coefficient_of_variation - standard_deviation / mean";
            view.near(name, stats.coefficient_of_variation - quotient, 1e-9, rule);
        }
    }
}

impl Side<Call> for Ring {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::New {
                virtual_nodes,
                replication_factor,
            } => {
                let (virtual_nodes, replication_factor) = (*virtual_nodes, *replication_factor);
                self.factor = replication_factor;
                self.ring = ConsistentHashRing::new(ConsistentHashConfig {
                    virtual_nodes,
                    replication_factor,
                });
            }
            Call::Add {
                id,
                weight,
                address,
            } => self.add(id.clone(), *weight, address.to_string(), view),
            Call::AddHosts { count } => {
                for number in 0..*count {
                    let id = format!("host{number}");
                    self.members.insert(id.clone(), 1);
                    self.ring.add_node(PhysicalNode {
                        address: id.clone(),
                        id,
                        weight: 1,
                    });
                }
            }
            Call::Remove { id } => self.remove(id, view),
            Call::Sample { count } => {
                self.keys = keys(*count);
                self.keys_text = format!("key_0 to key_{}", count - 1);
            }
            Call::LookupHash { hash } => {
                return self.show_found(|| self.ring.lookup_hash(*hash), view);
            }
            Call::Lookup { key } => return self.show_found(|| self.ring.lookup(key), view),
        }

        if self.shown.contains(&Shown::Members) {
            self.show_members(view);
        }
        if self.shown.contains(&Shown::Positions) {
            self.show_positions(view);
        }
        let is_counted =
            self.shown.contains(&Shown::Counts) || self.shown.contains(&Shown::Statistics);
        if is_counted && !self.members.is_empty() {
            self.show_statistics(view);
        }
    }
}
