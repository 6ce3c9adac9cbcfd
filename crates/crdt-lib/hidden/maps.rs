//! Criterion "maps": a removal takes away the part of a value that it has seen.

use std::hash::Hash;

use testbed::{check, check_eq, check_items, check_text};

use super::replicas::{Change, Subject, actor_id, agree};
use super::sides::{reference_side as reference, submission_side as submission};
use super::{SIZE_MAX, size};
use crate::{Causal, CrdtMap, GCounter, MVReg, Orswot, StateCrdt, VectorClock};

/// A set to which actor 1 has added one element, outside any map.
fn set_of<T: Clone + Eq + Hash>(element: T) -> Orswot<T> {
    let mut set = Orswot::new();
    set.add(element, 1);
    set
}

#[test]
fn a_removal_leaves_what_it_has_not_seen() {
    let mut here = CrdtMap::new();
    here.insert("cart", set_of("milk"));
    let mut there = here.clone();
    there.remove(&"cart");

    here.get_mut(&"cart")
        .expect("`get_mut` should find a key that was inserted")
        .add("eggs", 1);
    here.merge(&there);
    there.merge(&here);
    for (replica, map) in [("changed", &here), ("removed", &there)] {
        let cart = map.get(&"cart");
        let items: Vec<&&str> = cart.iter().flat_map(|cart| cart.iter()).collect();
        check_eq(
            &format!(
                "one replica removes a cart with milk while another adds eggs; the merged cart at \
                 the one that {replica} it"
            ),
            items,
            vec![&"eggs"],
            "Removing a key cancels only the changes that the removing replica had seen. That \
             replica had seen the milk but not the eggs, so the eggs stay. (1.7)",
        );
    }
}

#[test]
fn changes_of_an_emptied_value_keep_their_numbers() {
    let mut here = CrdtMap::new();
    here.insert("cart", set_of("milk"));
    here.insert("wishes", set_of("milk"));

    let cart = here
        .get_mut(&"cart")
        .expect("`get_mut` should find a key that was inserted");
    cart.add("eggs", 1);
    cart.remove(&"milk");
    cart.remove(&"eggs");
    let mut there = CrdtMap::new();
    there.merge(&here);

    let wishes = here
        .get_mut(&"wishes")
        .expect("`get_mut` should find a key that was inserted");
    wishes.add("tea", 1);
    there.merge(&here);

    let wishes = there.get(&"wishes");
    check_eq(
        "eggs are added to the cart, which is then emptied; another replica merges the map, before \
         and after tea is added to the wishes: whether tea is there",
        wishes.is_some_and(|wishes| wishes.contains(&"tea")),
        true,
        "A map must never give two changes the same dot (actor and number), even under different \
         keys. The map must therefore remember the dots of a value that has become empty. (1.7)",
    );
}

/// Compares only what is left in the maps, for the essential rule.
#[track_caller]
fn agree_on_content<R, S>(test: &str)
where
    R: Subject + reference::Elements + 'static,
    S: Subject + submission::Elements + 'static,
{
    agree::<reference::Content<R>, submission::Content<S>>(test);
    check_insert_of_an_empty_value::<S>();
}

#[track_caller]
fn check_insert_of_an_empty_value<S: Subject + submission::Elements>() {
    let (mut here, mut there) = (S::start(1), S::start(2));
    here.change(Change::Add(0), 1);
    there.merge_with(&here);
    here.change(Change::InsertEmpty(0), 1);
    let before_the_merge = here.elements();
    here.merge_with(&there);
    there.merge_with(&here);
    check_eq(
        &format!(
            "replica 0 {}, replica 1 merges it, and replica 0 {}: the content of replica 0, and of \
             both after they merge",
            S::describe(Change::Add(0)),
            S::describe(Change::InsertEmpty(0))
        ),
        [before_the_merge, here.elements(), there.elements()],
        Default::default(),
        "`insert` replaces the value of a key, so it removes every part of the old value that the \
         map has seen. This holds even if the new value is empty. (1.7)",
    );
}

#[test]
fn no_item_of_a_value_is_lost_or_comes_back() {
    agree_on_content::<reference::MapOfSets, submission::MapOfSets>("content_of_maps");
    agree_on_content::<reference::MapOfMaps, submission::MapOfMaps>("content_of_maps_in_maps");
    a_large_map_merges_removals();
}

fn a_large_map_merges_removals() {
    let (mut here, mut there) = (CrdtMap::new(), CrdtMap::new());
    for key in 0..1_100 {
        here.insert(key, set_of(0_u8));
    }
    there.merge(&here);
    (0..1_100).step_by(2).for_each(|key| there.remove(&key));
    here.merge(&there);

    let is_left = |key: &u32| here.get(key).is_some_and(|value| value.contains(&0));
    let left: Vec<u32> = (0..1_100).filter(is_left).collect();
    let odd: Vec<u32> = (1..1_100).step_by(2).collect();
    check_items(
        "the keys with an element, of 0 to 1,099, after merging a replica that has removed the \
         even ones",
        &left,
        &odd,
        "Removing a key must take away the changes that the removal has seen, and no others. (1.7)",
    );
}

#[test]
fn no_register_or_counter_is_lost_or_comes_back() {
    agree_on_content::<reference::MapOfRegisters, submission::MapOfRegisters>("registers_in_maps");
    agree_on_content::<reference::MapOfCounters, submission::MapOfCounters>("counters_in_maps");
    a_removed_write_does_not_come_back();
}

