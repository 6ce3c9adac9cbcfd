//! The tests of the syllabus.

use std::collections::HashMap;
use std::time::{Duration, SystemTime};

use crate::{LamportClock, PhysicalClock, VectorClock, VectorComparison};

/// Section 1.5, hint 3.
#[test_kit::test]
fn test_clock_skew() {
    let clock = PhysicalClock::new();
    let skew = clock.calculate_skew(SystemTime::now());
    assert!(
        skew < Duration::from_secs(10),
        "a new clock starts at the machine's time, so its skew to it should be below 10 s; got \
         {skew:?}"
    );
}

/// Section 1.5, hint 3.
#[test_kit::test]
fn test_clock_drift() {
    let mut clock = PhysicalClock::new();
    clock.set_drift_rate(100.0);
    let drift = clock.estimate_drift(Duration::from_secs(3600));
    assert!(
        drift > Duration::from_millis(300),
        "100 ppm of an hour are 360 ms, so the drift should be above 300 ms; got {drift:?}"
    );
}

/// Section 1.7.
#[test_kit::test]
fn test_lamport_rules() {
    let mut clock1 = LamportClock::new(1);
    let mut clock2 = LamportClock::new(2);
    assert_eq!(clock1.tick(), 1, "the first tick should give time 1");
    let sent = clock1.send();
    assert_eq!(
        sent.time, 2,
        "a send is an event too, and should add one to the time"
    );
    assert_eq!(
        clock2.receive(&sent),
        3,
        "a receive should take the maximum of 0 and 2, and then add one"
    );
}

/// Section 1.7.
#[test_kit::test]
fn test_vector_clock_rules() {
    let mut clock1 = VectorClock::new(1);
    let mut clock2 = VectorClock::new(2);
    clock1.tick();
    let sent = clock1.send();
    assert_eq!(
        sent[&1], 2,
        "the message should count two events of node 1: the tick and the send"
    );
    clock2.receive(&sent);
    // The receipt was its first event, and this is its second.
    assert_eq!(
        clock2.send(),
        HashMap::from([(1, 2), (2, 2)]),
        "node 2 should know the two events of node 1, and its own receive and send"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn test_vector_comparison() {
    let mut clock1 = VectorClock::new(1);
    let mut clock2 = VectorClock::new(2);
    clock1.tick();
    clock1.tick();
    assert_eq!(
        clock1.compare(&clock2),
        VectorComparison::HappenedAfter,
        "a clock with two events should be after one that knows none: a missing count is 0"
    );
    clock2.receive(&clock1.send());
    assert_eq!(
        clock1.compare(&clock2),
        VectorComparison::HappenedBefore,
        "the sender's clock should be before the receiver's, which has all its counts and more"
    );
}
