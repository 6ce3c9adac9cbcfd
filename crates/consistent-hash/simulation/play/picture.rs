//! The ring as a router sees it, with the server to which it sends each key.

use consistent_hash::hash_key;
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::router::{Router, TEAS};

fn place(hash: u64) -> f64 {
    hash as f64 / u64::MAX as f64
}

fn key(router: &Router, index: usize) -> (f64, Item) {
    let tea = TEAS[index];
    let mut item = Item::new(tea);
    if let Some(primary) = &router.primaries[index] {
        item = item.colour_of(primary).note(format!("on {primary}"));
        if let Some((changed, before)) = &router.last_change
            && let Some(old) = before[index].as_ref().filter(|old| *old != primary)
        {
            let is_needless = old != changed && primary != changed;
            item = item
                .note(format!("{old} → {primary}"))
                .mark_if(is_needless, Mark::Wrong);
        }
    }
    (place(hash_key(tea)), item)
}

fn copies(router: &Router) -> Vec<Item> {
    let Some(stored) = &router.stored else {
        return Vec::new();
    };
    let copy = |name: &str| Item::value(name).note(stored.tea);
    let mut copies = Vec::new();
    for (index, name) in stored.servers.iter().enumerate() {
        copies.push(copy(name).mark_if(stored.servers[..index].contains(name), Mark::Wrong));
    }
    let primary = router.primary(stored.tea);
    let lacking = primary.filter(|name| !stored.servers.contains(name));
    copies.extend(lacking.map(|name| copy(name).mark(Mark::Missing)));
    copies
}

pub(super) fn of(router: &Router) -> Picture {
    let positions = router.ring.iter().flat_map(|ring| ring.ring_debug());
    let positions = positions.map(|(hash, name)| (place(hash), Item::value(name)));
    // Before the first server joins, a game runs none of the exercise's code.
    let keys = (0..TEAS.len()).filter(|_| router.ring.is_some());
    let keys = keys.map(|index| key(router, index));
    let members = router.members.iter().map(|(name, weight)| {
        let is_latest = matches!(&router.last_change, Some((changed, _)) if changed == name);
        let remark = if is_latest { ", new" } else { "" };
        Item::value(name).note(format!("×{weight}{remark}"))
    });
    Picture::new(Shape::Server, "router")
        .with(Part::ring(
            "Servers and keys by their hash",
            positions,
            keys,
        ))
        .with(Part::items("Servers and their weights", members))
        .with(Part::items("Copies of the stored key", copies(router)))
}
