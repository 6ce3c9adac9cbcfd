//! Draws a node with its role and its log, beside the writes that clients were told are saved.

use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};

use super::node::{Game, Node};
use super::saved_write::SavedWrite;
use super::status::Role;

/// Draws a record in the colour of its epoch, which is that of the primary that wrote it.
fn record(value: &str, game: &Game) -> Item {
    match game.epochs.borrow().get(value) {
        Some(epoch) => Item::new(value).colour(epoch.0),
        None => Item::new(value),
    }
}

/// Draws an acknowledged write. It is lost once a primary lacks it and no running node has a copy.
fn acknowledged(write: &SavedWrite, game: &Game) -> Item {
    let running = game.running.borrow();
    let has_copy = running.values().any(|it| write.is_in(&it.status().log));
    let is_lacking = running.values().any(|it| write.is_lost_at(&it.status()));
    let item = record(&write.value, game);
    if is_lacking && !has_copy {
        item.note("acknowledged, but lost").mark(Mark::Missing)
    } else {
        item.note(format!("by node {}", write.node))
            .mark(Mark::Good)
    }
}

pub(super) fn of(node: &Node, at: Viewpoint<'_>) -> Picture {
    let status = node.server.status();
    let saved = node.game.saved.borrow();
    let shape = match status.role {
        Role::Primary => Shape::Leader,
        Role::Unelected | Role::Candidate => Shape::Candidate,
        Role::Replica => Shape::Server,
    };

    // A record is tentative until it, or a later one in this log, has been acknowledged.
    let held = saved.iter().filter(|write| write.is_in(&status.log));
    let last_saved = held.map(|write| write.lsn.0).max().unwrap_or(0);
    let log = Part::log("Log", 0, &status.log, |lsn, value| {
        record(value, &node.game).mark_if(lsn > last_saved, Mark::Tentative)
    });

    let lost = saved.iter().find(|write| write.is_lost_at(&status));
    let writes = saved.iter().map(|write| acknowledged(write, &node.game));
    let picture = Picture::new(shape, status.role.to_string())
        .term("epoch", status.epoch.0)
        .holds(lost.map(|write| Item::new(format!("lacks {}", write.value)).mark(Mark::Wrong)))
        .with(log)
        .with(Part::items("What clients were told is saved", writes).common());
    match (at.names.len(), at.id) {
        (4, 1 | 2) => picture.site("Data centre West"),
        (4, _) => picture.site("Data centre East"),
        _ => picture,
    }
}
