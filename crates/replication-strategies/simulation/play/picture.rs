//! The cart and the hints on each replica, and the answers that the clients got, in their order.

use replication_strategies::Record;
use stories::list;
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::action::values;
use super::messages::STAND_IN;
use super::shop::Shop;

/// The siblings, or the tombstone.
fn contents(record: &Record) -> Vec<Item> {
    if record.values.is_empty() && !record.seen.is_empty() {
        return vec![Item::new("deleted").mark(Mark::Gone)];
    }
    values(record).into_iter().map(Item::value).collect()
}

pub(super) fn of(shop: &Shop, node: &str) -> Picture {
    let record = shop.record(node);
    let seen = record.seen.iter();
    let version = list(seen.map(|(id, number)| format!("{id}:{number}")));
    let mut cart = contents(&record);
    if let Some(last) = cart.pop() {
        cart.push(last.note(format!("[{version}]")));
    }
    for hint in shop.hints(node) {
        let note = format!("hint for {}", hint.target_node);
        let hinted = contents(&hint.value).into_iter();
        cart.extend(hinted.map(|item| item.mark(Mark::Leaving).note(&note)));
    }
    let is_stand_in = node == STAND_IN;
    Picture::new(Shape::Store, if is_stand_in { "stand-in" } else { "home" })
        .with(Part::items("The cart (N = 3, R = W = 2)", cart))
        .with(Part::items("Operations in order", shop.operations.iter().cloned()).common())
}
