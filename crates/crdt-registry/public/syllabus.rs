//! The tests of the syllabus.

use std::thread;
use std::time::Duration;

use crate::{CRDT, GCounter, LWWRegister, ORSet, PNCounter};

fn id(replica: &str) -> String {
    replica.to_string()
}

/// Section 1.4.
#[test_kit::test]
fn test_gcounter_increment() {
    let mut counter = GCounter::new();
    counter.increment(&id("A"));
    counter.increment(&id("A"));
    counter.increment(&id("B"));

    assert_eq!(
        counter.value(),
        3,
        "the value should be the sum of all counts: two of A and one of B"
    );
    assert_eq!(
        ["A", "B", "C"].map(|replica| counter.replica_value(&id(replica))),
        [2, 1, 0],
        "the counts for A, B and C should each include only that replica's increments"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_gcounter_merge_convergence() {
    let mut counter_a = GCounter::new();
    (0..2).for_each(|_| counter_a.increment(&id("A")));
    let mut counter_b = GCounter::new();
    (0..3).for_each(|_| counter_b.increment(&id("B")));

    let mut merged_ab = counter_a.clone();
    merged_ab.merge(&counter_b);
    let mut merged_ba = counter_b.clone();
    merged_ba.merge(&counter_a);

    assert_eq!(
        merged_ab.value(),
        5,
        "after merging B, A should show its own two increments and the three of B"
    );
    assert_eq!(
        merged_ba.value(),
        5,
        "merging in the other direction should give the same value: a merge is commutative"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_pncounter_negative() {
    let mut counter = PNCounter::new();
    counter.increment(&id("A"));
    counter.decrement(&id("A"));
    counter.decrement(&id("A"));
    assert_eq!(
        counter.value(),
        -1,
        "one increment and two decrements should give -1: the value may be below 0"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_pncounter_concurrent_operations() {
    let mut counter_a = PNCounter::new();
    let mut counter_b = PNCounter::new();
    counter_a.increment(&id("A"));
    counter_a.increment(&id("A"));
    counter_b.decrement(&id("B"));

    counter_a.merge(&counter_b);
    counter_b.merge(&counter_a);

    assert_eq!(
        counter_a.value(),
        1,
        "after the merge, A should show its two increments minus the decrement of B"
    );
    assert_eq!(
        counter_b.value(),
        1,
        "B should show the same value as A: both have seen the same changes"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn test_lww_register_last_write_wins() {
    let mut reg_a = LWWRegister::<String>::new("A".to_string());
    let mut reg_b = LWWRegister::<String>::new("B".to_string());

    reg_a.set("first".to_string());
    thread::sleep(Duration::from_millis(10)); // the machine's clock goes on meanwhile
    reg_b.set("second".to_string());
    reg_a.merge(&reg_b);

    assert_eq!(
        reg_a.get(),
        Some(&"second".to_string()),
        "the merge should keep the write of B, which has the greater timestamp"
    );
}

/// Section 1.9.
#[test_kit::test]
fn test_orset_add_remove() {
    let mut set = ORSet::new("A".to_string());
    set.insert("apple");
    set.insert("banana");
    assert!(
        set.contains(&"apple"),
        "the set should contain apple after its insertion"
    );
    assert!(
        set.contains(&"banana"),
        "the set should contain banana after its insertion"
    );

    set.remove(&"apple");
    assert!(
        !set.contains(&"apple"),
        "apple should be gone: the removal has seen its only insertion"
    );
    assert!(
        set.contains(&"banana"),
        "banana should stay: only apple was removed"
    );
}

/// Section 1.9.
#[test_kit::test]
fn test_orset_add_wins_concurrent() {
    let mut set_a = ORSet::new("A".to_string());
    let mut set_b = ORSet::new("B".to_string());
    set_a.insert("x");
    set_b.merge(&set_a);
    set_b.remove(&"x"); // the "x" that B has seen

    set_a.insert("x"); // meanwhile A inserts it again

    set_a.merge(&set_b);
    set_b.merge(&set_a);
    assert!(
        set_a.contains(&"x"),
        "A should keep x: the removal at B had not seen the second insertion"
    );
    assert!(
        set_b.contains(&"x"),
        "B should have x again: it has merged an insertion that its removal had not seen"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_crdt_idempotence() {
    let mut counter = GCounter::new();
    counter.increment(&id("A"));
    counter.merge(&counter.clone());
    assert_eq!(
        counter.value(),
        1,
        "merging a state with nothing new should change nothing: a merge is idempotent"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_crdt_commutativity() {
    let mut a = ORSet::new("A".to_string());
    let mut b = ORSet::new("B".to_string());
    let mut c = ORSet::new("C".to_string());
    a.insert(1);
    b.insert(2);
    c.insert(3);

    let mut b_first = a.clone();
    b_first.merge(&b);
    b_first.merge(&c);
    let mut c_first = a.clone();
    c_first.merge(&c);
    c_first.merge(&b);

    assert_eq!(
        b_first.values(),
        c_first.values(),
        "merging the same states in another order should give the same values"
    );
    assert_eq!(
        b_first.len(),
        3,
        "the merged set should have three values, one from each replica"
    );
}
