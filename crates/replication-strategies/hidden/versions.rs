//! Criterion "versions": a write replaces what its client has seen, and nothing else.

use testbed::strategy::edge;
use testbed::{check, check_eq, never_reached};

use super::explore::{Replicas, Writes, names};
use super::{time, values_of};
use crate::{ConflictableValue, QuorumNode, Record, VersionVector};

const NOTHING_IS_LOST: &str = "A value must stay until a write replaces it. A write replaces only \
    the values that its client had seen. (1.3)";
const NOTHING_RETURNS: &str = "A value that a write has replaced must never come back. (1.3)";

/// As many states as a grading run has time for. `tests/states.rs` visits all of them.
const MAX_STATES: usize = 6_000;

/// Checks every node in every explored state. `wrong` takes a node's actual and expected values,
/// and returns those that break `rule`.
#[track_caller]
fn explore(rule: &str, wrong: impl Fn(Writes, Writes) -> Writes) {
    let mut replicas = Replicas::default();
    let mut with_values = 0;
    let start = replicas.start();
    let covered = testbed::every_state(start, MAX_STATES, |state, steps| {
        for (node, name) in ["a", "b", "c"].into_iter().enumerate() {
            let (found, expected) = replicas.values(state, node);
            with_values += usize::from(found != 0);
            if wrong(found, expected) != 0 {
                let found = names(found);
                let expected = names(expected);
                return Err(format!(
                    "the values at node {name}: got {found}, expected {expected}. {rule} (The test \
                     makes each write on a new node that has merged this node's record.)"
                ));
            }
        }
        replicas.next(state, steps);
        Ok(())
    });
    println!("{covered}");

    check(
        with_values > 0,
        &never_reached("the number of states in which a node has values"),
        &with_values,
        "more than 0, because a node must keep the writes that it has accepted (1.3)",
    );
}

/// Every record that has seen up to two writes of each of the nodes a and b.
fn small_records() -> Vec<Record> {
    let mut records = vec![Record::default()];
    for origin in ["a", "b"] {
        for version in 1..=2 {
            // Each record that has seen the previous write may see this one, and keep it or not.
            for mut record in records.clone() {
                if record.seen.insert(origin.to_owned(), version).unwrap_or(0) == version - 1 {
                    records.push(record.clone());
                    record.values.push(ConflictableValue {
                        value: format!("{origin}:{version}"),
                        version,
                        timestamp: time(0),
                        origin: origin.to_owned(),
                    });
                    records.push(record);
                }
            }
        }
    }
    records
}

#[test]
fn a_merge_keeps_the_values_that_neither_record_has_replaced() {
    let has_replaced = |record: &Record, value: &ConflictableValue| {
        record.seen.get(&value.origin) >= Some(&value.version) && !record.values.contains(value)
    };
    let records = small_records();
    for one in &records {
        for other in &records {
            let mut expected = one.clone();
            expected.values.retain(|value| !has_replaced(other, value));
            let is_new = |value: &&ConflictableValue| {
                !has_replaced(one, value) && !one.values.contains(value)
            };
            expected
                .values
                .extend(other.values.iter().filter(is_new).cloned());
            for (origin, &version) in &other.seen {
                let known = expected.seen.entry(origin.clone()).or_default();
                *known = version.max(*known);
            }

            let mut merged = one.clone();
            merged.merge(other);
            let action = format!("`merge` of {} into {}", describe(other), describe(one));
            let rule = "`merge` keeps a value if both records have it, or if one has it and the \
                        other has not seen its write. `seen` then includes the writes of both. (1.3)";
            check_eq(&action, describe(&merged), describe(&expected), rule);
        }
    }
}

fn describe(record: &Record) -> String {
    let mut values = values_of(record);
    values.sort_unstable();
    let seen = record.seen.iter();
    let seen: Vec<_> = seen
        .map(|(origin, version)| format!("{origin}:{version}"))
        .collect();
    format!(
        "(values [{}], seen [{}])",
        values.join(", "),
        seen.join(", ")
    )
}

const SIBLINGS: usize = 1_100;

