use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A group of replicas with one log.
pub type GroupId = u64;

/// No two clients ever have the same id.
pub type ClientId = u64;

/// An index into `Setup::owners`.
pub type Shard = usize;

/// A key belongs to the shard `key % owners.len()`.
pub type Key = u64;

/// How often a key has been written.
pub type Version = u64;

/// The group that owns no shard, and is never switched off.
pub const CONTROLLER: GroupId = 0;

/// What all nodes know from the start. It never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The groups that may own shards. The controller is not listed.
    pub groups: Vec<GroupId>,
    /// The first owner of each shard.
    pub owners: Vec<GroupId>,
}

/// The sender or the receiver of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Address {
    /// A leader of this group.
    Group(GroupId),
    /// This client.
    Client(ClientId),
}

/// What a user asks a client to do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Reads all keys that it names, and writes if all expectations hold.
    Transact {
        /// The keys to read, in addition to those in `expects` and `writes`.
        reads: BTreeSet<Key>,
        /// The versions that these keys must have.
        expects: BTreeMap<Key, Version>,
        /// The new values.
        writes: BTreeMap<Key, String>,
    },
    /// Gives each of these shards to a group.
    Move(BTreeMap<Shard, GroupId>),
    /// Asks for the owner of each shard.
    Owners,
}

/// The answer to a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// The answer to `Transact`.
    Done {
        /// Whether all expectations held.
        committed: bool,
        /// Every key that the request names, as the transaction found it.
        before: BTreeMap<Key, (Version, String)>,
    },
    /// The answer to `Move`.
    Moved,
    /// The answer to `Owners`.
    Owners(Vec<GroupId>),
}

/// What clients and groups send each other.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Message { /* private */ }

/// An entry of a group's log.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Command { /* private */ }

/// The replicated state of one group. It survives crashes, and changes only through the log.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct State { /* private */ }

impl State {
    /// The state before the first log entry.
    pub fn new(group: GroupId, setup: &Setup) -> Self;

    /// Applies the next log entry. Every replica does this, and the leader sends the messages.
    pub fn apply(&mut self, command: Command) -> Vec<(Address, Message)>;
}

/// What a server asks its driver to do.
#[derive(Debug, Clone, PartialEq)]
pub enum Action {
    /// Send this message.
    Send(Address, Message),
    /// Try to append this command to the group's log.
    Propose(Command),
}

/// The memory of one leader. The next leader starts without it.
pub struct Server { /* private */ }

impl Server {
    /// A new leader of `group`. `seed` is for random choices, and differs for each leader.
    pub fn new(group: GroupId, setup: &Setup, seed: u64) -> Self;

    /// A message has arrived. `state` may be out of date.
    pub fn on_message(&mut self, state: &State, from: Address, message: Message) -> Vec<Action>;

    /// About 100 ms have passed.
    pub fn on_tick(&mut self, state: &State) -> Vec<Action>;
}

/// What a client asks its driver to do.
#[derive(Debug, Clone, PartialEq)]
pub enum Step {
    /// Send this message.
    Send(GroupId, Message),
    /// Give the user this answer to the request in progress.
    Finish(Reply),
}

/// Carries out the requests of one user, one at a time.
pub struct Client { /* private */ }

impl Client {
    /// Creates a client. `seed` is for random choices, and differs for each client.
    pub fn new(id: ClientId, setup: &Setup, seed: u64) -> Self;

    /// Begins a request. The one before it has finished.
    pub fn start(&mut self, request: Request) -> Vec<Step>;

    /// A message has arrived, perhaps about an earlier request.
    pub fn on_message(&mut self, from: GroupId, message: Message) -> Vec<Step>;

    /// About 100 ms have passed, with or without a request in progress.
    pub fn on_tick(&mut self) -> Vec<Step>;
}
