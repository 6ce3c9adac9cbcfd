//! The liar with all that it has said, and how far each correct replica has got with each request.

use byzantine_fault_tolerance::PbftMessage;
use stories::list;
use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};
use testbed::NodeId;

use super::node::{Node, Replica};
use super::operation::entry_text;

/// A message of the faulty replica, in the colour of its request.
pub(super) fn statement(message: &PbftMessage, receivers: &[NodeId]) -> Item {
    let (verb, subject) = match message {
        PbftMessage::ViewChange { prepared, .. } if !prepared.is_empty() => ("claim", &prepared[0]),
        PbftMessage::ViewChange { .. } => ("view-change", message),
        PbftMessage::Prepare { .. } => ("prepare", message),
        PbftMessage::Commit { .. } => ("commit", message),
        _ => ("pre-prepare", message),
    };
    let item = match subject.ballot() {
        Some((_, seq, digest)) => {
            let entry = entry_text(seq, digest);
            Item::new(format!("{verb} {entry}")).colour_of(request_in(&entry))
        }
        None => Item::new(verb),
    };
    item.note(format!("to {}", list(receivers.iter().map(|id| id - 1))))
}

/// The `x` of `1:x`.
fn request_in(entry: &str) -> &str {
    entry.split_once(':').map_or(entry, |(_, request)| request)
}

fn requests(replica: &Replica) -> Part {
    let mut slots = Vec::new();
    let voted = replica.voted.values().map(|entry| (entry, "voted"));
    let prepared = replica.prepared.values().map(|entry| (entry, "prepared"));
    let executed = replica.executed.iter().map(|entry| (entry, "executed"));
    for (entry, stage) in voted.chain(prepared).chain(executed) {
        let seq = entry
            .split(':')
            .next()
            .and_then(|it| it.parse::<u16>().ok());
        let Some(place) = seq.and_then(|seq| usize::from(seq).checked_sub(1)) else {
            continue;
        };
        slots.resize(slots.len().max(place + 1), None);
        slots[place] = Some((request_in(entry), stage));
    }
    Part::log("Requests in order", 0, &slots, |_, slot| match *slot {
        Some((request, "executed")) => Item::value(request).note("executed"),
        Some((request, stage)) => Item::value(request).note(stage).mark(Mark::Tentative),
        None => Item::new("").mark(Mark::Gone),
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