/// Concurrent writes of the same text at the same time, with numbers on both sides of 2^32.
fn siblings(origins: usize) -> Record {
    let mut record = Record::default();
    for index in 0..SIBLINGS {
        let origin = format!("node {}", index % origins);
        let version = (1 << 32) - 500 + index as u64;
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
    explore(NOTHING_IS_LOST, |found, expected| expected & !found);
    many_siblings_survive_a_write();
}

fn many_siblings_survive_a_write() {
    for origins in [1, SIBLINGS] {
        let mut node = QuorumNode::new("a");
        node.merge("tea", &siblings(origins));
        let record = node.put("tea", Some("1"), &VersionVector::new(), time(0));
        let action = format!(
            "merge {SIBLINGS} siblings from {origins} nodes, put without a context: the number of \
             values"
        );
        check(
            record.values.len() > SIBLINGS,
            &action,
            &record.values.len(),
            &format!("one more than were merged. {NOTHING_IS_LOST}"),
        );
    }
}

#[test]
fn no_replaced_value_returns() {
    explore(NOTHING_RETURNS, |found, expected| found & !expected);
    many_deleted_siblings_stay_deleted();
}

fn many_deleted_siblings_stay_deleted() {
    let old = siblings(SIBLINGS);
    let tombstone = QuorumNode::new("a").put("tea", None, &old.seen, time(0));
    let mut node = QuorumNode::new("b");
    node.merge("tea", &tombstone);
    node.merge("tea", &old);

    let action = format!(
        "a node merges the delete of values from {SIBLINGS} nodes, then an old copy: the number of \
         values"
    );
    check_eq(&action, node.record("tea").values.len(), 0, NOTHING_RETURNS);
}

#[test]
fn a_node_that_lost_its_disk_uses_no_number_again() {
    let nothing = VersionVector::new();
    let mut a = QuorumNode::new("a");
    let old = a.put("tea", Some("1"), &nothing, time(0)).seen;
    for milk in [Some("1"), None] {
        let record = a.put("milk", milk, &a.record("milk").seen, time(0));

        let mut wiped = QuorumNode::new("a");
        wiped.merge("milk", &record);
        wiped.put("tea", Some("2"), &nothing, time(1));
        let tea = wiped.put("tea", Some("3"), &old, time(2));

        let values = values_of(&tea);
        let action = "a node writes tea \"1\", then writes or deletes milk. It loses its disk, and \
            gets milk back, but not tea, which was deleted and purged. It writes tea \"2\", then \
            tea \"3\" for a client that has seen only \"1\": the values of tea";
        let rule = "values that include \"2\", because a node must give each new write a greater \
                    number than any of its own earlier numbers that it finds in a record or a \
                    context, for any key (1.3)";
        check(
            values.iter().any(|value| value == "2"),
            action,
            &values,
            rule,
        );
    }
}

#[test]
fn a_new_number_is_above_all_that_the_node_has_found() {
    // Leave out 0, which no write has, and numbers so large that counting on could overflow.
    for found in edge::NUMBERS
        .into_iter()
        .filter(|number| (1..1 << 63).contains(number))
    {
        let mut from_record = QuorumNode::new("a");
        let mut from_context = QuorumNode::new("a");
        // Finding a smaller number afterwards must not set the node back.
        for (key, number) in [("milk", found), ("rice", 1)] {
            let seen = VersionVector::from([("a".to_owned(), number)]);
            from_context.put(key, None, &seen, time(0));
            from_record.merge(
                key,
                &Record {
                    values: Vec::new(),
                    seen,
                },
            );
        }
        check_numbers_grow(from_record, found, "record");
        check_numbers_grow(from_context, found, "context");
    }
}

/// Makes some writes at a node that has `found` one of its numbers in a record or a context.
fn check_numbers_grow(mut node: QuorumNode, found: u64, source: &str) {
    let mut last = found;
    for (key, value) in [
        ("tea", Some("1")),
        ("salt", None),
        ("salt", None),
        ("tea", Some("1")),
    ] {
        let record = node.put(key, value, &VersionVector::new(), time(0));
        let number = record.seen.get("a").copied().unwrap_or_default();
        let action = format!(
            "a finds a:{found} in a {source} of milk, later put({key}, {value:?}): `seen` of a"
        );
        check(
            number > last,
            &action,
            &number,
            &format!(
                "more than {last}, because a node must never reuse a write number, even for \
                 another key (1.3)"
            ),
        );
        last = number;
    }
}
