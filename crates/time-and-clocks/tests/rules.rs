//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

#[path = "../public/machine.rs"]
#[allow(dead_code, reason = "the public tests use more of it")]
mod machine;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use machine::Machine;
use testbed::ms;
use time_and_clocks::*;

/// A source that starts one second after the epoch, and moves only when the test advances it.
fn source() -> Arc<Machine> {
    let machine = Machine::new(0);
    machine.set_wall_ms(1_000);
    machine
}

fn physical_clock() -> (PhysicalClock, Arc<Machine>) {
    let source = source();
    (PhysicalClock::with_source(source.clone()), source)
}

fn hybrid(wall_ms: u64, counter: u32) -> HybridTimestamp {
    HybridTimestamp { wall_ms, counter }
}

#[test]
fn ntp_counts_from_1900() {
    assert_eq!(NtpTimestamp::of(UNIX_EPOCH).0, 2_208_988_800 << 32);
}

#[test]
fn the_best_sample_is_one_of_the_last_eight() {
    let zero = NtpTimestamp(0);
    let with_delay = |seconds: u64| NtpSample {
        t1: zero,
        t2: zero,
        t3: zero,
        t4: NtpTimestamp(seconds << 32),
    };
    let samples: Vec<_> = (1..=9).map(with_delay).collect();
    assert_eq!(best_sample(&samples).map(NtpSample::delay), Some(2.0));
}

#[test]
fn skew_is_a_distance() {
    let (clock, source) = physical_clock();
    assert_eq!(clock.calculate_skew(source.wall() + ms(30)), ms(30));
    assert_eq!(clock.calculate_skew(source.wall() - ms(30)), ms(30));
}

#[test]
fn a_new_drift_rate_does_not_make_the_clock_jump() {
    let (mut clock, source) = physical_clock();
    source.advance(ms(100_000));
    let before = clock.wall_time();
    clock.set_drift_rate(200.0);
    assert_eq!(clock.wall_time(), before);
}

#[test]
fn a_step_or_a_correction_by_zero_ends_a_gradual_correction() {
    for correction in [ms(0), ms(3_600_000)] {
        let (mut clock, source) = physical_clock();
        clock.adjust(0.1);
        clock.adjust(correction.as_secs_f64());
        source.advance(ms(100_000));
        assert_eq!(clock.wall_time(), source.wall() + correction);
    }
}

#[test]
fn a_receipt_catches_up_with_the_wall_clock() {
    let mut clock = HybridClock::new(source(), ms(500));
    assert_eq!(clock.receive(hybrid(400, 7)).unwrap(), hybrid(1_000, 0));
}

#[test]
fn a_refused_message_leaves_the_hybrid_clock_unchanged() {
    let mut clock = HybridClock::new(source(), ms(500));
    clock.receive(hybrid(9_000, 0)).unwrap_err();
    assert_eq!(clock.now(), hybrid(1_000, 0));
}

#[test]
fn a_late_vector_lowers_no_count() {
    let mut clock = VectorClock::new(1);
    clock.receive(&HashMap::from([(2, 5)]));
    clock.receive(&HashMap::from([(2, 3)]));
    assert_eq!(clock.send()[&2], 5);
}
