//! Leases: keys that end with the process that wrote them.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::AbortHandle;
use tokio::time::{Duration, Instant};

use crate::store::Commit;
use crate::{LeaseId, RegistryError, TxnOp};

/// A lease.
#[derive(Debug, Clone)]
pub struct LeaseInfo {
    /// Its id.
    pub id: LeaseId,
    /// The time that is left.
    pub ttl: Duration,
    /// The time that each `lease_keepalive` gives it.
    pub granted_ttl: Duration,
    /// The keys that end with it.
    pub keys: Vec<String>,
}

pub(crate) struct Lease {
    pub(crate) ttl: Duration,
    /// When the lease was granted or last renewed.
    pub(crate) renewed: Instant,
    /// Exactly the keys whose current value names this lease. `Leases::attach` updates it with
    /// each commit.
    pub(crate) keys: BTreeSet<String>,
    /// The task that ends the lease in time.
    pub(crate) timer: AbortHandle,
}

impl Lease {
    /// The time that is left.
    pub(crate) fn remaining(&self) -> Duration {
        self.ttl.saturating_sub(self.renewed.elapsed())
    }

    /// Returns the operations that delete the lease's keys.
    pub(crate) fn deletions(&self) -> Vec<TxnOp> {
        let keys = self.keys.iter().cloned();
        keys.map(|key| TxnOp::Delete { key, prefix: false })
            .collect()
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        self.timer.abort();
    }
}

#[derive(Default)]
pub(crate) struct Leases {
    /// The id that was granted last.
    last: LeaseId,
    active: BTreeMap<LeaseId, Lease>,
}

impl Leases {
    /// Adds a lease. `timer` starts the task that ends it.
    pub(crate) fn grant(
        &mut self,
        ttl: Duration,
        timer: impl FnOnce(LeaseId) -> AbortHandle,
    ) -> LeaseId {
        self.last += 1;
        let lease = Lease {
            ttl,
            renewed: Instant::now(),
            keys: BTreeSet::new(),
            timer: timer(self.last),
        };
        self.active.insert(self.last, lease);
        self.last
    }

    /// Returns a live lease. Ids are consecutive, so ended leases need no record to be recognised.
    pub(crate) fn get(&mut self, id: LeaseId) -> Result<&mut Lease, RegistryError> {
        let error = if (1..=self.last).contains(&id) {
            RegistryError::LeaseExpired(id)
        } else {
            RegistryError::LeaseNotFound(id)
        };
        self.active.get_mut(&id).ok_or(error)
    }

    pub(crate) fn remove(&mut self, id: LeaseId) -> Result<Lease, RegistryError> {
        self.get(id)?;
        Ok(self.active.remove(&id).expect("`get` found the lease"))
    }

    /// Moves each key that was written to its new lease.
    pub(crate) fn attach(&mut self, commit: &Commit) {
        for change in &commit.changes {
            let before = change.before.as_ref().and_then(|kv| kv.lease);
            let after = change.after.as_ref().and_then(|kv| kv.lease);
            if let Some(lease) = before.and_then(|id| self.active.get_mut(&id)) {
                lease.keys.remove(&change.key);
            }
            if let Some(lease) = after.and_then(|id| self.active.get_mut(&id)) {
                lease.keys.insert(change.key.clone());
            }
        }
    }
}
