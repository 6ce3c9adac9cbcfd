use std::collections::HashMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

/// Counts the writes. Revision 0 is the empty registry.
pub type Revision = u64;
/// Identifies a lease. An id is always greater than 0.
pub type LeaseId = u64;

/// The settings of a registry. The defaults are in brackets.
#[derive(Debug, Clone)]
pub struct RegistryConfig {
    /// How many watchers may name the same key (100).
    pub max_watchers_per_key: usize,
    /// How many responses a watcher's queue holds (1,000).
    pub event_buffer_size: usize,
    /// The time between two automatic compactions (3,600).
    pub compaction_interval_secs: u64,
    /// Automatic compaction keeps a state for at least this long after it was replaced (86,400).
    pub revision_retention_secs: u64,
    /// The shortest TTL that a lease can have (5).
    pub min_lease_ttl_secs: u64,
    /// The time between two requests of a health check (10).
    pub health_check_interval_secs: u64,
}

impl Default for RegistryConfig {
    fn default() -> Self;
}

#[derive(Debug, Clone)]
pub struct KeyValue {
    pub key: String,
    pub value: Vec<u8>,
    /// The revision that created the key.
    pub create_revision: Revision,
    /// The revision that wrote it last.
    pub mod_revision: Revision,
    /// How many times the key was written, counting the write that created it.
    pub version: u64,
    pub lease: Option<LeaseId>,
}

#[derive(Debug, Clone)]
pub enum WatchEvent {
    Put(KeyValue),
    /// The key was deleted. `prev_value` is set only if the watcher has asked for `prev_kv`.
    Delete { key: String, prev_value: Option<KeyValue> },
}

#[derive(Debug, Clone)]
pub struct WatchResponse {
    pub revision: Revision,
    pub events: Vec<WatchEvent>,
    /// The oldest revision that can be read.
    pub compact_revision: Revision,
}

#[derive(Debug, Clone, Default)]
pub struct GetOptions {
    /// Match all keys that begin with the given one.
    pub prefix: bool,
    /// Read the state right after this revision, instead of the current state.
    pub revision: Option<Revision>,
    pub limit: Option<usize>,
    /// Leave `value` empty in each result.
    pub keys_only: bool,
    pub sort_order: SortOrder,
}

/// The order in which `get` returns the keys. `None` means the same as `Ascend`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum SortOrder {
    #[default]
    None,
    Ascend,
    Descend,
}

#[derive(Debug, Clone, Default)]
pub struct PutOptions {
    pub lease: Option<LeaseId>,
    /// Return what the key had before.
    pub prev_kv: bool,
    /// Write nothing if the key has this value already.
    pub ignore_value: bool,
    /// Write nothing if the key exists with another lease than `lease`.
    pub ignore_lease: bool,
}

#[derive(Debug, Clone)]
pub struct WatchOptions {
    /// The first revision to deliver. `None` starts with the next revision.
    pub start_revision: Option<Revision>,
    pub prefix: bool,
    pub prev_kv: bool,
    /// The events to leave out.
    pub filters: Vec<WatchFilter>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchFilter {
    NoPut,
    NoDelete,
}

#[derive(Debug, Clone)]
pub struct LeaseInfo {
    pub id: LeaseId,
    /// The time that is left.
    pub ttl: Duration,
    pub granted_ttl: Duration,
    pub keys: Vec<String>,
}

#[derive(Debug, Clone)]
pub enum HealthCheckDef {
    Http { url: String, method: String, expected_status: u16, timeout: Duration, },
    Tcp { address: String, timeout: Duration, },
    Grpc { address: String, service: Option<String>, timeout: Duration, },
    /// The service sends heartbeats.
    Ttl { timeout: Duration, },
}

/// Makes the requests of health checks.
pub trait Prober: Send + Sync {
    /// Makes one request, without a timeout. Returns whether the service is healthy.
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServiceStatus {
    Passing,
    Warning,
    Critical,
    Unknown,
}

#[derive(Debug, Clone)]
pub struct ServiceRegistration {
    /// The instance's id, which is unique in its namespace.
    pub id: String,
    pub name: String,
    pub namespace: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub metadata: HashMap<String, String>,
    pub health_checks: Vec<HealthCheckDef>,
    pub weight: u32,
}

pub struct ServiceRegistry { /* private */ }

impl ServiceRegistry {
    pub fn new(config: RegistryConfig) -> Self;

    pub fn with_prober(config: RegistryConfig, prober: Arc<dyn Prober>) -> Self;

    pub async fn get(&self, key: &str, options: GetOptions) -> Result<GetResponse, RegistryError>;

    pub async fn put(&self, key: &str, value: Vec<u8>, options: PutOptions) -> Result<PutResponse, RegistryError>;

    pub async fn delete(&self, key: &str, prefix: bool) -> Result<DeleteResponse, RegistryError>;

    pub async fn txn(&self, txn: Transaction) -> Result<TxnResponse, RegistryError>;

    pub async fn watch(&self, key: &str, options: WatchOptions) -> Result<WatchHandle, RegistryError>;

