//! Servers that refuse, hang or answer with errors (1.5).

use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures_util::FutureExt;
use tokio::time::{Instant, timeout};

use super::fixture::{A, AGENT, B, C, agent, cluster};
use super::http::secs;
use super::network::{Mode, Network};
use super::report::{ExpectOk, within};
use super::{check, check_eq};
use crate::{ConsulError, ConsulServiceConfig, EtcdClient, EtcdError, EtcdServiceRegistry};

// Enough seconds for a call that waits out the default timeout of 5 s once or twice.
const ONE_TIMEOUT: u64 = 6;
const TWO_TIMEOUTS: u64 = 11;

const RECOVERY_RULE: &str = "A client must work again as soon as the server has recovered. (1.5)";
/// The faults after which a call to etcd must try the next endpoint.
const OUTAGES: [Mode; 10] = [
    Mode::Empty,
    Mode::LateHeaders,
    Mode::Status(599),
    Mode::Down,
    Mode::Silent,
    Mode::BodyStalls,
    Mode::BodyBreaks,
    Mode::NotJson,
    Mode::Status(500),
    Mode::Status(503),
];

/// Refusals that both clients return as `Status`.
const REFUSALS: [Mode; 4] = [
    Mode::Status(204),
    Mode::Status(307),
    Mode::Status(429),
    Mode::Status(403),
];

/// The errors that both clients return for a faulty server.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Failure {
    ConnectionFailed,
    Timeout,
    /// An HTTP status, in an error that also quotes the server's message.
    Status(u16),
    InvalidResponse,
}

trait ClientError: std::fmt::Debug {
    /// Classifies the error, or returns `None` if no fault of the network should cause it.
    fn failure(&self) -> Option<Failure>;
}

impl ClientError for EtcdError {
    fn failure(&self) -> Option<Failure> {
        match self {
            Self::ConnectionFailed => Some(Failure::ConnectionFailed),
            Self::Timeout => Some(Failure::Timeout),
            Self::Status(status, body) if body.contains("refused") => {
                Some(Failure::Status(*status))
            }
            Self::InvalidResponse => Some(Failure::InvalidResponse),
            _ => None,
        }
    }
}

impl ClientError for ConsulError {
    fn failure(&self) -> Option<Failure> {
        match self {
            Self::ConnectionFailed => Some(Failure::ConnectionFailed),
            Self::Timeout => Some(Failure::Timeout),
            Self::Status(status, body) if body.contains("refused") => {
                Some(Failure::Status(*status))
            }
            Self::InvalidResponse => Some(Failure::InvalidResponse),
            _ => None,
        }
    }
}

/// Checks the error that `call` returns under `mode`, and how long it takes. The client's timeout
/// must be 2 s.
async fn check_failure<T, E: ClientError>(
    name: &str,
    mode: Mode,
    call: impl Future<Output = Result<T, E>>,
) {
    let (expected, seconds) = match mode {
        Mode::Down | Mode::BodyBreaks => (Failure::ConnectionFailed, 0),
        Mode::Silent | Mode::BodyStalls | Mode::LateHeaders => (Failure::Timeout, 2),
        Mode::Status(status) => (Failure::Status(status), 0),
        _ => (Failure::InvalidResponse, 0),
    };
    let action = format!("`{name}` with a timeout of 2 s, when the server {mode}");
    let started = Instant::now();
    let result = within(60, &action, call).await.map(|_| "a result");

    let failure = result.as_ref().err().and_then(E::failure);
    // A body without a line may count as a connection that has ended.
    let fits = failure == Some(expected)
        || (mode == Mode::Empty && failure == Some(Failure::ConnectionFailed));
    let expected = match expected {
        Failure::Status(status) => format!("Err(Status({status}, …)) (1.5)"),
        other => format!("Err({other:?}) (1.5)"),
    };
    check(fits, &action, &result, &expected);

    let took = started.elapsed();
    let in_time = (secs(seconds)..secs(seconds) + Duration::from_millis(100)).contains(&took);
    check(
        in_time,
        &format!("the duration of {action}"),
        &took,
        &format!("{seconds} s (1.5)"),
    );
}

fn web_1() -> ConsulServiceConfig {
    ConsulServiceConfig {
        name: "web".into(),
        id: "web-1".into(),
        address: "10.0.0.1".into(),
        port: 80,
        tags: Vec::new(),
        check: None,
    }
}

