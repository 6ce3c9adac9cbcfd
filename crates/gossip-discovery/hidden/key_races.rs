//! Overlapping calls on one `ChitchatCluster`.
//!
//! Node a plays both roles at once: it changes its own keys, which c copies, and it receives older
//! and newer states of b.

use testbed::{Random, check};

use super::explore::{ALL, Keys};
use super::key_nodes::{ask, catch_up, copied_keys, pull, set, snapshot, start};
use super::overlaps::{Access, Overlap, Race, Schedule, pairs, race_sizes};
use super::poll::{attempt, now};
use super::rules::Guarantee;
use crate::ChitchatCluster;

const RANDOM_RACES: usize = 100;

/// The time of the deletion that precedes each race.
const SETUP_TIME: u64 = 0;
/// The time of a deletion during a race.
const RACE_TIME: u64 = 5;

/// A point in the history of node b.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Started,
    Changed,
    Purged,
    Restarted,
}

#[derive(Clone, Copy)]
enum Call {
    Set(&'static str),
    Delete(&'static str),
    Purge {
        before: u64,
    },
    Merge(Stage),
    Apply(Stage),
    /// Node a answers the digest of c, which applies the answer.
    Delta,
    Digest,
    NodeStates,
    SelfNodeState,
}

/// No key is both set and deleted, so the order of the calls does not affect the final keys.
const CALLS: [Call; 15] = [
    Call::Set("x"),
    Call::Set("deleted"),
    Call::Delete("old"),
    Call::Purge {
        before: SETUP_TIME + 1,
    },
    Call::Purge {
        before: RACE_TIME + 1,
    },
    Call::Merge(Stage::Changed),
    Call::Merge(Stage::Purged),
    Call::Apply(Stage::Started),
    Call::Apply(Stage::Changed),
    Call::Apply(Stage::Purged),
    Call::Apply(Stage::Restarted),
    Call::Delta,
    Call::Digest,
    Call::NodeStates,
    Call::SelfNodeState,
];

struct Case {
    calls: Vec<Call>,
    held: Access,
    schedule: Schedule,
}

pub(super) fn all_calls_return() {
    for case in cases() {
        case.run(&start_a_and_c()).check_all_returned();
    }
}

pub(super) fn copies_keep(guarantee: Guarantee) {
    for case in cases() {
        let nodes = start_a_and_c();
        let overlap = case.run(&nodes);
        if !overlap.all_returned {
            // `all_calls_return` reports this.
            continue;
        }

        let [a, c] = &nodes;
        let b = b_at(case.last_stage());
        for (node, owner, expected) in [(c, a, case.keys_of_a()), (a, &b, copied_keys(&b, &b))] {
            // If two changes have the same version, a cut between them loses the second.
            pull_one_change(node, owner);
            catch_up(node, owner, ALL);
            let actual = copied_keys(node, owner);
            check(
                guarantee.holds(&expected, &actual),
                &format!(
                    "the keys that {} has of {} when it has caught up, after {}",
                    node.node_id, owner.node_id, overlap.calls
                ),
                &actual,
                &format!("{expected:?}. {}", guarantee.rule()),
            );
        }
    }
}

/// Fetches one of the owner's own changes. The digest claims to lack nothing of the other nodes,
/// so the order of the nodes in a delta does not matter.
fn pull_one_change(node: &ChitchatCluster, owner: &ChitchatCluster) {
    let mut digest = now(owner.digest());
    digest.remove(&owner.node_id);
    digest.extend(now(node.digest()).remove_entry(&owner.node_id));
    now(node.apply(now(owner.delta(&digest, 1))));
}

/// Returns each pair of calls together with a `set`, followed by random races.
fn cases() -> Vec<Case> {
    let of_pair = |[first, second]: [Call; 2]| Case {
        calls: vec![first, second, Call::Set("y")],
        held: Access::Write,
        schedule: Schedule::RoundRobin,
    };
    let mut random = Random::of("races of keys");
    let of_size = |size| Case {
        calls: (0..size).map(|_| random.pick(&CALLS)).collect(),
        held: random.pick(&Access::BOTH),
        schedule: Schedule::Random {
            seed: random.next(),
        },
    };
    pairs(&CALLS)
        .map(of_pair)
        .chain(race_sizes(RANDOM_RACES).map(of_size))
        .collect()
}

/// Starts node a with one key and one tombstone, and node c with a copy of them.
fn start_a_and_c() -> [ChitchatCluster; 2] {
    let [a, c] = ["a", "c"].map(start);
    set(&a, "old", "1");
    set(&a, "deleted", "1");
    now(a.delete("deleted", SETUP_TIME));
    pull(&c, &a, ALL);
    [a, c]
}

fn b_at(stage: Stage) -> ChitchatCluster {
    if stage == Stage::Restarted {
        let b = ChitchatCluster::with_generation("b".into(), 2);
        set(&b, "port", "90");
        return b;
    }

    let b = start("b");
    set(&b, "port", "80");
    set(&b, "zone", "north");
    if stage >= Stage::Changed {
        set(&b, "port", "81");
        now(b.delete("zone", 0));
    }
    if stage >= Stage::Purged {
        attempt(b.purge(1));
    }
    b
}

impl Stage {
    fn describe(self) -> &'static str {
        match self {
            Self::Started => "b with its first two keys",
            Self::Changed => "b after a change and a deletion",
            Self::Purged => "b after its purge",
            Self::Restarted => "b after its restart",
        }
    }
}

impl Case {
    fn run(&self, [a, c]: &[ChitchatCluster; 2]) -> Overlap {
        let mut race = Race::default();
        race.hold("a.state", &a.state, self.held);
        for &call in &self.calls {
            match call {
                Call::Set(key) => race.add(
                    format!("a.set({key:?}, \"1\")"),
                    a.set(key.into(), "1".into()),
                ),
                Call::Delete(key) => race.add(
                    format!("a.delete({key:?}, {RACE_TIME})"),
                    a.delete(key, RACE_TIME),
                ),
                Call::Purge { before } => race.add(format!("a.purge({before})"), a.purge(before)),
                Call::Merge(stage) => {
                    let state = snapshot(&b_at(stage));
                    let merge = async move { a.merge(&state).await };
                    race.add(format!("a.merge({})", stage.describe()), merge);
                }
                Call::Apply(stage) => {
                    let delta = ask(&start("a"), &b_at(stage), ALL);
                    race.add(format!("a.apply({})", stage.describe()), a.apply(delta));
                }
                Call::Delta => race.add("c.apply(a.delta(..))", async {
                    c.apply(a.delta(&c.digest().await, ALL).await).await;
                }),
                Call::Digest => race.add("a.digest()", a.digest()),
                Call::NodeStates => race.add("a.node_states()", a.node_states()),
                Call::SelfNodeState => race.add("a.self_node_state()", a.self_node_state()),
            }
        }
        race.run(self.schedule)
    }

    /// The latest state of b that a receives.
    fn last_stage(&self) -> Stage {
        let stages = self.calls.iter().filter_map(|call| match *call {
            Call::Merge(stage) | Call::Apply(stage) => Some(stage),
            _ => None,
        });
        stages.max().unwrap_or(Stage::Started)
    }

    /// The keys that a must publish after the calls.
    fn keys_of_a(&self) -> Keys {
        let mut keys = Keys::from([("old".into(), "1".into())]);
        for &call in &self.calls {
            match call {
                Call::Set(key) => {
                    keys.insert(key.into(), "1".into());
                }
                Call::Delete(key) => {
                    keys.remove(key);
                }
                _ => {}
            }
        }
        keys
    }
}
