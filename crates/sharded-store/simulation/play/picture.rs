//! The controller above the groups, the clients below them, and which group has a copy of which shard.

use stories::picture::{Item, Mark, Part, Picture, Shape};
use testbed::NodeId;

use super::{OPERATOR, SHARDS, marker};
use crate::simulation::node::{Caller, Group, Node, Role};
use crate::{Address, CONTROLLER, Reply, Request};

pub(super) fn of_node(node: &Node, id: NodeId) -> Picture {
    let client = |role| {
        let picture = Picture::new(Shape::Client, role).tier(2);
        picture.links(node.layout.servers())
    };
    match &node.role {
        Role::Group(group) => of_group(group, node.layout.address(id)),
        Role::Client(caller) if caller.id == OPERATOR => client("operator").holds(task(caller)),
        Role::Client(caller) => client("").holds(task(caller)).with(answer(caller)),
        Role::Gone => client("gone"),
    }
}

fn of_group(group: &Group, address: Address) -> Picture {
    let picture = if address == Address::Group(CONTROLLER) {
        Picture::new(Shape::Server, "controller").tier(0)
    } else {
        Picture::new(Shape::Store, "group").tier(1)
    };
    let held = marker::shards_in(&group.state);
    let slots = (0..SHARDS).map(|shard| {
        let item = Item::new(shard).colour(shard as u64 + 1);
        held.contains(&shard).then_some(item)
    });
    let old_leader = Item::new("old leader").mark(Mark::Tentative);
    picture
        .holds(group.deposed.is_some().then_some(old_leader))
        .with(Part::slots("shards", slots))
}

/// The request in progress.
fn task(caller: &Caller) -> Option<Item> {
    let request = caller.requests.last().filter(|_| caller.is_busy())?;
    let item = match request {
        Request::Transact { reads, writes, .. } => {
            let verb = if writes.is_empty() { "read" } else { "write" };
            Item::new(format!("{verb} {}", stories::list(reads)))
        }
        Request::Move(targets) => {
            let (shard, group) = targets.first_key_value()?;
            Item::new(format!("{shard} → g{group}")).colour(*shard as u64 + 1)
        }
        Request::Owners => Item::new("owners"),
    };
    Some(item.mark(Mark::Tentative))
}

fn answer(caller: &Caller) -> Part {
    let mut items = Vec::new();
    if let Some(Reply::Done { before, .. }) = caller.replies.last() {
        for (key, (version, value)) in before {
            let item = Item::new(format!("{key}: {}", or_empty(value))).colour(key + 1);
            items.push(item.note(format!("v{version}")));
        }
    }
    Part::items("last transaction found", items)
}

pub(super) fn or_empty(value: &str) -> &str {
    if value.is_empty() { "empty" } else { value }
}
