//! The reference under the faults of its handout.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Mutex};

use dht_kademlia::{Dht, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId, Reply, Transport};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock};

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("nodes", 80, |faults| run(faults, Nodes::Plain))
        .scenario("content addressing", 15, |faults| {
            run(faults, Nodes::Hashed { count: 3..9 })
        })
        .scenario("full buckets", 2, |faults| {
            run(faults, Nodes::Hashed { count: 42..50 })
        })
        .run();
}

/// A run of the campaign crashes at most k - 1 nodes in all. Here that many crash every hour.
#[test]
fn republish_restores_the_copies_but_k_crashed_nodes_can_hide_them() {
    let runtime = testbed::paused_runtime!();
    let mut misses = 0;
    for seed in 0..20 {
        let result = runtime.block_on(crash_every_hour(seed));
        misses += result.unwrap_or_else(|error| panic!("seed {seed}: {error}"));
    }
    assert!(misses > 0, "no lookup has met the limit that 1.1 describes");
}

/// The k that every `Dht` uses.
const DHT_K: usize = 20;

/// The nodes that a scenario asks for.
enum Nodes {
    /// A few `KademliaNode`s, with a random k and α.
    Plain,
    /// `Dht`s, whose number is drawn from `count`.
    Hashed { count: Range<usize> },
}

#[derive(Clone, Copy)]
enum PeerConfig {
    Plain { k: usize, alpha: usize },
    Hashed,
}

enum Peer {
    Plain(KademliaNode),
    Hashed(Dht),
}

impl Peer {
    fn node(&mut self) -> &mut KademliaNode {
        match self {
            Peer::Plain(node) => node,
            Peer::Hashed(dht) => dht.node(),
        }
    }

    fn handle(&mut self, from: u8, message: KademliaMessage) -> Option<KademliaMessage> {
        match self {
            Peer::Plain(node) => node.handle_message(addr(from), message),
            Peer::Hashed(dht) => dht.handle_message(addr(from), message),
        }
    }
}

/// Nodes are known by the first byte of their ids.
fn addr(id: u8) -> NodeAddr {
    let addresses = vec![format!("/ip4/127.0.0.1/tcp/{id}")];
    let id = NodeId([id; 32]);
    NodeAddr { id, addresses }
}

/// A request that arrives after its call has ended.
struct LateRequest {
    from: u8,
    to: u8,
    request: KademliaMessage,
}

/// Names more than k nodes that do not exist, all of them next to the key.
fn invent_nodes(liar: u8, key: Key) -> KademliaMessage {
    let invented = (0..30).map(|number| {
        let mut node = addr(liar);
        node.id = key.to_node_id();
        node.id.0[31] = number;
        node
    });
    let closer_nodes = invented.collect();
    KademliaMessage::ValueNotFound { closer_nodes }
}

#[derive(Default)]
struct Network {
    /// The running nodes, less the one that is making a call.
    peers: BTreeMap<u8, Peer>,
    /// `None` while the nodes join.
    faults: Option<Injector>,
    crashes_left: usize,
    /// The nodes that have crashed, missed a request or lied.
    failed: BTreeSet<u8>,
    late: Vec<LateRequest>,
}

