use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::broadcast;
use tokio_stream::Stream;
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status};

pub type ResponseStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

pub trait TokenValidator: Send + Sync {
    fn validate(&self, token: &str) -> Result<Claims, AuthError>;
}

#[derive(Debug, Clone)]
pub struct Claims {
    pub subject: String,
    pub roles: Vec<String>,
    /// The Unix time, in seconds, from which the token counts as expired.
    pub expires_at: i64,
}

#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    #[error("Token missing")]
    MissingToken,
    #[error("Invalid token: {0}")]
    InvalidToken(String),
    #[error("Token expired")]
    TokenExpired,
    #[error("Insufficient permissions")]
    InsufficientPermissions,
}

pub struct AuthInterceptor { /* private */ }

impl AuthInterceptor {
    pub fn new(validator: Arc<dyn TokenValidator>) -> Self;
}

impl Interceptor for AuthInterceptor {}

/// A client of several servers that offer the same service. `T` only documents which one.
pub struct GrpcClient<T> { /* private */ }

impl<T> GrpcClient<T> {
    pub async fn connect(config: GrpcClientConfig) -> Result<Self, ClientError>;

    /// Like `connect`, but `open` makes the connections.
    pub fn with_channels(
        config: GrpcClientConfig,
        open: impl Fn(&Endpoint) -> Channel,
    ) -> Result<Self, ClientError>;

    pub fn channel(&self) -> PooledChannel;

    pub async fn call_with_retry<Req, Res, F, Fut>(
        &self,
        request: Req,
        call: F,
    ) -> Result<Res, ClientError>
    where
        F: Fn(Req) -> Fut + Clone,
        Fut: std::future::Future<Output = Result<Response<Res>, Status>>,
        Req: Clone;
}

/// A connection for one call. Generated clients take it as they take a `Channel`.
pub struct PooledChannel { /* private */ }

impl PooledChannel {
    pub fn endpoint(&self) -> &str;
}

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

impl Default for GrpcServerConfig {
    fn default() -> Self;
}

#[derive(Debug, Clone)]
pub struct GrpcClientConfig {
    pub endpoints: Vec<String>,
    pub load_balancing: LoadBalancingStrategy,
    pub connection_pool_size: usize,
    pub connect_timeout_ms: u64,
    /// How long a call may take, all retries and pauses included.
    pub request_timeout_ms: u64,
    pub retry_policy: RetryPolicy,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LoadBalancingStrategy {
    RoundRobin,
    Random,
    LeastConnections,
    WeightedRoundRobin(Vec<u32>),
}

/// Decides whether and when a failed call is repeated.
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

impl Default for RetryPolicy {
    fn default() -> Self;
}

#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    #[error("Failed to bind: {0}")]
    BindError(String),
    #[error("Transport error: {0}")]
    TransportError(String),
    #[error("Configuration error: {0}")]
    ConfigError(String),
}

#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error("Connection failed: {0}")]
    ConnectionFailed(String),
    #[error("All retries exhausted")]
    RetriesExhausted,
    #[error("Request timeout")]
    Timeout,
    #[error("gRPC error: {0}")]
    GrpcError(#[from] Status),
}

/// Holds the health status of each service. Clones share the statuses.
#[derive(Debug, Clone, Default)]
pub struct HealthCheckService { /* private */ }

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    Unknown,
    Serving,
    NotServing,
}

impl HealthCheckService {
    pub fn new() -> Self;

    pub async fn set_status(&self, service: &str, status: HealthStatus);

    pub async fn get_status(&self, service: &str) -> HealthStatus;

    pub fn watch(&self, service: &str) -> broadcast::Receiver<HealthStatus>;
}

pub trait Interceptor: Send + Sync {
    /// Lets the request pass, perhaps changed, or refuses it.
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status>;

    /// Lets a successful response pass, perhaps changed, or replaces it with an error.
    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status>;

    /// Called with the final status when a call that this interceptor let pass has ended.
    fn call_ended(&self, method: &str, status: Code, duration_ms: u64) {
        let _ = (method, status, duration_ms);
    }

    fn name(&self) -> &str;
}

/// The path of a request's method, such as `/taskservice.TaskService/GetTask`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MethodPath(pub String);

pub trait MetricsCollector: Send + Sync {
    fn record_request(&self, method: &str, status: Code, duration_ms: u64);
    fn increment_active_requests(&self);
    fn decrement_active_requests(&self);
}

pub struct MetricsInterceptor { /* private */ }

impl MetricsInterceptor {
    pub fn new(metrics: Arc<dyn MetricsCollector>) -> Self;
}

impl Interceptor for MetricsInterceptor {}

pub struct GrpcServerBuilder { /* private */ }

impl GrpcServerBuilder {
    pub fn new(config: GrpcServerConfig) -> Self;

    pub fn with_interceptor(self, interceptor: impl Interceptor + 'static) -> Self;

    pub fn with_reflection(self) -> Self;

    pub fn with_health_check(self) -> Self;

    pub fn add_service(self, service: impl TaskService) -> Self;

    pub async fn build(self) -> Result<GrpcServer, ServerError>;
}

pub struct GrpcServer { /* private */ }

impl GrpcServer {
    /// Returns the server's address. If port 0 was requested, it has the port that was chosen.
    pub fn local_addr(&self) -> SocketAddr;

    pub fn health(&self) -> HealthCheckService;

    pub async fn serve(self) -> Result<(), ServerError>;

    /// Serves until `shutdown` is ready.
    pub async fn serve_with_shutdown<F>(self, shutdown: F) -> Result<(), ServerError>
    where
        F: std::future::Future<Output = ()> + Send + 'static;

    /// Like `serve_with_shutdown`, but serves the connections from `incoming` instead of its port.
    pub async fn serve_with_incoming<I, IO, F>(
        self,
        incoming: I,
        shutdown: F,
    ) -> Result<(), ServerError>
    where
        I: Stream<Item = io::Result<IO>> + Send + 'static,
        IO: AsyncRead + AsyncWrite + Connected + Unpin + Send + 'static,
        F: std::future::Future<Output = ()> + Send + 'static;
}

#[derive(Debug, Clone, Default)]
pub struct TaskStore { /* private */ }

impl TaskStore {
    pub fn new() -> Self;
}

impl crate::proto::taskservice::task_service_server::TaskService for TaskStore {}
