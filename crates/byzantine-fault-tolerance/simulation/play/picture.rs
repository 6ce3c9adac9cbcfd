//! Draws the faulty replica's messages, and how far each correct replica has got with each request.

use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};

use super::node::{Node, Replica};

/// Draws each sequence number's request at the furthest stage that it has reached.
fn requests(replica: &Replica) -> Part {
    let mut slots = Vec::new();
    let voted = replica.voted.values().map(|entry| (entry, "voted"));
    let prepared = replica.prepared.values().map(|entry| (entry, "prepared"));
    let executed = replica.executed.iter().map(|entry| (entry, "executed"));
    for (entry, stage) in voted.chain(prepared).chain(executed) {
        let seq = u16::try_from(entry.seq).ok();
        let Some(place) = seq.and_then(|seq| usize::from(seq).checked_sub(1)) else {
            continue;
        };
        slots.resize(slots.len().max(place + 1), None);
        slots[place] = Some((entry, stage));
    }
    Part::log("Requests in order", 0, &slots, |_, slot| {
        let Some((entry, stage)) = *slot else {
            return Item::new("").mark(Mark::Gone);
        };
        let view = replica.first_views.borrow().get(entry).copied();
        let item = Item::new(&entry.request).colour(view.unwrap_or_default());
        item.note(stage)
            .mark_if(stage != "executed", Mark::Tentative)
    })
}

pub(super) fn of(node: &Node, at: Viewpoint<'_>) -> Picture {
    let replica = match node {
        Node::Correct(replica) => replica,
        Node::Faulty(said) => {
            let said = Part::items("What replica 0 has told whom", said.iter().cloned());
            return Picture::new(Shape::Liar, "faulty").with(said.common());
        }
    };
    let view = replica.pbft.view();
    let picture = if view % at.names.len() as u64 == at.id - 1 {
        Picture::new(Shape::Leader, "primary")
    } else {
        Picture::new(Shape::Server, "backup")
    };
    let wish = Item::new(format!("wants view {}", replica.asked)).colour(replica.asked);
    picture
        .term("view", view)
        .timer("view")
        .holds((replica.asked > view).then(|| wish.mark(Mark::Tentative)))
        .with(requests(replica))
}
