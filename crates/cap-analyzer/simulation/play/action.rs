//! What a player can do to the shop.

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
