//! Where a shard's data is, in a `State` of any design.
//!
//! Before a game begins, each shard gets a marker value under a key that no client uses. A group
//! has a copy of the shard exactly if its encoded state contains that value.

use std::collections::BTreeMap;

use testbed::{NodeId, World};

use super::SHARDS;
use crate::simulation::layout::Layout;
use crate::simulation::node::{Host, Input, Node, Tick, encode};
use crate::{Key, Request, Shard, State};

/// How many ticks the write of one marker may take. A design that needs more gets a picture without
/// shards.
const MAX_TICKS: usize = 100;
const TICKS_TO_CLEAN_UP: usize = 10;
const DELIVERIES_PER_TICK: usize = 10;

/// Returns the key under which the shard's marker is stored.
pub(super) fn key(shard: Shard) -> Key {
    (SHARDS + shard) as Key
}

fn marker(shard: Shard) -> String {
    format!("marker of {shard}")
}

pub(super) fn shards_in(state: &State) -> Vec<Shard> {
    let bytes = encode(state);
    let text = String::from_utf8_lossy(&bytes);
    (0..SHARDS)
        .filter(|shard| text.contains(&marker(*shard)))
        .collect()
}

/// Any message can be lost, so a shard that was once in some state must always be in one.
pub(super) fn none_is_lost() -> impl FnMut(&World<Node>) -> Result<(), String> {
    let mut copies: BTreeMap<NodeId, Vec<Shard>> = BTreeMap::new();
    move |world| {
        let before: Vec<_> = copies.values().flatten().copied().collect();
        for (id, node) in world.nodes() {
            let may_have_changed = world.last_stepped() == Some(id) || !copies.contains_key(&id);
            if let Some(state) = node.state()
                && may_have_changed
            {
                copies.insert(id, shards_in(state));
            }
        }
        let is_lost = |shard: &Shard| copies.values().all(|held| !held.contains(shard));
        match before.into_iter().find(is_lost) {
            Some(shard) => Err(format!("no group has the data of shard {shard} any more")),
            None => Ok(()),
        }
    }
}

/// The encoded state of each group after a further client has written the markers.
pub(super) fn marked_states(layout: &Layout) -> BTreeMap<NodeId, Vec<u8>> {
    let mut layout = layout.clone();
    layout.clients += 1;
    let client = layout.client(layout.clients);
    let mut world = Node::cluster(&layout).steer(1);
    let is_busy = |world: &World<Node>| world.node(client).caller().is_some_and(|it| it.is_busy());
    // This world has no guarantees, so its steps cannot fail.
    let _ = world.boot();

    for shard in 0..SHARDS {
        let request = Request::Transact {
            reads: [].into(),
            expects: [].into(),
            writes: [(key(shard), marker(shard))].into(),
        };
        let _ = world.input(client, Input::Start(request));
        for _ in 0..MAX_TICKS {
            if is_busy(&world) {
                talk_and_tick(&mut world);
            }
        }
        if is_busy(&world) {
            return BTreeMap::new();
        }
    }

    for _ in 0..TICKS_TO_CLEAN_UP {
        talk_and_tick(&mut world);
    }
    let states = world.nodes();
    states
        .filter_map(|(id, node)| Some((id, encode(node.state()?))))
        .collect()
}

fn talk_and_tick(world: &mut World<Node>) {
    for _ in 0..DELIVERIES_PER_TICK {
        for envelope in world.take_messages() {
            let _ = world.deliver(&envelope);
        }
    }
    for id in world.ids() {
        let _ = world.fire_timer(id, &Tick);
    }
}