impl Network {
    fn call(&mut self, from: u8, to: u8, request: KademliaMessage) -> Option<KademliaMessage> {
        let peer = self.peers.get_mut(&to)?;
        let Some(faults) = &self.faults else {
            return peer.handle(from, request);
        };

        let (kind, key) = match &request {
            KademliaMessage::FindValue { key } => ("FindValue", Some(*key)),
            KademliaMessage::Store { key, .. } => ("Store", Some(*key)),
            KademliaMessage::FindNode { .. } => ("FindNode", None),
            _ => ("Ping", None),
        };
        let mut possible = vec![Fault::Loss, Fault::Delay];
        if self.crashes_left > 0 {
            possible.push(Fault::Crash);
        }
        if key.is_some() && matches!(peer, Peer::Hashed(_)) {
            possible.push(Fault::Forgery);
        }
        let step = format!("{kind} from node {from} to node {to}");
        let Some(mut injection) = faults.at(step, &possible) else {
            return peer.handle(from, request);
        };

        self.failed.insert(to);
        match (injection.fault, key) {
            (Fault::Delay, _) => self.late.push(LateRequest { from, to, request }),
            (Fault::Crash, _) => {
                self.crashes_left -= 1;
                self.peers.remove(&to);
            }
            (Fault::Forgery, Some(key)) => {
                let is_lookup = matches!(request, KademliaMessage::FindValue { .. });
                if is_lookup && injection.below(2) == 0 {
                    return Some(invent_nodes(to, key));
                }
                return Some(self.spread_wrong_value(to, key));
            }
            _ => {
                let is_only_answer_lost = injection.below(2) == 0;
                if is_only_answer_lost {
                    peer.handle(from, request);
                }
            }
        }
        None
    }

    /// Sends every node a `Store` of wrong data, and returns an answer with the same data.
    fn spread_wrong_value(&mut self, from: u8, key: Key) -> KademliaMessage {
        let value = b"a lie".to_vec();
        for &to in self.peers.keys() {
            let value = value.clone();
            let request = KademliaMessage::Store { key, value };
            self.late.push(LateRequest { from, to, request });
        }
        KademliaMessage::ValueFound { value }
    }

    fn deliver_late_requests(&mut self) {
        for LateRequest { from, to, request } in std::mem::take(&mut self.late) {
            if from != to
                && let Some(peer) = self.peers.get_mut(&to)
            {
                peer.handle(from, request);
            }
        }
    }
}

struct Connection {
    from: u8,
    network: Arc<Mutex<Network>>,
}

impl Transport for Connection {
    fn call(&self, to: &NodeAddr, request: KademliaMessage) -> Reply {
        // An invented node never answers.
        if *to != addr(to.id.0[0]) {
            return Box::pin(async { None });
        }
        let from = self.from;
        let to = to.id.0[0];
        let network = Arc::clone(&self.network);
        Box::pin(async move { lock(&network).call(from, to, request) })
    }
}

struct Cluster {
    network: Arc<Mutex<Network>>,
    k: usize,
    /// Once this many nodes have failed, the handout promises nothing.
    too_many: usize,
    /// The values whose `put` has returned `Ok`. The key of each is its hash.
    confirmed: Vec<Vec<u8>>,
}

/// Breaks the reference cycle between the nodes and the network.
impl Drop for Cluster {
    fn drop(&mut self) {
        lock(&self.network).peers.clear();
    }
}

impl Cluster {
    fn running(&self) -> Vec<u8> {
        lock(&self.network).peers.keys().copied().collect()
    }

    /// Makes a call at a node, and checks that it drops no healthy node from its table.
    async fn at<T>(&self, id: u8, call: impl AsyncFnOnce(&mut Peer) -> T) -> T {
        let mut peer = lock(&self.network).peers.remove(&id).expect("it runs");
        let before = peer.node().routing_table().all_nodes();
        let result = call(&mut peer).await;
        let after = peer.node().routing_table().all_nodes();

        let mut network = lock(&self.network);
        for lost in before.iter().filter(|node| !after.contains(node)) {
            let lost = lost.id.0[0];
            assert!(
                network.failed.contains(&lost),
                "node {id} has dropped node {lost}, expected that a node which answers keeps its \
                 place (1.4)"
            );
        }
        network.peers.insert(id, peer);
        result
    }

    fn holders(&self, value: &[u8]) -> Vec<u8> {
        let key = Key::from_bytes(value);
        let value = value.to_vec();
        let found = Some(KademliaMessage::ValueFound { value });
        let ids = self.running();
        let mut network = lock(&self.network);
        let holders = network.peers.iter_mut().filter_map(|(&id, peer)| {
            let asker = ids.iter().copied().find(|&other| other != id)?;
            (peer.handle(asker, KademliaMessage::FindValue { key }) == found).then_some(id)
        });
        holders.collect()
    }

