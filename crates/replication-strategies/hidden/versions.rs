//! Criterion "versions": a write replaces what its client has seen, and nothing else.

use testbed::strategy::edge;
use testbed::{check, check_eq, never_reached};

use super::explore::{Replicas, Writes, names};
use super::history::{Rule, check_histories};
use super::time;
use crate::{ConflictableValue, QuorumNode, Record, VersionVector};

/// Checks every node in every explored state. `wrong` takes a node's actual and expected values,
/// and returns those that break `rule`.
#[track_caller]
fn explore(rule: &str, wrong: impl Fn(Writes, Writes) -> Writes) {
    let mut replicas = Replicas::default();
    let mut with_values = 0;
    let start = replicas.start();
    let covered = testbed::every_state(start, 6_000, |state, steps| {
        for (node, name) in ["a", "b", "c"].into_iter().enumerate() {
            let (found, expected) = replicas.values(state, node);
            with_values += usize::from(found != 0);
            if wrong(found, expected) != 0 {
                let (found, expected) = (names(found), names(expected));
                return Err(format!(
                    "the values at node {name}: got {found}, expected {expected}. {rule} (The test makes each \
                     write on a new node that has merged this node's record.)"
                ));
            }
        }
        replicas.next(state, steps);
        Ok(())
    });
    println!("{covered}");
    let some = "more than 0, because a node must keep the writes that it has accepted (1.3)";
    check(
        with_values > 0,
        &never_reached("the number of states in which a node has values"),
        &with_values,
        some,
    );
}

const SIBLINGS: usize = 1_100;

/// Concurrent writes of the same text at the same time, with numbers on both sides of 2^32.
fn siblings(origins: usize) -> Record {
    let mut record = Record::default();
    for index in 0..SIBLINGS {
        let (origin, version) = (
            format!("node {}", index % origins),
            (1 << 32) - 500 + index as u64,
        );
        record.seen.insert(origin.clone(), version);
        record.values.push(ConflictableValue {
            value: "1".to_owned(),
            version,
            timestamp: time(0),
            origin,
        });
    }
    record
}

#[test]
fn no_value_is_lost_that_no_writer_had_seen() {
    let rule = "A value must stay until a write replaces it. A write replaces only the values that its client had seen. (1.3)";
    explore(rule, |found, expected| expected & !found);
    check_histories(Rule::NothingIsLost);
    for origins in [1, SIBLINGS] {
        let mut node = QuorumNode::new("a");
        node.merge("tea", &siblings(origins));
        let record = node.put("tea", Some("1"), &VersionVector::new(), time(0));
        let done = format!(
            "merge {SIBLINGS} siblings from {origins} nodes, put without a context: the number of values"
        );
        check(
            record.values.len() > SIBLINGS,
            &done,
            &record.values.len(),
            &format!("one more than were merged. {rule}"),
        );
    }
}

#[test]
fn no_replaced_value_returns() {
    let rule = "A value that a write has replaced must never come back. (1.3)";
    explore(rule, |found, expected| found & !expected);
    let (mut node, mut other, old) = (
        QuorumNode::new("a"),
        QuorumNode::new("b"),
        siblings(SIBLINGS),
    );
    other.merge("tea", &node.put("tea", None, &old.seen, time(0)));
    other.merge("tea", &old);
    let done = format!(
        "a node merges the delete of values from {SIBLINGS} nodes, then an old copy: the number of values"
    );
    check_eq(&done, other.record("tea").values.len(), 0, rule);
}

#[test]
fn a_node_that_lost_its_disk_uses_no_number_again() {
    let nothing = VersionVector::new();
    let mut a = QuorumNode::new("a");
    let old = a.put("tea", Some("1"), &nothing, time(0)).seen;
    for milk in [Some("1"), None] {
        let record = a.put("milk", milk, &a.record("milk").seen, time(0));
        let mut a = QuorumNode::new("a");
        a.merge("milk", &record);
        a.put("tea", Some("2"), &nothing, time(1));
        let values = a.put("tea", Some("3"), &old, time(2)).values.into_iter();
        let values: Vec<_> = values.map(|value| value.value).collect();
        let done = "a node writes tea \"1\", then writes or deletes milk. It loses its disk, and gets milk back, but not tea, which was deleted \
                and purged. It writes tea \"2\", then tea \"3\" for a client that has seen only \"1\": the values of tea";
        let rule = "values that include \"2\", because a node must give each new write a greater number than any \
                    of its own earlier numbers that it finds in a record or a context, for any key (1.3)";
        check(values.iter().any(|value| value == "2"), done, &values, rule);
    }
}

#[test]
fn a_new_number_is_above_all_that_the_node_has_found() {
    for &found in &edge::NUMBERS[1..8] {
        for (is_record, source) in [(true, "record"), (false, "context")] {
            let seen = |number| VersionVector::from([("a".to_owned(), number)]);
            let (mut node, mut last) = (QuorumNode::new("a"), found);
            for (key, seen) in [("milk", seen(found)), ("rice", seen(1))] {
                if is_record {
                    node.merge(
                        key,
                        &Record {
                            values: Vec::new(),
                            seen,
                        },
                    );
                } else {
                    node.put(key, None, &seen, time(0));
                }
            }
            for (key, value) in [
                ("tea", Some("1")),
                ("salt", None),
                ("salt", None),
                ("tea", Some("1")),
            ] {
                let record = node.put(key, value, &VersionVector::new(), time(0));
                let number = record.seen.get("a").copied().unwrap_or_default();
                let done = format!(
                    "a finds a:{found} in a {source} of milk, later put({key}, {value:?}): `seen` of a"
                );
                check(
                    number > last,
                    &done,
                    &number,
                    &format!(
                        "more than {last}, because a node must never reuse a write number, even for another key (1.3)"
                    ),
                );
                last = number;
            }
        }
    }
}
