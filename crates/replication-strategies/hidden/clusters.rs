//! Random calls on a leaderless cluster, for comparing the submission with the reference.

use std::fmt;

use chrono::{DateTime, Utc};
use testbed::strategy::{BoxedStrategy, Just, Strategy, edge, prop_oneof, select, vec};

use super::times;

/// Node ids in the order in which they are added, home nodes first. They are deliberately unsorted.
pub(crate) const NODES: [&str; 5] = ["e", "b", "c", "a", "d"];
pub(crate) const KEYS: [&str; 2] = ["tea", "milk"];

testbed::sides!(pub(crate) "cluster_side.rs");

/// The configuration of a cluster, whose nodes are a prefix of `NODES`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Shape {
    pub(crate) n: usize,
    pub(crate) r: usize,
    pub(crate) w: usize,
    /// How many nodes are added: those after the first `n` are stand-ins.
    pub(crate) nodes: usize,
    pub(crate) is_sloppy: bool,
}

impl Shape {
    pub(crate) fn strict(n: usize, r: usize, w: usize, nodes: usize) -> Self {
        Self {
            n,
            r,
            w,
            nodes,
            is_sloppy: false,
        }
    }

    pub(crate) fn sloppy(self) -> Self {
        Self {
            is_sloppy: true,
            ..self
        }
    }
}

/// A call on the cluster. `Put` and `Delete` use the `seen` from the client's last `get` of the key
/// as their context.
#[derive(Clone)]
pub(crate) enum Call {
    New(Shape),
    AddFirstNodeAgain,
    SetAvailable(&'static str, bool),
    OnlyThisAnswers(&'static str),
    AllAnswer,
    Get {
        client: usize,
        key: &'static str,
    },
    Put {
        client: usize,
        key: &'static str,
        at: DateTime<Utc>,
        value: String,
    },
    Delete {
        client: usize,
        key: &'static str,
    },
    Write(&'static str, String),
    Read(&'static str),
    DeliverHints,
    AntiEntropy,
    Purge,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let context = "with the `seen` of its last get of this key, if any";
        match *self {
            Call::New(Shape {
                n,
                r,
                w,
                nodes,
                is_sloppy,
            }) => {
                let sloppy = if is_sloppy {
                    ".with_sloppy_quorum()"
                } else {
                    ""
                };
                write!(
                    f,
                    "LeaderlessCluster::new({n}, {r}, {w}){sloppy} with the nodes {}",
                    NODES[..nodes].join(", ")
                )
            }
            Call::SetAvailable(node, available) => write!(f, "set_available({node}, {available})"),
            Call::OnlyThisAnswers(node) => write!(f, "only {node} answers from now on"),
            Call::AddFirstNodeAgain => write!(f, "add_node({})", NODES[0]),
            Call::AllAnswer => f.write_str("all nodes answer from now on"),
            Call::Get { client, key } => write!(f, "client {client}: get({key})"),
            Call::Put {
                client,
                key,
                at,
                ref value,
            } => write!(
                f,
                "client {client}: put({key}, {value:?}) at {at:?}, {context}"
            ),
            Call::Delete { client, key } => {
                write!(f, "client {client}: put({key}, None), {context}")
            }
            Call::Write(key, ref value) => write!(f, "write({key}, {value:?})"),
            Call::Read(key) => write!(f, "read({key})"),
            Call::DeliverHints => f.write_str("deliver_hints()"),
            Call::AntiEntropy => f.write_str("anti_entropy()"),
            Call::Purge => f.write_str("purge()"),
        }
    }
}

/// How often to generate each maintenance call, relative to the other calls.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Weights {
    pub(crate) deliver_hints: u32,
    pub(crate) anti_entropy: u32,
    pub(crate) purge: u32,
}

/// A placeholder for a value that no other write has.
const UNIQUE: &str = "v";

/// Replaces the placeholders with v1, v2 and so on.
fn number_values(calls: &mut [Call]) {
    let mut number = 0;
    for call in calls {
        if let Call::Put { value, .. } | Call::Write(_, value) = call
            && value == UNIQUE
        {
            number += 1;
            *value = format!("v{number}");
        }
    }
}

/// Generates a cluster of one of these shapes, and fewer than `limit` calls on it.
pub(crate) fn calls(
    shapes: Vec<Shape>,
    weights: Weights,
    keys: &[&'static str],
    limit: usize,
) -> BoxedStrategy<Vec<Call>> {
    let key = || select(keys.to_vec());
    let client = || 0..2_usize;
    let value = || edge::or(Just(UNIQUE), vec!["", "", " É\n"]).prop_map(str::to_owned);
    let answering = prop_oneof![
        4 => select(NODES.to_vec()).prop_map(|node| Call::SetAvailable(node, false)),
        7 => select(NODES.to_vec()).prop_map(|node| Call::SetAvailable(node, true)),
        1 => select(NODES.to_vec()).prop_map(Call::OnlyThisAnswers),
        2 => Just(Call::AllAnswer),
    ];
    let call = prop_oneof![
        14 => answering,
        1 => Just(Call::AddFirstNodeAgain),
        6 => (client(), key()).prop_map(|(client, key)| Call::Get { client, key }),
        6 => (client(), key(), times(), value())
            .prop_map(|(client, key, at, value)| Call::Put { client, key, at, value }),
        3 => (client(), key()).prop_map(|(client, key)| Call::Delete { client, key }),
        2 => (key(), value()).prop_map(|(key, value)| Call::Write(key, value)),
        2 => key().prop_map(Call::Read),
        weights.deliver_hints => Just(Call::DeliverHints),
        weights.anti_entropy => Just(Call::AntiEntropy),
        weights.purge => Just(Call::Purge),
    ];

    (select(shapes), vec(call, 1..limit)).prop_map(|(shape, mut calls)| {
        number_values(&mut calls);
        std::iter::once(Call::New(shape)).chain(calls).collect()
    })
}

/// Like `calls`, but without `read` and `write`, which belong to the criterion "quorums".
pub(crate) fn basic_calls(
    shapes: Vec<Shape>,
    weights: Weights,
    limit: usize,
) -> BoxedStrategy<Vec<Call>> {
    calls(shapes, weights, &KEYS, limit).prop_map(|mut calls| {
        calls.retain(|call| !matches!(call, Call::Read(_) | Call::Write(..)));
        calls
    })
}
