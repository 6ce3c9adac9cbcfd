//! The state behind the registry's lock. Its methods never block or await.

use std::collections::BTreeMap;

use tokio::time::{Duration, Instant};

use crate::lease::Leases;
use crate::service::Service;
use crate::store::Store;
use crate::watch::Watchers;
use crate::{LeaseId, RegistryConfig, RegistryError, TxnOp, TxnOpResponse};

pub(crate) struct State {
    pub(crate) store: Store,
    pub(crate) watchers: Watchers,
    pub(crate) leases: Leases,
    /// The registered services by their keys. A service is removed when its key is deleted.
    pub(crate) services: BTreeMap<String, Service>,
    compaction_interval: Duration,
    retention: Duration,
    /// The time of the last automatic compaction, or of the first write if there was none yet.
    compacted_at: Option<Instant>,
}

impl State {
    pub(crate) fn new(config: &RegistryConfig) -> Self {
        Self {
            store: Store::default(),
            watchers: Watchers::default(),
            leases: Leases::default(),
            services: BTreeMap::new(),
            compaction_interval: Duration::from_secs(config.compaction_interval_secs),
            retention: Duration::from_secs(config.revision_retention_secs),
            compacted_at: None,
        }
    }

    /// Runs all operations as one revision, or none. All writes come through here.
    pub(crate) fn execute(
        &mut self,
        operations: Vec<TxnOp>,
    ) -> Result<Vec<TxnOpResponse>, RegistryError> {
        // Check all leases first, so that a refused transaction writes nothing.
        for operation in &operations {
            if let TxnOp::Put { options, .. } = operation
                && let Some(id) = options.lease
            {
                self.leases.get(id)?;
            }
        }

        let compacted = self.store.compacted;
        let (responses, commit) = self.store.execute(operations)?;
        if let Some(commit) = commit {
            self.leases.attach(commit);
            self.watchers.notify(commit, compacted);
            for change in &commit.changes {
                if change.after.is_none() {
                    self.services.remove(&change.key);
                }
            }
            self.compact_if_due();
        }
        Ok(responses)
    }

    /// Ends a lease, and deletes its keys in one revision.
    pub(crate) fn end_lease(&mut self, id: LeaseId) -> Result<(), RegistryError> {
        let deletions = self.leases.remove(id)?.deletions();
        self.execute(deletions).map(drop)
    }

    /// Runs after each write. An idle registry does not grow, so compaction needs no timer.
    fn compact_if_due(&mut self) {
        let since = self.compacted_at.get_or_insert_with(Instant::now);
        if since.elapsed() >= self.compaction_interval {
            *since = Instant::now();
            self.store.compact_older_than(self.retention);
        }
    }
}
