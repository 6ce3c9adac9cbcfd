//! Settings that mean "no limit": the greatest budget, the longest time and the last key.

use std::future::ready;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use distributed_fundamentals::{
    CallError, Caller, FailureDetector, Link, NetworkError, PartialFailureHandler, Reply, Request,
    Response, RetryBudget, Transport,
};
use tokio::time::Instant;

/// A service that records all requests, and echoes every second one.
#[derive(Default)]
struct AnswersSecondTries(Mutex<Vec<Request>>);

impl Transport for AnswersSecondTries {
    fn send(&self, request: Request) -> Reply {
        let mut requests = self.0.lock().unwrap();
        requests.push(request.clone());
        let response = Response {
            key: request.key,
            body: request.body,
        };
        let is_answered = requests.len().is_multiple_of(2);
        Box::pin(ready(if is_answered {
            Ok(response)
        } else {
            Err(NetworkError::PacketLost)
        }))
    }
}

#[tokio::test(start_paused = true)]
async fn calls_without_any_limit_retry_and_return() {
    let service = Arc::new(AnswersSecondTries::default());
    let retries = PartialFailureHandler {
        max_backoff: Duration::MAX,
        try_timeout: Duration::MAX,
        ..PartialFailureHandler::default()
    };
    let budget = RetryBudget::new(u64::MAX);
    let mut caller = Caller::new(service.clone(), retries, budget, u64::MAX);
    for body in [b"green", b"black"] {
        let response = caller.call(body, Duration::MAX).await;
        assert_eq!(
            response,
            Ok(body.to_vec()),
            "the response to the second try"
        );
    }

    let requests = service.0.lock().unwrap();
    let keys: Vec<u64> = requests.iter().map(|request| request.key).collect();
    assert_eq!(
        keys,
        [u64::MAX, u64::MAX, 0, 0],
        "both tries of a call have its key, and 0 is the one after the last"
    );
    let years = requests[0].time_left.as_secs() / (365 * 24 * 60 * 60);
    assert!(years >= 100, "the receiver was told {years} years");
}

/// A service that never answers.
struct Silent;

impl Transport for Silent {
    fn send(&self, _: Request) -> Reply {
        Box::pin(std::future::pending())
    }
}

#[tokio::test(start_paused = true)]
async fn an_unlimited_try_ends_with_its_call() {
    let retries = PartialFailureHandler {
        try_timeout: Duration::MAX,
        ..PartialFailureHandler::default()
    };
    let mut caller = Caller::new(Arc::new(Silent), retries, RetryBudget::new(1), 0);
    let start = Instant::now();
    let result = caller.call(b"tea", Duration::from_secs(7)).await;
    assert_eq!(result, Err(CallError::Unknown));
    assert_eq!(start.elapsed().as_secs(), 7, "seconds that the call took");
}

#[test]
fn a_detector_without_limit_suspects_nobody() {
    let mut detector = FailureDetector::new(u64::MAX);
    let century = Duration::from_secs(100 * 365 * 24 * 60 * 60);
    assert!(detector.is_node_alive(century));
    detector.heartbeat_interval = Duration::MAX;
    assert!(detector.is_node_alive(century));
}

#[test]
fn a_message_that_never_arrives_takes_the_longest_time() {
    let mut link = Link::new(b"key");
    assert_eq!(link.wire_bytes(u64::MAX), u64::MAX);
    link.bandwidth = 0;
    assert_eq!(link.transfer_time(1), Duration::MAX);
}
