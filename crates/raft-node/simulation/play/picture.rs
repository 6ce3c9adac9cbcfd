//! A server with its role, what it has stored and applied, and the answers that the clients got, in their order.

use axum::http::StatusCode;
use stories::picture::{Item, Mark, Part, Picture, Shape};
use testbed::NodeId;

use super::node::Node;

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

pub(super) fn of(node: &Node) -> Picture {
    let sight = &node.sight;
    let picture = if sight.leads {
        Picture::new(Shape::Leader, "leader")
    } else {
        Picture::new(Shape::Server, "follower")
    };
    let full = Item::new("disk full").mark(Mark::Refused);
    // The two lists can be matched only by their names, since a node's formats are its own.
    let mut unapplied = sight.stored.clone();
    unapplied.retain(|product| sight.applied.iter().all(|name| name != product));
    let applied = sight.applied.iter().enumerate().map(|(index, name)| {
        Item::value(name).mark_if(sight.applied[..index].contains(name), Mark::Wrong)
    });
    let unapplied = unapplied
        .iter()
        .map(|name| Item::value(name).mark(Mark::Tentative));
    let entries = Vec::from_iter(applied.chain(unapplied));
    let answers = node.game.answers.borrow();
    picture
        .term("term", sight.term)
        .holds(node.is_disk_full.then_some(full))
        .with(Part::log("Replicated products", 0, &entries, |_, item| {
            item.clone()
        }))
        .with(Part::items("Answers to clients, in order", answers.iter().cloned()).common())
}
