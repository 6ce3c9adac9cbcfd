//! The settings of servers and clients.

use tonic::Code;

/// The settings of a server.
// given
#[derive(Debug, Clone)]
pub struct GrpcServerConfig {
    /// The IP address and port to listen on. The default is `"[::1]:50051"`.
    pub listen_addr: String,
    /// Whether the server offers reflection. The default is `true`.
    pub enable_reflection: bool,
    /// Whether the server offers health checks. The default is `true`.
    pub enable_health_check: bool,
    /// The size limit for a received message, in bytes. The default is 4 MiB.
    pub max_message_size: usize,
    /// How long a call may take until its response begins. The default is 30,000.
    pub request_timeout_ms: u64,
    /// How many connections may be open at once. The default is 1,000.
    pub max_concurrent_connections: usize,
}

// given
impl Default for GrpcServerConfig {
    fn default() -> Self {
        Self {
            listen_addr: "[::1]:50051".to_string(),
            enable_reflection: true,
            enable_health_check: true,
            max_message_size: 4 * 1024 * 1024,
            request_timeout_ms: 30_000,
            max_concurrent_connections: 1_000,
        }
    }
}

/// The settings of a client.
// given
#[derive(Debug, Clone)]
pub struct GrpcClientConfig {
    /// The servers' URIs, such as `http://10.0.0.7:50051`.
    pub endpoints: Vec<String>,
    /// Which endpoint gets the next call.
    pub load_balancing: LoadBalancingStrategy,
    /// The number of connections to each endpoint.
    pub connection_pool_size: usize,
    /// How long opening a connection may take.
    pub connect_timeout_ms: u64,
    /// How long a call may take, all retries and pauses included.
    pub request_timeout_ms: u64,
    /// Which failed calls are repeated, and when.
    pub retry_policy: RetryPolicy,
}

/// How a client spreads its calls over the endpoints.
// given
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoadBalancingStrategy {
    /// Each endpoint in turn.
    RoundRobin,
    /// Any endpoint.
    Random,
    /// The endpoint with the fewest calls in flight.
    LeastConnections,
    /// Each endpoint in turn, as often as its weight says.
    WeightedRoundRobin(Vec<u32>),
}

/// Decides whether and when a failed call is repeated.
// given
#[derive(Debug, Clone)]
pub struct RetryPolicy {
    /// How many retries may follow the first attempt. The default is 3.
    pub max_retries: u32,
    /// The pause before the first retry. The default is 100.
    pub initial_backoff_ms: u64,
    /// The longest pause. The default is 5,000.
    pub max_backoff_ms: u64,
    /// The factor by which each pause is longer than the one before. The default is 2.0.
    pub backoff_multiplier: f64,
    /// The codes that are retried. The default is `Unavailable` and `DeadlineExceeded`.
    pub retryable_codes: Vec<Code>,
}

// given
impl Default for RetryPolicy {
    fn default() -> Self {
        Self {
            max_retries: 3,
            initial_backoff_ms: 100,
            max_backoff_ms: 5_000,
            backoff_multiplier: 2.0,
            retryable_codes: vec![Code::Unavailable, Code::DeadlineExceeded],
        }
    }
}