    async fn put(&mut self, id: u8, value: Vec<u8>) -> Result<(), String> {
        let put = async |peer: &mut Peer| {
            peer.node()
                .put(Key::from_bytes(&value), value.clone())
                .await
        };
        let result = self.at(id, put).await;

        let failed = lock(&self.network).failed.clone();
        let healthy = self.running().into_iter().filter(|it| !failed.contains(it));
        let expected = self.k.min(healthy.count());
        let holders = self.holders(&value);
        if failed.len() < self.too_many && (result.is_err() || holders.len() < expected) {
            return Err(format!(
                "`put` at node {id} returned {result:?}, and the nodes {holders:?} have the value; \
                 expected {expected} copies, since k is {} and only {failed:?} have failed (1.8)",
                self.k
            ));
        }

        if result.is_ok() {
            self.confirmed.push(value);
        }
        Ok(())
    }

    async fn get(&self, id: u8, value: &[u8]) -> Result<(), String> {
        let key = Key::from_bytes(value);
        let get = async |peer: &mut Peer| match peer {
            Peer::Plain(node) => node.get(&key).await,
            Peer::Hashed(dht) => dht.fetch(&key).await.map(Some),
        };
        let result = self.at(id, get).await;
        let failed = lock(&self.network).failed.clone();
        match &result {
            Ok(Some(found)) if found == value => Ok(()),
            Ok(None) | Err(_) if failed.len() >= self.too_many => Ok(()),
            _ => Err(format!(
                "node {id} reads {result:?}, expected {value:?}: k is {}, the nodes {:?} of {:?} \
                 have it, and {failed:?} have failed (1.8, 1.9)",
                self.k,
                self.holders(value),
                self.running()
            )),
        }
    }
}

/// Makes a few random calls under faults, and then checks that the network recovers.
fn run(faults: &Injector, nodes: Nodes) -> Result<(), String> {
    testbed::paused_runtime!().block_on(async {
        let mut random = Random::from_seed(faults.seed());
        let mut cluster = random_cluster(&mut random, nodes).await?;
        lock(&cluster.network).faults = Some(faults.clone());

        for step in 0..8 {
            let running = cluster.running();
            let id = running[random.below(running.len())];
            let choice = random.below(8);
            match choice {
                _ if cluster.confirmed.is_empty() => cluster.put(id, vec![step]).await?,
                0 | 1 => cluster.put(id, vec![step]).await?,
                2 => _ = cluster.at(id, async |it| it.node().republish().await).await,
                3 => {
                    cluster
                        .at(id, async |it| it.node().check_oldest().await)
                        .await
                }
                4 => lock(&cluster.network).deliver_late_requests(),
                _ => {
                    let value = &cluster.confirmed[random.below(cluster.confirmed.len())];
                    cluster.get(id, value).await?;
                }
            }
        }

        faults.stop();
        recover(&mut cluster).await
    })
}

async fn random_cluster(random: &mut Random, nodes: Nodes) -> Result<Cluster, String> {
    let k = 1 + random.below(5);
    let alpha = 1 + random.below(4);
    let (config, sizes) = match nodes {
        Nodes::Plain => (PeerConfig::Plain { k, alpha }, k + 1..k + 12),
        Nodes::Hashed { count } => (PeerConfig::Hashed, count),
    };
    let size = sizes.start + random.below(sizes.len());
    connect(random, size, config).await
}

