//! What a node knows of the members, and how it asks for more.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};

/// A member, as one node knows it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MemberInfo {
    /// The name of the member.
    pub id: String,
    /// Where it can be reached.
    pub address: String,
    /// What the node that keeps this record thinks of the member.
    pub state: MemberState,
    /// Which start of the member this is. A later start has a greater one.
    pub generation: u64,
    /// Rises while the member runs.
    pub heartbeat: u64,
    /// What else the member says of itself.
    pub metadata: HashMap<String, String>,
    /// The round in which the node that keeps this record last heard news of the member.
    pub last_seen: u64,
}

impl MemberInfo {
    /// Of two records of a member, the one with the greater age is newer.
    pub(crate) fn age(&self) -> (u64, u64) {
        (self.generation, self.heartbeat)
    }
}

/// What a node thinks of a member.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberState {
    /// It was heard of lately.
    Alive,
    /// It was not heard of for 10 rounds.
    Suspect,
    /// It was not heard of for 30 rounds.
    Dead,
}

/// Who sends what in an exchange.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum GossipMode {
    /// The node sends what it knows.
    Push,
    /// The node asks for what it does not know.
    Pull,
    /// The node sends what it knows, and asks for what it does not know.
    PushPull,
}

/// A message between two nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum GossipMessage {
    /// Records for the receiver.
    Push(Vec<MemberInfo>),
    /// The generation and the heartbeat of each member that the sender knows. It asks for newer records.
    Pull(HashMap<String, (u64, u64)>),
    /// All records of the sender, which asks for newer ones.
    PushPull(Vec<MemberInfo>),
    /// The end of an exchange.
    Ack,
}
