//! What a player can do to the shop.

use std::fmt;

use cap_analyzer::ConsistencyLevel;

/// The first field names the client.
#[derive(Debug, Clone)]
pub(crate) enum Action {
    Write(String, String),
    HalfWrite(String, String),
    Read(String, ConsistencyLevel),
    Cut,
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
