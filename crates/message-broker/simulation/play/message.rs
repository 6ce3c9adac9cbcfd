//! The calls to the broker, and its responses.

use std::fmt;

use message_broker::Offset;
use stories::and_list;

pub(super) const ORDERS: &str = "orders";
/// A topic that stays empty. A worker who joins for it is a member, but cannot own the orders.
pub(super) const RETURNS: &str = "returns";

#[derive(Clone)]
pub(crate) enum Message {
    Request(Request),
    Response(Request, Response),
}

#[derive(Debug, Clone)]
pub(crate) enum Request {
    Publish(String),
    Join(&'static str),
    Leave,
    /// The handout assumes that a poll is never lost or repeated. So a worker numbers its polls,
    /// and uses the same number until it gets an answer.
    Poll(u64),
    Acknowledge(Order),
    Nack(Order),
}

#[derive(Clone)]
pub(crate) enum Response {
    Stored(Order),
    Delivered(Vec<Order>),
    Accepted,
    Refused,
}

/// An order at its place in the log.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Order {
    pub(super) offset: Offset,
    pub(super) id: String,
}

impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.id)
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(request) => match request {
                Request::Publish(id) => write!(f, "publish {id}"),
                Request::Join(topic) => write!(f, "join for {topic}"),
                Request::Leave => f.write_str("leave"),
                Request::Poll(_) => f.write_str("poll"),
                Request::Acknowledge(order) => {
                    write!(f, "acknowledge {order}, offset {}", order.offset)
                }
                Request::Nack(order) => write!(f, "nack {order}, offset {}", order.offset),
            },
            Self::Response(_, response) => match response {
                Response::Stored(order) => write!(f, "{order} has offset {}", order.offset),
                Response::Delivered(orders) if orders.is_empty() => f.write_str("no orders"),
                Response::Delivered(orders) => write!(f, "deliver {}", and_list(orders)),
                Response::Accepted => f.write_str("ok"),
                Response::Refused => f.write_str("refused"),
            },
        }
    }
}