/// Builds a network of `size` nodes with random ids.
async fn connect(random: &mut Random, size: usize, config: PeerConfig) -> Result<Cluster, String> {
    let mut ids = BTreeSet::new();
    while ids.len() < size {
        ids.insert(random.next() as u8);
    }
    let k = match config {
        PeerConfig::Plain { k, .. } => k,
        PeerConfig::Hashed => DHT_K,
    };
    let cluster = Cluster {
        network: Arc::default(),
        k,
        too_many: k.min(size - 1),
        confirmed: Vec::new(),
    };
    lock(&cluster.network).crashes_left = cluster.too_many - 1;

    for &id in &ids {
        let network = Arc::clone(&cluster.network);
        let transport = Arc::new(Connection { from: id, network });
        let mut peer = match config {
            PeerConfig::Hashed => Peer::Hashed(Dht::with_transport(addr(id), transport)),
            PeerConfig::Plain { k, alpha } => Peer::Plain(KademliaNode::with_transport(
                addr(id).id,
                transport,
                k,
                alpha,
            )),
        };
        // Joining a large network takes too long. The pings below introduce its nodes.
        if size < 20
            && let Some(&first) = cluster.running().first()
        {
            let joined = peer.node().bootstrap(addr(first)).await;
            joined.map_err(|error| format!("node {id} cannot join without a fault: {error}"))?;
        }
        lock(&cluster.network).peers.insert(id, peer);
    }

    // The traffic of a network that has been up for a while fills the buckets, as 1.1 assumes.
    for (&id, peer) in &mut lock(&cluster.network).peers {
        for &other in ids.iter().filter(|&&other| other != id) {
            peer.handle(other, KademliaMessage::Ping);
        }
    }
    Ok(cluster)
}

/// After a round of `republish`, each value that is left must survive the remaining crashes among
/// its own nodes.
async fn recover(cluster: &mut Cluster) -> Result<(), String> {
    lock(&cluster.network).deliver_late_requests();
    let may_be_lost = lock(&cluster.network).failed.len() >= cluster.too_many;
    let mut values = cluster.confirmed.clone();
    values.retain(|value| !may_be_lost || !cluster.holders(value).is_empty());

    for id in cluster.running() {
        let result = cluster.at(id, async |it| it.node().republish().await).await;
        result
            .map_err(|error| format!("`republish` at node {id} fails after the faults: {error}"))?;
    }

    let holders = values.first().map(|value| cluster.holders(value));
    let crashes = lock(&cluster.network).crashes_left;
    for id in holders.into_iter().flatten().take(crashes) {
        lock(&cluster.network).peers.remove(&id);
    }

    lock(&cluster.network).failed.clear();
    for id in cluster.running() {
        for value in &values {
            cluster.get(id, value).await?;
        }
    }
    Ok(())
}

/// Crashes the k - 1 nodes nearest to a key before each round of `republish`. Returns how many
/// lookups missed the value, which the handout allows only once k nodes have crashed.
async fn crash_every_hour(seed: u64) -> Result<usize, String> {
    let mut random = Random::from_seed(seed);
    let k = 2 + random.below(2);
    let mut cluster = connect(&mut random, 24, PeerConfig::Plain { k, alpha: 3 }).await?;
    let value = seed.to_be_bytes();
    let key = Key::from_bytes(&value);
    let mut running = cluster.running();
    cluster.put(running[0], value.to_vec()).await?;
    running.sort_by_key(|&id| addr(id).id.xor_distance(&key.to_node_id()));

    let mut misses = 0;
    for hour in 1..=4 {
        for id in running.drain(..k - 1) {
            let mut network = lock(&cluster.network);
            network.peers.remove(&id);
            network.failed.insert(id);
        }

        for id in cluster.holders(&value) {
            let republish = async |peer: &mut Peer| {
                peer.node().check_oldest().await;
                let known = peer.node().routing_table().all_nodes();
                (known, peer.node().republish().await)
            };
            let (mut known, result) = cluster.at(id, republish).await;
            known.retain(|node| running.contains(&node.id.0[0]));
            let holders = cluster.holders(&value);
            if known.len() >= k - 1 && holders.len() < k {
                return Err(format!(
                    "in hour {hour}, `republish` at node {id} returned {result:?}, and the nodes \
                     {holders:?} have the value; expected {k} copies (1.1)"
                ));
            }
        }

        for &id in running.iter().rev() {
            cluster.get(id, &value).await?;
            let found = cluster.at(id, async |it| it.node().get(&key).await).await;
            misses += usize::from(found == Ok(None));
        }
    }
    Ok(misses)
}
