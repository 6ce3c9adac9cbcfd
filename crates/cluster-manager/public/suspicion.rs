//! The same silence, from a steady node and from a jittery one.

use std::time::{Duration, Instant};

use crate::PhiAccrualDetector;

/// φ after a silence, for a node whose 100 intervals alternated between two lengths. All times are
/// in milliseconds.
fn phi(intervals: [u64; 2], silence: u64) -> f64 {
    let mut detector = PhiAccrualDetector::new(8.0, 100);
    let mut last = Instant::now();
    detector.heartbeat_at(last);
    for interval in intervals.repeat(50) {
        last += Duration::from_millis(interval);
        detector.heartbeat_at(last);
    }
    detector.phi(last + Duration::from_millis(silence), last)
}

/// Section 1.3.
#[test_kit::test]
fn a_jittery_node_gets_more_time() {
    let steady = phi([1_000, 1_000], 1_400);
    assert!(
        (4.2..4.8).contains(&steady),
        "expected about 4.5 after 1,400 ms, with a mean of 1,000 ms and the least deviation of \
         100 ms; got {steady}"
    );
    let jittery = phi([600, 1_400], 1_400);
    assert!(
        (0.7..0.9).contains(&jittery),
        "expected about 0.8 after 1,400 ms, with a mean of 1,000 ms and a deviation of 400 ms; \
         got {jittery}"
    );
}
