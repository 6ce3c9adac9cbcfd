//! Tries every order in which election messages may arrive, given that each link delivers in order.
//! The hidden tests try only some of these orders.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{Hash, Hasher};

use cluster_manager::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};
use testbed::{Covered, Steps};

const ALIVE: [u64; 3] = [0, 1, 2];
const MAX_STATES: usize = 200_000;

#[derive(Debug, Clone)]
struct Cluster {
    nodes: BTreeMap<NodeId, LeaderElection>,
    /// The messages in flight, by sender and receiver. No queue is empty, so that equal states look
    /// equal.
    links: BTreeMap<(NodeId, NodeId), VecDeque<ElectionMessage>>,
}

/// `LeaderElection` does not implement `Hash`, but its `Debug` output shows its whole state.
impl Hash for Cluster {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        format!("{self:?}").hash(hasher);
    }
}

impl Cluster {
    fn node(&mut self, id: NodeId) -> &mut LeaderElection {
        self.nodes.get_mut(&id).expect("the node is alive")
    }

    /// Sends the messages, except those to dead nodes.
    fn send(&mut self, from: NodeId, messages: Vec<(NodeId, ElectionMessage)>) {
        for (to, message) in messages {
            if self.nodes.contains_key(&to) {
                self.links.entry((from, to)).or_default().push_back(message);
            }
        }
    }

    /// Adds a step for the first message of each link.
    fn add_deliveries(&self, steps: &mut Steps<Self>) {
        for &(from, to) in self.links.keys() {
            let mut next = self.clone();
            let queue = next.links.entry((from, to)).or_default();
            let message = queue.pop_front().expect("no queue is empty");
            next.links.retain(|_, queue| !queue.is_empty());

            let text = format!("{to:?} gets {message:?} from {from:?}");
            let answer = next.node(to).handle_message(from, message);
            next.send(to, answer.unwrap_or_default());
            steps.add(next, || text);
        }
    }

    /// Adds a step for each node's timeout. Returns whether any of them sends a message.
    fn add_timeouts(&self, steps: &mut Steps<Self>) -> bool {
        let mut has_sent = false;
        for &id in self.nodes.keys() {
            let mut next = self.clone();
            let messages = next.node(id).on_timeout();
            has_sent |= !messages.is_empty();
            next.send(id, messages);
            steps.add(next, || format!("{id:?} times out"));
        }
        has_sent
    }
}

/// Checks that the greatest live node wins, if each node knows `all` as its peers.
fn elect(algorithm: LeaderElectionAlgorithm, all: &[u64], starters: &[u64]) -> Covered {
    let peers: Vec<NodeId> = all.iter().copied().map(NodeId).collect();
    let node = |&id: &u64| {
        let node = LeaderElection::new(NodeId(id), algorithm);
        (NodeId(id), node.with_peers(&peers))
    };
    let mut start = Cluster {
        nodes: ALIVE.iter().map(node).collect(),
        links: BTreeMap::new(),
    };
    for &id in starters {
        let messages = start.node(NodeId(id)).start_election();
        start.send(NodeId(id), messages);
    }

    let greatest = start.nodes.keys().copied().max();
    testbed::every_state(start, MAX_STATES, |cluster, steps| {
        // A timeout fires only once all messages have arrived.
        if !cluster.links.is_empty() {
            cluster.add_deliveries(steps);
            return Ok(());
        }
        let is_electing = cluster.add_timeouts(steps);
        let leaders: Vec<_> = cluster.nodes.values().map(LeaderElection::leader).collect();
        if is_electing || leaders.iter().all(|leader| *leader == greatest) {
            return Ok(());
        }
        Err(format!(
            "the nodes follow {leaders:?} after {starters:?} began; expected {greatest:?}"
        ))
    })
}

/// Lets each subset of the live nodes start an election at once.
fn all_starters(algorithm: LeaderElectionAlgorithm, all: &[u64]) {
    let subsets: [&[u64]; 7] = [&[0], &[1], &[0, 1], &[2], &[0, 2], &[1, 2], &ALIVE];
    for starters in subsets {
        let covered = elect(algorithm, all, starters);
        println!("{algorithm:?}, {starters:?} of {all:?} begin: {covered}");
        assert!(covered.complete);
    }
}

#[test]
fn the_greatest_that_lives_leads_in_every_order() {
    all_starters(LeaderElectionAlgorithm::Bully, &[0, 1, 2]);
    all_starters(LeaderElectionAlgorithm::Bully, &[0, 1, 2, 3]);
}

#[test]
fn a_ring_elects_one_leader_in_every_order() {
    all_starters(LeaderElectionAlgorithm::Ring, &[0, 1, 2]);
}
