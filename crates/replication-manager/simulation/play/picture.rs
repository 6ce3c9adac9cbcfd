//! Draws a node with its role, its log, and any acknowledged write that it has lost.

use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::node::Node;
use super::status::Role;

pub(super) fn of(node: &Node) -> Picture {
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
        Item::value(value).mark_if(lsn > last_saved, Mark::Tentative)
    });

    let lost = saved.iter().find(|write| write.is_lost_at(&status));
    Picture::new(shape, status.role.to_string())
        .term("epoch", status.epoch.0)
        .holds(lost.map(|write| Item::value(&write.value).mark(Mark::Missing)))
        .with(log)
}
