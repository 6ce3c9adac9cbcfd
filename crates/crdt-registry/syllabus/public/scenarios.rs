//! The scenarios that the syllabus prints.

use std::{thread, time::Duration};

use super::{id, merged};
use crate::{CRDT, GCounter, LWWRegister, ORSet, PNCounter};

/// Returns a counter that each of the `replicas` has incremented in turn.
fn counted(replicas: &[&str]) -> GCounter {
    let mut counter = GCounter::new();
    for replica in replicas {
        counter.increment(&id(replica));
    }
    counter
}

/// Section 1.2.
#[test_kit::test]
fn gcounter_increment() {
    let counter = counted(&["A", "A", "B"]);
    let shares = ["A", "B", "C"].map(|replica| counter.replica_value(&id(replica)));
    assert_eq!(counter.value(), 3, "the value after A, A and B increment");
    assert_eq!(shares, [2, 1, 0], "the shares of A, B and C");
}

/// Section 1.2.
#[test_kit::test]
fn gcounter_merge_convergence() {
    let [a, b] = [counted(&["A"; 2]), counted(&["B"; 3])];
    let values = [merged(&a, &[&b]).value(), merged(&b, &[&a]).value()];
    assert_eq!(values, [5, 5], "2 at A and 3 at B, merged both ways");
}

/// Section 1.2.
#[test_kit::test]
fn pncounter_negative() {
    let mut counter = PNCounter::new();
    counter.increment(&id("A"));
    counter.decrement(&id("A"));
    counter.decrement(&id("A"));
    assert_eq!(counter.value(), -1, "the value after +1, -1 and -1");
}

/// Section 1.2.
#[test_kit::test]
fn pncounter_concurrent_operations() {
    let [mut a, mut b] = [PNCounter::new(), PNCounter::new()];
    a.increment(&id("A"));
    a.increment(&id("A"));
    b.decrement(&id("B"));
    a.merge(&b);
    b.merge(&a);
    let values = [a.value(), b.value()];
    assert_eq!(values, [1, 1], "+2 at A and -1 at B, merged both ways");
}

/// Section 1.3.
#[test_kit::test]
fn lww_register_last_write_wins() {
    let [mut a, mut b] = ["A", "B"].map(id).map(LWWRegister::new);
    a.set("first");
    thread::sleep(Duration::from_millis(10));
    b.set("second");
    a.merge(&b);
    let case = "A's value after it has merged B, which wrote 10 ms later";
    assert_eq!(a.get(), Some(&"second"), "{case}");
}

/// Section 1.4.
#[test_kit::test]
fn orset_add_remove() {
    let mut set = ORSet::new(id("A"));
    let fruits = |set: &ORSet<_>| ["apple", "banana"].map(|fruit| set.contains(&fruit));
    set.insert("apple");
    set.insert("banana");
    let case = "whether the set contains apple and banana";
    assert_eq!(fruits(&set), [true, true], "{case}, once inserted");
    set.remove(&"apple");
    assert_eq!(fruits(&set), [false, true], "{case}, once apple is gone");
}

/// Section 1.4.
#[test_kit::test]
fn orset_add_wins_concurrent() {
    let [mut a, mut b] = ["A", "B"].map(id).map(ORSet::new);
    a.insert("x");
    b.merge(&a);
    b.remove(&"x");
    a.insert("x");
    a.merge(&b);
    b.merge(&a);
    let found = [a.contains(&"x"), b.contains(&"x")];
    let case = "whether A and B contain x, after B removed it unaware of A's second insertion";
    assert_eq!(found, [true, true], "{case}");
}

/// Section 1.1.
#[test_kit::test]
fn crdt_idempotence() {
    let mut counter = counted(&["A"]);
    counter.merge(&counter.clone());
    assert_eq!(counter.value(), 1, "a counter at 1 merges its own clone");
}

/// Section 1.1.
#[test_kit::test]
fn crdt_commutativity() {
    let [mut a, mut b, mut c] = ["A", "B", "C"].map(id).map(ORSet::new);
    a.insert(1);
    b.insert(2);
    c.insert(3);
    for others in [[&b, &c], [&c, &b]] {
        let values = merged(&a, &others).values();
        assert_eq!(values, [1, 2, 3].into(), "A merges B and C, in any order");
    }
}
