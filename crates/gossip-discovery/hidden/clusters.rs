//! Random calls on three nodes that publish keys, for comparisons with the reference.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::explore::{ALL, B, C, OWNER};
use super::rules::Guarantee;

const SEQUENCES: u32 = 120;
const NAMES: [&str; 3] = ["a", "b", "c"];

/// Keys that a solution might wrongly treat as equal, or as missing.
const KEYS: [&str; 3] = ["x", "X", ""];
/// Times are multiples of this unit, so that most of them do not fit in 32 bits.
const TIME_UNIT: u64 = 1 << 31;

#[derive(Clone, Copy)]
pub(super) enum Workload {
    WithoutDeletions,
    WithDeletions,
}

/// One step of a comparison. Nodes are indices into `NAMES`.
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
    /// The node restarts with an empty memory and a greater generation.
    Restart {
        node: usize,
    },
    /// Node `from` sends node `to` a delta with up to `most` changes of the owner `about`.
    Send {
        from: usize,
        to: usize,
        about: usize,
        most: usize,
    },
    /// An earlier delta arrives again. Deltas are numbered from 0.
    DeliverAgain {
        nth: usize,
    },
    Merge {
        from: usize,
        to: usize,
    },
    /// Both copies catch up with node a. They must then lack its deleted keys if `checks_deleted`
    /// is set, and otherwise have its current ones.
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

fn calls(workload: Workload) -> BoxedStrategy<Vec<Call>> {
    let opening = select(match workload {
        Workload::WithoutDeletions => vec![Opening::Empty, Opening::Copied],
        Workload::WithDeletions => vec![
            Opening::Empty,
            Opening::Deleted,
            Opening::Purged,
            Opening::PurgeCopied,
            Opening::PurgeCopied,
            Opening::Restarted,
        ],
    });
    (opening, vec(call(workload), 1..24))
        .prop_map(|(opening, calls)| with_times([opening.calls(), calls].concat()))
}

/// Random calls rarely get as far as a purge, so each run begins with a fixed history of node a.
/// Each opening continues the one before it.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Opening {
    Empty,
    Copied,
    Deleted,
    Purged,
    PurgeCopied,
    Restarted,
}

impl Opening {
    fn calls(self) -> Vec<Call> {
        let node = OWNER;
        let mut calls = Vec::new();
        if self >= Self::Copied {
            calls.extend(KEYS.map(|key| Call::Set { node, key }));
            calls.push(Call::Merge { from: node, to: B });
        }
        if self >= Self::Deleted {
            calls.push(Call::Delete {
                node,
                key: "X",
                now: 0,
            });
        }
        if self >= Self::Purged {
            calls.push(Call::Purge { node, before: 0 });
        }
        if self >= Self::PurgeCopied {
            calls.push(Call::Merge { from: node, to: C });
        }
        if self >= Self::Restarted {
            calls.extend([Call::Restart { node }, Call::Set { node, key: "X" }]);
        }
        calls
    }
}

/// Generates one call, whose time `with_times` fills in later.
fn call(workload: Workload) -> BoxedStrategy<Call> {
    // Most changes happen at node a, so that they affect each other.
    let node = || select(vec![OWNER, OWNER, OWNER, B, C]);
    let two_nodes = || (0..3_usize, 1..3_usize).prop_map(|(from, by)| (from, (from + by) % 3));
    let key = || select(KEYS.to_vec());

    let set = (node(), key()).prop_map(|(node, key)| Call::Set { node, key });
    let delete = (node(), key()).prop_map(|(node, key)| Call::Delete { node, key, now: 0 });
    let purge = (node(), 0..4_u64).prop_map(|(node, before)| Call::Purge { node, before });
    let send = (two_nodes(), node(), select(vec![1, 2, ALL, ALL]));
    let send = send.prop_map(|((from, to), about, most)| Call::Send {
        from,
        to,
        about,
        most,
    });
    let merge = two_nodes().prop_map(|(from, to)| Call::Merge { from, to });

    let (deletion_weight, restart_weight) = match workload {
        Workload::WithoutDeletions => (0, 2),
        Workload::WithDeletions => (3, 1),
    };
    prop_oneof![
        4 => set,
        deletion_weight => delete,
        deletion_weight => purge,
        restart_weight => node().prop_map(|node| Call::Restart { node }),
        8 => send,
        3 => (0..9_usize).prop_map(|nth| Call::DeliverAgain { nth }),
        2 => merge,
    ]
}

/// Fills in the times, from a clock that ticks at every second call. The generated `before` of a
/// purge says for how many ticks tombstones are kept, and becomes an absolute time here.
fn with_times(mut calls: Vec<Call>) -> Vec<Call> {
    for (number, call) in (1_u64..).zip(&mut calls) {
        let tick = number / 2;
        match call {
            Call::Delete { now, .. } => *now = tick * TIME_UNIT,
            Call::Purge { before, .. } => *before = (tick + 1).saturating_sub(*before) * TIME_UNIT,
            _ => {}
        }
    }
    calls
}

#[track_caller]
pub(super) fn compare_with_reference(test: &str, workload: Workload) {
    testbed::compare_sides!(test, SEQUENCES, move || calls(workload), Nodes::default());
}

/// Checks only that the copies end with the owner's keys, or without those that it has deleted.
#[track_caller]
pub(super) fn copies_keep(test: &str, guarantee: Guarantee) {
    let checks_deleted = guarantee == Guarantee::StaysDeleted;
    let calls = move || {
        calls(Workload::WithDeletions)
            .prop_map(move |calls| [calls, vec![Call::CatchUp { checks_deleted }]].concat())
    };
    testbed::compare_bounds!(test, SEQUENCES, calls, Nodes::without_states());
}
