//! What the picture keeps of a server, and of the answers that it gives.

use axum::http::StatusCode;
use stories::picture::{Item, Mark};
use testbed::NodeId;

/// What a server showed after its last step. Asking it again would move its clock.
#[derive(Default)]
pub(super) struct Sight {
    pub(super) leads: bool,
    pub(super) term: u64,
    pub(super) stored: Vec<&'static str>,
    pub(super) applied: Vec<String>,
}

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

/// `required` has what was confirmed before the read began.
pub(super) fn strong_read(node: NodeId, names: &[String], required: &[&str]) -> Item {
    let is_listed = |product: &&str| names.iter().any(|name| name == product);
    Item::new(format!("read [{}]", names.join(" ")))
        .note(format!("strong, from {node}"))
        .mark_if(!required.iter().all(is_listed), Mark::Wrong)
}
