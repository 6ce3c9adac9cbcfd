//! The syllabus's scenarios, the tests of the essential rules, and their helpers.

use std::time::Instant;

use crate::{LockClient, LockError, LockGuard, LockServiceConfig, LockServiceEvent};

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod guards;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) use driver::{Grant, Service, ms};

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

impl Service {
    pub fn new() -> Self {
        Self::with_config(LockServiceConfig::default())
    }

    pub fn with(default_lease_duration: u64, cleanup_interval: u64) -> Self {
        Self::with_config(LockServiceConfig {
            default_lease_duration,
            cleanup_interval,
            ..Default::default()
        })
    }

    pub fn grant(&mut self, lock: &str, client: &str, lease: Option<u64>) -> Grant {
        self.try_grant(lock, client, lease).unwrap_or_else(|| {
            panic!("{client} was refused {lock:?}, which no client should hold now (1.1)")
        })
    }
}
