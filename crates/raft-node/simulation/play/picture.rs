//! A server with its role, what it has stored and applied, and the answers that the clients got, in their order.

use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::node::Node;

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
