//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use distributed_fundamentals::{
    CallError, Caller, FailureDetector, Link, NetworkError, PartialFailureHandler, Reply, Request,
    Response, RetryBudget, Transport, common_version,
};
use testbed::ms;
use tokio::time::Instant;

/// A service that counts the requests, and refuses those whose body is `bad`.
#[derive(Default)]
struct Service {
    requests: AtomicUsize,
}

impl Transport for Service {
    fn send(&self, Request { key, body, .. }: Request) -> Reply {
        self.requests.fetch_add(1, Ordering::Relaxed);
        if body == b"bad" {
            return Box::pin(ready(Err(NetworkError::ConnectionRefused)));
        }
        Box::pin(ready(Ok(Response { key, body })))
    }
}

fn handler(retry_count: u32) -> PartialFailureHandler {
    PartialFailureHandler {
        retry_count,
        backoff_base_ms: 100,
        ..PartialFailureHandler::default()
    }
}

#[test]
fn each_packet_has_a_header() {
    let mut link = Link::new(b"key");
    link.mtu = 100;
    link.header = 10;
    assert_eq!(link.wire_bytes(201), 231);
}

#[test]
fn a_node_resolves_to_its_latest_address() {
    let mut link = Link::new(b"key");
    link.rebind("a", "old");
    link.rebind("a", "new");
    assert_eq!(link.resolve("a"), Some("new"));
}

#[test]
fn a_truncated_seal_is_refused() {
    let link = Link::new(b"key");
    let mut sealed = link.seal(b"pay");
    sealed.seal.pop();
    assert_eq!(link.open(&sealed), None);
}

#[test]
fn disjoint_ranges_have_no_common_version() {
    assert_eq!(common_version(1..=2, 3..=4), None);
    assert_eq!(common_version(3..=4, 1..=2), None);
}

#[test]
fn the_detector_accepts_times_out_of_order() {
    let mut detector = FailureDetector::new(100);
    detector.heartbeat(ms(5_000));
    detector.heartbeat(ms(1_000));
    assert!(detector.is_node_alive(ms(5_001)));
    assert!(detector.is_node_alive(ms(4_999)));
}

#[tokio::test(start_paused = true)]
async fn with_retry_returns_right_after_its_last_try() {
    let mut tries = Vec::new();
    let fail = || {
        tries.push(Instant::now());
        ready(Err::<(), _>("down"))
    };
    assert_eq!(handler(3).with_retry(fail).await, Err("down"));
    assert_eq!(tries.len(), 3);
    assert_eq!(tries[2].elapsed(), ms(0));
}

#[tokio::test(start_paused = true)]
async fn a_call_does_not_pause_if_it_lacks_the_time_or_the_budget_to_retry() {
    for (burst, time) in [(5, ms(20)), (0, ms(10_000))] {
        let service = Arc::new(Service::default());
        let mut caller = Caller::new(service, handler(3), RetryBudget::new(burst), 0);
        let start = Instant::now();
        assert_eq!(caller.call(b"bad", time).await, Err(CallError::NotDone));
        assert_eq!(start.elapsed(), ms(0), "with a burst of {burst}");
    }
}

#[tokio::test(start_paused = true)]
async fn ten_calls_pay_for_one_retry_whether_or_not_they_succeed() {
    let service = Arc::new(Service::default());
    let mut caller = Caller::new(service.clone(), handler(3), RetryBudget::new(0), 0);
    for _ in 0..9 {
        caller.call(b"good", ms(10_000)).await.unwrap();
    }
    for calls in 10..=30 {
        caller.call(b"bad", ms(10_000)).await.unwrap_err();
        let retries = service.requests.load(Ordering::Relaxed) - calls;
        assert_eq!(retries, calls / 10, "the retries after {calls} calls");
    }
}
