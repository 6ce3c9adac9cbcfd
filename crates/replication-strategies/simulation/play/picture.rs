//! The cart and the hints on each replica, and the answers that the clients got, in their order.

use replication_strategies::{Record, ReplicationError};
use stories::list;
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::shop::{Action, IDS, Shop, values};

/// An action at `node` with its answer.
pub(super) fn operation(
    node: &str,
    action: &Action,
    answer: &Result<String, ReplicationError>,
) -> Item {
    let item = match (action, answer) {
        (Action::Get(client), Ok(found)) => Item::new(format!("{client} gets {found}")),
        (Action::Get(client), Err(_)) => Item::new(format!("{client} cannot read")),
        (Action::Put(client, Some(value)), _) => {
            let put = Item::new(format!("{client} puts {value}"));
            put.colour_of(value).mark(Mark::Good)
        }
        (Action::Put(client, None), _) => Item::new(format!("{client} deletes")).mark(Mark::Good),
        (Action::Handoff, _) => return Item::new("hinted handoff"),
        (Action::AntiEntropy, _) => return Item::new("anti-entropy"),
        (Action::Purge, _) => return Item::new("purge"),
    };
    item.note(format!("at {node}"))
        .mark_if(answer.is_err(), Mark::Refused)
}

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
    let is_stand_in = IDS.last() == Some(&node);
    Picture::new(Shape::Store, if is_stand_in { "stand-in" } else { "home" })
        .with(Part::items("The cart (N = 3, R = W = 2)", cart))
        .with(Part::items("Operations in order", shop.operations.iter().cloned()).common())
}
