//! Nodes set, delete and purge keys, and exchange digests and deltas.

use std::collections::BTreeMap;

use gossip_discovery::{ChitchatCluster, ClusterState, Delta, Digest};
use testbed::Random;
use testbed::campaign::Injector;

use crate::network::{Network, Packet};
use crate::poll::now;

/// The round in which faults and changes end.
const FAULTS_END: u64 = 10;
/// The round by which all running nodes must agree.
const DEADLINE: u64 = 600;

#[derive(Clone)]
enum Message {
    Digest(Digest),
    Delta(Delta),
    /// A whole state, for `merge`.
    State(ClusterState),
}

/// One start of a node.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Start {
    id: String,
    generation: u64,
}

/// The version that has deleted each key, unless its owner has set it again. In that case the
/// handout lets any earlier value return until the copy has caught up.
type Deletions = BTreeMap<(Start, String), u64>;

struct Node {
    cluster: ChitchatCluster,
    /// The greatest version that each of its copies has ever had.
    reached: BTreeMap<Start, u64>,
}

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = random.pick(&[2, 3, 3, 3, 4, 6]);
    let max_changes = random.pick(&[1, 1, 2, 3, 100]);
    let mut nodes: Vec<_> = (0..size).map(|id| Node::new(id, 0)).collect();
    let mut network = Network::new(faults, size, FAULTS_END);
    let mut deletions = Deletions::new();

    while network.round < DEADLINE {
        for id in network.next_round() {
            nodes[id] = Node::new(id, network.round);
        }
        let running = network.running();

        for &id in &running {
            // The first node is the busiest.
            let calls = random.below(if id == 0 { 5 } else { 2 });
            if !network.is_fault_free() {
                for _ in 0..calls {
                    nodes[id].change(network.round, &mut random, &mut deletions);
                }
            }

            // Once the faults have ended, digests alone must bring the copies up to date.
            let peer = (id + 1 + random.below(size - 1)) % size;
            let cluster = &nodes[id].cluster;
            let message = match random.below(12) {
                0 if !network.is_fault_free() => Message::State(now(cluster.state.read()).clone()),
                _ => Message::Digest(now(cluster.digest())),
            };
            network.send(id, peer, message);
        }

        while let Some(Packet {
            from, to, message, ..
        }) = network.receive()
        {
            match message {
                Message::Digest(digest) => {
                    let delta = now(nodes[to].cluster.delta(&digest, max_changes));
                    network.send(to, from, Message::Delta(delta));
                }
                Message::Delta(delta) => now(nodes[to].cluster.apply(delta)),
                Message::State(state) => now(nodes[to].cluster.merge(&state)),
            }
            nodes[to].observe_copies(&deletions)?;
        }

        if network.is_fault_free() && check_copies(&nodes, &running).is_ok() {
            break;
        }
    }
    check_copies(&nodes, &network.running())
}

impl Node {
    fn new(id: usize, generation: u64) -> Self {
        Self {
            cluster: ChitchatCluster::with_generation(id.to_string(), generation),
            reached: BTreeMap::new(),
        }
    }

    /// Makes a random call of `purge`, `delete` or `set`.
    fn change(&self, round: u64, random: &mut Random, deletions: &mut Deletions) {
        let own = now(self.cluster.self_node_state()).expect("a node has a state");
        let key = random.pick(&["w", "x", "y", "z"]).to_owned();
        let start = Start {
            id: own.id,
            generation: own.generation,
        };
        match random.below(5) {
            0 => {
                let before = (round + 1).saturating_sub(random.below(3) as u64);
                now(self.cluster.purge(before));
            }
            1 | 2 if own.key_values.contains_key(&key) => {
                now(self.cluster.delete(&key, round));
                deletions.insert((start, key), own.version + 1);
            }
            _ => {
                let value = format!("{}.{}", own.generation, own.version);
                now(self.cluster.set(key.clone(), value));
                deletions.remove(&(start, key));
            }
        }
    }

    /// Records each copy's version, and fails if a copy has a key whose deletion it has passed.
    fn observe_copies(&mut self, deletions: &Deletions) -> Result<(), String> {
        for (id, copy) in &now(self.cluster.state.read()).nodes {
            let start = Start {
                id: id.clone(),
                generation: copy.generation,
            };
            let reached = self.reached.entry(start.clone()).or_default();
            *reached = copy.version.max(*reached);
            for key in copy.key_values.keys() {
                let deleted = deletions.get(&(start.clone(), key.clone()));
                if let Some(deleted) = deleted.filter(|&version| *version <= *reached) {
                    return Err(format!(
                        "node {} has the key {key} of node {id}, which change {deleted} deleted, \
                         after it had reached version {reached}; expected that a deleted key does \
                         not come back (1.4)",
                        self.cluster.node_id
                    ));
                }
            }
        }
        Ok(())
    }
}

fn check_copies(nodes: &[Node], running: &[usize]) -> Result<(), String> {
    for &id in running {
        let copies = now(nodes[id].cluster.node_states());
        for owner in running {
            let expected = now(nodes[*owner].cluster.self_node_state()).map(|own| own.key_values);
            let actual = copies.get(&owner.to_string()).map(|copy| &copy.key_values);
            if actual != expected.as_ref() {
                return Err(format!(
                    "in round {DEADLINE}, node {id} has {actual:?} of node {owner}, expected its \
                     keys {expected:?}: the faults ended in round {FAULTS_END}, and no change is \
                     skipped (1.3)"
                ));
            }
        }
    }
    Ok(())
}
