//! The errors of the three backends.

use thiserror::Error;

/// Why a call to etcd failed.
#[derive(Debug, Clone, PartialEq, Error)]
pub enum EtcdError {
    /// There is no connection, or it broke before the answer was complete.
    #[error("no connection to etcd: check that it runs at the configured endpoints")]
    ConnectionFailed,
    /// The registry was asked to remove an address that it has not registered.
    #[error("this registry has not registered the address")]
    KeyNotFound,
    /// etcd did not answer in time. The request may still take effect.
    #[error("etcd did not answer in time; the request may still take effect")]
    Timeout,
    /// The lease has expired, was revoked, or never existed.
    #[error("etcd does not know the lease: grant a new one")]
    LeaseNotFound,
    /// An HTTP status other than 200, with the body of the answer.
    #[error("etcd answered with status {0}: {1}")]
    Status(u16, String),
    /// The answer is not the JSON that etcd sends.
    #[error("the answer is not JSON: check that the endpoint is the client port of etcd")]
    InvalidResponse,
}

/// Why a call to Consul failed.
#[derive(Debug, Clone, PartialEq, Error)]
pub enum ConsulError {
    /// There is no connection, or it broke before the answer was complete.
    #[error("no connection to Consul: check that an agent runs at the configured address")]
    ConnectionFailed,
    /// Consul answered with status 404.
    #[error("Consul does not know the service or key")]
    NotFound,
    /// Consul did not answer in time. The request may still take effect.
    #[error("Consul did not answer in time; the request may still take effect")]
    Timeout,
    /// An HTTP status other than 200 and 404, with the body of the answer. An answer from which
    /// Consul has removed what the token may not read counts as 403.
    #[error("Consul answered with status {0}: {1}")]
    Status(u16, String),
    /// The answer is not the JSON that Consul sends.
    #[error("the answer is not Consul's: check that the address is the HTTP port of an agent")]
    InvalidResponse,
}

/// Why a DNS lookup failed.
#[derive(Debug, Clone, PartialEq, Error)]
pub enum DnsError {
    /// The name server says that there is no such record.
    #[error("the name has no such record")]
    NotFound,
    /// The name server did not answer in time. The records may exist.
    #[error("the name server did not answer in time")]
    Timeout,
    /// Any other failure, such as SERVFAIL. The records may exist.
    #[error("the lookup failed: {0}")]
    Failed(String),
}
