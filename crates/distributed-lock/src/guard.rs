//! A guard: the lock is held while the guard exists, and released when it is dropped.

use std::sync::Arc;
use std::time::Duration;

use crate::shared::Shared;
use crate::{ClientId, FencingToken, LockHandle, LockId};

/// A lock that is renewed while this lives, and released when it is dropped.
///
/// The lock can still be lost: while the process is paused, no renewal runs, and the lease expires.
/// Then it stays lost: [`time_remaining`](Self::time_remaining) is 0, and dropping the guard does not
/// affect the next holder. Check the time before a write, and send the token along with it, since the
/// pause may come after the check.
///
/// ```
/// use std::sync::Arc;
/// use std::time::Duration;
/// use distributed_lock::{LockClient, LockService, LockServiceConfig, ManualClock};
///
/// let clock = Arc::new(ManualClock::new());
/// let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
/// let alice = LockClient::new("alice".to_string());
/// let lease = Duration::from_secs(10);
/// let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), lease)?;
/// clock.advance(Duration::from_secs(3_600));
/// assert_eq!(guard.time_remaining(), Duration::from_secs(10)); // renewed just now
/// clock.jump(Duration::from_secs(60)); // a long pause of the whole process
/// assert_eq!(guard.time_remaining(), Duration::ZERO);
/// # Ok::<(), distributed_lock::LockError>(())
/// ```
#[must_use = "the lock is released when its guard is dropped"]
// solution
pub struct LockGuard {
    shared: Arc<Shared>,
    lock_id: LockId,
    client_id: ClientId,
    token: FencingToken,
}
// starter: pub struct LockGuard {
// starter:     // Your private fields.
// starter: }
// end solution

impl LockGuard {
    pub(crate) fn new(
        shared: &Arc<Shared>,
        lock_id: LockId,
        client_id: ClientId,
        token: FencingToken,
    ) -> Self {
        Self {
            shared: Arc::clone(shared),
            lock_id,
            client_id,
            token,
        }
    }

    /// The token of the grant. Neither renewals nor the loss of the lock change it.
    ///
    /// ```
    /// use std::time::Duration;
    /// use distributed_lock::{LockClient, LockService, LockServiceConfig};
    ///
    /// let mut service = LockService::new(LockServiceConfig::default());
    /// let alice = LockClient::new("alice".to_string());
    /// let lease = Duration::from_secs(10);
    /// let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), lease)?;
    /// assert_eq!(guard.fencing_token().0, 1);
    /// # Ok::<(), distributed_lock::LockError>(())
    /// ```
    pub fn fencing_token(&self) -> FencingToken {
        self.token
    }

    /// The lock.
    ///
    /// ```
    /// use std::time::Duration;
    /// use distributed_lock::{LockClient, LockService, LockServiceConfig};
    ///
    /// let mut service = LockService::new(LockServiceConfig::default());
    /// let alice = LockClient::new("alice".to_string());
    /// let lease = Duration::from_secs(10);
    /// let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), lease)?;
    /// assert_eq!(guard.lock_id(), "door");
    /// # Ok::<(), distributed_lock::LockError>(())
    /// ```
    pub fn lock_id(&self) -> &LockId {
        &self.lock_id
    }

    /// The time until the lease ends if it is not renewed again; 0 once the lock is lost.
    ///
    /// ```
    /// use std::time::Duration;
    /// use distributed_lock::{LockClient, LockService, LockServiceConfig};
    ///
    /// let mut service = LockService::new(LockServiceConfig::default());
    /// let alice = LockClient::new("alice".to_string());
    /// let lease = Duration::from_secs(10);
    /// let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), lease)?;
    /// service.end_session(&"alice".to_string());
    /// assert_eq!(guard.time_remaining(), Duration::ZERO);
    /// # Ok::<(), distributed_lock::LockError>(())
    /// ```
    pub fn time_remaining(&self) -> Duration {
        let (state, now) = self.shared.lock_state();
        match state.table.held_lock(&self.lock_id, now) {
            Some(lock) if lock.token == self.token => lock.expires_at - now,
            _ => Duration::ZERO,
        }
    }

    /// The handle to send to the protected resource; `None` once the lock is lost.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use std::time::Duration;
    /// use distributed_lock::{Clock, LockClient, LockService, LockServiceConfig, ManualClock};
    ///
    /// let clock = Arc::new(ManualClock::new());
    /// let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    /// let alice = LockClient::new("alice".to_string());
    /// let lease = Duration::from_secs(10);
    /// let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), lease)?;
    /// let handle = guard.handle().expect("it is held");
    /// assert_eq!(handle.expires_at, clock.now() + lease);
    /// clock.jump(lease);
    /// assert!(guard.handle().is_none());
    /// # Ok::<(), distributed_lock::LockError>(())
    /// ```
    pub fn handle(&self) -> Option<LockHandle> {
        let (state, now) = self.shared.lock_state();
        let lock = state.table.held_lock(&self.lock_id, now)?;
        (lock.token == self.token).then(|| LockHandle {
            lock_id: self.lock_id.clone(),
            fencing_token: self.token,
            expires_at: lock.expires_at,
        })
    }
}

impl Drop for LockGuard {
    fn drop(&mut self) {
        let (mut state, now) = self.shared.lock_state();
        // If the lock is lost, the table refuses the release, and the next holder keeps its lease.
        let _ = state
            .table
            .release(&self.lock_id, &self.client_id, self.token, now);
    }
}
