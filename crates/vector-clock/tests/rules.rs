//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use vector_clock::{LamportClock, LamportTimestamp, VectorClock};

fn timestamp(time: u64, node: &str) -> LamportTimestamp {
    LamportTimestamp {
        time,
        node: node.to_owned(),
    }
}

#[test]
fn nodes_are_listed_and_encoded_in_ascending_order() {
    let mut clock = VectorClock::new();
    for node in ["f", "b", "d", "a", "e", "c"] {
        clock.tick(&node.to_owned());
    }
    assert_eq!(clock.known_nodes(), ["a", "b", "c", "d", "e", "f"]);
    let json = String::from_utf8(clock.to_bytes()).unwrap();
    assert_eq!(json, r#"{"a":1,"b":1,"c":1,"d":1,"e":1,"f":1}"#);
}

#[test]
fn a_clock_that_names_a_node_twice_is_refused() {
    for json in [r#"{"a":1,"a":5}"#, r#"{"a":0,"a":5}"#, r#"{"a":5,"a":0}"#] {
        let decoded = VectorClock::from_bytes(json.as_bytes());
        assert!(decoded.is_err(), "expected an error for {json}");
    }
}

#[test]
fn lamport_time_stops_at_its_maximum() {
    let mut clock = LamportClock::new("a".to_owned());
    assert_eq!(clock.receive(&timestamp(u64::MAX, "b")).time, u64::MAX);
    assert_eq!(clock.tick().time, u64::MAX);
}

#[test]
fn equal_lamport_times_are_ordered_by_their_nodes_as_strings() {
    assert!(timestamp(1, "node-10") < timestamp(1, "node-9"));
}
