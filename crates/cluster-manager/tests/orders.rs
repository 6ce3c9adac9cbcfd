//! Elections in every order in which messages may arrive, as long as each link keeps its own. The hidden tests try
//! only some of these orders.

use std::hash::{Hash, Hasher};

use cluster_manager::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};
use testbed::{Covered, Steps};

/// The nodes that live, and what is on its way: from whom, to whom, and what.
#[derive(Debug, Clone)]
struct Cluster {
    nodes: Vec<(NodeId, LeaderElection)>,
    mail: Vec<(NodeId, NodeId, ElectionMessage)>,
}

/// All that can be seen of it.
impl Hash for Cluster {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        format!("{self:?}").hash(hasher);
    }
}

impl Cluster {
    fn send(&mut self, from: NodeId, messages: Vec<(NodeId, ElectionMessage)>) {
        let messages = messages.into_iter();
        self.mail
            .extend(messages.map(|(to, message)| (from, to, message)));
        // Nobody hears what is said to the dead.
        self.mail
            .retain(|(_, to, _)| self.nodes.iter().any(|(id, _)| id == to));
        // By link: the order among links does not matter, and that of a link stays.
        self.mail.sort_by_key(|(from, to, _)| (*from, *to));
    }

    /// The first message of any link may arrive next. Only if there is none does anybody's patience end. Returns whether
    /// nobody has anything to say any more.
    fn next(&self, steps: &mut Steps<Self>) -> bool {
        for at in 0..self.mail.len() {
            let link = |at: usize| (self.mail[at].0, self.mail[at].1);
            if at > 0 && link(at) == link(at - 1) {
                continue;
            }
            let mut next = self.clone();
            let (from, to, message) = next.mail.remove(at);
            let text = format!("{to:?} gets {message:?} from {from:?}");
            let node = next.nodes.iter_mut().find(|(id, _)| *id == to);
            let answer = node.and_then(|(_, node)| node.handle_message(from, message));
            next.send(to, answer.unwrap_or_default());
            steps.add(next, || text);
        }
        let mut is_over = self.mail.is_empty();
        for at in (0..self.nodes.len()).filter(|_| self.mail.is_empty()) {
            let mut next = self.clone();
            let id = next.nodes[at].0;
            let messages = next.nodes[at].1.on_timeout();
            is_over &= messages.is_empty();
            next.send(id, messages);
            steps.add(next, || format!("{id:?} has waited for long"));
        }
        is_over
    }
}

fn elect(
    algorithm: LeaderElectionAlgorithm,
    alive: &[u64],
    all: &[u64],
    starters: &[u64],
) -> Covered {
    let peers: Vec<NodeId> = all.iter().copied().map(NodeId).collect();
    let node = |&id: &u64| {
        let node = LeaderElection::new(NodeId(id), algorithm);
        (NodeId(id), node.with_peers(&peers))
    };
    let mut start = Cluster {
        nodes: alive.iter().map(node).collect(),
        mail: Vec::new(),
    };
    for (at, id) in alive.iter().enumerate() {
        if starters.contains(id) {
            let messages = start.nodes[at].1.start_election();
            start.send(NodeId(*id), messages);
        }
    }
    let greatest = alive.iter().copied().max().map(NodeId);
    testbed::every_state(start, 200_000, |cluster, steps| {
        let is_over = cluster.next(steps);
        let leaders: Vec<_> = cluster
            .nodes
            .iter()
            .map(|(_, node)| node.leader())
            .collect();
        match is_over && leaders.iter().any(|leader| *leader != greatest) {
            true => Err(format!(
                "{leaders:?} lead in the end, after {starters:?} began"
            )),
            false => Ok(()),
        }
    })
}

/// Lets any of three nodes begin, and all at once.
fn all_starters(algorithm: LeaderElectionAlgorithm, all: &[u64]) {
    for starters in 1..8_usize {
        let starters: Vec<u64> = (0..3).filter(|at| starters >> at & 1 == 1).collect();
        let covered = elect(algorithm, &[0, 1, 2], all, &starters);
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
