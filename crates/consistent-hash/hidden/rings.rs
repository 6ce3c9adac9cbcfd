//! Random calls on a ring, which most criteria use to compare with the reference.

use std::collections::HashSet;
use std::fmt;
use std::panic::catch_unwind;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};

use super::reference::hash_vnode;
use super::{keys, ring};

/// Node ids, deliberately unsorted.
const IDS: [&str; 8] = ["n2", "n10", "n1#1", "N1", "é", "n1", "", "n1 "];
/// Two ids whose virtual nodes with index 0 collide. They were found by trying about 2^32 ids.
const COLLIDING: [&str; 2] = ["node-48493b8c24e2efef", "node-ef3145663cbe4414"];

#[derive(Clone)]
pub(super) enum Call {
    /// Creates the ring. Every sequence starts with this call.
    New {
        virtual_nodes: usize,
        replication_factor: usize,
    },
    Add {
        id: String,
        weight: u32,
        address: u16,
    },
    /// Adds host0, host1 and so on, with weight 1.
    AddHosts {
        count: usize,
    },
    Remove {
        id: String,
    },
    LookupHash {
        hash: u64,
    },
    Lookup {
        key: String,
    },
    /// Sets the number of keys that later simulations and statistics use.
    Sample {
        count: usize,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sample { count } => {
                write!(f, "from now on, the keys are key_0 to key_{}", count - 1)
            }
            Self::New {
                virtual_nodes,
                replication_factor,
            } => write!(
                f,
                "new(), virtual_nodes: {virtual_nodes}, replication_factor: {replication_factor}"
            ),
            Self::Add {
                id,
                weight,
                address,
            } => write!(f, "add_node({id:?}, address {address}, weight {weight})"),
            Self::AddHosts { count } => write!(f, "add_node() for host0 to host{}", count - 1),
            Self::Remove { id } => write!(f, "remove_node({id:?})"),
            Self::LookupHash { hash } => write!(f, "lookup_hash({hash:#018x})"),
            Self::Lookup { key } => write!(f, "lookup({key:?})"),
        }
    }
}

/// What is compared after a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shown {
    /// The members, with their addresses and weights.
    Members,
    /// Every position with its node.
    Positions,
    /// What additions and removals return.
    Moved,
    /// The id of the primary that a lookup finds.
    Primary,
    /// All nodes that a lookup finds, with their addresses.
    Copies,
    /// Whether a lookup finds enough nodes, and none twice.
    Distinct,
    /// What `simulate_add` and `simulate_remove` predict before each change.
    Forecast,
    /// The counts in the statistics, for the members that have keys.
    Counts,
    /// All counts in the statistics, and their deviation.
    Statistics,
    /// Extends `Primary` to a ring without positions, and `Moved` to the removal of an unknown id.
    /// Otherwise these calls may panic, because that breaks no essential rule.
    Misses,
}

testbed::sides!("rings_side.rs");

/// Makes the calls on the submission and on the reference, and compares what is `shown`.
#[track_caller]
pub(super) fn agree_with_the_reference(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    shown: &'static [Shown],
) {
    testbed::compare_sides!(name, sequences, calls, Ring::new(shown));
}

/// Returns whether the submission gets what is `shown` right on an ordinary ring. If not, the tests
/// of other criteria leave that feature out, so that a mistake costs points only once.
pub(super) fn is_right(shown: &'static [Shown]) -> bool {
    agrees_with_nodes(&IDS, shown)
}

/// Like [`is_right`], but for replacing a member.
pub(super) fn can_replace() -> bool {
    agrees_with_nodes(&["n2", "n1", "n1", "n1", "n1", "n2"], &[Shown::Primary])
}

/// Returns whether `remove_node` is written.
fn can_remove() -> bool {
    catch_unwind(|| ring(1, 1, &["a", "b"]).remove_node("a")).is_ok()
}

/// Adds and then removes the nodes `ids`, and compares what is `shown` after each change.
fn agrees_with_nodes(ids: &[&str], shown: &'static [Shown]) -> bool {
    let weights = [2, 3, 1, 0].into_iter().cycle();
    let adds = ids.iter().zip(weights).map(|(id, weight)| Call::Add {
        id: id.to_string(),
        weight,
        address: 1,
    });
    let leavers = if can_remove() { ids } else { &[] };
    let removes = leavers.iter().map(|id| Call::Remove { id: id.to_string() });

    let mut calls = vec![Call::New {
        virtual_nodes: 4,
        replication_factor: 3,
    }];
    for change in adds.chain(removes) {
        calls.push(change);
        calls.extend(keys(12).into_iter().map(|key| Call::Lookup { key }));
    }
    let mut reference = reference_side::Ring::new(shown);
    let mut submission = submission_side::Ring::new(shown);
    testbed::lockstep(&calls, &mut reference, &mut submission).is_ok()
}

