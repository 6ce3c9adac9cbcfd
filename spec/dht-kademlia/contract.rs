use std::pin::Pin;
use std::sync::Arc;

/// A bucket of at most k nodes, with the newcomers that wait for a place in it.
#[derive(Debug)]
pub struct KBucket { /* private */ }

impl KBucket {
    /// Creates an empty bucket for `k` nodes. A `k` of 0 counts as 1.
    pub fn new(k: usize) -> Self;

    /// Records that a message came from `node`, which becomes the newest node or newcomer.
    pub fn add(&mut self, node: NodeAddr);

    /// The nodes in the order of their last message, oldest first. Newcomers that wait are left
    /// out.
    pub fn nodes(&self) -> &[NodeAddr];

    /// Whether there are k nodes.
    pub fn is_full(&self) -> bool;

    /// The oldest node, if a newcomer waits for its place.
    pub fn oldest(&self) -> Option<&NodeAddr>;

    /// Replaces the oldest node by the newest newcomer, if there is one.
    pub fn replace_oldest(&mut self);
}

/// A store for data whose key is its hash.
pub struct Dht { /* private */ }

impl Dht {
    /// Creates a node that has a random id and no network.
    pub async fn new(listen_addr: &str) -> Result<Self, DhtError>;

    /// Creates a node that knows no other node yet, with k = 20 and α = 3.
    pub fn with_transport(local_addr: NodeAddr, transport: Arc<dyn Transport>) -> Self;

    /// The id and addresses of this node.
    pub fn local_addr(&self) -> &NodeAddr;

    /// The underlying Kademlia node, which callers use to join a network.
    pub fn node(&mut self) -> &mut KademliaNode;

    /// Stores data, and returns its key.
    pub async fn store(&mut self, data: &[u8]) -> Result<Key, DhtError>;

    /// Finds the data whose hash is `key`.
    pub async fn fetch(&self, key: &Key) -> Result<Vec<u8>, DhtError>;

    /// Handles a message, and returns the answer.
    pub fn handle_message(
        &mut self,
        from: NodeAddr,
        msg: KademliaMessage,
    ) -> Option<KademliaMessage>;

    /// The number of known nodes.
    pub fn known_peers(&self) -> usize;
}

/// Why an operation failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DhtError {
    /// No node has the data.
    #[error("Key not found")]
    NotFound,
    /// No known node answers, or an address is wrong.
    #[error("Network error: {0}")]
    Network(String),
    /// The node that was given to `bootstrap` does not answer.
    #[error("Bootstrap failed")]
    BootstrapFailed,
}

/// The nodes of Chord's ring that one node knows.
#[derive(Debug, Clone)]
pub struct FingerTable { /* private */ }

impl FingerTable {
    /// The fingers of `local` on a ring of these nodes.
    pub fn new(local: NodeId, nodes: &[NodeId]) -> Self;

    /// The next node on the way to the owner of `key`.
    pub fn next_hop(&self, key: &NodeId) -> NodeId;
}

/// The id of a node: a number, whose first byte is the most significant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub [u8; 32]);

impl NodeId {
    /// A random id.
    pub fn random() -> Self;

    /// The SHA-256 hash of a public key.
    pub fn from_public_key(key: &[u8]) -> Self;

    /// The distance to another id.
    pub fn xor_distance(&self, other: &NodeId) -> NodeId;

    /// The bit at position `pos`. Position 0 is the most significant bit.
    pub fn bit_at(&self, pos: usize) -> bool;

    /// The number of leading bits that both ids share.
    pub fn common_prefix_length(&self, other: &NodeId) -> usize;
}

/// The key of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(pub [u8; 32]);

impl Key {
    /// The SHA-256 hash of these bytes.
    pub fn from_bytes(data: &[u8]) -> Self;

    /// The position of this key in the space of node ids.
    pub fn to_node_id(&self) -> NodeId;
}

