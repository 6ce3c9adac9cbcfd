//! The network of section 1.6, on which the answer to an AppendEntries arrives at once or never.

use std::collections::{BTreeMap, VecDeque};

use super::{Node, Output, node};
use crate::{LogEntry, NodeId, RaftOutput, RaftState};

/// The network loses the rest of an exchange that is longer than this.
const MAX_MESSAGES: usize = 2_000;

#[derive(Default)]
pub struct Cluster {
    pub nodes: BTreeMap<NodeId, Node>,
    pub reachable: Vec<NodeId>,
    /// Every output so far, with the node that returned it.
    pub outputs: Vec<(NodeId, Output)>,
    pub applied: BTreeMap<NodeId, Vec<LogEntry<String>>>,
    queue: VecDeque<(NodeId, Output)>,
}

impl Cluster {
    pub fn new(size: u64) -> Self {
        Self {
            nodes: (1..=size).map(|id| (id, node(id, size))).collect(),
            reachable: (1..=size).collect(),
            applied: (1..=size).map(|id| (id, Vec::new())).collect(),
            ..Self::default()
        }
    }

    pub fn node(&mut self, id: NodeId) -> &mut Node {
        self.nodes.get_mut(&id).expect("the id of a cluster's node")
    }

    /// Makes a call on one node, and delivers all messages that follow from it.
    pub fn call(&mut self, id: NodeId, call: impl FnOnce(&mut Node) -> Vec<Output>) {
        let outputs = call(self.node(id));
        self.record(id, outputs);
        self.deliver_all();
    }

    fn deliver_all(&mut self) {
        for _ in 0..MAX_MESSAGES {
            let Some((from, output)) = self.queue.pop_front() else {
                return;
            };
            self.deliver(from, output, false);
        }
        self.queue.clear();
    }

    /// Fires a node's heartbeat timer often enough for a slow leader to repair short logs.
    pub fn replicate(&mut self, id: NodeId) {
        for _ in 0..100 {
            self.call(id, Node::on_heartbeat_timeout);
        }
    }

    fn record(&mut self, id: NodeId, outputs: Vec<Output>) {
        for output in outputs {
            if let RaftOutput::ApplyCommands(entries) = &output {
                self.applied.entry(id).or_default().extend(entries.clone());
            }
            self.outputs.push((id, output.clone()));
            self.queue.push_back((id, output));
        }
    }

    fn deliver(&mut self, from: NodeId, output: Output, is_late: bool) {
        let reaches = |target| self.reachable.contains(&target);
        let reaction = match output {
            RaftOutput::SendRequestVote { target, request } if reaches(target) => {
                let (answer, outputs) = self.node(target).handle_request_vote(request);
                self.record(target, outputs);
                self.node(from).handle_request_vote_response(target, answer)
            }
            RaftOutput::SendAppendEntries { target, request } if reaches(target) => {
                let (answer, outputs) = self.node(target).handle_append_entries(request);
                self.record(target, outputs);
                if is_late {
                    return;
                }
                self.node(from)
                    .handle_append_entries_response(target, answer)
            }
            _ => return,
        };
        self.record(from, reaction);
    }

    /// Plays random steps on a new cluster, and calls `check` after each.
    pub fn play(run: &test_kit::Run, has_clients: bool, mut check: impl FnMut(&Self)) -> Self {
        let size = run.draw(3..=5);
        let mut cluster = Self::new(size);
        run.step(format!("the cluster has {size} nodes"));
        for step in 0..40 {
            let id = run.draw(1..=size);
            cluster.reachable = (1..=size).filter(|_| run.chance(55)).collect();
            run.step(format!("requests reach only {:?}", cluster.reachable));
            if cluster.node(id).state() == RaftState::Leader {
                let commands = if has_clients { run.draw(0..=3) } else { 0 };
                run.step(format!("  {id}: propose x{commands}, on_heartbeat_timeout"));
                for number in 0..commands {
                    cluster.node(id).propose(format!("cmd{step}.{number}"));
                }
                cluster.call(id, Node::on_heartbeat_timeout);
            } else if cluster.outputs.is_empty() || run.chance(40) {
                run.step(format!("  {id}: on_election_timeout"));
                cluster.call(id, Node::on_election_timeout);
            } else {
                let (from, output) = run.pick(&cluster.outputs);
                run.step(format!("  an earlier output of {from}, again: {output:?}"));
                cluster.deliver(from, output, true);
                cluster.deliver_all();
            }
            check(&cluster);
        }
        cluster
    }
}
