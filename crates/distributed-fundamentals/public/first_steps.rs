//! First cases for links, retries, detectors and failures.

use std::time::Duration;

use crate::{FailureDetector, FailureMode, Link, Observation, PartialFailureHandler, failure_mode};

/// Section 1.3, hints 1 and 2.
#[test_kit::test]
fn nothing_arrives_at_once() {
    let link = Link::new(b"key");
    for (message, wire_bytes) in [(0, 40), (100, 140), (100_000, 102_760)] {
        assert_eq!(
            link.wire_bytes(message),
            wire_bytes,
            "a message of {message} bytes should take at least one packet, and each packet of up \
             to 1,460 bytes should add a header of 40"
        );
        let time = link.transfer_time(message);
        let expected = Duration::from_millis(10) + Duration::from_micros(wire_bytes);
        assert!(
            time.abs_diff(expected) <= Duration::from_micros(1),
            "a message of {message} bytes should take {expected:?}, which is 10 ms of latency and \
             1 µs for each byte on the wire; got {time:?}"
        );
    }
}

/// Section 1.3, hint 4.
#[test_kit::test]
fn nobody_can_change_10_to_90() {
    let bank = Link::new(b"key");
    let mut message = Link::new(b"key").seal(b"pay 10");
    assert_eq!(
        bank.open(&message),
        Some(b"pay 10".to_vec()),
        "the bank should accept a message that was sealed with its key"
    );

    message.payload = b"pay 90".to_vec();
    assert_eq!(
        bank.open(&message),
        None,
        "the bank should reject a message that was changed after it was sealed"
    );
    assert_eq!(
        bank.open(&Link::new(b"guess").seal(b"pay 90")),
        None,
        "the bank should reject a message that was sealed with another key"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_node_that_is_silent_is_suspected() {
    let ms = Duration::from_millis;
    let mut detector = FailureDetector::new(300);
    detector.heartbeat(ms(100));
    detector.heartbeat(ms(200));
    assert_eq!(
        [499, 500].map(|now| detector.is_node_alive(ms(now))),
        [true, false],
        "with a timeout of 300 ms and heartbeats at 100 and 200 ms, the node should count as alive \
         at 499 ms, and be suspected at 500 ms"
    );

    detector.heartbeat(ms(600));
    assert!(
        detector.is_node_alive(ms(600)),
        "a heartbeat at 600 ms should end the suspicion"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test(start_paused = true)]
async fn the_third_try_succeeds() {
    let mut tries = 0;
    let retries = PartialFailureHandler::default();
    let result = retries.with_retry(|| {
        tries += 1;
        let result = if tries < 3 { Err("not yet") } else { Ok(tries) };
        async move { result }
    });
    assert_eq!(
        result.await,
        Ok(3),
        "`with_retry` should try again after each of the two errors, and return the third result"
    );

    let mut tries = 0;
    let result: Result<(), u32> = retries
        .with_retry(|| {
            tries += 1;
            std::future::ready(Err(tries))
        })
        .await;
    assert_eq!(
        result,
        Err(3),
        "if every try fails, `with_retry` should return the third error: the default \
         `retry_count` of 3 includes the first try"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
fn an_answer_after_silence_is_omission() {
    let answered = |question| Observation::Answered {
        question,
        answer: 7,
    };
    let silent = |question| Observation::Silent { question };
    assert_eq!(
        failure_mode(&[answered(1), silent(2)]),
        FailureMode::Crash,
        "an answer and then silence to the end should count as a crash"
    );
    assert_eq!(
        failure_mode(&[silent(1), answered(2), silent(3)]),
        FailureMode::Omission,
        "a crash cannot explain an answer after a silence, even if another silence follows"
    );
}