/// Generates a sequence that creates a ring and then makes calls on it.
pub(super) fn on_a_ring(
    virtual_nodes: impl Strategy<Value = usize>,
    replication_factor: impl Strategy<Value = usize>,
    call: impl Strategy<Value = Call>,
) -> BoxedStrategy<Vec<Call>> {
    let ring = (virtual_nodes, replication_factor, vec(call, 1..16));
    ring.prop_map(|(virtual_nodes, replication_factor, mut calls)| {
        let new = Call::New {
            virtual_nodes,
            replication_factor,
        };
        calls.insert(0, new);
        calls
    })
}

/// Like [`on_a_ring`], but leaves out the calls that would replace a member.
pub(super) fn with_new_ids(
    virtual_nodes: impl Strategy<Value = usize>,
    replication_factor: impl Strategy<Value = usize>,
    call: impl Strategy<Value = Call>,
) -> BoxedStrategy<Vec<Call>> {
    on_a_ring(virtual_nodes, replication_factor, call).prop_map(|mut calls| {
        let mut members = HashSet::new();
        calls.retain(|call| match call {
            Call::Add { id, .. } => members.insert(id.clone()),
            Call::AddHosts { .. } => members.insert("host0".to_owned()),
            Call::Remove { id } => {
                members.remove(id);
                true
            }
            _ => true,
        });
        calls
    })
}

/// Generates changes and lookups around a position that two nodes share.
pub(super) fn collisions() -> BoxedStrategy<Vec<Call>> {
    let id = || select(vec![COLLIDING[0], COLLIDING[1], "other"]).prop_map(str::to_owned);
    let shared = hash_vnode(COLLIDING[0], 0);
    let add =
        (id(), select(vec![0, 1, 1, 2, 2]), 1..3_u16).prop_map(|(id, weight, address)| Call::Add {
            id,
            weight,
            address,
        });
    let hash = select(vec![shared - 1, shared, shared + 1, 0]);
    let call = prop_oneof![
        3 => add,
        1 => id().prop_map(|id| Call::Remove { id }),
        3 => hash.prop_map(|hash| Call::LookupHash { hash }),
    ];
    with_new_ids(1..3_usize, 1..4_usize, call)
}

/// Compares with the reference on a large ring. Adds `hosts` nodes of weight 1, then adds and
/// removes a node of the given `weight`, making the calls in `looks` after each of these steps.
#[track_caller]
pub(super) fn agree_at_size(
    weight: u32,
    hosts: usize,
    replication_factor: usize,
    looks: Vec<Call>,
    shown: &'static [Shown],
) {
    let id = || "heavy".to_owned();
    let mut calls = vec![Call::New {
        virtual_nodes: 1,
        replication_factor,
    }];
    let mut changes = vec![
        Call::AddHosts { count: hosts },
        Call::Add {
            id: id(),
            weight,
            address: 1,
        },
    ];
    if can_remove() {
        changes.push(Call::Remove { id: id() });
    }
    for change in changes {
        calls.push(change);
        calls.extend_from_slice(&looks);
    }
    agree_with_the_reference("a large ring", 1, || Just(calls).boxed(), shown);
}

/// Returns lookups that start just past a host, and so must walk the whole ring to reach it.
pub(super) fn long_walks() -> Vec<Call> {
    ["host0", "host1"]
        .map(|id| Call::LookupHash {
            hash: hash_vnode(id, 0) + 1,
        })
        .to_vec()
}

fn id() -> BoxedStrategy<String> {
    prop_oneof![1 => select(&IDS[..2]), 3 => select(&IDS[..])].prop_map(str::to_owned)
}

pub(super) fn add(weights: Vec<u32>) -> BoxedStrategy<Call> {
    (id(), select(weights), 1..3_u16).prop_map(|(id, weight, address)| Call::Add {
        id,
        weight,
        address,
    })
}

pub(super) fn add_hosts() -> BoxedStrategy<Call> {
    Just(Call::AddHosts { count: 70 }).boxed()
}

pub(super) fn remove() -> BoxedStrategy<Call> {
    id().prop_map(|id| Call::Remove { id })
}

/// Like [`remove`], but generates lookups instead if `remove_node` is not written.
pub(super) fn remove_if_written() -> BoxedStrategy<Call> {
    if can_remove() { remove() } else { lookup() }
}

/// Generates a lookup of a key or a hash. Many of the hashes are at or next to a virtual node.
pub(super) fn lookup() -> BoxedStrategy<Call> {
    let beside = (select(&IDS[..]), 0..8_usize, select(vec![u64::MAX, 1, 0]));
    let hash = prop_oneof![
        4 => beside.prop_map(|(id, index, by)| hash_vnode(id, index).wrapping_add(by)),
        1 => select(vec![0, u64::MAX]),
        2 => any::<u64>(),
    ];
    let mut keys = edge::TEXTS.map(str::to_owned).to_vec();
    keys.extend(["{user}:1".to_owned(), "n2#0".to_owned(), "long ".repeat(60)]);
    prop_oneof![
        4 => hash.prop_map(|hash| Call::LookupHash { hash }),
        2 => edge::or(select(keys), vec!["user:1".to_owned()]).prop_map(|key| Call::Lookup { key }),
    ]
}
