//! The scenarios of the syllabus: names, defaults and texts.

use std::net::TcpListener;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::timeout;
use tonic::{Code, Request, Response, Status};

use crate::{
    AuthError, Claims, ClientError, GrpcClient, GrpcClientConfig, GrpcServerConfig,
    HealthCheckService, HealthStatus, Interceptor, LoadBalancingStrategy, LoggingInterceptor,
    RetryPolicy, ServerError,
};

/// Section 1.2.
#[test_kit::test]
fn settings_have_their_defaults() {
    let config = GrpcServerConfig::default();
    assert_eq!(
        config.listen_addr, "[::1]:50051",
        "the default settings should keep the given address"
    );
    assert!(
        config.enable_reflection && config.enable_health_check,
        "reflection and health checks should both be on by default; got {config:?}"
    );

    let policy = RetryPolicy::default();
    assert_eq!(
        policy.max_retries, 3,
        "the default policy should allow three retries"
    );
    assert!(
        policy.retryable_codes.contains(&Code::Unavailable),
        "the default policy should retry `Unavailable`; got {policy:?}"
    );
}

/// Section 1.2.
#[test_kit::test]
fn errors_say_what_happened() {
    let texts = [
        (AuthError::MissingToken, "Token missing"),
        (
            AuthError::InvalidToken("bad format".to_string()),
            "Invalid token: bad format",
        ),
        (AuthError::TokenExpired, "Token expired"),
        (
            AuthError::InsufficientPermissions,
            "Insufficient permissions",
        ),
    ];
    for (error, text) in texts {
        assert_eq!(
            error.to_string(),
            text,
            "{error:?} should have the text that the prototype gives it"
        );
    }

    let error = ServerError::BindError("address in use".to_string());
    assert!(
        error.to_string().contains("address in use"),
        "the text of a `BindError` should include its cause; got \"{error}\""
    );
    let text = ClientError::RetriesExhausted.to_string();
    assert!(
        text.contains("retries"),
        "the text of `RetriesExhausted` should mention the retries; got {text:?}"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn an_interceptor_can_be_called_alone() {
    let mut request = Request::new(());
    let passed = LoggingInterceptor::new().intercept_request(&mut request);
    assert!(
        passed.is_ok(),
        "the logging interceptor should let every request pass; got {passed:?}"
    );
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn a_health_status_can_be_set_and_watched() {
    let health = HealthCheckService::new();
    assert_eq!(
        health.get_status("myservice").await,
        HealthStatus::Unknown,
        "a service without a status should be `Unknown`"
    );
    health.set_status("myservice", HealthStatus::Serving).await;
    assert_eq!(
        health.get_status("myservice").await,
        HealthStatus::Serving,
        "`get_status` should return the status that was set last"
    );

    let mut changes = health.watch("myservice");
    // A watcher may get the current status first.
    let _ = changes.try_recv();
    health
        .set_status("myservice", HealthStatus::NotServing)
        .await;
    let change = timeout(Duration::from_millis(100), changes.recv()).await;
    assert_eq!(
        change
            .expect("the watcher should hear of the change within 100 ms")
            .expect("the watcher should receive a status, not an error"),
        HealthStatus::NotServing,
        "a watcher should receive the change to `NotServing`"
    );
}

/// Keeps the `x-request-id` of each request that it sees.
#[derive(Default)]
struct RequestIds(Mutex<Vec<Option<String>>>);

impl Interceptor for RequestIds {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let id = request.metadata().get("x-request-id");
        let id = id.and_then(|id| id.to_str().ok()).map(str::to_string);
        self.0.lock().unwrap().push(id);
        Ok(())
    }

    fn intercept_response<T>(&self, _: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "test"
    }
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn an_interceptor_needs_three_methods_and_reads_metadata() {
    let interceptor = RequestIds::default();
    let mut request = Request::new(());
    let id = "12345".parse().unwrap();
    request.metadata_mut().insert("x-request-id", id);
    let passed = interceptor.intercept_request(&mut request);
    assert!(passed.is_ok(), "the request should pass; got {passed:?}");
    assert_eq!(
        *interceptor.0.lock().unwrap(),
        [Some("12345".to_string())],
        "the interceptor should see one request, with its id"
    );
}

/// Section 1.4, no hint.
#[test_kit::test]
fn claims_have_a_subject_roles_and_an_expiry() {
    let claims = Claims {
        subject: "user123".to_string(),
        roles: ["admin", "user"].map(String::from).to_vec(),
        expires_at: 1_700_000_000,
    };
    let copy = claims.clone();
    assert_eq!(
        (copy.subject, copy.roles, copy.expires_at),
        (claims.subject, claims.roles, 1_700_000_000),
        "a copy of the claims, as a handler gets it, should have all three fields"
    );
}

/// A port of the test's own, on which no server answers.
fn silent_port() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    (listener, endpoint)
}

/// The endpoint of a new client's first channel.
async fn first_endpoint(endpoints: &[String], load_balancing: LoadBalancingStrategy) -> String {
    let config = GrpcClientConfig {
        endpoints: endpoints.to_vec(),
        load_balancing,
        connection_pool_size: 10,
        connect_timeout_ms: 5_000,
        request_timeout_ms: 30_000,
        retry_policy: RetryPolicy::default(),
    };
    let client = GrpcClient::<()>::connect(config).await;
    let client = client.expect("`connect` should accept these settings without a server");
    client.channel().endpoint().to_string()
}

/// Section 1.9, no hint.
#[test_kit::test]
async fn a_client_is_made_from_its_settings() {
    let (_port, endpoint) = silent_port();
    let endpoints = [endpoint];
    assert_eq!(
        first_endpoint(&endpoints, LoadBalancingStrategy::RoundRobin).await,
        endpoints[0],
        "a channel should go to the only endpoint"
    );
}

/// Section 1.9.
#[test_kit::test]
async fn each_of_the_four_strategies_picks_an_endpoint() {
    use LoadBalancingStrategy::{LeastConnections, Random, RoundRobin, WeightedRoundRobin};

    let (_ports, endpoints): (Vec<_>, Vec<_>) = (0..3).map(|_| silent_port()).unzip();
    let weighted = WeightedRoundRobin(vec![1, 2, 3]);
    for strategy in [RoundRobin, Random, LeastConnections, weighted] {
        let picked = first_endpoint(&endpoints, strategy.clone()).await;
        assert!(
            endpoints.contains(&picked),
            "{strategy:?} should pick one of {endpoints:?}; got {picked}"
        );
    }
}
