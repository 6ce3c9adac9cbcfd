//! The state of one lock.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use crate::{ClientId, FencingToken, LockError, LockId, LockInfo};

/// The last grant of a lock, which may have ended, and the last release.
pub(crate) struct Lock {
    pub(crate) holder: ClientId,
    pub(crate) token: FencingToken,
    pub(crate) acquired_at: Instant,
    /// The first instant at which the lease is no longer valid. It never moves back.
    pub(crate) expires_at: Instant,
    pub(crate) is_released: bool,
    /// The length of each automatic renewal, if the grant has a guard.
    pub(crate) renews_by: Option<Duration>,
    pub(crate) metadata: HashMap<String, String>,
    /// The only field that outlives a grant: a client may repeat its release when the lock has its
    /// next holder.
    pub(crate) last_release: Option<(ClientId, FencingToken)>,
}

impl Lock {
    /// The lease excludes `expires_at`, since the next lease may begin at that instant.
    pub(crate) fn is_held(&self, now: Instant) -> bool {
        !self.is_released && now < self.expires_at
    }

    /// Succeeds if `client_id` holds the lock with `token`. The time is checked last, so that
    /// [`LockError::Expired`] always refers to the lease of this token.
    pub(crate) fn check_holder(
        &self,
        client_id: &ClientId,
        token: FencingToken,
        now: Instant,
    ) -> Result<(), LockError> {
        if self.is_released || self.holder != *client_id {
            return Err(LockError::NotHolder(client_id.clone()));
        }
        if self.token != token {
            return Err(LockError::InvalidFencingToken {
                expected: self.token.0,
                actual: token.0,
            });
        }
        if now >= self.expires_at {
            return Err(LockError::Expired);
        }
        Ok(())
    }

    pub(crate) fn info(&self, lock_id: &LockId) -> LockInfo {
        LockInfo {
            lock_id: lock_id.clone(),
            holder: self.holder.clone(),
            fencing_token: self.token,
            acquired_at: self.acquired_at,
            expires_at: self.expires_at,
            metadata: self.metadata.clone(),
        }
    }
}
