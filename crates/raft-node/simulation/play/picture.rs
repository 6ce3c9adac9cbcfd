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
    let applied = observed.applied.iter().map(String::as_str);
    let products: Vec<_> = applied.chain(unapplied).collect();

    let terms = node.game.terms.borrow();
    let log = Part::log("Replicated products", 0, &products, |index, &product| {
        let place = index as usize - 1;
        let earlier = products[..place]
            .iter()
            .filter(|it| **it == product)
            .count();
        let item = terms.colour(Item::new(product), product, earlier);
        if place < observed.applied.len() {
            item.mark_if(earlier > 0, Mark::Wrong)
        } else if observed.applied.iter().any(|name| name == product) {
            // A retry stays in the log, although the state machine skips it.
            item.note("skipped").mark(Mark::Refused)
        } else {
            item.mark(Mark::Tentative)
        }
    });

    let answers = node.game.answers.borrow();
    picture
        .term("term", observed.term)
        .holds(node.is_disk_full.then_some(full))
        .with(log)
        .with(Part::items("Answers to clients, in order", answers.iter().cloned()).common())
}