    pub async fn lease_grant(&self, ttl: Duration) -> Result<LeaseId, RegistryError>;

    pub async fn lease_revoke(&self, id: LeaseId) -> Result<(), RegistryError>;

    pub async fn lease_keepalive(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError>;

    pub async fn lease_info(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError>;

    pub async fn register_service(&self, registration: ServiceRegistration) -> Result<LeaseId, RegistryError>;

    pub async fn deregister_service(&self, service_id: &str, namespace: &str) -> Result<(), RegistryError>;

    pub async fn discover(&self, service_name: &str, namespace: &str) -> Result<Vec<ServiceInstance>, RegistryError>;

    /// Returns the instances that have all these tags and, if `status` is given, that status.
    pub async fn discover_with_filters(
        &self,
        service_name: &str,
        namespace: &str,
        tags: &[String],
        status: Option<ServiceStatus>,
    ) -> Result<Vec<ServiceInstance>, RegistryError>;

    /// Waits until the candidate leads.
    pub async fn campaign(
        &self,
        election: &str,
        candidate: &str,
        lease: LeaseId,
    ) -> Result<Revision, RegistryError>;

    /// The candidate that leads.
    pub async fn leader(&self, election: &str) -> Result<String, RegistryError>;

    /// Waits until the lease holds the lock.
    pub async fn lock(&self, name: &str, lease: LeaseId) -> Result<Revision, RegistryError>;

    /// Forgets the states before a revision.
    pub async fn compact(&self, revision: Revision) -> Result<(), RegistryError>;

    pub async fn current_revision(&self) -> Revision;
}

#[derive(Debug)]
pub struct GetResponse {
    pub kvs: Vec<KeyValue>,
    /// The number of matching keys, including those that `limit` has cut off.
    pub count: usize,
    /// The current revision.
    pub revision: Revision,
}

#[derive(Debug)]
pub struct PutResponse {
    pub prev_kv: Option<KeyValue>,
    pub revision: Revision,
}

#[derive(Debug)]
pub struct DeleteResponse {
    pub deleted: usize,
    /// The deleted keys with their last values, sorted by key.
    pub prev_kvs: Vec<KeyValue>,
    pub revision: Revision,
}

/// Runs `success` if all comparisons hold, and otherwise `failure`.
#[derive(Debug, Default)]
pub struct Transaction {
    pub compare: Vec<Compare>,
    pub success: Vec<TxnOp>,
    pub failure: Vec<TxnOp>,
}

/// Compares a property of a key with the value in `target`. For example, `Greater` holds if the
/// key's property is the greater of the two.
#[derive(Debug, Clone)]
pub struct Compare {
    pub key: String,
    pub target: CompareTarget,
    pub result: CompareResult,
}

#[derive(Debug, Clone)]
pub enum CompareTarget {
    Version(u64),
    CreateRevision(Revision),
    ModRevision(Revision),
    Value(Vec<u8>),
    Lease(LeaseId),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompareResult {
    Equal,
    Greater,
    Less,
    NotEqual,
}

#[derive(Debug, Clone)]
pub enum TxnOp {
    Get { key: String, options: GetOptions },
    Put { key: String, value: Vec<u8>, options: PutOptions },
    Delete { key: String, prefix: bool },
}

#[derive(Debug)]
pub struct TxnResponse {
    pub succeeded: bool,
    pub revision: Revision,
    pub responses: Vec<TxnOpResponse>,
}

#[derive(Debug)]
pub enum TxnOpResponse {
    Get(GetResponse),
    Put(PutResponse),
    Delete(DeleteResponse),
}

/// A watcher. It ends when it is dropped.
pub struct WatchHandle { /* private */ }

impl WatchHandle {
    /// Waits for the next response. Returns `None` once the watcher has ended.
    pub async fn next(&mut self) -> Option<WatchResponse>;

    pub fn cancel(self);
}

#[derive(Debug, Clone)]
pub struct ServiceInstance {
    pub id: String,
    pub name: String,
    pub namespace: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub metadata: HashMap<String, String>,
    pub status: ServiceStatus,
    pub weight: u32,
}

/// Why a call was refused. A refused call changes nothing.
#[derive(Debug, thiserror::Error)]
pub enum RegistryError {
    #[error("Key not found: {0}")]
    KeyNotFound(String),
    /// No lease was ever granted under this id.
    #[error("Lease not found: {0}")]
    LeaseNotFound(LeaseId),
    /// The lease has expired, or was revoked.
    #[error("Lease expired: {0}")]
    LeaseExpired(LeaseId),
    /// `compact` is the oldest revision that can be read.
    #[error("Revision compacted: requested {requested}, current compact {compact}")]
    RevisionCompacted { requested: Revision, compact: Revision },
    #[error("Too many watchers for key: {0}")]
    TooManyWatchers(String),
    #[error("Transaction failed")]
    TxnFailed,
    #[error("Service not found: {0}")]
    ServiceNotFound(String),
    /// The arguments make no sense.
    #[error("Internal error: {0}")]
    Internal(String),
}