fn a_removed_write_does_not_come_back() {
    let mut register = MVReg::new();
    let mut clock = VectorClock::new();
    clock.inc(1);
    register.set(7_u8, clock.clone());

    let mut removal = MVReg::new();
    removal.see(&clock);
    register.merge(&removal);

    register.set(7, clock);
    check_eq(
        "`read` after a write was removed, by merging an empty register that has seen it, and \
         arrived again by `set`",
        register.read(),
        vec![],
        "`set` must ignore a write that the register has already seen, even if that write has \
         since been removed. (1.5, 1.7)",
    );
}

/// A clock that has seen `count` changes of each of these actors.
fn clock_of(actors: &[u64], count: u64) -> VectorClock {
    let mut clock = VectorClock::new();
    for &actor in actors {
        for _ in 0..count {
            clock.inc(actor_id(actor));
        }
    }
    clock
}

/// A value that holds the changes 1 and 4 of actor 1, and one change of actor 2.
fn value_with_a_gap<V: Subject + Causal>() -> V {
    let mut value = V::default();
    value.change(Change::Add(0), 1);
    value.see(&clock_of(&[1], 3));
    value.change(Change::Add(1), 1);

    let mut other = V::default();
    other.change(Change::Add(2), 2);
    value.merge(&other);
    value
}

/// Calls the methods of `Causal` directly, as another implementation of a map would.
#[track_caller]
fn check_renumbering<V: Subject + Causal>() {
    const ACTORS: [u64; 3] = [1, 2, 3];
    const EARLIER_CHANGES: u64 = 10;

    let mut value: V = value_with_a_gap();
    let earlier = clock_of(&ACTORS, EARLIER_CHANGES);
    let counts = |value: &V| ACTORS.map(|actor| value.seen().get(&actor_id(actor)));
    let before = value.show();
    let expected = counts(&value).map(|count| count + EARLIER_CHANGES);

    value.renumber(&earlier);
    let action = "a value with changes of two actors is renumbered to follow 10 changes each of \
        three actors";
    let rule = "After `renumber(changes)`, the value must have seen all of `changes`. The changes \
        that the value already held get new numbers, which come after those in `changes`. (1.2)";
    check_eq(&format!("{action}; `seen`"), counts(&value), expected, rule);

    let mut removal = V::default();
    removal.see(&earlier);
    value.merge(&removal);
    check_text(
        &format!(
            "{action}, and then merges an empty value that has seen only those earlier changes"
        ),
        value.show(),
        before,
        rule,
    );

    removal.change(Change::Add(3), 3);
    removal.see(&value.seen());
    value.merge(&removal);
    check_text(
        "a value merges another value that was told, through `see`, about all of the first value's \
         changes",
        value.show(),
        removal.show(),
        "A merge must drop a change that the other replica has seen but no longer holds, because \
         the other replica has removed that change. (1.3)",
    );
}

#[test]
fn maps_of_sets_agree_with_the_reference_and_their_values_implement_causal() {
    agree::<reference::MapOfSets, submission::MapOfSets>("maps_of_sets");
    check_renumbering::<submission::Set>();
}

#[test]
fn maps_of_registers_agree_with_the_reference_and_their_values_implement_causal() {
    agree::<reference::MapOfRegisters, submission::MapOfRegisters>("maps_of_registers");
    check_renumbering::<submission::Register>();
}

#[test]
fn maps_of_counters_agree_with_the_reference_and_their_values_implement_causal() {
    agree::<reference::MapOfCounters, submission::MapOfCounters>("maps_of_counters");
    check_renumbering::<submission::Growing>();
}

#[test]
fn maps_of_maps_agree_with_the_reference_and_their_values_implement_causal() {
    agree::<reference::MapOfMaps, submission::MapOfMaps>("maps_of_maps");
    check_renumbering::<submission::MapOfSets>();
}

#[test]
fn a_map_keeps_nothing_of_removed_keys() {
    let counter = || {
        let mut counter = GCounter::new();
        counter.inc(1);
        counter
    };
    let mut here = CrdtMap::new();
    let mut there = CrdtMap::new();
    here.insert(7, counter());
    for key in 1_000..1_300_u32 {
        here.insert(key, counter());
        there.merge(&here);
        there.remove(&key);
        here.merge(&there);
    }

    let mut alone = here.clone();
    for key in 2_000..2_300 {
        alone.insert(key, counter());
        alone.remove(&key);
    }

    for map in [&here, &there, &alone] {
        let keys: Vec<&u32> = map.keys().take(5).collect();
        check_eq(
            "up to five keys, after 300 were inserted at one replica and removed at another, with \
             merges between",
            keys,
            vec![&7],
            "`keys` must not list a key that was removed. Here every key except 7 was removed. \
             (1.7)",
        );
        check(
            size(map) <= SIZE_MAX,
            "the number of characters in the debug text of a map with one key, after 300 removals",
            &size(map),
            "at most 1,000, because a map may keep only its values and one number for each actor \
             (1.3)",
        );
    }

    check_emptied_values_are_dropped("get_mut", |map, key| {
        if let Some(value) = map.get_mut(&key) {
            value.remove(&0);
        }
    });
    check_emptied_values_are_dropped("insert", |map, key| map.insert(key, Orswot::new()));
}

/// `empty` must empty a key's value, by means of the method that `call` names.
fn check_emptied_values_are_dropped(call: &str, empty: fn(&mut CrdtMap<u32, Orswot<u8>>, u32)) {
    let mut map = CrdtMap::new();
    for key in 0..300_u32 {
        map.insert(key, set_of(0));
        empty(&mut map, key);
    }
    map.insert(300, set_of(0));
    check(
        size(&map) <= SIZE_MAX,
        &format!(
            "the number of characters in the debug text of a map with one key, after 300 other \
             keys were emptied with `{call}`"
        ),
        &size(&map),
        "at most 1,000, because a map must drop the keys whose values are empty (1.3, 1.7)",
    );
}
