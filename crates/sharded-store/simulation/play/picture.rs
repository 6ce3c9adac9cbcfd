//! The groups with their values and locks, and below them the clients with their last answers.

use stories::picture::{Item, Mark, Part, Picture, Shape};
use testbed::NodeId;

use super::probe::{KeyState, Probe};
use super::{OPERATOR, marker};
use crate::simulation::node::{Caller, Group, Node, Role};
use crate::{Address, CONTROLLER, GroupId, Key, Reply, Request, Setup, Version};

pub(super) fn of_node(node: &Node, id: NodeId) -> Picture {
    let client = |role| {
        let picture = Picture::new(Shape::Client, role).tier(1);
        picture.links(node.layout.servers())
    };
    match (&node.role, node.layout.address(id)) {
        (Role::Group(group), Address::Group(id)) => of_group(group, id, &node.layout.setup),
        (Role::Client(caller), _) if caller.id == OPERATOR => {
            client("operator").holds(task(caller))
        }
        (Role::Client(caller), _) => client("").holds(task(caller)).with(answer(caller)),
        _ => client("gone"),
    }
}

fn of_group(group: &Group, id: GroupId, setup: &Setup) -> Picture {
    let has_old_leader = group.deposed.is_some();
    let old_leader = has_old_leader.then(|| Item::new("old leader").mark(Mark::Tentative));
    if id == CONTROLLER {
        let picture = Picture::new(Shape::Server, "controller");
        return picture.tier(0).holds(old_leader);
    }

    let probe = Probe {
        group: id,
        state: &group.state,
        setup,
    };
    let mut items = Vec::new();
    let mut locked = Vec::new();
    for shard in marker::shards_in(&group.state) {
        let key = shard as Key;
        let bare = Item::new(key).colour(key + 1);
        items.push(match probe.key_state(shard) {
            KeyState::Free((version, value)) => entry("", key, version, &value),
            KeyState::Locked(found) => {
                locked.push(key);
                let item = found.map_or(bare, |(version, value)| entry("", key, version, &value));
                item.note("locked").mark(Mark::Locked)
            }
            KeyState::Unanswered => bare.note("no answer").mark(Mark::Tentative),
        });
    }

    let lock = locked.first().map(|first| {
        let item = Item::new(stories::list(&locked)).colour(first + 1);
        item.mark(Mark::Locked)
    });
    Picture::new(Shape::Store, "")
        .tier(0)
        .holds(old_leader.or(lock))
        .with(Part::items("keys and their values", items))
}

/// Returns a box such as `0: ana1 v1`, with `prefix` in front.
fn entry(prefix: &str, key: Key, version: Version, value: &str) -> Item {
    let item = Item::new(format!("{prefix}{key}: {}", or_empty(value))).colour(key + 1);
    match version {
        0 => item,
        _ => item.note(format!("v{version}")),
    }
}

/// The request in progress.
fn task(caller: &Caller) -> Option<Item> {
    if !caller.is_busy() {
        return None;
    }
    let request = caller.requests.last()?;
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

/// Shows what the client's last finished transaction wrote, or else what it read.
fn answer(caller: &Caller) -> Part {
    let mut items = Vec::new();
    let finished = caller.requests.iter().zip(&caller.replies);
    if let Some((index, (Request::Transact { writes, .. }, Reply::Done { before, .. }))) =
        finished.enumerate().next_back()
    {
        for (key, (version, value)) in before {
            let item = match writes.get(key) {
                Some(new) => entry("wrote ", *key, version.saturating_add(1), new),
                None => entry("read ", *key, *version, value),
            };
            items.push(item.mark_if(caller.wrong_reply.get() == Some(index), Mark::Wrong));
        }
    }
    Part::items("last finished transaction", items)
}

pub(super) fn or_empty(value: &str) -> &str {
    if value.is_empty() { "empty" } else { value }
}
