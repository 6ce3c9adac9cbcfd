//! These tests hold whether a write takes its time from the system clock or from a counter.

use std::cmp::max_by_key;

use testbed::{check, check_eq};

use super::public::{id, merged};
use crate::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, Timestamp};

#[test]
fn counters_add_up_their_amounts() {
    let mut growing = GCounter::default();
    let mut both_ways = PNCounter::default();
    for amount in [1 << 40, 0, 5] {
        growing.increment_by(&id("A"), amount);
        both_ways.decrement_by(&id("A"), 3 * amount);
        both_ways.increment_by(&id("B"), amount);
    }
    check_eq(
        "a GCounter's value after increment_by with 2^40, 0 and 5",
        growing.value(),
        (1 << 40) + 5,
        "A counter starts at 0, and `increment_by` adds its amount. (1.2)",
    );
    check_eq(
        "a PNCounter's value after decrement_by(3 * n) and increment_by(n), for n = 2^40, 0 and 5",
        both_ways.value(),
        -2 * ((1 << 40) + 5),
        "A counter's value is the sum of its increments minus that of its decrements. (1.2)",
    );
}

#[test]
fn an_increment_makes_a_timestamp_later() {
    let old = Timestamp::new(id("A"));
    let mut new = old.clone();
    new.increment();
    let holds = new.time > old.time && new.replica == "A";
    let action = format!("{old:?} after increment()");
    let expected = "a greater time, and still the replica A (1.3)";
    check(holds, &action, &new, expected);
}

#[test]
fn a_register_keeps_the_latest_write() {
    let [mut a, mut b] = ["A", "B"].map(id).map(LWWRegister::new);
    let read = |it: &LWWRegister<String>| (it.get().cloned(), it.timestamp().clone());
    for round in 0..100 {
        let known = a.timestamp().clone();
        for (name, register) in [("A", &mut a), ("B", &mut b)] {
            register.set(format!("write {round} of {name}"));
            let new = register.timestamp();
            let action = format!("{name}'s timestamp after a set() that directly follows a merge");
            let expected = format!("one later than that of the replaced write, {known:?} (1.3)");
            check(round == 0 || *new > known, &action, new, &expected);
        }

        let times = [a.timestamp(), b.timestamp()];
        let writes = format!("A and B wrote at {times:?}");
        let winner = read(max_by_key(&a, &b, |it| it.timestamp()));
        [a, b] = [merged(&a, &[&b]), merged(&b, &[&a])];
        for (name, register) in [("A", &a), ("B", &b)] {
            let action = format!("{name}'s value and timestamp after {writes}, and both merged");
            let rule = "A merge keeps the later write, and no two writes share a timestamp. (1.3)";
            check_eq(&action, &read(register), &winner, rule);
        }

        a.merge(&LWWRegister::new(id("C")));
        let action = "A's value and timestamp after it has merged a new register";
        let rule = "A register that was never written never wins against one that was. (1.3)";
        check_eq(action, read(&a), winner, rule);
    }
}

#[test]
fn a_set_counts_each_value_once() {
    let [mut a, mut b] = ["A", "B"].map(id).map(ORSet::new);
    for value in [1, 1, 2, 3] {
        a.insert(value);
    }
    b.insert(1);
    let mut set = merged(&a, &[&b]);
    check_eq(
        "the results of remove(&3), remove(&3) and remove(&4) on the set {1, 2, 3}",
        [3, 3, 4].map(|value| set.remove(&value)),
        [true, false, false],
        "`remove` returns whether the value was in the set. (1.4)",
    );
    check_eq(
        "values(), len() and is_empty() of a set with three insertions of 1, and one of 2",
        (set.values(), set.len(), set.is_empty()),
        ([1, 2].into(), 2, false),
        "A value counts once, however often it was inserted. (1.4)",
    );

    b.remove(&1);
    let action = "is_empty() after insert(1) and remove(&1)";
    let rule = "A removed value is no longer in the set. (1.4)";
    check_eq(action, b.is_empty(), true, rule);
}

/// Two maps take turns to insert or remove the key `x`. Each write has seen the previous one.
#[test]
fn a_map_keeps_the_latest_write_of_each_key() {
    let [mut writer, mut reader] = ["A", "B"].map(id).map(LWWMap::new);
    reader.insert('y', 0);
    for value in [Some(3), Some(2), None, Some(1), None].repeat(4) {
        match value {
            Some(value) => writer.insert('x', value),
            None => writer.remove(&'x'),
        }
        let call = value.map_or("remove(&'x')".to_owned(), |it| format!("insert('x', {it})"));
        // Each map merges the other, and they swap roles.
        [writer, reader] = [merged(&reader, &[&writer]), merged(&writer, &[&reader])];
        for map in [&writer, &reader] {
            let mut keys: Vec<char> = map.keys().into_iter().copied().collect();
            keys.sort();
            let expected_keys = match value {
                Some(_) => vec!['x', 'y'],
                None => vec!['y'],
            };
            check_eq(
                &format!("get(&'x'), contains_key(&'x') and keys(), after {call} and a merge"),
                (map.get(&'x').copied(), map.contains_key(&'x'), keys),
                (value, value.is_some(), expected_keys),
                "For each key, an insertion or removal wins over those that it has seen. (1.5)",
            );
        }
    }
}
