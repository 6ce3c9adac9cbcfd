//! The requests and faults with which a cluster is compared with one of the reference.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Strategy, subsequence, vec};

use super::cluster::NODES;

#[derive(Clone)]
pub(crate) enum Call {
    PostOrder {
        node: usize,
        body: String,
    },
    GetOrder {
        node: usize,
        order: Which,
        quorum: bool,
    },
    PutStatus {
        node: usize,
        order: Which,
        body: String,
    },
    PutPrice {
        node: usize,
        symbol: &'static str,
        body: String,
    },
    /// Two prices at the same moment, at this node and the next one.
    PutTwoPrices {
        node: usize,
        symbol: &'static str,
    },
    GetPrices {
        node: usize,
        symbol: &'static str,
    },
    /// At each node that runs.
    GetReplication,
    /// These nodes are killed.
    Kill(BTreeSet<usize>),
    /// These nodes reach only each other.
    CutOff(BTreeSet<usize>),
    /// No message arrives from one node at the other.
    CutOneWay {
        from: usize,
        to: usize,
    },
    /// The disks of these nodes are full.
    FillDisks(BTreeSet<usize>),
    /// All faults end.
    Repair,
    Wait {
        millis: u64,
    },
}

/// Waits a little longer than the second in which a change must reach all nodes.
pub(crate) const SETTLE: Call = Call::Wait { millis: 1_010 };

/// An order in a request.
#[derive(Clone)]
pub(crate) enum Which {
    /// An index into the accepted orders, which wraps around.
    Accepted(usize),
    Id(&'static str),
}

/// An id that no order has, even if a node leaves gaps between its ids.
pub(crate) const UNKNOWN: &str = "987654321";
/// An id that is not a number.
pub(crate) const MALFORMED: &str = "first";

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::PostOrder { node, body } => write!(f, "POST /orders {body} at node {node}"),
            Self::GetOrder {
                node,
                order,
                quorum,
            } => write!(f, "GET {order:?}{} at node {node}", query(*quorum)),
            Self::PutStatus { node, order, body } => {
                write!(f, "PUT {order:?}/status {body} at node {node}")
            }
            Self::PutPrice { node, symbol, body } => {
                write!(f, "PUT /prices/{symbol} {body} at node {node}")
            }
            Self::PutTwoPrices { node, symbol } => {
                let next = (node + 1) % NODES;
                write!(
                    f,
                    "PUT /prices/{symbol} 1001 at node {node} and 1002 at node {next} at once"
                )
            }
            Self::GetPrices { node, symbol } => write!(f, "GET /prices/{symbol} at node {node}"),
            Self::GetReplication => write!(f, "GET /replication at each node"),
            Self::Kill(nodes) => write!(
                f,
                "the nodes {nodes:?} are killed; their clients use the next node"
            ),
            Self::CutOff(nodes) => write!(f, "the nodes {nodes:?} are cut off from the others"),
            Self::CutOneWay { from, to } => {
                write!(f, "messages from node {from} to node {to} are lost")
            }
            Self::FillDisks(nodes) => write!(
                f,
                "the disks of the nodes {nodes:?} are full; their clients write at the next node"
            ),
            Self::Repair => write!(f, "all faults end"),
            Self::Wait { millis } => write!(f, "{millis} ms pass"),
        }
    }
}

impl Debug for Which {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Accepted(index) => write!(f, "/orders/(accepted order {index})"),
            Self::Id(id) => write!(f, "/orders/{id}"),
        }
    }
}

pub(crate) fn query(quorum: bool) -> &'static str {
    if quorum { "?read=quorum" } else { "" }
}

/// Generates one phase for each fault, in random order. A phase has `before` random calls, the
/// fault, the call `always`, `during` more random calls, and a repair.
pub(crate) fn with_faults(
    always: Call,
    calls: BoxedStrategy<Call>,
    (before, during): (usize, usize),
    faults: Vec<BoxedStrategy<Call>>,
) -> BoxedStrategy<Vec<Call>> {
    let phases = faults.into_iter().map(|fault| {
        let always = always.clone();
        let phase = (
            vec(calls.clone(), before),
            fault,
            vec(calls.clone(), during),
        );
        let phase = phase.prop_map(move |(mut phase, fault, during)| {
            phase.extend([fault, always.clone()]);
            phase.extend(during);
            phase.push(Call::Repair);
            phase
        });
        phase.boxed()
    });
    let phases: Vec<_> = phases.collect();
    phases.prop_shuffle().prop_map(|phases| phases.concat())
}

/// Picks `count` of the five nodes.
pub(crate) fn some_nodes(count: usize) -> BoxedStrategy<BTreeSet<usize>> {
    subsequence(vec![0, 1, 2, 3, 4], count).prop_map(BTreeSet::from_iter)
}
