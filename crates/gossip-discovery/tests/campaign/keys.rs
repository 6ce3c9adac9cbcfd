//! Nodes set, delete and purge keys, and exchange digests and deltas.

use std::collections::BTreeMap;

use gossip_discovery::{ChitchatCluster, ClusterState, Delta, Digest};
use testbed::campaign::Injector;
use testbed::{Boot, Check, Cluster, Effects, NodeId, Process, Random, World};

use crate::poll::now;
use crate::rounds::{self, ROUND};

/// The round in which faults and changes end.
const FAULTS_END: u32 = 10;
/// The round by which all running nodes must agree.
const DEADLINE: u32 = 600;

#[derive(Debug, Clone)]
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
    max_changes: usize,
    /// The greatest version that each of its copies has ever had.
    reached: BTreeMap<Start, u64>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Effects<Self>) {
        match message {
            Message::Digest(digest) => {
                let delta = now(self.cluster.delta(&digest, self.max_changes));
                fx.send(from, Message::Delta(delta));
            }
            Message::Delta(delta) => now(self.cluster.apply(delta)),
            Message::State(state) => now(self.cluster.merge(&state)),
        }
    }
}

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = random.pick(&[2, 3, 3, 3, 4, 6]);
    let max_changes = random.pick(&[1, 1, 2, 3, 100]);
    let start = move |boot: Boot<()>| Node {
        cluster: ChitchatCluster::with_generation(boot.id.to_string(), boot.restarts),
        max_changes,
        reached: BTreeMap::new(),
    };
    Cluster::new(size, start).run_with_faults(faults, |world| {
        let mut random = random.clone();
        let mut deletions = Deletions::new();
        let play = |world: &mut _, round| gossip(world, round, &mut random, &mut deletions);
        rounds::run(world, faults, FAULTS_END, DEADLINE, play, check_copies)
    })
}

fn gossip(
    world: &mut World<Node>,
    round: u32,
    random: &mut Random,
    deletions: &mut Deletions,
) -> Check {
    let has_faults = round <= FAULTS_END;
    let size = *world.ids().end();
    let running: Vec<_> = world.nodes().map(|(id, _)| id).collect();
    for id in running {
        let node = world.node(id);
        if has_faults {
            // The first node is the busiest.
            for _ in 0..random.below(if id == 1 { 5 } else { 2 }) {
                node.change(round.into(), random, deletions);
            }
        }

        // Once the faults have ended, digests alone must bring the copies up to date.
        let message = match random.below(12) {
            0 if has_faults => Message::State(now(node.cluster.state.read()).clone()),
            _ => Message::Digest(now(node.cluster.digest())),
        };
        let peer = 1 + (id + world.random_below(size - 1)) % size;
        world.call(id, |_, fx| fx.send(peer, message))?;
    }

    while world.step_until(ROUND * round)? {
        if let Some(id) = world.last_stepped().filter(|&id| world.is_up(id)) {
            world.node_mut(id).observe_copies(deletions)?;
        }
    }
    Ok(())
}

impl Node {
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

fn check_copies(world: &World<Node>) -> Result<(), String> {
    for (id, node) in world.nodes() {
        let copies = now(node.cluster.node_states());
        for (owner, original) in world.nodes() {
            let expected = now(original.cluster.self_node_state()).map(|own| own.key_values);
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
