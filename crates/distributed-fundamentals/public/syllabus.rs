//! The scenarios of the syllabus that concern the prototype.

use std::time::Duration;

use crate::{FailureDetector, FailureMode, Observation, failure_mode};

/// Section 1.7.
#[test_kit::test]
fn partial_byzantine_and_fail_stop_failures_are_told_apart() {
    let answered = |question, answer| Observation::Answered { question, answer };
    let unanswered = Observation::Silent { question: 1 };
    for (seen, expected) in [
        ([unanswered.clone(), answered(2, 7)], FailureMode::Omission),
        ([answered(1, 7), answered(1, 8)], FailureMode::Byzantine),
        ([unanswered, Observation::Announced], FailureMode::FailStop),
    ] {
        assert_eq!(
            failure_mode(&seen),
            expected,
            "the failure mode should come from the first row of the handout's table that fits \
             {seen:?}"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
fn a_node_is_alive_at_the_time_of_its_heartbeat() {
    let mut detector = FailureDetector::new(1000);
    let now = Duration::from_secs(60);
    detector.heartbeat(now);
    assert!(
        detector.is_node_alive(now),
        "the node should count as alive: its last heartbeat has just arrived"
    );
}
