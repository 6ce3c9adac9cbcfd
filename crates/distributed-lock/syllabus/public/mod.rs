//! The syllabus's scenarios, the tests of the essential rules, and their helpers.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use crate::{
    AcquireResult, FencingToken, LockClient, LockError, LockGuard, LockService, LockServiceConfig,
    LockServiceEvent,
};

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod guards;
mod model;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;

type Answer<T> = Result<T, LockError>;

pub(super) fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// A lease as its holder knows it.
#[derive(Clone)]
pub(super) struct Grant {
    pub lock: String,
    pub client: String,
    pub token: FencingToken,
    pub expires_at: Instant,
}

pub(super) fn wait_for_expiry(grant: &Grant) {
    std::thread::sleep(grant.expires_at.saturating_duration_since(Instant::now()) + ms(2));
}

/// A test that races with a lease tries each length, since a busy machine may miss a short one.
pub(super) const LEASES: [u64; 3] = [100, 400, 1600];

pub(super) const FREE_LOCK: &str = "acquire_with_auto_renew should grant a free lock (1.8)";

pub(super) fn tick_for(service: &mut Service, millis: u64) -> Vec<LockServiceEvent> {
    let end = Instant::now() + ms(millis);
    let mut events = Vec::new();
    while Instant::now() < end {
        std::thread::sleep(ms(2));
        events.extend(service.inner.tick());
    }
    events
}

pub(super) fn guard(service: &mut Service, lock: &str, lease: u64) -> Result<LockGuard, LockError> {
    LockClient::new("alice".into()).acquire_with_auto_renew(
        &mut service.inner,
        lock.into(),
        ms(lease),
    )
}

/// A lock service with shorter calls, whose durations are in milliseconds.
pub(super) struct Service {
    pub inner: LockService,
}

impl Service {
    pub fn new() -> Self {
        let inner = LockService::new(LockServiceConfig::default());
        Self { inner }
    }

    pub fn with(default_lease_duration: u64, cleanup_interval: u64) -> Self {
        let inner = LockService::new(LockServiceConfig {
            default_lease_duration,
            cleanup_interval,
            ..Default::default()
        });
        Self { inner }
    }

    pub fn ask(&mut self, lock: &str, client: &str, lease: Option<u64>) -> Answer<AcquireResult> {
        self.inner
            .try_acquire(lock.into(), client.into(), lease.map(ms), HashMap::new())
    }

    pub fn try_grant(&mut self, lock: &str, client: &str, lease: Option<u64>) -> Option<Grant> {
        match self.ask(lock, client, lease) {
            Ok(AcquireResult::Acquired {
                fencing_token,
                expires_at,
            }) => Some(Grant {
                lock: lock.into(),
                client: client.into(),
                token: fencing_token,
                expires_at,
            }),
            _ => None,
        }
    }

    pub fn grant(&mut self, lock: &str, client: &str, lease: Option<u64>) -> Grant {
        self.try_grant(lock, client, lease).unwrap_or_else(|| {
            panic!("{client} was refused {lock:?}, which no client should hold now (1.1)")
        })
    }

    pub fn release(&mut self, grant: &Grant) -> Answer<()> {
        self.inner.release(&grant.lock, &grant.client, grant.token)
    }

    pub fn renew(&mut self, grant: &Grant, by: Option<u64>) -> Answer<Instant> {
        self.inner
            .renew(&grant.lock, &grant.client, grant.token, by.map(ms))
    }

    pub fn is_valid(&self, grant: &Grant) -> bool {
        self.inner
            .is_valid(&grant.lock, grant.token)
            .unwrap_or(false)
    }
}
