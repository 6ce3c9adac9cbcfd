//! Elections among nodes 1 to 4, on a network that delivers messages in the order of sending.

use std::collections::{BTreeMap, VecDeque};

use crate::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};

/// The nodes that are running. A message to any other node is lost.
struct Cluster(BTreeMap<NodeId, LeaderElection>);

/// The nodes from 1 to `last`, without `node`.
fn peers(node: NodeId, last: u64) -> Vec<NodeId> {
    (1..=last)
        .map(NodeId)
        .filter(|&peer| peer != node)
        .collect()
}

impl Cluster {
    fn new(algorithm: LeaderElectionAlgorithm) -> Self {
        let node = |id| {
            (
                id,
                LeaderElection::new(id, algorithm).with_peers(&peers(id, 4)),
            )
        };
        Self((1..=4).map(NodeId).map(node).collect())
    }

    /// Makes a call at one node, and delivers messages until none is left.
    fn run(&mut self, at: u64, call: fn(&mut LeaderElection) -> Vec<(NodeId, ElectionMessage)>) {
        let sent = call(self.0.get_mut(&NodeId(at)).expect("the node is running"));
        let mut in_flight: VecDeque<_> = sent.into_iter().map(|sent| (NodeId(at), sent)).collect();
        for _ in 0..10_000 {
            let Some((from, (to, message))) = in_flight.pop_front() else {
                return;
            };
            if let Some(node) = self.0.get_mut(&to) {
                let answers = node.handle_message(from, message).unwrap_or_default();
                in_flight.extend(answers.into_iter().map(|answer| (to, answer)));
            }
        }
        panic!("the election has not ended after 10,000 messages");
    }

    fn leaders(&self) -> Vec<Option<u64>> {
        self.0
            .values()
            .map(|node| node.leader().map(|id| id.0))
            .collect()
    }
}

/// Section 1.4.
#[test_kit::test]
fn the_next_bully_replaces_a_crashed_leader() {
    let mut cluster = Cluster::new(LeaderElectionAlgorithm::Bully);
    cluster.run(1, LeaderElection::start_election);
    assert_eq!(
        cluster.leaders(),
        [Some(4); 4],
        "all nodes should follow node 4: a node that answers `Ok` starts its own election"
    );
    cluster.0.remove(&NodeId(4));
    cluster.run(1, LeaderElection::start_election);
    // A node may ask once more before it accepts a smaller leader.
    for at in [3, 2, 1].repeat(3) {
        cluster.run(at, LeaderElection::on_timeout);
    }
    assert_eq!(
        cluster.leaders(),
        [Some(3); 3],
        "after the crash of node 4 and an `Election` from node 1, node 3 should ask node 4 and \
         win at its timeout"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_late_announcement_makes_no_second_leader() {
    let mut node =
        LeaderElection::new(NodeId(3), LeaderElectionAlgorithm::Bully).with_peers(&[NodeId(4)]);
    node.start_election();
    node.on_timeout();
    for leader in [NodeId(4), NodeId(3)] {
        node.handle_message(leader, ElectionMessage::Coordinator { leader });
    }
    assert_eq!(
        node.leader(),
        Some(NodeId(4)),
        "node 3 should keep following node 4 when its own `Coordinator` arrives late"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn the_token_finds_the_greatest_id() {
    let mut cluster = Cluster::new(LeaderElectionAlgorithm::Ring);
    cluster.run(2, LeaderElection::start_election);
    assert_eq!(
        cluster.leaders(),
        [Some(4); 4],
        "all nodes should follow node 4, although node 2 started the election"
    );
    cluster.0.remove(&NodeId(4));
    for (&id, node) in &mut cluster.0 {
        *node = node.clone().with_peers(&peers(id, 3));
    }
    cluster.run(2, LeaderElection::start_election);
    assert_eq!(
        cluster.leaders(),
        [Some(3); 3],
        "once `with_peers` has left out the crashed node 4, the ring should elect node 3"
    );
}
