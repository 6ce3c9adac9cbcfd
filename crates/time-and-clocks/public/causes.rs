//! A hybrid clock orders causes before their effects.

use std::sync::Arc;
use std::time::Duration;

use super::machine::Machine;
use crate::{HybridClock, HybridTimestamp, TooFarAhead};

fn at(wall_ms: u64, counter: u32) -> HybridTimestamp {
    HybridTimestamp { wall_ms, counter }
}

/// A machine whose wall clock shows 1,000 ms, and its hybrid clock with a `max_ahead` of 500 ms.
fn node() -> (Arc<Machine>, HybridClock) {
    let machine = Machine::new(0);
    machine.set_wall_ms(1000);
    let clock = HybridClock::new(machine.clone(), Duration::from_millis(500));
    (machine, clock)
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn a_receipt_is_later_than_its_message() {
    let (machine, mut clock) = node();
    assert_eq!(
        clock.receive(at(1300, 4)),
        Ok(at(1300, 5)),
        "the wall clock shows 1,000, so the receipt should count on from the message's (1300, 4)"
    );

    machine.set_wall_ms(1100);
    assert_eq!(
        clock.now(),
        at(1300, 6),
        "the wall clock shows 1,100, so the next event should count on from the receipt"
    );

    machine.set_wall_ms(1301);
    assert_eq!(
        clock.now(),
        at(1301, 0),
        "the wall clock has overtaken all known times, so the hybrid clock should follow it again"
    );

    machine.set_wall_ms(900);
    assert_eq!(
        clock.now(),
        at(1301, 1),
        "the wall clock was set back, so the next event should count on from the previous one"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn a_receipt_is_later_than_the_event_before_it() {
    for (message, expected) in [
        (at(900, 9), at(1300, 6)),
        (at(1200, 9), at(1300, 6)),
        (at(1300, 2), at(1300, 6)),
        (at(1300, 5), at(1300, 6)),
        (at(1300, 9), at(1300, 10)),
        (at(1301, 0), at(1301, 1)),
        (at(1300, u32::MAX), at(1301, 0)),
    ] {
        // The wall clock is behind the last event, or has just reached it.
        for wall_ms in [1000, 1300] {
            let (machine, mut clock) = node();
            let last = clock.receive(at(1300, 4));
            machine.set_wall_ms(wall_ms);
            assert_eq!(
                (clock.receive(message), clock.now()),
                (Ok(expected), at(expected.wall_ms, expected.counter + 1)),
                "the times of receiving {message:?} and of the next event, when the previous event \
                 returned {last:?} and the wall clock shows {wall_ms}"
            );
        }
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn setting_the_wall_clock_back_keeps_the_order() {
    let (machine, mut clock) = node();
    let mut last = clock.now();
    for wall_ms in [1000, 900, 900, 1000, 1001, 1001] {
        machine.set_wall_ms(wall_ms);
        let next = clock.now();
        assert!(
            next > last,
            "with the wall clock at {wall_ms}, the event after {last:?} should have a greater \
             time; got {next:?}"
        );
        last = next;
    }
}

/// Section 1.6, hint 3.
#[test_kit::test]
fn a_wrong_clock_cannot_drag_this_one_along() {
    let (_, mut clock) = node();
    clock.receive(at(100, 0)).expect(
        "the message should be accepted, because 100 is behind the wall clock, and `max_ahead` \
         limits only how far a message may be ahead",
    );
    clock.receive(at(1400, 0)).expect(
        "the message should be accepted, because 1,400 is only 400 ms ahead of the wall clock",
    );
    assert_eq!(
        clock.receive(at(1800, 0)),
        Err(TooFarAhead(at(1800, 0))),
        "the message should be refused, because 1,800 is 800 ms ahead of the wall clock and \
         `max_ahead` is 500 ms"
    );
    assert!(
        clock.receive(at(1 << 63, 0)).is_err(),
        "a message from 2^63 ms should be refused too"
    );
    assert_eq!(
        clock.now().wall_ms,
        1400,
        "the refused messages should not have moved the clock"
    );
}
