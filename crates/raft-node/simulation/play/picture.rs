//! A server with its role, what it has stored and applied, and the answers that the clients got, in
//! their order.

use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::node::Node;

pub(super) fn of(node: &Node) -> Picture {
    let observed = &node.observed;
    let picture = if observed.leads {
        Picture::new(Shape::Leader, "leader")
    } else {
        Picture::new(Shape::Server, "follower")
    };
    let full = Item::new("disk full").mark(Mark::Refused);

    // The two lists can be matched only by their names, since a node's formats are its own.
    let mut unapplied = observed.stored.clone();
    for name in &observed.applied {
        if let Some(index) = unapplied.iter().position(|product| product == name) {
            unapplied.remove(index);
        }
    }
    let applied = observed.applied.iter().enumerate().map(|(index, name)| {
        Item::value(name).mark_if(observed.applied[..index].contains(name), Mark::Wrong)
    });
    // A retry stays in the log, although the state machine skips it.
    let unapplied = unapplied.iter().map(|product| {
        if observed.applied.iter().any(|name| name == product) {
            Item::value(product).note("skipped").mark(Mark::Refused)
        } else {
            Item::value(product).mark(Mark::Tentative)
        }
    });
    let entries: Vec<_> = applied.chain(unapplied).collect();

    let answers = node.game.answers.borrow();
    picture
        .term("term", observed.term)
        .holds(node.is_disk_full.then_some(full))
        .with(Part::log("Replicated products", 0, &entries, |_, item| {
            item.clone()
        }))
        .with(Part::items("Answers to clients, in order", answers.iter().cloned()).common())
}
