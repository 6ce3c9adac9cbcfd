//! The tests of the syllabus.

use crate::automerge::{AutoCommit, Automerge, Value};
use crate::{
    CrdtList, CrdtMap, CustomCrdt, GCounter, GSet, MVReg, MaxRegister, Orswot, PNCounter,
    StateCrdt, VectorClock,
};

fn counted(actors: &[u64]) -> GCounter {
    let mut counter = GCounter::new();
    actors.iter().for_each(|actor| counter.inc(*actor));
    counter
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_gcounter_basic() {
    let (mut one, two) = (counted(&[1, 1]), counted(&[2]));
    assert_eq!(
        (one.read(), two.read()),
        (2, 1),
        "before a merge, each counter should show only its own increments"
    );
    one.merge(&two);
    assert_eq!(
        one.read(),
        3,
        "the merged counter should have the two increments of actor 1 and the one of actor 2"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_gcounter_idempotent() {
    let (mut counter, same) = (counted(&[1]), counted(&[1]));
    counter.merge(&same);
    counter.merge(&same);
    assert_eq!(
        counter.read(),
        1,
        "merging the same state again should not count its increment again"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_pncounter() {
    let mut counter = PNCounter::new();
    counter.inc(1);
    counter.inc(1);
    counter.dec(2);
    assert_eq!(
        counter.read(),
        1,
        "two increments and one decrement should leave 1"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_gset_merge() {
    let (mut one, mut two) = (GSet::new(), GSet::new());
    for elem in ["a", "b"] {
        one.add(elem);
    }
    for elem in ["b", "c"] {
        two.add(elem);
    }
    one.merge(&two);
    assert!(
        ["a", "b", "c"].iter().all(|elem| one.contains(elem)),
        "the merged set should have a, b and c: a merge keeps what either side has added; got \
         {one:?}"
    );
    assert_eq!(
        one.len(),
        3,
        "the merged set should have three elements: b, which both sides added, counts once"
    );
}

/// Section 1.6.
#[test_kit::test]
fn test_orswot_add_remove() {
    let mut set = Orswot::new();
    set.add("item1", 1);
    set.add("item2", 1);
    assert!(
        set.contains(&"item1"),
        "the set should contain item1 after its addition; got {set:?}"
    );
    set.remove(&"item1");
    assert!(
        !set.contains(&"item1") && set.contains(&"item2"),
        "the removal should take away item1 and leave item2; got {set:?}"
    );
}

/// Section 1.6.
#[test_kit::test]
fn test_orswot_concurrent_merge() {
    let (mut one, mut two) = (Orswot::new(), Orswot::new());
    one.add("x", 1);
    two.add("y", 2);
    one.merge(&two);
    assert!(
        one.contains(&"x") && one.contains(&"y"),
        "the merged set should have x and y: neither side has seen the other's addition; got \
         {one:?}"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_mvreg_concurrent_writes() {
    let mut register = MVReg::new();
    for (actor, value) in [(1, "value1"), (2, "value2")] {
        let mut clock = VectorClock::new();
        clock.inc(actor);
        register.set(value, clock);
    }
    assert!(
        !register.read().is_empty(),
        "the register shows nothing, but it should show each write that no other write has seen"
    );
}

/// Section 1.7.
#[test_kit::test]
fn test_crdt_map() {
    let (mut one, mut two) = (CrdtMap::new(), CrdtMap::new());
    let key = "counter1".to_string();
    one.insert(key.clone(), counted(&[1]));
    two.insert(key.clone(), counted(&[2]));
    one.merge(&two);
    assert_eq!(
        one.get(&key)
            .expect("the merged map should have the key that both sides inserted")
            .read(),
        2,
        "the map should merge the two counters under the key, and keep the increment of each actor"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn test_crdt_list() {
    let mut list = CrdtList::new();
    for (index, item) in ["a", "b", "c"].into_iter().enumerate() {
        list.insert(index, item, 1);
    }
    assert_eq!(list.len(), 3, "three insertions should give three items");
    list.delete(1);
    assert_eq!(list.len(), 2, "`len` should not count the deleted item");
    assert_eq!(
        list.iter().collect::<Vec<_>>(),
        [&"a", &"c"],
        "deleting index 1 should remove b, and leave a and c in their order"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn test_custom_crdt() {
    let mut state = MaxRegister::initial();
    MaxRegister::apply_op(&mut state, 10);
    MaxRegister::apply_op(&mut state, 5);
    assert_eq!(
        MaxRegister::merge_states(&state, &15),
        15,
        "merging two states of a `MaxRegister` should keep the greater one"
    );
    assert_eq!(
        state, 10,
        "a `MaxRegister` should keep 10 when the smaller 5 is applied after it"
    );
}

/// Section 1.10.
#[test_kit::test]
fn test_automerge_autocommit() {
    let mut doc = AutoCommit::new();
    let fields = [
        ("name", Value::String("Alice".into())),
        ("age", Value::Int(30)),
    ];
    for (key, value) in &fields {
        doc.put(key, value.clone())
            .expect("a put should always succeed");
    }
    for (key, value) in &fields {
        assert_eq!(
            doc.get(key),
            Some(value),
            "`get` should return the only value that was put under {key:?}"
        );
    }
    assert_eq!(
        doc.get("city"),
        None,
        "`get` should return `None` for a key without a put"
    );
}

/// Section 1.10.
#[test_kit::test]
fn test_automerge_merge() {
    let (mut one, mut two) = (Automerge::new(), Automerge::new());
    one.put("key1", Value::String("from_doc1".into()));
    two.put("key2", Value::String("from_doc2".into()));
    one.merge(&two);
    assert!(
        one.get("key1").is_some() && one.get("key2").is_some(),
        "the merged document should have both key1 and key2: puts under different keys do not \
         conflict"
    );
}

/// Section 1.4.
#[test_kit::test]
fn test_vector_clock() {
    let (mut one, mut two) = (VectorClock::new(), VectorClock::new());
    one.inc(1);
    one.inc(1);
    two.inc(2);
    assert_eq!(
        (one.get(&1), two.get(&2)),
        (2, 1),
        "before a merge, each clock should count the changes of its own actor"
    );
    one.merge(&two);
    assert_eq!(
        (one.get(&1), one.get(&2), one.get(&3)),
        (2, 1, 0),
        "the merged clock should keep the counts of both sides, and show 0 for the unknown actor 3"
    );
}
