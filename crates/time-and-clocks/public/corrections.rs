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

/// Section 1.5, hints 2 and 5.
#[test_kit::test]
fn a_new_correction_replaces_the_old_one() {
    // The first of these is slewed, and the second is stepped.
    for second in [-0.05, -3600.0] {
        let machine = Machine::new(0);
        let mut clock = PhysicalClock::with_source(machine.clone());
        let start = clock.wall_time();
        clock.adjust(-0.1);
        machine.advance(Duration::from_secs(100));
        clock.adjust(second);
        machine.advance(Duration::from_secs(900));

        let gained = seconds_between(start, clock.wall_time()) - 1000.0;
        assert!(
            (gained - (second - 0.05)).abs() < 0.001,
            "`adjust(-0.1)` corrects -0.05 s in 100 s, and `adjust({second})` should then replace \
             the rest; 900 s later, the clock was corrected by {gained:.3} s in all"
        );
    }
}
