// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::BTreeSet;
use std::ops::Range;

use chrono::{Duration, Utc};
use testbed::{Side, View, block_on};

use super::{Call, NODES};
use api::{ReplicaNode, ReplicationError, ReplicationMode, SingleLeaderCluster};

/// Writes read the real clock, so the lag is measured far in the future, where the test's own
/// duration hardly matters.
const HUNDRED_DAYS_MS: u64 = 100 * 86_400_000;
const ABOUT_HUNDRED_DAYS: Range<u64> = HUNDRED_DAYS_MS - 1_000..HUNDRED_DAYS_MS + 3_600_000;

pub(crate) struct Cluster {
    cluster: SingleLeaderCluster,
    writes: usize,
    /// How many followers a write waits for.
    needed: usize,
    answering: BTreeSet<&'static str>,
    leader: Option<String>,
    /// Whether to hide the followers from a write that cannot reach its quorum, so that only the
    /// leader stores it.
    stays_at_leader: bool,
}

/// The mode in which a write waits for this many followers, or for all if `acks` is `None`.
pub(crate) fn mode(acks: Option<usize>) -> ReplicationMode {
    match acks {
        None => ReplicationMode::Synchronous,
        Some(0) => ReplicationMode::Asynchronous,
        Some(min_acks) => ReplicationMode::SemiSynchronous { min_acks },
    }
}

impl Cluster {
    pub(crate) fn new(stays_at_leader: bool) -> Self {
        Self {
            cluster: SingleLeaderCluster::new(ReplicationMode::Asynchronous),
            writes: 0,
            needed: 0,
            answering: NODES.into(),
            leader: None,
            stays_at_leader,
        }
    }

    fn write(&mut self, key: &str, view: &mut View) {
        self.writes += 1;
        let is_follower = |node: &&str| Some(*node) != self.leader.as_deref();
        let mut kept_out: Vec<_> = self.answering.iter().copied().filter(is_follower).collect();
        if !self.stays_at_leader || kept_out.len() >= self.needed {
            kept_out.clear();
        }
        let set_available = |available| {
            for node in &kept_out {
                self.cluster.set_available(node, available);
            }
        };

        set_available(false);
        let result = block_on(
            self.cluster
                .write(key.to_owned(), format!("v{}", self.writes)),
        );
        set_available(true);

        let rule = match result {
            Ok(()) => {
                "A write succeeds if the leader answers, and so do as many followers as the \
                 replication mode requires. (1.4)"
            }
            Err(ReplicationError::NoLeader) => {
                "A write fails with `NoLeader` if there is no leader, or if the leader does not \
                 answer. (1.10)"
            }
            Err(_) => {
                "A write fails with `QuorumNotReached` if fewer followers answer than the \
                 replication mode requires. (1.4)"
            }
        };
        view.equal("its result", result, rule);
    }
}

impl Side<Call> for Cluster {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New(acks) => {
                self.cluster = SingleLeaderCluster::new(mode(acks));
                self.needed = acks.unwrap_or(NODES.len() - 1);
                NODES.iter().for_each(|node| self.cluster.add_node(node));
            }
            Call::SetAvailable(node, available) => {
                self.cluster.set_available(node, available);
                if available {
                    self.answering.insert(node);
                } else {
                    self.answering.remove(node);
                }
            }
            Call::AddAgain(node) => self.cluster.add_node(node),
            Call::Elect => {
                self.leader = block_on(self.cluster.elect_leader());
                let rule = "`elect_leader` must choose the answering node that has the newest \
                            write. A tie goes to the node that was added first. (1.4)";
                view.equal("its result", &self.leader, rule);
            }
            Call::Write(key) => self.write(key, view),
            Call::Replicate => block_on(self.cluster.replicate()),
        }
        self.show_reads(view);

        let later = Utc::now() + Duration::milliseconds(HUNDRED_DAYS_MS as i64);
        let nodes = self.cluster.nodes(later);
        let leader = nodes.iter().find(|node| node.is_leader);
        for node in &nodes {
            show_node(node, call, view);
            show_lag(node, leader, view);
        }
    }
}

impl Cluster {
    fn show_reads(&self, view: &mut View) {
        for key in ["tea", "milk"] {
            let value = block_on(self.cluster.read_from_leader(key));
            let rule = match value {
                Some(_) => {
                    "`read_from_leader` returns the leader's newest value for the key. (1.4)"
                }
                None => {
                    "`read_from_leader` returns `None` if the leader has no value for the key, or \
                     if no leader answers. (1.4, 1.10)"
                }
            };
            view.equal(format!("read_from_leader({key:?})"), value, rule);
        }
    }
}

fn show_node(node: &ReplicaNode, call: &Call, view: &mut View) {
    let mut data: Vec<_> = node
        .data
        .iter()
        .map(|(key, value)| (key, &value.value, value.version))
        .collect();
    data.sort_unstable();

    let rule = match call {
        Call::Write(_) => {
            "A write goes to the leader and to the first followers that answer, as many as the \
             replication mode requires. Each of those followers ends up with exactly the leader's \
             data. (1.4)"
        }
        Call::Replicate => {
            "`replicate` gives every follower that answers an exact copy of the leader's data, \
             provided that the leader answers. (1.4)"
        }
        _ => "A node starts empty, and only `write` and `replicate` change its data. (1.4)",
    };
    view.equal(
        format!("the data of node {} as (key, value, version)", node.id),
        data,
        rule,
    );
    view.equal(
        format!("is_leader of node {}", node.id),
        node.is_leader,
        "Only the node that won the latest election is the leader. If that election found no node, \
         there is no leader. (1.4)",
    );
}

fn show_lag(node: &ReplicaNode, leader: Option<&ReplicaNode>, view: &mut View) {
    let name = format!(
        "replication_lag of node {} in nodes(100 days from now)",
        node.id
    );

    // The handout does not say whether a node with a higher version "lacks" the leader's value.
    let mut leader_data = leader.into_iter().flat_map(|leader| &leader.data);
    let is_ahead = leader_data.any(|(key, value)| {
        node.data
            .get(key)
            .is_some_and(|own| own.version > value.version)
    });
    if is_ahead {
        view.open(name);
        return;
    }

    let lag = match node.replication_lag {
        lag if ABOUT_HUNDRED_DAYS.contains(&lag) => "about 100 days".to_owned(),
        lag => format!("{lag} ms"),
    };
    let rule = "A node's lag is the age of the oldest value that the leader has and the node \
                lacks, or 0 if it lacks none. (1.4)";
    view.text(name, lag, rule);
}
