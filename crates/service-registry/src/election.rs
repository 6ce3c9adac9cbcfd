//! Elections and locks: the lease that creates a key holds it until it ends.

use crate::watch::Limits;
use crate::{
    Compare, CompareResult, CompareTarget, GetOptions, LeaseId, PutOptions, RegistryError,
    Revision, ServiceRegistry, Transaction, TxnOp, TxnOpResponse, WatchFilter, WatchOptions,
};

impl ServiceRegistry {
    /// Waits until the candidate leads, which it does until its lease ends. Returns a number that
    /// is greater than that of any leader before it.
    pub async fn campaign(
        &self,
        election: &str,
        candidate: &str,
        lease: LeaseId,
    ) -> Result<Revision, RegistryError> {
        self.hold(&format!("/elections/{election}"), candidate, lease)
            .await
    }

    /// The candidate that leads; `KeyNotFound` if there is none.
    pub async fn leader(&self, election: &str) -> Result<String, RegistryError> {
        let key = format!("/elections/{election}");
        let response = self.get(&key, GetOptions::default()).await?;
        Ok(String::from_utf8_lossy(&response.kvs[0].value).into_owned())
    }

    /// Waits until the lease holds the lock, which it does until it ends. Returns a fencing token:
    /// a number that is greater than that of any holder before it.
    pub async fn lock(&self, name: &str, lease: LeaseId) -> Result<Revision, RegistryError> {
        self.hold(&format!("/locks/{name}"), "", lease).await
    }
}

// solution
impl ServiceRegistry {
    /// Waits until the key is free, and creates it under this lease.
    async fn hold(
        &self,
        key: &str,
        value: &str,
        lease: LeaseId,
    ) -> Result<Revision, RegistryError> {
        loop {
            let attempt = self.txn(create_or_read(key, value, lease)).await?;
            if attempt.succeeded {
                return Ok(attempt.revision);
            }
            // A holder that calls again gets the same token.
            if let Some(TxnOpResponse::Get(holder)) = attempt.responses.first()
                && let Some(holder) = holder.kvs.first().filter(|kv| kv.lease == Some(lease))
            {
                return Ok(holder.create_revision);
            }

            // Wait until the key is deleted. Starting right after the attempt also catches a
            // deletion that has already happened.
            let options = WatchOptions {
                start_revision: Some(attempt.revision + 1),
                prefix: false,
                prev_kv: false,
                filters: vec![WatchFilter::NoPut],
            };
            // `max_watchers_per_key` limits only the callers of `watch`.
            let limits = Limits {
                max_per_key: usize::MAX,
                queue_len: 1,
            };
            let deletions = {
                let state = &mut *self.state();
                state.watchers.add(&state.store, key, options, limits)
            };
            match deletions {
                Ok(mut deletions) => drop(deletions.next().await),
                // The deletion may have been compacted since the attempt, so try again.
                Err(RegistryError::RevisionCompacted { .. }) => {}
                Err(error) => return Err(error),
            }
        }
    }
}

/// Writes the key if it does not exist, and reads it otherwise.
fn create_or_read(key: &str, value: &str, lease: LeaseId) -> Transaction {
    Transaction {
        compare: vec![Compare {
            key: key.to_owned(),
            target: CompareTarget::CreateRevision(0),
            result: CompareResult::Equal,
        }],
        success: vec![TxnOp::Put {
            key: key.to_owned(),
            value: value.into(),
            options: PutOptions {
                lease: Some(lease),
                ..PutOptions::default()
            },
        }],
        failure: vec![TxnOp::Get {
            key: key.to_owned(),
            options: GetOptions::default(),
        }],
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Duration, sleep};

    use crate::{RegistryConfig, ServiceRegistry};

    #[tokio::test(start_paused = true)]
    async fn the_limit_on_watchers_refuses_no_waiting_call() {
        let registry = ServiceRegistry::new(RegistryConfig {
            max_watchers_per_key: 1,
            ..RegistryConfig::default()
        });
        let take_turn = async || {
            let lease = registry.lease_grant(Duration::from_secs(60)).await?;
            registry.lock("file", lease).await?;
            sleep(Duration::from_secs(1)).await;
            registry.lease_revoke(lease).await
        };
        tokio::try_join!(take_turn(), take_turn(), take_turn())
            .expect("each call gets the lock in turn");
    }
}
// end solution
