//! Membership records, and the messages that carry them.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};

/// A member, as one node knows it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MemberInfo {
    /// The name of the member.
    pub id: String,
    /// The address at which the member can be reached.
    pub address: String,
    /// Whether the node that keeps this record considers the member alive.
    pub state: MemberState,
    /// Identifies one start of the member. A later start has a greater generation.
    pub generation: u64,
    /// A counter that the member raises in each round, and with each announcement.
    pub heartbeat: u64,
    /// Application data that the member publishes with its record.
    pub metadata: HashMap<String, String>,
    /// The round in which the node that keeps this record last heard news of the member.
    pub last_seen: u64,
}

impl MemberInfo {
    /// Orders the records of one member: a newer record has a greater value.
    pub(crate) fn recency(&self) -> (u64, u64) {
        (self.generation, self.heartbeat)
    }
}

/// A node's own judgement of whether a member is running.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberState {
    /// A newer record of the member has arrived within the last 10 rounds.
    Alive,
    /// No newer record has arrived for 10 rounds.
    Suspect,
    /// No newer record has arrived for 30 rounds.
    Dead,
}

/// The direction in which records travel when a node begins an exchange.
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
    /// A request for newer records, with the generation and heartbeat of each known member.
    Pull(HashMap<String, (u64, u64)>),
    /// All records of the sender, which asks for newer ones.
    PushPull(Vec<MemberInfo>),
    /// The end of an exchange.
    Ack,
}
