//! Three nodes that publish keys: the same calls on the reference and on the submission.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::explore::ALL;
use super::poll::now;
use crate::ChitchatCluster;

const SEQUENCES: u32 = 120;
const NAMES: [&str; 3] = ["a", "b", "c"];

#[derive(Clone, Copy)]
pub(super) enum Call {
    Set {
        node: usize,
        key: &'static str,
    },
    Delete {
        node: usize,
        key: &'static str,
        now: u64,
    },
    Purge {
        node: usize,
        before: u64,
    },
    /// With a greater generation.
    Restart {
        node: usize,
    },
    /// Only what is about one node.
    Send {
        from: usize,
        to: usize,
        about: usize,
        most: usize,
    },
    /// The delta that was sent as this one, from 0 on.
    DeliverAgain {
        nth: usize,
    },
    Merge {
        from: usize,
        to: usize,
    },
    /// All nodes ask node a until they lack nothing. Then its deleted keys are checked, or its present ones.
    CatchUp {
        checks_deleted: bool,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Call::CatchUp { .. } => {
                f.write_str("b and c each send their digest to a and apply its answer, three times")
            }
            Call::Set { node, key } => write!(f, "{}.set({key:?}, a value)", NAMES[node]),
            Call::Delete { node, key, now } => write!(f, "{}.delete({key:?}, {now})", NAMES[node]),
            Call::Purge { node, before } => write!(f, "{}.purge({before})", NAMES[node]),
            Call::Restart { node } => {
                write!(f, "{} restarts with a greater generation", NAMES[node])
            }
            Call::Send {
                from,
                to,
                about,
                most,
            } => {
                let [from, to, about] = [from, to, about].map(|node| NAMES[node]);
                write!(
                    f,
                    "{to}.apply({from}.delta(the digest of {to} about {about}, {most}))"
                )
            }
            Call::DeliverAgain { nth } => {
                write!(f, "delta number {} arrives again, if there is one", nth + 1)
            }
            Call::Merge { from, to } => {
                write!(f, "{}.merge(the state of {})", NAMES[to], NAMES[from])
            }
        }
    }
}

testbed::sides!(pub(super) "cluster_side.rs");

/// Random calls. Node a has most of the changes, so that there is more to say about one node.
fn calls(deletes: bool) -> BoxedStrategy<Vec<Call>> {
    let node = || select(vec![0, 0, 0, 1, 2]);
    let pair = || (0..3_usize, 1..3_usize).prop_map(|(from, by)| (from, (from + by) % 3));
    let key = || select(vec!["x", "X", ""]);
    let set = (node(), key()).prop_map(|(node, key)| Call::Set { node, key });
    let delete = (node(), key()).prop_map(|(node, key)| Call::Delete { node, key, now: 0 });
    // Until the calls have their times, this is how many of the last ones keep their tombstones.
    let purge = (node(), 0..4_u64).prop_map(|(node, before)| Call::Purge { node, before });
    let send = (pair(), node(), select(vec![1, 2, ALL, ALL]));
    let send = send.prop_map(|((from, to), about, most)| Call::Send {
        from,
        to,
        about,
        most,
    });
    let merge = pair().prop_map(|(from, to)| Call::Merge { from, to });
    let (deletions, restarts) = if deletes { (3, 1) } else { (0, 2) };
    let call = prop_oneof![
        4 => set,
        deletions => delete,
        deletions => purge,
        restarts => node().prop_map(|node| Call::Restart { node }),
        8 => send,
        3 => (0..9_usize).prop_map(|nth| Call::DeliverAgain { nth }),
        2 => merge,
    ];
    // Random calls rarely get as far as a purge, so a run begins with some of these.
    let [x, y, z] = ["x", "X", ""].map(|key| Call::Set { node: 0, key });
    let [b, c] = [1, 2].map(|to| Call::Merge { from: 0, to });
    let opening = [
        x,
        y,
        z,
        b,
        Call::Delete {
            node: 0,
            key: "X",
            now: 0,
        },
        Call::Purge { node: 0, before: 0 },
        c,
        Call::Restart { node: 0 },
        y,
    ];
    let length = select(if deletes {
        vec![0, 5, 6, 7, 7, 9]
    } else {
        vec![0, 4]
    });
    (length, vec(call, 1..24))
        .prop_map(move |(length, calls)| with_times([&opening[..length], &calls].concat()))
}

/// The time begins at 0, and grows with every second call.
fn with_times(mut calls: Vec<Call>) -> Vec<Call> {
    for (time, call) in (1_u64..).zip(&mut calls) {
        match call {
            Call::Delete { now, .. } => *now = (time / 2) << 31,
            Call::Purge { before, .. } => *before = (time / 2 + 1).saturating_sub(*before) << 31,
            _ => {}
        }
    }
    calls
}

#[track_caller]
pub(super) fn agree(test: &str, deletes: bool) {
    testbed::compare_sides!(test, SEQUENCES, move || calls(deletes), Nodes::default());
}

/// Checks only that the copies end with the owner's keys, or without those that it has deleted.
#[track_caller]
pub(super) fn copies_catch_up(test: &str, checks_deleted: bool) {
    let calls = move || {
        calls(true).prop_map(move |calls| [calls, vec![Call::CatchUp { checks_deleted }]].concat())
    };
    testbed::compare_bounds!(test, SEQUENCES, calls, Nodes::without_states());
}

/// Asks until an answer brings nothing new.
pub(super) fn catch_up(copy: &ChitchatCluster, from: &ChitchatCluster, most: usize) {
    for _ in 0..200 {
        let digest = now(copy.digest());
        now(copy.apply(now(from.delta(&digest, most))));
        if now(copy.digest()) == digest {
            return;
        }
    }
}
