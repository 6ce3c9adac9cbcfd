use testbed::check_eq;

use super::public::driver::{Subject, check};
use crate::{ClockError, VectorClock};

#[test]
fn a_clock_arrives_as_it_was_sent() {
    check(Subject::Bytes, 59);
    check(Subject::Damage, 59);
    check(Subject::Serde, 20);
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
