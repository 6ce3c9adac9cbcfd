//! A lock service with shorter calls, and the leases that it grants.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use super::version::Time;
use crate::{AcquireResult, FencingToken, LockError, LockService, LockServiceConfig};

type Answer<T> = Result<T, LockError>;

pub fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// A lease as its holder knows it.
#[derive(Clone)]
pub struct Grant {
    pub lock: String,
    pub client: String,
    pub token: FencingToken,
    pub expires_at: Instant,
}

/// A lock service with shorter calls, whose durations are in milliseconds.
pub struct Service {
    pub inner: LockService,
    pub(super) time: Time,
}

impl Service {
    pub fn with_config(config: LockServiceConfig) -> Self {
        let (time, inner) = Time::with_service(config);
        Self { inner, time }
    }

    pub fn now(&self) -> Instant {
        self.time.now()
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
