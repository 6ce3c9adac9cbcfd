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

/// The term of the leader that wrote each entry. A node's formats are its own, so an entry is known
/// by its product, and by the number of earlier entries for that product.
#[derive(Default)]
pub(super) struct Terms(Vec<(String, usize, u64)>);

impl Terms {
    /// Notes the entries that a leader has written in one step.
    pub(super) fn note(&mut self, before: &Observed, after: &Observed) {
        if !after.leads {
            return;
        }
        for &product in &after.stored {
            let count = |node: &Observed| node.stored.iter().filter(|it| **it == product).count();
            for earlier in count(before)..count(after) {
                self.0.push((product.to_owned(), earlier, after.term));
            }
        }
        // If the store's format hides the names, an entry is first seen when it is applied.
        for product in &after.applied {
            if self.find(product, 0).is_none() {
                self.0.push((product.clone(), 0, after.term));
            }
        }
    }

    fn find(&self, product: &str, earlier: usize) -> Option<u64> {
        let mut entries = self.0.iter();
        let (.., term) = entries.rfind(|(name, count, _)| name == product && *count == earlier)?;
        Some(*term)
    }

    /// Gives `item` the colour of the leader that wrote this entry, if one has.
    pub(super) fn colour(&self, item: Item, product: &str, earlier: usize) -> Item {
        match self.find(product, earlier) {
            Some(term) => item.colour(term),
            None => item,
        }
    }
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
    let item = Item::new(format!("create {product}"));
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
