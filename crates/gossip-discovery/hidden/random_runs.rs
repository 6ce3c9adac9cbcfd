//! Random histories of one owner, whose deltas reach a copy in any order.
//!
//! Deltas may be late or repeated, and a node may restart at any time. So a copy can receive any
//! delta that was ever sent, whichever digest it answered. These runs have longer histories than
//! `explore` can cover, and compare the copies with the owner's calls instead of its state.

use std::collections::BTreeMap;
use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{BrokenRule, compare, until_broken};

use super::explore::{ALL, B, C, Keys, NODES, OWNER};
use super::key_nodes::{ask, catch_up, clone_node, copied_keys, set, snapshot, start};
use super::poll::{attempt, now};
use super::rules::Guarantee;
use crate::{ChitchatCluster, Delta};

const RUNS: u32 = 100;
const KEYS: [&str; 4] = ["x", "X", "", "y"];
const COPIES: [usize; 2] = [B, C];

/// One step of a run. Nodes are indices into `NODES`, and the time is the number of the step.
#[derive(Clone, Copy)]
enum Step {
    Set {
        key: &'static str,
        value: &'static str,
    },
    Delete {
        key: &'static str,
    },
    /// The owner purges, but keeps the tombstones of the last `age` steps.
    Purge {
        age: u64,
    },
    Restart {
        node: usize,
    },
    Pull {
        node: usize,
        peer: usize,
        max_changes: usize,
    },
    Merge {
        node: usize,
        peer: usize,
    },
    /// Checks what the node would have if it caught up now, without changing it.
    CatchUp {
        node: usize,
    },
    /// An earlier delta arrives. An `age` of 0 means the latest one.
    Receive {
        node: usize,
        age: usize,
    },
}

impl fmt::Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Set { key, value } => write!(f, "a.set({key:?}, {value:?})"),
            Self::Delete { key } => write!(f, "a.delete({key:?}, now)"),
            Self::Purge { age: 0 } => write!(f, "a.purge(now)"),
            Self::Purge { age } => write!(f, "a.purge(the time {age} steps ago)"),
            Self::CatchUp { node } => write!(f, "a clone of {} catches up with a", NODES[node]),
            Self::Restart { node } => write!(f, "{} restarts", NODES[node]),
            Self::Pull {
                node,
                peer,
                max_changes,
            } => {
                let [node, peer] = [node, peer].map(|index| NODES[index]);
                write!(
                    f,
                    "{node}.apply({peer}.delta({node}.digest(), {max_changes}))"
                )
            }
            Self::Merge { node, peer } => {
                write!(f, "{}.merge(the state of {})", NODES[node], NODES[peer])
            }
            Self::Receive { node, age } => write!(
                f,
                "{}.apply(delta number {} counting back from here, if there is one)",
                NODES[node],
                age + 1
            ),
        }
    }
}

#[track_caller]
pub(super) fn copies_keep(guarantee: Guarantee) {
    compare(
        &format!("random runs: {guarantee:?}"),
        RUNS,
        steps,
        move |steps| {
            let mut run = Run::new();
            until_broken(steps, |&step| {
                run.perform(step);
                run.record_versions();
                run.check_after(step, guarantee)
            })
        },
    );
}

/// Alternates between gossip and changes, so that the copies fall behind by different amounts.
fn steps() -> BoxedStrategy<Vec<Step>> {
    let phase = (vec(change(), 0..7), vec(gossip(), 0..9));
    vec(phase, 1..8).prop_map(|phases| {
        let mut steps = KEYS.map(|key| Step::Set { key, value: "0" }).to_vec();
        for (changes, gossip) in phases {
            steps.extend(changes);
            steps.extend(gossip);
            steps.extend(COPIES.map(|node| Step::CatchUp { node }));
        }
        steps
    })
}

fn change() -> BoxedStrategy<Step> {
    let key = || select(KEYS.to_vec());
    let value = select(vec!["0", "1", "2", ""]);
    prop_oneof![
        8 => (key(), value).prop_map(|(key, value)| Step::Set { key, value }),
        6 => key().prop_map(|key| Step::Delete { key }),
        4 => select(vec![0, 0, 2, 8]).prop_map(|age| Step::Purge { age }),
        2 => select(vec![OWNER, OWNER, B, C]).prop_map(|node| Step::Restart { node }),
    ]
}

fn gossip() -> BoxedStrategy<Step> {
    let link = || select(vec![(B, OWNER), (C, OWNER), (B, C), (C, B)]);
    let pull =
        (link(), select(vec![1, 1, 2, ALL])).prop_map(|((node, peer), max_changes)| Step::Pull {
            node,
            peer,
            max_changes,
        });
    let age = select(vec![0, 0, 0, 1, 2, 3, 5, 8]);
    let receive = (select(COPIES.to_vec()), age);
    prop_oneof![
        5 => pull,
        1 => link().prop_map(|(node, peer)| Step::Merge { node, peer }),
        3 => receive.prop_map(|(node, age)| Step::Receive { node, age }),
    ]
}

