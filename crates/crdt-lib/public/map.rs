//! Maps of other types.

use crate::{CrdtMap, GCounter, Orswot, StateCrdt};

/// Section 1.7.
#[test_kit::test]
fn a_removed_counter_starts_again() {
    let mut counter = GCounter::new();
    (0..5).for_each(|_| counter.inc(1));
    let mut here = CrdtMap::new();
    here.insert("visits", counter);
    let mut there = here.clone();
    there.remove(&"visits");
    let removed = there.get(&"visits");
    assert!(
        removed.is_none(),
        "`get` should skip a key that was removed; got {removed:?}"
    );

    here.get_mut(&"visits")
        .expect("this replica should still have the key: it has not merged the removal")
        .inc(1);
    here.merge(&there);
    there.merge(&here);
    assert_eq!(
        here.get(&"visits")
            .expect("the key should stay: the removal has not seen the last increment")
            .read(),
        1,
        "the counter should show only the one increment that the removal has not seen"
    );
    assert_eq!(
        there
            .get(&"visits")
            .expect("the key should be back: the removal has not seen the last increment")
            .read(),
        1,
        "the replica that removed the key should also show only the increment that it had not seen"
    );
}

type Lists = CrdtMap<&'static str, Orswot<&'static str>>;

/// A set that actor 1 has built outside of any map.
fn set_of(item: &'static str) -> Orswot<&'static str> {
    let mut set = Orswot::new();
    set.add(item, 1);
    set
}

fn items(map: &Lists, key: &'static str) -> Vec<&'static str> {
    map.get(&key)
        .into_iter()
        .flat_map(|set| set.iter().copied())
        .collect()
}

/// Section 1.7.
#[test_kit::test]
fn changes_under_different_keys_get_different_dots() {
    let (mut phone, mut laptop) = (Lists::new(), Lists::new());
    phone.insert("cart", set_of("milk"));
    laptop.merge(&phone);
    phone.insert("gifts", set_of("tea"));
    laptop.merge(&phone);
    assert_eq!(
        items(&laptop, "gifts"),
        ["tea"],
        "the tea should be new to the laptop: does `insert` renumber it to follow the milk?"
    );

    laptop.remove(&"cart");
    phone
        .get_mut(&"cart")
        .expect("the phone should still have its cart")
        .add("eggs", 1);
    laptop.merge(&phone);
    assert_eq!(
        items(&laptop, "cart"),
        ["eggs"],
        "the removal has seen the milk, but not the eggs: does `get_mut` let the cart see the \
         map's clock?"
    );

    phone.remove(&"cart");
    phone.merge(&laptop);
    assert!(
        items(&phone, "cart").is_empty(),
        "the phone has removed the cart with the eggs: does the map learn of changes made through \
         `get_mut`? Got {phone:?}"
    );
}
