//! Lamport's clock.

use crate::{LamportClock, LamportTimestamp};

/// Section 1.10.
#[test_kit::test]
fn a_message_is_sent_before_it_is_received() {
    let mut a = LamportClock::new("a".to_string());
    let mut b = LamportClock::new("b".to_string());
    let sent = a.send();
    let received = b.receive(&sent);
    assert_eq!(
        sent.time, 1,
        "the send should have time 1: it is the first event of a"
    );
    assert_eq!(
        received.time, 2,
        "the receive should have time 2: the greater of its own time and that of the send, plus 1"
    );
}

/// Section 1.10.
#[test_kit::test]
fn every_message_moves_the_time_forward() {
    // A message from Lima itself was sent before a restart.
    for node in ["Pune", "Lima"] {
        for (now, time, expected) in [(5, 1, 6), (5, 5, 6), (1, 5, 6), (0, 1 << 32, (1 << 32) + 1)]
        {
            let mut lima = LamportClock::new("Lima".to_string());
            for _ in 0..now {
                lima.tick();
            }
            let sent = LamportTimestamp {
                time,
                node: node.to_string(),
            };
            let received = lima.receive(&sent);
            assert_eq!(
                (received.time, received.node.as_str()),
                (expected, "Lima"),
                "Lima receives {sent:?} at time {now}: expected the greater time plus 1, and Lima's name"
            );
            assert_eq!(
                [lima.send().time, lima.tick().time],
                [expected + 1, expected + 2],
                "a send and a tick should each add 1 to the time, starting from {received:?}"
            );
        }
    }
}

/// Section 1.10, hint 3.
#[test_kit::test]
fn the_name_decides_between_equal_times() {
    let lima = LamportClock::new("Lima".to_string()).tick();
    let oslo = LamportClock::new("Oslo".to_string()).tick();
    assert!(
        lima < oslo,
        "{lima:?} should come before {oslo:?}: at equal times the smaller name is first"
    );
}
