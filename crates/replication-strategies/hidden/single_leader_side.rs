// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::BTreeSet;

use chrono::{Duration, Utc};
use testbed::{Side, View, block_on};

use super::{Call, NODES};
use api::{ReplicationError, ReplicationMode, SingleLeaderCluster};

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
                "A write succeeds if the leader answers, and so do as many followers as the replication mode \
                 requires. (1.4)"
            }
            Err(ReplicationError::NoLeader) => {
                "A write fails with `NoLeader` if there is no leader, or if the leader does not answer. (1.10)"
            }
            Err(_) => {
                "A write fails with `QuorumNotReached` if fewer followers answer than the replication mode requires. (1.4)"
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
                self.answering.remove(node);
                self.answering.extend(available.then_some(node));
            }
            Call::AddAgain(node) => self.cluster.add_node(node),
            Call::Elect => {
                self.leader = block_on(self.cluster.elect_leader());
                let rule = "`elect_leader` must choose the answering node that has the newest write. A tie goes \
                            to the node that was added first. (1.4)";
                view.equal("its result", &self.leader, rule);
            }
            Call::Write(key) => self.write(key, view),
            Call::Replicate => block_on(self.cluster.replicate()),
        }
        for key in ["tea", "milk"] {
            let value = block_on(self.cluster.read_from_leader(key));
            let rule = match value {
                Some(_) => {
                    "`read_from_leader` returns the leader's newest value for the key. (1.4)"
                }
                None => {
                    "`read_from_leader` returns `None` if the leader has no value for the key, or if no leader \
                     answers. (1.4, 1.10)"
                }
            };
            view.equal(format!("read_from_leader({key:?})"), value, rule);
        }
        let later = Utc::now() + Duration::days(100);
        let nodes = self.cluster.nodes(later);
        let leader = nodes.iter().find(|node| node.is_leader);
        let of_leader = leader.map(|leader| leader.data.clone()).unwrap_or_default();
        for node in nodes {
            let is_ahead = of_leader.iter().any(|(key, value)| {
                node.data
                    .get(key)
                    .is_some_and(|own| own.version > value.version)
            });
            let mut data: Vec<_> = node.data.into_iter().collect();
            data.sort_unstable_by(|one, other| one.0.cmp(&other.0));
            let data = data
                .into_iter()
                .map(|(key, value)| (key, value.value, value.version));
            let data: Vec<_> = data.collect();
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
            let is_leader = format!("is_leader of node {}", node.id);
            view.equal(
                is_leader,
                node.is_leader,
                "Only the node that won the latest election is the leader. If that election found no node, there \
                 is no leader. (1.4)",
            );
            let name = format!(
                "replication_lag of node {} in nodes(100 days from now)",
                node.id
            );
            let lag = match node.replication_lag {
                8_639_999_000..8_643_600_000 => "about 100 days".to_owned(),
                lag => format!("{lag} ms"),
            };
            // The handout does not say whether a node with a higher version "lacks" the leader's
            // value.
            if is_ahead {
                view.open(name);
            } else {
                let rule = "A node's lag is the age of the oldest value that the leader has and the node lacks, or 0 if \
                     it lacks none. (1.4)";
                view.text(name, lag, rule);
            }
        }
    }
}
