//! All locks of a service, and the rules for them. Nothing here reads a clock: the time is an
//! argument.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use crate::deadlines::Deadlines;
use crate::lock::Lock;
use crate::{
    AcquireResult, ClientId, FencingToken, LockError, LockId, LockInfo, LockServiceConfig,
    LockServiceEvent,
};

/// With a greater margin, a guard would renew its lease almost without a pause.
const MAX_RENEWAL_MARGIN: f64 = 0.9;

pub(crate) struct Table {
    default_lease: Duration,
    max_lease: Duration,
    cleanup_interval: Duration,
    renewal_margin: f64,

    /// The locks that are held, and those that have ended and are still remembered.
    locks: HashMap<LockId, Lock>,
    /// The token of the last grant of any lock. It only grows, even when locks are forgotten.
    last_token: u64,
    /// The clients that have ended their session. They are never forgotten, since a repeat may arrive
    /// at any later time.
    ended_sessions: HashSet<ClientId>,

    /// The end of each lease that is neither released nor recorded as expired.
    expiries: Deadlines,
    /// When to forget each of the other locks: `max_lease` after its release or expiry.
    removals: Deadlines,
    /// When each lease reaches the renewal margin, unless it was released or a tick has seen that.
    warnings: Deadlines,
    /// When the lease of each guard reaches the renewal margin. The entry of an expired lease stays
    /// until the next alarm.
    renewals: Deadlines,

    cleaned_at: Instant,
    /// The expiries that the next tick reports.
    unreported: Vec<LockServiceEvent>,
}

/// A client's request for a lock.
pub(crate) struct Request {
    pub(crate) lock_id: LockId,
    pub(crate) client_id: ClientId,
    /// `None` asks for the default length.
    pub(crate) lease: Option<Duration>,
    pub(crate) has_guard: bool,
    pub(crate) metadata: HashMap<String, String>,
}

// Granting, releasing and renewing.
impl Table {
    pub(crate) fn new(config: &LockServiceConfig, now: Instant) -> Self {
        Self {
            default_lease: Duration::from_millis(config.default_lease_duration),
            max_lease: Duration::from_millis(config.max_lease_duration),
            cleanup_interval: Duration::from_millis(config.cleanup_interval),
            renewal_margin: config.renewal_margin.clamp(0.0, MAX_RENEWAL_MARGIN),
            locks: HashMap::new(),
            last_token: 0,
            ended_sessions: HashSet::new(),
            expiries: Deadlines::default(),
            removals: Deadlines::default(),
            warnings: Deadlines::default(),
            renewals: Deadlines::default(),
            cleaned_at: now,
            unreported: Vec::new(),
        }
    }

    pub(crate) fn acquire(
        &mut self,
        request: Request,
        now: Instant,
    ) -> Result<AcquireResult, LockError> {
        let lock_id = &request.lock_id;
        let length = self.lease_length(request.lease)?;
        let previous = self.locks.get(lock_id);
        if let Some(lock) = previous.filter(|lock| lock.is_held(now)) {
            return Ok(AcquireResult::AlreadyHeld {
                holder: lock.holder.clone(),
                expires_at: lock.expires_at,
            });
        }

        self.last_token += 1;
        let fencing_token = FencingToken(self.last_token);
        let expires_at = now + length;
        let lock = Lock {
            holder: request.client_id,
            token: fencing_token,
            acquired_at: now,
            expires_at,
            is_released: false,
            renews_by: request.has_guard.then_some(length),
            metadata: request.metadata,
            last_release: previous.and_then(|lock| lock.last_release.clone()),
        };

        // If the previous lease has expired since the last clean-up, this is the last chance to
        // record that.
        if self.expiries.cancel(lock_id) {
            self.record_expiry(lock_id);
        }
        // The entry of a free lock was due to be forgotten.
        self.removals.cancel(lock_id);
        self.locks.insert(lock_id.clone(), lock);
        self.set_deadlines(lock_id, now);
        Ok(AcquireResult::Acquired {
            fencing_token,
            expires_at,
        })
    }

    pub(crate) fn release(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        token: FencingToken,
        now: Instant,
    ) -> Result<(), LockError> {
        let lock = self.find(lock_id)?;
        // A repeat of the last release succeeds, and leaves the next holder alone.
        if lock.last_release == Some((client_id.clone(), token)) {
            return Ok(());
        }
        lock.check_holder(client_id, token, now)?;
        self.release_lease(lock_id, now);
        Ok(())
    }

    pub(crate) fn renew(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        token: FencingToken,
        extension: Option<Duration>,
        now: Instant,
    ) -> Result<Instant, LockError> {
        let length = self.lease_length(extension)?;
        self.find(lock_id)?.check_holder(client_id, token, now)?;
        Ok(self.extend_lease(lock_id, length, now))
    }

    /// Releases all locks that the client holds, and returns their ids.
    pub(crate) fn end_session(&mut self, client_id: &ClientId, now: Instant) -> Vec<LockId> {
        // The request has no token. A repeat must not free what the client has acquired since.
        if !self.ended_sessions.insert(client_id.clone()) {
            return Vec::new();
        }
        let held: Vec<LockId> = self
            .locks
            .iter()
            .filter(|(_, lock)| lock.holder == *client_id && lock.is_held(now))
            .map(|(lock_id, _)| lock_id.clone())
            .collect();
        for lock_id in &held {
            self.release_lease(lock_id, now);
        }
        held
    }

