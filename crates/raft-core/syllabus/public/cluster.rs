//! The network of section 1.6, on which the answer to an AppendEntries arrives at once or never.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::{Node, Output, node};
use crate::{LogEntry, NodeId, RaftOutput, RaftState};

/// The network loses the rest of an exchange that is longer than this.
const MAX_MESSAGES: usize = 2_000;
/// The first election timeout, which the caller starts.
const FIRST_TIMEOUT: Duration = Duration::from_millis(150);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    Election,
    Heartbeat,
}

#[derive(Default)]
pub struct Cluster {
    pub nodes: BTreeMap<NodeId, Node>,
    pub reachable: Vec<NodeId>,
    /// Every output so far, with the node that returned it.
    pub outputs: Vec<(NodeId, Output)>,
    pub applied: BTreeMap<NodeId, Vec<LogEntry<String>>>,
    queue: VecDeque<(NodeId, Output)>,
    /// The simulated time, which only `wait` advances.
    now: Duration,
    /// When each pending timer fires.
    timers: BTreeMap<(NodeId, Timer), Duration>,
}

impl Cluster {
    pub fn new(size: u64) -> Self {
        Self {
            nodes: (1..=size).map(|id| (id, node(id, size))).collect(),
            reachable: (1..=size).collect(),
            applied: (1..=size).map(|id| (id, Vec::new())).collect(),
            timers: (1..=size)
                .map(|id| ((id, Timer::Election), FIRST_TIMEOUT))
                .collect(),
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

    /// Lets time pass. Timers that are due at the same moment all fire before any message arrives.
    pub fn wait(&mut self, millis: u64) {
        let end = self.now + Duration::from_millis(millis);
        while let Some(next) = self.timers.values().min().filter(|next| **next <= end) {
            self.now = *next;
            for ((id, timer), due) in self.timers.clone() {
                if due == self.now {
                    self.timers.remove(&(id, timer));
                    let outputs = match timer {
                        Timer::Election => self.node(id).on_election_timeout(),
                        Timer::Heartbeat => self.node(id).on_heartbeat_timeout(),
                    };
                    self.record(id, outputs);
                }
            }
            self.deliver_all();
        }
        self.now = end;
    }

    /// Stops all nodes but the `survivors` for good, and connects those.
    pub fn keep_only(&mut self, survivors: &[NodeId]) {
        self.reachable = survivors.to_vec();
        self.nodes.retain(|id, _| survivors.contains(id));
        self.timers.retain(|(id, _), _| survivors.contains(id));
    }

    fn schedule(&mut self, id: NodeId, timer: Timer, delay: Duration) {
        let delay = delay.max(Duration::from_millis(1));
        self.timers.insert((id, timer), self.now + delay);
    }

    fn record(&mut self, id: NodeId, outputs: Vec<Output>) {
        for output in outputs {
            match &output {
                RaftOutput::ApplyCommands(entries) => {
                    self.applied.entry(id).or_default().extend(entries.clone());
                }
                RaftOutput::ScheduleElectionTimeout(delay) => {
                    self.schedule(id, Timer::Election, *delay)
                }
                RaftOutput::ScheduleHeartbeat(delay) => self.schedule(id, Timer::Heartbeat, *delay),
                _ => {}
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
