//! What the picture keeps of a server, and of the answers that it gives.

use std::fmt;

use axum::http::StatusCode;
use stories::picture::{Item, Mark};
use testbed::NodeId;

/// What a server showed after its last step. Asking it again would move its clock.
#[derive(Default)]
pub(super) struct Observed {
    pub(super) leads: bool,
    pub(super) term: u64,
    pub(super) stored: Vec<&'static str>,
    pub(super) applied: Vec<String>,
}

/// What a server has answered to a client.
pub(super) enum Answer {
    NotAsked,
    Waiting,
    Creation(StatusCode, &'static str),
    Products(Vec<String>),
    ReadRefused(StatusCode),
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotAsked => f.write_str("-"),
            Self::Waiting => f.write_str("waiting"),
            Self::Creation(status, product) => write!(f, "{} {product}", status.as_u16()),
            Self::Products(names) => write!(f, "[{}]", names.join(" ")),
            Self::ReadRefused(status) => write!(f, "{}", status.as_u16()),
        }
    }
}

/// Draws the answer to a POST.
pub(super) fn creation(node: NodeId, product: &str, status: StatusCode) -> Item {
    let item = Item::new(format!("create {product}")).colour_of(product);
    let item = item.note(format!("{} from {node}", status.as_u16()));
    let is_created = status == StatusCode::CREATED;
    item.mark(if is_created {
        Mark::Good
    } else {
        Mark::Refused
    })
}

/// Draws the answer to a strong read. `required` has what was confirmed before the read began.
pub(super) fn strong_read(node: NodeId, names: &[String], required: &[&str]) -> Item {
    let is_listed = |product: &&str| names.iter().any(|name| name == product);
    Item::new(format!("read [{}]", names.join(" ")))
        .note(format!("strong, from {node}"))
        .mark_if(!required.iter().all(is_listed), Mark::Wrong)
}
