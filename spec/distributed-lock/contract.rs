use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use thiserror::Error;

pub type LockId = String;

pub type ClientId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FencingToken(pub u64);

/// The settings of a service. Times are in milliseconds.
#[derive(Debug, Clone)]
pub struct LockServiceConfig {
    /// The length of a lease or renewal if the request gives none. The default is 30,000.
    pub default_lease_duration: u64,
    /// The longest lease or renewal that a client may ask for. The default is 300,000.
    pub max_lease_duration: u64,
    /// How long after a clean-up `tick` cleans up again. The default is 5,000.
    pub cleanup_interval: u64,
    /// The fraction of a lease that is left when a guard renews it. The default is 0.5.
    pub renewal_margin: f64,
}

impl Default for LockServiceConfig {
    fn default() -> Self;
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
    AlreadyHeld {
        holder: ClientId,
        expires_at: Instant,
    },
    /// Reserved for services with a queue. This service never returns it.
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

/// A source of time and alarms. The trait and both implementations are given.
pub trait Clock: Send + Sync {
    fn now(&self) -> Instant;

    /// Sets an alarm that runs `action` once `now()` has reached `deadline`. The action may run
    /// later than that, and never runs inside this call.
    fn call_at(&self, deadline: Instant, action: Box<dyn FnOnce() + Send>);
}

/// A clock that shows the real time, and runs alarms on a thread of its own.
pub struct SystemClock { /* private */ }

impl SystemClock {
    pub fn new() -> Self;
}

impl Clock for SystemClock {
    fn now(&self) -> Instant;

    fn call_at(&self, deadline: Instant, action: Box<dyn FnOnce() + Send>);
}

/// A clock that advances only when a test moves it.
pub struct ManualClock { /* private */ }

impl ManualClock {
    pub fn new() -> Self;

    /// Lets time pass, and runs each alarm at its deadline.
    pub fn advance(&self, duration: Duration);

    /// Lets time pass as if the process were paused, so that alarms run late.
    pub fn jump(&self, duration: Duration);
}

impl Clock for ManualClock {
    fn now(&self) -> Instant;

    fn call_at(&self, deadline: Instant, action: Box<dyn FnOnce() + Send>);
}

pub struct LockService { /* private */ }

/// The compiler implements `Send` and `Sync` for you, both here and for `LockGuard`.
impl Send for LockService {}

impl Sync for LockService {}

pub struct LockHandle {
    pub lock_id: LockId,
    pub fencing_token: FencingToken,
    pub expires_at: Instant,
}

impl LockService {
    /// Creates a service that uses the `SystemClock`.
    pub fn new(config: LockServiceConfig) -> Self;

    pub fn with_clock(config: LockServiceConfig, clock: Arc<dyn Clock>) -> Self;

    pub fn try_acquire(
        &mut self,
        lock_id: LockId,
        client_id: ClientId,
        lease_duration: Option<Duration>,
        metadata: HashMap<String, String>,
    ) -> Result<AcquireResult, LockError>;

    pub fn release(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
    ) -> Result<(), LockError>;

    /// Extends the lease, and returns the new `expires_at`.
    pub fn renew(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
        extension: Option<Duration>,
    ) -> Result<Instant, LockError>;

    pub fn is_valid(
        &self,
        lock_id: &LockId,
        fencing_token: FencingToken,
    ) -> Result<bool, LockError>;

    pub fn get_lock_info(&self, lock_id: &LockId) -> Option<LockInfo>;

    pub fn list_locks(&self) -> Vec<LockInfo>;

    pub fn list_client_locks(&self, client_id: &ClientId) -> Vec<LockInfo>;

    /// Releases all locks that the client holds, and returns their ids.
    pub fn end_session(&mut self, client_id: &ClientId) -> Vec<LockId>;

    /// Returns the locks whose leases have expired.
    pub fn cleanup_expired(&mut self) -> Vec<LockId>;

    pub fn tick(&mut self) -> Vec<LockServiceEvent>;
}

#[derive(Debug, Clone)]
pub enum LockServiceEvent {
    LockExpired { lock_id: LockId, holder: ClientId },
    LockExpiringSoon { lock_id: LockId, holder: ClientId, remaining: Duration },
}

pub struct LockClient { /* private */ }

impl LockClient {
    pub fn new(client_id: ClientId) -> Self;

    pub fn acquire_with_auto_renew(
        &self,
        service: &mut LockService,
        lock_id: LockId,
        lease_duration: Duration,
    ) -> Result<LockGuard, LockError>;
}

pub struct LockGuard { /* private */ }

impl Send for LockGuard {}

impl Sync for LockGuard {}

impl LockGuard {
    pub fn fencing_token(&self) -> FencingToken;

    pub fn lock_id(&self) -> &LockId;

    pub fn time_remaining(&self) -> Duration;

    pub fn handle(&self) -> Option<LockHandle>;
}
