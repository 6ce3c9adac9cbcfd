//! A clock that is corrected gradually.

use std::time::Duration;

use super::machine::{Machine, seconds_between};
use crate::PhysicalClock;

/// Section 1.5.
#[test_kit::test]
fn a_tenth_of_a_second_is_corrected_in_200_seconds() {
    let machine = Machine::new(0);
    let mut clock = PhysicalClock::with_source(machine.clone());
    let start = clock.wall_time();
    clock.adjust(-0.1);
    for (elapsed, expected) in [(0, 0.0), (100, 99.95), (200, 199.9), (300, 299.9)] {
        let shown = seconds_between(start, clock.wall_time());
        assert!(
            (shown - expected).abs() < 0.001,
            "{elapsed} s after `adjust(-0.1)`, the clock should have advanced by {expected} s, \
             as it corrects 0.5 ms per second; got {shown} s"
        );
        machine.advance(Duration::from_secs(100));
    }
}