/// A node and where it can be reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeAddr {
    /// The id of the node.
    pub id: NodeId,
    /// The addresses of the node, such as `/ip4/127.0.0.1/tcp/4001`.
    pub addresses: Vec<String>,
}

/// Requests and their answers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KademliaMessage {
    /// Asks whether the receiver is up.
    Ping,
    /// Answers a `Ping`.
    Pong,
    /// Asks for the nodes that are nearest to an id.
    FindNode {
        /// The id to search for.
        target: NodeId,
    },
    /// Answers a `FindNode`.
    NodesFound {
        /// The nearest nodes that the sender knows, at most k of them.
        nodes: Vec<NodeAddr>,
    },
    /// Asks the receiver to store a value.
    Store {
        /// The key to store the value under.
        key: Key,
        /// The value.
        value: Vec<u8>,
    },
    /// Confirms a `Store`.
    StoreAck,
    /// Asks for the value of a key.
    FindValue {
        /// The key.
        key: Key,
    },
    /// Answers a `FindValue` with the value.
    ValueFound {
        /// The value.
        value: Vec<u8>,
    },
    /// Answers a `FindValue` if the sender does not have the value.
    ValueNotFound {
        /// The nearest nodes that the sender knows, at most k of them.
        closer_nodes: Vec<NodeAddr>,
    },
}

/// The answer to a request; `None` if it does not arrive in time.
pub type Reply = Pin<Box<dyn Future<Output = Option<KademliaMessage>> + Send>>;

/// The connection of one node to all others. Both ends have proof of the other one's id.
pub trait Transport: Send + Sync {
    /// Sends a request, and waits for the answer.
    fn call(&self, to: &NodeAddr, request: KademliaMessage) -> Reply;
}

/// Finds nodes and values, and answers other nodes.
pub struct KademliaNode { /* private */ }

impl KademliaNode {
    /// Creates a node that has no network, with k = 20 and α = 3.
    pub fn new(id: NodeId) -> Self;

    /// Creates a node that knows no other node yet.
    pub fn with_transport(
        id: NodeId,
        transport: Arc<dyn Transport>,
        k: usize,
        alpha: usize,
    ) -> Self;

    /// The nodes that it knows.
    pub fn routing_table(&self) -> &RoutingTable;

    /// Joins the network that the node `bootstrap` belongs to.
    pub async fn bootstrap(&mut self, bootstrap: NodeAddr) -> Result<(), DhtError>;

    /// The k nearest other nodes that answer, the nearest first.
    pub async fn find_node(&self, target: NodeId) -> Vec<NodeAddr>;

    /// Stores a value at the k nearest nodes.
    pub async fn put(&mut self, key: Key, value: Vec<u8>) -> Result<(), DhtError>;

    /// Finds the value of a key, at this node or in the network.
    pub async fn get(&self, key: &Key) -> Result<Option<Vec<u8>>, DhtError>;

    /// Handles a message, and returns the answer.
    pub fn handle_message(
        &mut self,
        from: NodeAddr,
        msg: KademliaMessage,
    ) -> Option<KademliaMessage>;

    /// Gives the places of silent nodes to newcomers.
    pub async fn check_oldest(&mut self);

    /// Stores each value of this node again. It is called every hour.
    pub async fn republish(&mut self) -> Result<(), DhtError>;
}

/// The nodes that a node knows.
#[derive(Debug)]
pub struct RoutingTable { /* private */ }

impl RoutingTable {
    /// The empty table of the node `local_id`, with `k` nodes in a bucket.
    pub fn new(local_id: NodeId, k: usize) -> Self;

    /// The number of leading bits that an id shares with the local id.
    pub fn bucket_index(&self, id: &NodeId) -> usize;

    /// Adds a node to its bucket, unless it is the local one.
    pub fn add(&mut self, node: NodeAddr);

    /// The nearest known nodes, at most `count`, the nearest first.
    pub fn closest(&self, target: &NodeId, count: usize) -> Vec<NodeAddr>;

    /// All known nodes, in any order.
    pub fn all_nodes(&self) -> Vec<NodeAddr>;
}