/// Checks only that `call` does not succeed. A wrong error, a panic or a hang does not break the
/// essential rule, and is left to the other tests.
async fn check_no_success<T: std::fmt::Debug, E: std::fmt::Debug>(
    name: &str,
    mode: Mode,
    call: impl Future<Output = Result<T, E>>,
) {
    if let Ok(Ok(result)) = timeout(secs(10), AssertUnwindSafe(call).catch_unwind()).await {
        let action = format!("`{name}` when the server {mode}");
        let expected = "an error. A failure must never look like a success. (1.5)";
        check(result.is_err(), &action, &result, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_failure_is_never_a_success() {
    for mode in [
        Mode::Down,
        Mode::Silent,
        Mode::Status(503),
        Mode::Status(403),
    ] {
        no_call_to_etcd_succeeds(mode).await;
        no_call_to_consul_succeeds(mode).await;
    }
}

async fn no_call_to_etcd_succeeds(mode: Mode) {
    let (_, network, client) = cluster(&[A, B]);
    let client = client.with_timeout(secs(2));
    let registry = EtcdServiceRegistry::new(client.clone(), "/services");
    let written = client.put("key", "value").await;
    written.expect_ok("`put` before the failure");
    network.set(A, mode);
    network.set(B, mode);

    check_no_success("put", mode, client.put("key", "value")).await;
    check_no_success("put_with_lease", mode, client.put_with_lease("key", "", 1)).await;
    check_no_success("get", mode, client.get("key")).await;
    check_no_success("get_prefix", mode, client.get_prefix("key")).await;
    check_no_success("keep_alive", mode, client.keep_alive(1)).await;
    check_no_success("revoke_lease", mode, client.revoke_lease(1)).await;
    check_no_success("register", mode, registry.register("web", "10.0.0.1:80")).await;
    check_no_success("discover", mode, registry.discover("web")).await;
}

async fn no_call_to_consul_succeeds(mode: Mode) {
    let (_, network, client) = agent();
    network.set(AGENT, mode);

    check_no_success("register_service", mode, client.register_service(web_1())).await;
    let deregister = client.deregister_service("web-1");
    check_no_success("deregister_service", mode, deregister).await;
    check_no_success("healthy_services", mode, client.healthy_services("web")).await;
    check_no_success("kv_get", mode, client.kv_get("key")).await;

    // `Ok(false)` does not claim that the value was stored.
    let stored = async {
        match client.kv_put("key", b"value").await {
            Ok(true) => Ok(true),
            Ok(false) | Err(_) => Err(()),
        }
    };
    check_no_success("kv_put", mode, stored).await;
}

#[tokio::test(start_paused = true)]
async fn each_failure_of_etcd_is_its_error_in_each_call() {
    for mode in OUTAGES
        .into_iter()
        .chain(REFUSALS)
        .chain([Mode::Status(404)])
    {
        let (etcd, network, client) = cluster(&[A]);
        let client = client.with_timeout(secs(2));
        let registry = EtcdServiceRegistry::new(client.clone(), "/services");
        etcd.put("key", "value");
        client
            .get("key")
            .await
            .expect_ok("`get` before the failure");

        network.set(A, mode);
        check_failure("put", mode, client.put("key", "value")).await;
        check_failure("get", mode, client.get("key")).await;
        check_failure("get_prefix", mode, client.get_prefix("key")).await;
        check_failure("grant_lease", mode, client.grant_lease(5)).await;
        check_failure("keep_alive", mode, client.keep_alive(1)).await;
        check_failure("revoke_lease", mode, client.revoke_lease(1)).await;
        check_failure("watch", mode, client.watch("key")).await;
        check_failure("discover", mode, registry.discover("web")).await;
        check_failure("register", mode, registry.register("web", "10.0.0.1:80")).await;

        network.set(A, Mode::Up);
        check_eq(
            "`get` after the failure",
            client.get("key").await,
            Ok(Some("value".into())),
            RECOVERY_RULE,
        );
    }
}

#[tokio::test(start_paused = true)]
async fn each_failure_of_consul_is_its_error_in_each_call() {
    consul_outages_and_refusals_have_their_errors().await;
    a_404_from_consul_is_not_found().await;
}

async fn consul_outages_and_refusals_have_their_errors() {
    for mode in OUTAGES.into_iter().chain(REFUSALS) {
        let (_, network, client) = agent();
        let client = client.with_timeout(secs(2));
        network.set(AGENT, mode);
        check_failure("healthy_services", mode, client.healthy_services("web")).await;

        // With `?raw`, an empty body is an empty value.
        if mode != Mode::Empty {
            check_failure("kv_get", mode, client.kv_get("key")).await;
        }
        check_failure("kv_put", mode, client.kv_put("key", b"value")).await;
        check_eq(
            &format!("the number of health requests made by one call, when Consul {mode}"),
            network.requests("/v1/health/service/web"),
            1,
            "A call to Consul must make exactly one request, even if that request fails. (1.5)",
        );

        // These two calls need nothing from the body.
        if matches!(mode, Mode::Down | Mode::Silent | Mode::Status(_)) {
            check_failure("register_service", mode, client.register_service(web_1())).await;
            let deregister = client.deregister_service("web-1");
            check_failure("deregister_service", mode, deregister).await;
        }

        network.set(AGENT, Mode::Up);
        check_eq(
            "`kv_put` after the failure",
            client.kv_put("key", b"").await,
            Ok(true),
            RECOVERY_RULE,
        );
    }
}

async fn a_404_from_consul_is_not_found() {
    let (_, network, client) = agent();
    network.set(AGENT, Mode::Status(404));
    let actual = (
        client.healthy_services("web").await,
        client.kv_put("key", b"").await,
    );
    check_eq(
        "`healthy_services` and `kv_put` when Consul answers 404",
        actual,
        (Err(ConsulError::NotFound), Err(ConsulError::NotFound)),
        "When Consul answers 404, `healthy_services` and `kv_put` must fail with `NotFound`. A \
         failure must never look like an empty list or a success. (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_third_endpoint_answers_when_two_fail() {
    reads_and_writes_fail_over().await;
    concurrent_calls_each_try_all_endpoints().await;
}

async fn reads_and_writes_fail_over() {
    for mode in OUTAGES {
        let (etcd, network, client) = cluster(&[A, B, C]);
        etcd.put("key", "value");
        network.set(A, mode);
        network.set(B, mode);
        let action = format!("`get` when each of the first two endpoints {mode}");
        let value = within(TWO_TIMEOUTS, &action, client.get("key")).await;
        check_eq(
            &action,
            value,
            Ok(Some("value".into())),
            "When one endpoint is down or does not answer, a call must try the next endpoint. Each \
             endpoint gets the whole timeout. (1.5)",
        );

        network.set(C, mode);
        network.set(B, Mode::Up);
        check_write_fails_over(B, mode, client.grant_lease(5)).await;

        network.set(B, mode);

        network.set(A, Mode::Up);
        check_write_fails_over(A, mode, client.put("key", "")).await;
    }
}

async fn check_write_fails_over<T>(
    working: &str,
    mode: Mode,
    write: impl Future<Output = Result<T, EtcdError>>,
) {
    let action = format!("a write when each endpoint but {working} {mode}");
    check_eq(
        &action,
        within(TWO_TIMEOUTS, &action, write).await.map(drop),
        Ok(()),
        "Every kind of call, including a write, must try the next endpoint after an outage. (1.5)",
    );
}

async fn concurrent_calls_each_try_all_endpoints() {
    let mut endpoints = vec![A; 20];
    endpoints.push(B);
    let (_, network, client) = cluster(&endpoints);
    let client = client.with_timeout(secs(90));
    network.set(A, Mode::Down);
    network.set(B, Mode::Late(80));
    let both = tokio::join!(client.get("key"), client.get("key"));
    check_eq(
        "two calls at once with a timeout of 90 s, when only endpoint 21 answers, after 80 s",
        both,
        (Ok(None), Ok(None)),
        "Each call must try all endpoints in turn, each with the whole timeout, even while another \
         call is running. (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn calls_begin_at_the_endpoint_that_answered_last() {
    let (_, network, client) = cluster(&[A, B, C]);
    let clone = client.clone();
    network.set(A, Mode::Silent);
    let action = "`put` when the first endpoint hangs";
    within(ONE_TIMEOUT, action, client.put("key", "1"))
        .await
        .expect_ok("`put` when only the first endpoint hangs");

    let action = "the next `put` of a clone, which should begin at the second endpoint (1.5)";
    let second = within(1, action, clone.put("key", "2")).await;
    check_eq(
        "the next `put`",
        second,
        Ok(()),
        "A call must begin at the endpoint that last answered this client or one of its clones. \
         (1.5)",
    );

    network.set(A, Mode::Up);
    network.set(B, Mode::Down);
    network.set(C, Mode::Down);
    let action = "`get` when only the first endpoint works again";
    check_eq(
        action,
        client.get("key").await,
        Ok(Some("2".into())),
        "When the last endpoint in the list has an outage, a call must wrap around to the first. \
         (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_refusal_is_final_and_each_endpoint_is_tried_once() {
    let (_, network, client) = cluster(&[A, B]);
    // These steps build on each other's request counts and preferred endpoint.
    a_refusal_ends_the_call(&network, &client).await;
    the_last_outage_is_returned(&network, &client).await;
    every_kind_of_refusal_is_final(&network, &client).await;

    a_client_without_endpoints_fails().await;
}

async fn a_refusal_ends_the_call(network: &Network, client: &EtcdClient) {
    network.set(A, Mode::Status(403));
    let result = client.put("key", "value").await;
    let refused = matches!(&result, Err(EtcdError::Status(403, body)) if body.contains("refused"));
    check(
        refused,
        "`put` when the first endpoint answers 403",
        &result,
        "`Status(403, …)` with the body (1.5)",
    );
    check_eq(
        "the number of requests to the second endpoint, after the first answered 403",
        network.requests(B),
        0,
        "When an endpoint refuses a request, as with status 403, that answer is final. The call \
         must not try another endpoint. (1.5)",
    );
}

async fn the_last_outage_is_returned(network: &Network, client: &EtcdClient) {
    network.set(A, Mode::Down);
    network.set(B, Mode::Silent);
    let action = "`put` when no endpoint works";
    let result = within(ONE_TIMEOUT, action, client.put("key", "value")).await;
    check_eq(
        action,
        result,
        Err(EtcdError::Timeout),
        "If all endpoints fail, a call must return the error of the last one that it tried. (1.5)",
    );
    check_eq(
        "the numbers of requests to the two endpoints, after one call was refused by the first and \
         another failed at both",
        [network.requests(A), network.requests(B)],
        [2, 1],
        "A call must try each endpoint at most once. (1.5)",
    );
}

async fn every_kind_of_refusal_is_final(network: &Network, client: &EtcdClient) {
    let earlier_requests = network.requests(B);
    network.set(B, Mode::Up);
    for status in [307, 400, 404, 408, 429, 499] {
        network.set(A, Mode::Status(status));
        let result = client.get("key").await;
        check(
            result.is_err(),
            &format!("`get` when the endpoint that last refused answers {status}"),
            &result,
            "`Status`. A call must begin at the endpoint that last responded, even if that \
             response was a refusal. After a refusal, the call must not try another endpoint. \
             (1.5)",
        );
    }

    network.set(A, Mode::Up);
    let _ = client.revoke_lease(1).await;
    check_eq(
        "the number of further requests to the second endpoint after `LeaseNotFound`",
        network.requests(B) - earlier_requests,
        0,
        "`LeaseNotFound` is a final answer from etcd, so the call must not try another endpoint. \
         (1.5)",
    );
}

async fn a_client_without_endpoints_fails() {
    let (_, _, client) = cluster(&[]);
    check_eq(
        "`get` without endpoints",
        client.get("key").await,
        Err(EtcdError::ConnectionFailed),
        "A client without endpoints must fail with `ConnectionFailed`. (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn calls_begin_at_an_endpoint_that_has_refused() {
    let (_, network, client) = cluster(&[A, B]);
    network.set(A, Mode::Silent);
    network.set(B, Mode::Status(403));
    for _ in 0..2 {
        let action = "`put` when the first endpoint hangs";
        let _ = within(60, action, client.put("key", "value")).await;
    }
    check_eq(
        "the numbers of requests that two calls make to an endpoint that hangs and to one that \
         answers 403",
        [network.requests(A), network.requests(B)],
        [1, 2],
        "A call must begin at the endpoint that last responded, even if that endpoint refused the \
         request. The second call therefore skips the endpoint that hangs. (1.5)",
    );
}
