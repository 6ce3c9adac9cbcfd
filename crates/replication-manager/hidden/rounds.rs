//! Random rounds of faults and writes, for the comparison of started primaries.

use std::fmt::{self, Debug};

use testbed::strategy::{BoxedStrategy, Just, Strategy, option::weighted, prop_oneof, select, vec};

use super::nodes::Way;

/// The other voters. Their ids expose solutions that reserve an id or use ids as bit positions.
pub(super) const VOTERS: [u64; 3] = [0, u64::MAX, 64];
pub(super) const OBSERVER: u64 = 3;
pub(super) const PEERS: [u64; 4] = [VOTERS[0], VOTERS[1], VOTERS[2], OBSERVER];

/// What a comparison is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// Which nodes get which records (1.6).
    Logs,
    /// Which writes succeed (1.5).
    Writes,
    /// Lags in bytes (1.11).
    Lags,
    /// Lags in seconds (1.11).
    LagTimes,
    /// Writes that are refused because the replicas lag (1.11).
    LagLimit,
    /// Which nodes count as failed (1.10).
    Failures,
    /// When the node leads (1.9).
    Quorum,
}

/// What a client does in a round.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Act {
    /// `count` calls of `replicate`, each with `bytes` bytes of data.
    Replicate {
        count: usize,
        bytes: usize,
    },
    ReplicateSync {
        bytes: usize,
    },
    /// `wait_for_sync` of the last LSN.
    WaitForSync,
    /// `replicate` for the last LSN again, or for one that leaves a gap.
    Misplaced {
        ahead: u64,
    },
    Nothing,
}

/// One round. First, links are repaired, a peer may restart, and the cluster has time to recover.
/// Then the new faults begin, and the client acts immediately.
#[derive(Clone)]
pub(super) struct Call {
    /// The state of the link to each of `PEERS`.
    pub(super) links: Vec<Way>,
    /// The index in `PEERS` of the node that restarts.
    pub(super) restarted: Option<usize>,
    pub(super) act: Act,
}

impl Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(peer) = self.restarted {
            write!(f, "node {} restarts; ", PEERS[peer])?;
        }
        for (peer, way) in PEERS.iter().zip(&self.links) {
            match way {
                Way::Open => {}
                Way::Cut => write!(f, "calls to node {peer} fail; ")?,
                Way::Silent => write!(f, "calls to node {peer} never end; ")?,
                Way::LosesAnswers => write!(f, "the answers of node {peer} are lost; ")?,
            }
        }
        if self.links.iter().all(|&way| way == Way::Open) {
            f.write_str("all nodes answer; ")?;
        }
        match self.act {
            Act::Replicate { count, bytes } => write!(f, "{count} x replicate() of {bytes} B"),
            Act::ReplicateSync { bytes } => write!(f, "replicate_sync() of {bytes} B"),
            Act::WaitForSync => f.write_str("wait_for_sync() of the last LSN"),
            Act::Misplaced { ahead } => write!(f, "replicate() of the last LSN + {ahead}"),
            Act::Nothing => f.write_str("no write"),
        }
    }
}

fn link(topic: Topic) -> BoxedStrategy<Way> {
    let open_weight = match topic {
        // The limit counts only if all voters lag.
        Topic::LagLimit => 1,
        // The majority is often lost, also twice in a row.
        Topic::Quorum => 2,
        _ => 5,
    };
    prop_oneof![
        open_weight => Just(Way::Open),
        2 => Just(Way::Cut),
        1 => Just(Way::Silent),
        1 => Just(Way::LosesAnswers),
    ]
    .boxed()
}

fn act(topic: Topic) -> BoxedStrategy<Act> {
    let max_writes: usize = if topic == Topic::LagLimit { 8 } else { 4 };
    let write =
        (1..=max_writes, 1..5_usize).prop_map(|(count, bytes)| Act::Replicate { count, bytes });
    let sync = (1..9_usize).prop_map(|bytes| Act::ReplicateSync { bytes });
    let misplaced = select(&[0, 2][..]).prop_map(|ahead| Act::Misplaced { ahead });
    let sync_weight = if topic == Topic::Writes { 3 } else { 0 };
    prop_oneof![
        4 => write,
        sync_weight => sync,
        sync_weight => Just(Act::WaitForSync),
        u32::from(topic == Topic::Logs) => misplaced,
        1 => Just(Act::Nothing),
    ]
    .boxed()
}

pub(super) fn calls(topic: Topic) -> BoxedStrategy<Vec<Call>> {
    let links = vec(link(topic), PEERS.len());
    let restarted = weighted(0.2, 0..PEERS.len());
    let call = (links, restarted, act(topic)).prop_map(move |(mut links, restarted, act)| {
        if topic == Topic::LagLimit {
            // The observer keeps up, and does not count.
            links[VOTERS.len()] = Way::Open;
        }
        // Only a peer that answers the next append is sure to reveal that it has lost its log.
        let appends = matches!(act, Act::Replicate { .. } | Act::ReplicateSync { .. });
        let is_noticed =
            |&peer: &usize| topic != Topic::Writes || (appends && links[peer] == Way::Open);
        Call {
            restarted: restarted.filter(is_noticed),
            links,
            act,
        }
    });
    vec(call, 1..5)
}
