//! Load balancing and retries, tested on clients without a server.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use tokio::time::{sleep, timeout};
use tonic::{Code, Response, Status};

use crate::{ClientError, GrpcClient, GrpcClientConfig, LoadBalancingStrategy, RetryPolicy};

async fn client(strategy: LoadBalancingStrategy) -> GrpcClient<()> {
    let config = GrpcClientConfig {
        endpoints: vec![
            "http://127.0.0.1:1".to_string(),
            "http://127.0.0.1:2".to_string(),
        ],
        load_balancing: strategy,
        connection_pool_size: 1,
        connect_timeout_ms: 1_000,
        request_timeout_ms: 10_000,
        retry_policy: RetryPolicy::default(),
    };
    GrpcClient::connect(config).await.expect(
        "`connect` should succeed without a server: a connection is opened when it is first used",
    )
}

/// Section 1.9, hint 1.
#[test_kit::test]
async fn endpoints_take_turns() {
    let client = client(LoadBalancingStrategy::RoundRobin).await;
    let first = client.channel().endpoint().to_string();
    let second = client.channel().endpoint().to_string();
    assert_ne!(
        first, second,
        "round robin should choose the other endpoint for the second call"
    );
    assert_ne!(
        client.channel().endpoint(),
        client.channel().endpoint(),
        "the third and the fourth call are a new cycle, and should go to both endpoints again"
    );
}

/// Section 1.10.
#[test_kit::test(start_paused = true)]
async fn a_call_is_repeated_until_it_succeeds() {
    let client = client(LoadBalancingStrategy::RoundRobin).await;
    let attempts = AtomicU32::new(0);
    let call = |name: &'static str| {
        let attempt = attempts.fetch_add(1, Ordering::SeqCst) + 1;
        async move {
            match attempt {
                3 => Ok(Response::new(name)),
                _ => Err(Status::unavailable("not yet")),
            }
        }
    };
    assert_eq!(
        client
            .call_with_retry("done", call)
            .await
            .expect("the third attempt should succeed: `Unavailable` is retried"),
        "done",
        "the result should be the response of the attempt that succeeded"
    );

    let refuse = |()| async { Err::<Response<()>, _>(Status::not_found("nothing")) };
    let refused = client.call_with_retry((), refuse).await;
    assert!(
        matches!(refused, Err(ClientError::GrpcError(_))),
        "expected `GrpcError`, because `NotFound` is not in `retryable_codes`; got {refused:?}"
    );
}

/// Makes a call whose attempts each fail with `code` after `seconds`. Returns its error and the
/// number of attempts.
async fn failing_call(code: Code, seconds: u64) -> (ClientError, u32) {
    let client = client(LoadBalancingStrategy::RoundRobin).await;
    let attempts = AtomicU32::new(0);
    let attempt = |()| async {
        let earlier = attempts.fetch_add(1, Ordering::SeqCst);
        assert!(earlier < 100, "the attempts should come to an end");
        sleep(Duration::from_secs(seconds)).await;
        Err::<Response<()>, _>(Status::new(code, "failed"))
    };
    let error = timeout(Duration::from_secs(11), client.call_with_retry((), attempt))
        .await
        .expect("the call should end within `request_timeout_ms`, which is 10 s")
        .expect_err("the call should fail, as all its attempts do");
    (error, attempts.load(Ordering::SeqCst))
}

/// Section 1.10.
#[test_kit::test(start_paused = true)]
async fn the_code_decides_whether_to_try_again() {
    let (_, attempts) = failing_call(Code::Internal, 0).await;
    assert_eq!(
        attempts, 1,
        "the call should be made only once, because `Internal` is not in `retryable_codes`"
    );
    let outcome = failing_call(Code::Unavailable, 0).await;
    assert!(
        matches!(outcome, (ClientError::RetriesExhausted, 4)),
        "expected `RetriesExhausted` after the first attempt and 3 retries; got {outcome:?}"
    );
}

/// Section 1.10, no hint. Each attempt takes 4 s, and the call has 10 s.
#[test_kit::test(start_paused = true)]
async fn all_attempts_share_one_deadline() {
    let outcome = failing_call(Code::Unavailable, 4).await;
    assert!(
        matches!(outcome, (ClientError::Timeout, 3)),
        "expected `Timeout` during the third attempt; got {outcome:?}"
    );
}

/// Section 1.9, hint 2.
#[test_kit::test]
async fn a_busy_server_gets_no_more_calls() {
    let client = client(LoadBalancingStrategy::LeastConnections).await;
    let slow_call = client.channel();
    for _ in 0..3 {
        assert_ne!(
            client.channel().endpoint(),
            slow_call.endpoint(),
            "each quick call should go to the server that has no call in flight"
        );
    }
}