struct Run {
    nodes: [ChitchatCluster; 3],
    time: u64,
    sent: Vec<Delta>,
    /// The owner's current generation. The fields below describe only this generation.
    generation: u64,
    published: Keys,
    /// The version that deleted each key, unless the key was set again.
    deleted: BTreeMap<&'static str, u64>,
    /// The greatest version that each node's copy has had since the node started.
    reached: [u64; 3],
}

impl Run {
    fn new() -> Self {
        Self {
            nodes: NODES.map(start),
            time: 1,
            sent: Vec::new(),
            generation: 1,
            published: Keys::new(),
            deleted: BTreeMap::new(),
            reached: [0; 3],
        }
    }

    fn perform(&mut self, step: Step) {
        self.time += 1;
        let owner = &self.nodes[OWNER];
        match step {
            Step::Set { key, value } => {
                set(owner, key, value);
                self.published.insert(key.into(), value.into());
                self.deleted.remove(key);
            }
            Step::Delete { key } => {
                now(owner.delete(key, self.time));
                let was_published = self.published.remove(key).is_some();
                if was_published && let Some(version) = self.version_at(OWNER) {
                    self.deleted.insert(key, version);
                }
            }
            Step::Purge { age } => {
                attempt(owner.purge(self.time.saturating_sub(age)));
            }
            Step::CatchUp { .. } => {}
            Step::Restart { node } => {
                self.restart(node);
            }
            Step::Pull {
                node,
                peer,
                max_changes,
            } => {
                let delta = ask(&self.nodes[node], &self.nodes[peer], max_changes);
                self.sent.push(delta.clone());
                now(self.nodes[node].apply(delta));
            }
            Step::Merge { node, peer } => {
                attempt(self.nodes[node].merge(&snapshot(&self.nodes[peer])));
            }
            Step::Receive { node, age } => {
                if let Some(delta) = self.sent.iter().nth_back(age) {
                    now(self.nodes[node].apply(delta.clone()));
                }
            }
        }
    }

    fn restart(&mut self, node: usize) {
        self.nodes[node] = ChitchatCluster::with_generation(NODES[node].into(), self.time);
        self.reached[node] = 0;
        if node == OWNER {
            self.generation = self.time;
            self.published.clear();
            self.deleted.clear();
            self.reached = [0; 3];
        }
    }

    /// Returns the version that `node` has of the owner's current generation.
    fn version_at(&self, node: usize) -> Option<u64> {
        let state = now(self.nodes[node].state.read());
        let copy = state.nodes.get(NODES[OWNER])?;
        (copy.generation == self.generation).then_some(copy.version)
    }

    fn record_versions(&mut self) {
        for node in COPIES {
            if let Some(version) = self.version_at(node) {
                self.reached[node] = self.reached[node].max(version);
            }
        }
    }

    fn check_after(&self, step: Step, guarantee: Guarantee) -> Result<(), BrokenRule> {
        match step {
            Step::CatchUp { node } => self.check_catching_up(node, guarantee),
            Step::Pull { node, .. } | Step::Merge { node, .. } | Step::Receive { node, .. }
                if guarantee == Guarantee::StaysDeleted =>
            {
                self.check_no_key_came_back(node)
            }
            _ => Ok(()),
        }
    }

    fn check_no_key_came_back(&self, node: usize) -> Result<(), BrokenRule> {
        if self.version_at(node).is_none() {
            return Ok(());
        }

        let reached = self.reached[node];
        let keys = copied_keys(&self.nodes[node], &self.nodes[OWNER]);
        for (&key, &deletion) in &self.deleted {
            if deletion <= reached && keys.contains_key(key) {
                return Err(BrokenRule {
                    what: format!(
                        "the copy at {}, which had reached version {reached}",
                        NODES[node]
                    ),
                    found: format!("{keys:?}"),
                    expected: format!("no key {key:?}, which change {deletion} deleted"),
                    rule: Guarantee::StaysDeleted.rule(),
                });
            }
        }
        Ok(())
    }

    /// Lets a clone of `node` catch up, so that the node itself stays behind for the next steps.
    fn check_catching_up(&self, node: usize, guarantee: Guarantee) -> Result<(), BrokenRule> {
        let owner = &self.nodes[OWNER];
        let clone = clone_node(&self.nodes[node]);
        catch_up(&clone, owner, ALL);

        let keys = copied_keys(&clone, owner);
        if guarantee.holds(&self.published, &keys) {
            return Ok(());
        }
        Err(BrokenRule {
            what: format!("the keys of a in the clone of {}", NODES[node]),
            found: format!("{keys:?}"),
            expected: format!("{:?}", self.published),
            rule: guarantee.rule(),
        })
    }
}
