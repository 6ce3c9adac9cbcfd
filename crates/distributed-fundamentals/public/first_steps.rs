//! One case for links, retries, detectors and failures.

use std::time::Duration;

use crate::{FailureDetector, FailureMode, Link, Observation, PartialFailureHandler, failure_mode};

/// Section 1.3.
#[test_kit::test]
fn nothing_arrives_at_once() {
    let link = Link::new(b"key");
    let time = link.transfer_time(0);
    assert!(
        time > Duration::from_millis(10),
        "even an empty message should take more than the 10 ms of latency: its packet has a \
         header; got {time:?}"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_node_that_is_silent_is_suspected() {
    let detector = FailureDetector::new(300);
    assert!(
        detector.is_node_alive(Duration::from_millis(200)),
        "with a timeout of 300 ms, the node should count as alive after 200 ms: only two of three \
         intervals have passed"
    );
    assert!(
        !detector.is_node_alive(Duration::from_millis(400)),
        "with a timeout of 300 ms, the node should be suspected after 400 ms: three intervals \
         have passed without a heartbeat"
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
