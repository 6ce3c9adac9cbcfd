//! Criterion "lookups": the first position at or after the hash, around the circle.

use testbed::strategy::{Just, prop_oneof};

use super::reference::hash_vnode;
use super::rings::{
    Call, Shown, add, add_hosts, agree_at_size, agree_with_the_reference, collisions, lookup,
    on_a_ring, remove,
};
use super::shared::check_shared;

#[test]
fn known_keys_belong_to_the_nodes_that_other_clients_find() {
    primaries_agree_on_random_rings();
    primaries_agree_on_a_large_ring();
    check_shared(
        "the primaries of lookup(key) and lookup_hash(0)",
        |shared| [shared.lookup("key"), shared.lookup_hash(0)].map(|found| Some(found?.primary.id)),
        |plain| [plain.lookup("key"), plain.lookup_hash(0)].map(|found| Some(found?.primary.id)),
    );
}

fn primaries_agree_on_random_rings() {
    let calls = || {
        let call = prop_oneof![
            60 => add(vec![0, 1, 1, 2, 3]),
            20 => remove(),
            1 => add_hosts(),
            120 => lookup(),
        ];
        on_a_ring(0..9_usize, Just(1), call)
    };
    agree_with_the_reference("lookups", 210, calls, &[Shown::Primary]);
    agree_with_the_reference(
        "primaries at collisions",
        150,
        collisions,
        &[Shown::Primary],
    );
}

fn primaries_agree_on_a_large_ring() {
    // Look up keys that hash exactly to a virtual node. For the heavy node, take the highest index
    // whose successor on the ring is a host, so that the primary changes if it is missing.
    let heavy = (0..12_000).map(|index| (hash_vnode("heavy", index), index));
    let hosts = (0..300).map(|number| (hash_vnode(&format!("host{number}"), 0), 0));
    let mut points: Vec<(u64, usize)> = heavy.chain(hosts).collect();
    points.sort_unstable();
    let before_hosts = points.windows(2).filter(|pair| pair[1].1 == 0);
    let index = before_hosts.map(|pair| pair[0].1).max().unwrap_or(0);
    let keys = [
        format!("heavy#{index}"),
        "host0#0".to_owned(),
        "host299#0".to_owned(),
    ];
    agree_at_size(
        12_000,
        300,
        1,
        keys.map(|key| Call::Lookup { key }).to_vec(),
        &[Shown::Primary],
    );
}
