//! The errors of servers and clients.

use tonic::Status;

/// Why a server does not run.
// given
#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    /// The address is taken, or belongs to another machine.
    #[error("Failed to bind: {0}")]
    BindError(String),
    /// The server had to stop.
    #[error("Transport error: {0}")]
    TransportError(String),
    /// A setting is invalid.
    #[error("Configuration error: {0}")]
    ConfigError(String),
}

/// Why a call has no result.
// given
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The settings of the client name no server that it could connect to.
    #[error("Connection failed: {0}")]
    ConnectionFailed(String),
    /// The last retry has failed too.
    #[error("All retries exhausted")]
    RetriesExhausted,
    /// The call was not finished within `request_timeout_ms`.
    #[error("Request timeout")]
    Timeout,
    /// The call failed with a code that is not retried.
    #[error("gRPC error: {0}")]
    GrpcError(#[from] Status),
}
