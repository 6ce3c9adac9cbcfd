//! The registry: its calls, and the task that ends each lease in time.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use tokio::time::{Duration, Instant, sleep};

use crate::state::State;
use crate::watch::Limits;
use crate::{
    DeleteResponse, GetOptions, GetResponse, LeaseId, LeaseInfo, NetworkProber, Prober, PutOptions,
    PutResponse, RegistryConfig, RegistryError, Revision, Transaction, TxnOp, TxnOpResponse,
    TxnResponse, WatchHandle, WatchOptions,
};

/// Keys with a history, and the services that are registered.
pub struct ServiceRegistry {
    // solution
    pub(crate) config: RegistryConfig,
    pub(crate) prober: Arc<dyn Prober>,
    state: Arc<Mutex<State>>,
    // starter: // The settings, prober, keys with their history, watchers, leases and services.
    // end solution
}

impl ServiceRegistry {
    /// An empty registry at revision 0. Its health checks use the network.
    pub fn new(config: RegistryConfig) -> Self {
        Self::with_prober(config, Arc::new(NetworkProber))
    }

    /// A registry whose health checks use this prober.
    pub fn with_prober(config: RegistryConfig, prober: Arc<dyn Prober>) -> Self {
        Self {
            state: Arc::new(Mutex::new(State::new(&config))),
            config,
            prober,
        }
    }

    /// Reads a key, or all keys that begin with it.
    pub async fn get(&self, key: &str, options: GetOptions) -> Result<GetResponse, RegistryError> {
        let response = self.state().store.get(key, &options)?;
        if response.count == 0 && !options.prefix {
            return Err(RegistryError::KeyNotFound(key.to_owned()));
        }
        Ok(response)
    }

    /// Writes a key.
    pub async fn put(
        &self,
        key: &str,
        value: Vec<u8>,
        options: PutOptions,
    ) -> Result<PutResponse, RegistryError> {
        let key = key.to_owned();
        let put = TxnOp::Put {
            key,
            value,
            options,
        };
        match self.state().execute(vec![put])?.pop() {
            Some(TxnOpResponse::Put(response)) => Ok(response),
            _ => unreachable!("a put has the response of a put"),
        }
    }

    /// Deletes a key, or all keys that begin with it.
    pub async fn delete(&self, key: &str, prefix: bool) -> Result<DeleteResponse, RegistryError> {
        let key = key.to_owned();
        let delete = TxnOp::Delete { key, prefix };
        match self.state().execute(vec![delete])?.pop() {
            Some(TxnOpResponse::Delete(response)) => Ok(response),
            _ => unreachable!("a deletion has the response of a deletion"),
        }
    }

    /// Compares, and runs all operations of one branch as one revision, or none.
    pub async fn txn(&self, txn: Transaction) -> Result<TxnResponse, RegistryError> {
        let mut state = self.state();
        let mut compare = txn.compare.iter();
        let succeeded = compare.all(|compare| compare.holds(state.store.current(&compare.key)));
        let responses = state.execute(if succeeded { txn.success } else { txn.failure })?;
        Ok(TxnResponse {
            succeeded,
            revision: state.store.revision,
            responses,
        })
    }

    /// Delivers the changes of a key, or of all keys that begin with it.
    pub async fn watch(
        &self,
        key: &str,
        options: WatchOptions,
    ) -> Result<WatchHandle, RegistryError> {
        let limits = Limits {
            max_per_key: self.config.max_watchers_per_key,
            queue_len: self.config.event_buffer_size,
        };
        let mut state = self.state();
        let State {
            store, watchers, ..
        } = &mut *state;
        watchers.add(store, key, options, limits)
    }

    /// Starts a lease.
    pub async fn lease_grant(&self, ttl: Duration) -> Result<LeaseId, RegistryError> {
        Ok(self.grant(&mut self.state(), ttl))
    }

    /// Ends a lease, and deletes its keys.
    pub async fn lease_revoke(&self, id: LeaseId) -> Result<(), RegistryError> {
        self.state().end_lease(id)
    }

    /// Renews a lease: it ends `granted_ttl` from now.
    pub async fn lease_keepalive(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError> {
        self.state().leases.get(id)?.renewed = Instant::now();
        self.lease_info(id).await
    }

    /// Describes a lease.
    pub async fn lease_info(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError> {
        let mut state = self.state();
        let lease = state.leases.get(id)?;
        Ok(LeaseInfo {
            id,
            ttl: lease.remaining(),
            granted_ttl: lease.ttl,
            keys: lease.keys.iter().cloned().collect(),
        })
    }

    /// Forgets the states before a revision.
    pub async fn compact(&self, revision: Revision) -> Result<(), RegistryError> {
        self.state().store.compact(revision)
    }

    /// The revision of the last write.
    pub async fn current_revision(&self) -> Revision {
        self.state().store.revision
    }
}

// solution
impl ServiceRegistry {
    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Creates a lease and starts its timer, under a lock that the caller already holds.
    pub(crate) fn grant(&self, state: &mut State, ttl: Duration) -> LeaseId {
        let min_ttl = Duration::from_secs(self.config.min_lease_ttl_secs);
        state.leases.grant(ttl.max(min_ttl), |id| {
            let timer = end_in_time(Arc::downgrade(&self.state), id);
            tokio::spawn(timer).abort_handle()
        })
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Ends a lease when its time is over, however often it is renewed.
async fn end_in_time(state: Weak<Mutex<State>>, id: LeaseId) {
    while let Some(remaining) = end_if_over(&state, id) {
        sleep(remaining).await;
    }
}

/// Ends a lease if its time is over. Returns the time that is left, or `None` once the lease or the
/// registry is gone.
fn end_if_over(state: &Weak<Mutex<State>>, id: LeaseId) -> Option<Duration> {
    let state = state.upgrade()?;
    let mut state = lock(&state);
    let remaining = state.leases.get(id).ok()?.remaining();
    if remaining.is_zero() {
        state.end_lease(id).ok()?;
        return None;
    }
    Some(remaining)
}
// end solution
