//! A lock service with leases and fencing tokens. `README.md` describes the task.

use std::collections::HashMap;
use std::time::{Duration, Instant};
use thiserror::Error;

pub type LockId = String;

pub type ClientId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FencingToken(pub u64);

/// The settings of a service. Times are in milliseconds.
#[derive(Debug, Clone)]
pub struct LockServiceConfig {
    pub default_lease_duration: u64,
    pub max_lease_duration: u64,
    pub cleanup_interval: u64,
    /// The safety margin for renewals, as a fraction of a lease's length.
    pub renewal_margin: f64,
}

// given
impl Default for LockServiceConfig {
    /// Returns the settings that the syllabus gives.
    fn default() -> Self {
        Self {
            default_lease_duration: 30000,
            max_lease_duration: 300000,
            cleanup_interval: 5000,
            renewal_margin: 0.5,
        }
    }
}

#[derive(Debug, Clone)]
pub struct LockInfo {
    pub lock_id: LockId,
    pub holder: ClientId,
    pub fencing_token: FencingToken,
    pub acquired_at: Instant,
    pub expires_at: Instant,
    pub metadata: HashMap<String, String>,
}

#[derive(Debug, Clone)]
pub enum AcquireResult {
    Acquired {
        fencing_token: FencingToken,
        expires_at: Instant,
    },
    /// Another client holds the lock.
    AlreadyHeld {
        holder: ClientId,
        expires_at: Instant,
    },
    /// For a blocking mode, which this exercise does not have.
    Waiting { position_in_queue: usize },
}

#[derive(Debug, Error)]
pub enum LockError {
    #[error("Lock not found: {0}")]
    NotFound(LockId),
    #[error("Lock not held by client: {0}")]
    NotHolder(ClientId),
    #[error("Lock expired")]
    Expired,
    #[error("Invalid fencing token: expected >= {expected}, got {actual}")]
    InvalidFencingToken { expected: u64, actual: u64 },
    #[error("Lease duration exceeds maximum: {requested}ms > {max}ms")]
    LeaseTooLong { requested: u64, max: u64 },
    #[error("Operation timeout")]
    Timeout,
}

pub struct LockService {/* private fields of your choice */}

impl Send for LockService {}
impl Sync for LockService {}

pub struct LockHandle {
    pub lock_id: LockId,
    pub fencing_token: FencingToken,
    pub expires_at: Instant,
}

impl LockService {
    /// Creates a service in which every lock is free.
    pub fn new(config: LockServiceConfig) -> Self;

    /// Grants a free lock for `lease_duration`, or names the client that holds it.
    pub fn try_acquire(
        &mut self,
        lock_id: LockId,
        client_id: ClientId,
        lease_duration: Option<Duration>,
        metadata: HashMap<String, String>,
    ) -> Result<AcquireResult, LockError>;

    /// Ends the holder's lease, and frees the lock.
    pub fn release(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
    ) -> Result<(), LockError>;

    /// Extends the holder's lease under the same token, and returns its new end.
    pub fn renew(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
        extension: Option<Duration>,
    ) -> Result<Instant, LockError>;

    /// Returns whether `fencing_token` belongs to a lease of this lock that is still held.
    pub fn is_valid(
        &self,
        lock_id: &LockId,
        fencing_token: FencingToken,
    ) -> Result<bool, LockError>;

    /// Describes a lock, if it is held.
    pub fn get_lock_info(&self, lock_id: &LockId) -> Option<LockInfo>;

    /// Lists the locks that are held now, in any order.
    pub fn list_locks(&self) -> Vec<LockInfo>;

    /// Lists the locks that one client holds, in any order.
    pub fn list_client_locks(&self, client_id: &ClientId) -> Vec<LockInfo>;

    /// Removes the expired locks, and returns their ids.
    pub fn cleanup_expired(&mut self) -> Vec<LockId>;

    /// Reports the leases that end soon or have expired. The caller runs this regularly.
    pub fn tick(&mut self) -> Vec<LockServiceEvent>;
}

#[derive(Debug, Clone)]
pub enum LockServiceEvent {
    LockExpired { lock_id: LockId, holder: ClientId },
    LockExpiringSoon { lock_id: LockId, holder: ClientId, remaining: Duration },
}

pub struct LockClient {/* private fields of your choice */}

impl LockClient {
    /// Creates a client that acquires locks under this id.
    pub fn new(client_id: ClientId) -> Self;

    /// Acquires a lock, and returns a guard that keeps its lease renewed.
    pub fn acquire_with_auto_renew(
        &self,
        service: &mut LockService,
        lock_id: LockId,
        lease_duration: Duration,
    ) -> Result<LockGuard, LockError>;
}

/// Releases its lock when it is dropped.
pub struct LockGuard {/* private fields of your choice */}

impl LockGuard {
    /// Returns the token of the guard's lease.
    pub fn fencing_token(&self) -> FencingToken;

    /// Returns the id of the guard's lock.
    pub fn lock_id(&self) -> &LockId;

    /// Returns what is left of the lease since its last renewal.
    pub fn time_remaining(&self) -> Duration;
}