    /// The length of a lease or renewal: as requested, or the default.
    fn lease_length(&self, requested: Option<Duration>) -> Result<Duration, LockError> {
        let length = requested.unwrap_or(self.default_lease);
        if length > self.max_lease {
            let milliseconds = length.as_nanos().div_ceil(1_000_000);
            return Err(LockError::LeaseTooLong {
                requested: u64::try_from(milliseconds).unwrap_or(u64::MAX),
                max: self.max_lease.as_millis() as u64,
            });
        }
        Ok(length)
    }

    fn release_lease(&mut self, lock_id: &LockId, now: Instant) {
        let lock = self.locks.get_mut(lock_id).expect("the lock is held");
        lock.is_released = true;
        lock.last_release = Some((lock.holder.clone(), lock.token));
        self.expiries.cancel(lock_id);
        self.warnings.cancel(lock_id);
        self.renewals.cancel(lock_id);
        self.removals.set(lock_id, now + self.max_lease);
    }

    /// Returns the new end of the lease. It is never earlier than the old end, on which another
    /// thread of the holder may rely.
    fn extend_lease(&mut self, lock_id: &LockId, length: Duration, now: Instant) -> Instant {
        let lock = self.locks.get_mut(lock_id).expect("the lock is held");
        let expires_at = lock.expires_at.max(now + length);
        lock.expires_at = expires_at;
        self.set_deadlines(lock_id, now);
        expires_at
    }

    /// Sets the deadlines of a lease that is granted or renewed at `now`. A renewal moves none of
    /// them to an earlier time, so it needs no new alarm.
    fn set_deadlines(&mut self, lock_id: &LockId, now: Instant) {
        let lock = &self.locks[lock_id];
        // The margin is rounded down, so that even the shortest lease is not due for renewal at
        // once. Otherwise its alarms would follow each other forever at one instant.
        let nanoseconds = (lock.expires_at - now).as_nanos() as f64 * self.renewal_margin;
        let margin_at = lock.expires_at - Duration::from_nanos(nanoseconds as u64);
        self.expiries.set(lock_id, lock.expires_at);
        self.warnings.set(lock_id, margin_at);
        if lock.renews_by.is_some() {
            self.renewals.set(lock_id, margin_at);
        }
    }
}

// Queries. Each compares the lease with `now`, so no answer waits for a clean-up.
impl Table {
    pub(crate) fn is_valid(
        &self,
        lock_id: &LockId,
        token: FencingToken,
        now: Instant,
    ) -> Result<bool, LockError> {
        let lock = self.find(lock_id)?;
        Ok(lock.token == token && lock.is_held(now))
    }

    /// The lock, if it is held.
    pub(crate) fn held_lock(&self, lock_id: &LockId, now: Instant) -> Option<&Lock> {
        self.locks.get(lock_id).filter(|lock| lock.is_held(now))
    }

    /// The locks that `client_id` holds, or all held locks, in the order of their ids.
    pub(crate) fn list(&self, client_id: Option<&ClientId>, now: Instant) -> Vec<LockInfo> {
        let mut infos: Vec<LockInfo> = self
            .locks
            .iter()
            .filter(|(_, lock)| lock.is_held(now))
            .filter(|(_, lock)| client_id.is_none_or(|client_id| lock.holder == *client_id))
            .map(|(lock_id, lock)| lock.info(lock_id))
            .collect();
        infos.sort_by(|left, right| left.lock_id.cmp(&right.lock_id));
        infos
    }

    /// The lock, if it is held or remembered.
    fn find(&self, lock_id: &LockId) -> Result<&Lock, LockError> {
        let lock = self.locks.get(lock_id);
        lock.ok_or_else(|| LockError::NotFound(lock_id.clone()))
    }
}

// What happens when deadlines are due.
impl Table {
    /// Records the leases that have expired, and returns their locks. Also forgets the locks that
    /// ended long ago.
    pub(crate) fn clean_up(&mut self, now: Instant) -> Vec<LockId> {
        self.cleaned_at = now;
        let expired = self.expiries.take_due(now);
        for lock_id in &expired {
            self.record_expiry(lock_id);
            let expired_at = self.locks[lock_id].expires_at;
            self.removals.set(lock_id, expired_at + self.max_lease);
        }
        for lock_id in self.removals.take_due(now) {
            self.locks.remove(&lock_id);
        }
        expired
    }

    pub(crate) fn tick(&mut self, now: Instant) -> Vec<LockServiceEvent> {
        if now - self.cleaned_at >= self.cleanup_interval {
            self.clean_up(now);
        }
        let mut events = std::mem::take(&mut self.unreported);
        for lock_id in self.warnings.take_due(now) {
            if let Some(lock) = self.held_lock(&lock_id, now) {
                events.push(LockServiceEvent::LockExpiringSoon {
                    lock_id,
                    holder: lock.holder.clone(),
                    remaining: lock.expires_at - now,
                });
            }
        }
        events
    }

    pub(crate) fn next_renewal(&self) -> Option<Instant> {
        self.renewals.earliest()
    }

    /// Renews the leases of guards that have reached the renewal margin.
    pub(crate) fn renew_due(&mut self, now: Instant) {
        for lock_id in self.renewals.take_due(now) {
            // The alarm may run late: the lease may have expired, and the lock may have a new holder.
            let lock = self.held_lock(&lock_id, now);
            if let Some(length) = lock.and_then(|lock| lock.renews_by) {
                self.extend_lease(&lock_id, length, now);
            }
        }
    }

    fn record_expiry(&mut self, lock_id: &LockId) {
        self.unreported.push(LockServiceEvent::LockExpired {
            lock_id: lock_id.clone(),
            holder: self.locks[lock_id].holder.clone(),
        });
    }
}
