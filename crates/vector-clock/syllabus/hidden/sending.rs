use testbed::check_eq;

use super::public::{id, ticked};
use crate::{ClockError, VectorClock};

#[test]
fn a_clock_arrives_as_it_was_sent() {
    let name = "Node \"é\", 10.0.0.1:80";
    let clock = ticked(&[name; 300]);
    let json = serde_json::to_string(&clock).unwrap_or_default();
    let copies: [Option<VectorClock>; 2] = [
        VectorClock::from_bytes(&clock.to_bytes()).ok(),
        serde_json::from_str(&json).ok(),
    ];
    check_eq(
        &format!("the count of {name:?} after a round trip through bytes, and through serde"),
        copies.map(|copy| copy.map(|it| it.get(&id(name)))),
        [Some(300); 2],
        "A clock is restored exactly. (1.5)",
    );
}

#[test]
fn other_bytes_are_an_error() {
    let result = VectorClock::from_bytes(b"\xff not a clock");
    check_eq(
        &format!("whether the result for random text, {result:?}, is a DeserializationError"),
        matches!(result, Err(ClockError::DeserializationError(_))),
        true,
        "Bytes that are not a clock give a `DeserializationError`. (1.5)",
    );
}
