//! What the shop and the bank send each other.

use std::fmt;

use distributed_fundamentals::{Request, Response};
use testbed::NodeId;

pub(crate) const SHOP: NodeId = 1;
pub(crate) const BANK: NodeId = 2;

/// Which payment a request really belongs to, whatever its key says. Only the guarantees look at
/// it.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Payment {
    ByHand { key: u64 },
    Order(usize),
}

/// The body of a request is an amount of euros, as text.
#[derive(Clone)]
pub(crate) enum Message {
    Charge { payment: Payment, request: Request },
    Paid(Response),
}

impl Message {
    /// Describes the message, and lets `show_key` write its key.
    pub(super) fn describe(&self, show_key: fn(u64) -> String) -> String {
        let (key, verb, body) = match self {
            Self::Charge { request, .. } => (request.key, "charge ", &request.body),
            Self::Paid(response) => (response.key, "", &response.body),
        };
        format!("key {}: {verb}{}", show_key(key), body.escape_ascii())
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(|key| key.to_string()))
    }
}

/// Shortens a long key to its last digits, because a reader only needs to tell keys apart.
pub(super) fn short_key(key: u64) -> String {
    if key < 10_000_000 {
        key.to_string()
    } else {
        format!("…{:04}", key % 10_000)
    }
}
