//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use crdt_registry::{LWWMap, ORSet};

#[test]
fn remove_says_whether_the_value_was_in_the_set() {
    let mut set = ORSet::new("a".to_owned());
    set.insert("tea");
    assert_eq!([set.remove(&"tea"), set.remove(&"tea")], [true, false]);
}

#[test]
fn a_map_does_not_contain_a_removed_key() {
    let mut map = LWWMap::new("a".to_owned());
    map.insert("tea", 1);
    assert!(map.contains_key(&"tea"));
    map.remove(&"tea");
    assert!(!map.contains_key(&"tea"));
}
