//! What a player can do to the shop.

use std::fmt;

use cap_analyzer::ConsistencyLevel;

type ClientName = String;

/// An input at one node.
#[derive(Debug, Clone)]
pub(crate) enum Action {
    /// The client writes the value.
    Write(ClientName, String),
    /// The client writes the value, but the messages of the second round are lost.
    HalfWrite(ClientName, String),
    Read(ClientName, ConsistencyLevel),
    /// Cuts all links of the node.
    Cut,
    /// Reconnects the node, without copying any records.
    Join,
}

/// The result of a successful read or write.
pub(super) enum Answer {
    Written,
    Found(String),
    NotFound,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Written => "Ok",
            Self::Found(value) => value,
            Self::NotFound => "nothing",
        })
    }
}
