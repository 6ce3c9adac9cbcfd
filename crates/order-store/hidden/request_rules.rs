//! The rules that a report quotes when a response differs from the reference's. Each function
//! chooses the rule that calls for the reference's response.

use std::fmt::{self, Formatter};

/// An HTTP status, as precisely as the handout specifies it.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Status {
    Code(u16),
    /// Any status from 400 to 499.
    ClientError,
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Code(code) => write!(f, "{code}"),
            Self::ClientError => f.write_str("4xx"),
        }
    }
}

pub(super) const ID: &str = "An order's id is the number of the node that accepted it × 2^40, \
                             plus a count that starts at 1. (1.5)";
pub(super) const HOMES: &str =
    "Every order has three different homes, which the answer lists in `homes`. (1.5, 1.6)";
pub(super) const NEVER_404: &str = "An order that was accepted must never get 404. If the nodes \
                                    that have it cannot be reached, the answer is 503. (1.6)";
pub(super) const ORDER_FIELDS: &str = "The answer must hold the order that was asked for, with \
                                       the symbol, price and quantity that it was placed with. \
                                       (1.6)";
pub(super) const CREATED_AT: &str =
    "`created_at` is the time at which the order was accepted, in seconds since 1970. (1.2)";
pub(super) const ORDER_STATUS: &str = "A status only moves forward in the order `Pending`, \
                                       `Failed`, `Cancelled`, `Filled`. After 1 s, every node \
                                       must show the furthest status that was set. (1.4)";

pub(super) const TWO_PRICES: &str = "While all nodes can be reached, two prices that are set at \
                                     the same moment must both be accepted with 200. (1.7)";
pub(super) const PRICES: &str = "A read of a price asks a majority of the nodes, and lists every \
                                 price that no later price has replaced. (1.6, 1.7)";
pub(super) const VERSION: &str = "The `version` of an update is one more than the highest version \
                                  that its writer has seen. (1.2)";
pub(super) const WRITTEN_AT: &str =
    "`written_at` is the time at which the price was set, in milliseconds since 1970. (1.2)";
pub(super) const LAST_WRITE_WINS: &str = "With `policy=last_write_wins`, the list holds only the \
                                          update with the latest timestamp, as chosen by \
                                          `PriceUpdate::latest`. (1.7)";

pub(super) const REPLICATION: &str = "`GET /replication` answers 200 with a list that has one \
                                      `ReplicaStatus` for each node, including the one that is \
                                      asked. (1.6)";
pub(super) const NODE: &str = "The field `node` of a `ReplicaStatus` is that node's index in the \
                               configured list of nodes. (1.2)";
pub(super) const REGION: &str =
    "The field `region` of a `ReplicaStatus` is that node's region in the configuration. (1.2)";
pub(super) const NOT_FAILED: &str = "Any message from a node ends its silence, so a node whose \
                                     messages still arrive must not be reported as `Failed`. (1.8)";
pub(super) const LAG: &str = "`lag_ms` is how long a node has lacked a change that it should \
                              have, or 0 if it lacks nothing. (1.6)";
pub(super) const ORDER_COUNT: &str = "The field `orders` counts the orders that a node has, each \
                                      once, so it cannot exceed the number of orders that were \
                                      placed. (1.2)";

pub(super) fn post_order(status: Status) -> &'static str {
    match status {
        Status::Code(201) => {
            "A valid order gets 201 if any two nodes can store it, even nodes that are not its \
             homes. (1.5, 1.6)"
        }
        Status::Code(503) => "An order gets 503 if fewer than two nodes can store it. (1.5, 1.6)",
        _ => {
            "An order needs a symbol that is not empty, and a price and a quantity above 0. Any \
             other body gets a 4xx status. (1.6)"
        }
    }
}

pub(super) fn get_order(status: Status) -> &'static str {
    match status {
        Status::Code(200) => {
            "A read of an accepted order gets 200 as long as at most one node is out of reach. \
             (1.5, 1.6)"
        }
        Status::Code(404) => {
            "A read gets 404 once at least four of the five nodes have said that they lack the \
             order. (1.6, 1.8)"
        }
        Status::Code(503) => {
            "If two or more nodes do not answer, they may have the only copies of an order. A read \
             that finds no copy then gets 503. (1.6)"
        }
        _ => "A request with an order id that is not a number gets a 4xx status. (1.6)",
    }
}

/// `is_valid` says whether the request's body was one of the four statuses.
pub(super) fn put_status(status: Status, is_valid: bool) -> &'static str {
    match status {
        Status::Code(200) => {
            "A valid change of an order's status gets 200 if two nodes can store it. (1.5, 1.6)"
        }
        Status::Code(503) => {
            "A change of an order's status gets 503 if too few nodes answer to find the order or \
             to store the change. (1.6)"
        }
        _ if is_valid => "A change of status gets a 4xx status if the order does not exist. (1.6)",
        _ => {
            "The body must be one of the four order statuses, as a JSON string. Any other body \
             gets a 4xx status. (1.6)"
        }
    }
}

pub(super) fn put_price(status: Status) -> &'static str {
    match status {
        Status::Code(200) => {
            "Setting a valid price gets 200 if a majority of the nodes can store it. (1.7)"
        }
        Status::Code(503) => {
            "Setting a price gets 503 if fewer than three of the five nodes can store it. (1.6, \
             1.7)"
        }
        _ => "A price must be a number above 0. Any other body gets a 4xx status. (1.6)",
    }
}

pub(super) fn get_prices(status: Status) -> &'static str {
    match status {
        Status::Code(503) => {
            "A read of a price gets 503 if fewer than three of the five nodes answer. (1.7)"
        }
        Status::Code(404) => {
            "If a majority of the nodes answers, a read of a symbol that has no price gets 404. \
             (1.6, 1.7)"
        }
        _ => {
            "If a majority of the nodes answers, a read of a symbol that has a price gets 200. \
             (1.6, 1.7)"
        }
    }
}

pub(super) fn node_status(status: Option<&str>) -> &'static str {
    match status {
        Some("Degraded") => {
            "A node is `Degraded` once it has been silent for longer than `heartbeat_timeout`, \
             until the silence has lasted ten times as long. (1.5)"
        }
        Some("Failed") => {
            "A node is `Failed` once it has been silent for longer than ten times \
             `heartbeat_timeout`. (1.5)"
        }
        _ => {
            "A node is `Healthy` if a message from it has arrived within the last \
             `heartbeat_timeout`. (1.5)"
        }
    }
}
