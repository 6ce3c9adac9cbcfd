//! Criterion "lookups": the first position at or after the hash, around the circle.

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof};

use super::hex;
use super::reference::hash_vnode;
use super::rings::{
    Call, Shown, add, add_hosts, agree_at_size, agree_with_the_reference, lookup,
    remove_if_written, with_new_ids,
};

/// Compares lookups on rings where each node has one position.
fn agree_on_simple_rings(lookups: fn() -> BoxedStrategy<Call>, shown: &'static [Shown]) {
    let calls = move || with_new_ids(Just(1), Just(1), prop_oneof![add(vec![1]), lookups()]);
    agree_with_the_reference("one position each", 20, calls, shown);
}

#[test]
fn a_hash_belongs_to_the_next_position() {
    agree_on_simple_rings(lookup, &[Shown::Primary]);
}

#[test]
fn the_circle_wraps_around() {
    let last_hash = || Just(Call::LookupHash { hash: u64::MAX }).boxed();
    agree_on_simple_rings(last_hash, &[Shown::Primary]);
}

#[test]
fn a_ring_without_members_has_no_primary() {
    agree_on_simple_rings(lookup, &[Shown::Primary, Shown::Misses]);
}

#[test]
fn known_keys_belong_to_the_nodes_that_other_clients_find() {
    primaries_agree_on_random_rings();
    primaries_agree_on_a_large_ring();

    // A node of weight 500 has this virtual node by default, but such a ring takes long to build.
    testbed::check_text(
        "hash_vnode(\"heavy\", 70000)",
        hex(crate::hash_vnode("heavy", 70_000)),
        hex(hash_vnode("heavy", 70_000)),
        "A virtual node is at the `hash_key` of `{id}#{index}`, however large the index is. \
         Otherwise its keys get the wrong primary. (1.3, 1.5)",
    );
}

#[test]
fn a_ring_without_positions_has_no_primary() {
    let calls = || {
        let call = prop_oneof![add(vec![0, 1]), remove_if_written(), lookup()];
        with_new_ids(0..2_usize, Just(1), call)
    };
    agree_with_the_reference("empty rings", 45, calls, &[Shown::Primary, Shown::Misses]);
}

fn primaries_agree_on_random_rings() {
    let calls = || {
        let call = prop_oneof![
            60 => add(vec![0, 1, 1, 2, 3]),
            20 => remove_if_written(),
            1 => add_hosts(),
            120 => lookup(),
        ];
        with_new_ids(1..9_usize, Just(1), call)
    };
    agree_with_the_reference("lookups", 180, calls, &[Shown::Primary]);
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
