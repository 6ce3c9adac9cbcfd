//! Generates random calls, runs them on the exercise's registry, and formats its answers.

use service_registry::{
    Compare, CompareResult, CompareTarget, GetOptions, KeyValue, PutOptions, RegistryConfig,
    RegistryError, ServiceRegistry, SortOrder, Transaction, TxnOp, TxnOpResponse, WatchEvent,
    WatchOptions,
};
use testbed::Random;
use tokio::time::{Duration, timeout};

/// One call in a script. In its options, `lease` is the index of an earlier grant.
#[derive(Debug, Clone)]
pub enum Call {
    Run(TxnOp),
    Txn {
        compare: Vec<Compare>,
        success: Vec<TxnOp>,
        failure: Vec<TxnOp>,
    },
    Compact(u64),
    Grant,
    Revoke(usize),
}

/// A generator of random calls.
pub struct Script {
    random: Random,
    /// The number of leases granted so far.
    leases: usize,
    /// The compacted revision. A script compacts at most once.
    pub compacted: u64,
}

impl Script {
    pub fn new(name: &str) -> Self {
        Self {
            random: Random::of(name),
            leases: 0,
            compacted: 0,
        }
    }

    fn key(&mut self) -> String {
        self.random
            .pick(&["a", "a", "a/x", "a/y", "ab", "b"])
            .to_owned()
    }

    fn value(&mut self) -> Vec<u8> {
        self.random.pick(&["1", "2", "3"]).into()
    }

    fn put(&mut self, lease: Option<u64>) -> TxnOp {
        TxnOp::Put {
            key: self.key(),
            value: self.value(),
            options: PutOptions {
                lease,
                prev_kv: true,
                ..PutOptions::default()
            },
        }
    }

    fn operation(&mut self, current: u64) -> TxnOp {
        let (key, prefix) = match self.random.below(3) {
            0 => (self.random.pick(&["a", "a/", ""]).to_owned(), true),
            _ => (self.key(), false),
        };
        match self.random.below(9) {
            0..4 => self.put(None),
            4..6 => TxnOp::Delete { key, prefix },
            _ => {
                let revision = 1 + self.random.below(current as usize + 1) as u64;
                TxnOp::Get {
                    key,
                    options: GetOptions {
                        prefix,
                        revision: self.random.pick(&[None, Some(revision)]),
                        limit: self.random.pick(&[None, None, Some(1), Some(2)]),
                        keys_only: self.random.pick(&[false, false, false, true]),
                        sort_order: self.random.pick(&[SortOrder::None, SortOrder::Descend]),
                    },
                }
            }
        }
    }

    fn comparison(&mut self, current: u64) -> Compare {
        let number = self.random.below(current as usize + 1) as u64;
        let value = self.value();
        Compare {
            key: self.key(),
            target: self.random.pick(&[
                CompareTarget::Version(number % 4),
                CompareTarget::CreateRevision(number),
                CompareTarget::ModRevision(number),
                CompareTarget::Value(value),
            ]),
            result: self.random.pick(&[
                CompareResult::Equal,
                CompareResult::Greater,
                CompareResult::Less,
                CompareResult::NotEqual,
            ]),
        }
    }

    /// Generates the next call for a store whose revision is `current`.
    pub fn call(&mut self, current: u64) -> Call {
        match self.random.below(20) {
            0 if self.compacted == 0 && current > 0 => {
                self.compacted = 1 + self.random.below(current as usize) as u64;
                Call::Compact(self.compacted)
            }
            1 => {
                self.leases += 1;
                Call::Grant
            }
            2 if self.leases > 0 => Call::Revoke(self.random.below(self.leases)),
            3..6 if self.leases > 0 => {
                let lease = self.random.below(self.leases) as u64;
                Call::Run(self.put(Some(lease)))
            }
            6..9 => Call::Txn {
                compare: vec![self.comparison(current), self.comparison(current)],
                success: vec![self.operation(current)],
                failure: vec![self.operation(current)],
            },
            // Leave the other branch empty: etcd refuses duplicate writes even in a branch not
            // taken.
            9..12 => Call::Txn {
                compare: Vec::new(),
                success: (0..3).map(|_| self.operation(current)).collect(),
                failure: Vec::new(),
            },
            _ => Call::Run(self.operation(current)),
        }
    }
}

/// The exercise's registry, with the ids of the leases that it has granted.
pub struct LocalRegistry {
    registry: ServiceRegistry,
    leases: Vec<u64>,
}

impl LocalRegistry {
    pub fn new() -> Self {
        Self {
            registry: ServiceRegistry::new(RegistryConfig::default()),
            leases: Vec::new(),
        }
    }

    pub async fn revision(&self) -> u64 {
        self.registry.current_revision().await
    }

    pub async fn call(&mut self, call: &Call) -> String {
        let answer = match call.clone() {
            // Use a transaction, because a plain `get` fails for an absent key and etcd's does not.
            Call::Run(op) => self.run(Vec::new(), vec![op], Vec::new()).await,
            Call::Txn {
                compare,
                success,
                failure,
            } => self.run(compare, success, failure).await,
            Call::Compact(revision) => self
                .registry
                .compact(revision)
                .await
                .map(|()| "done".into()),
            Call::Grant => {
                let lease = self.registry.lease_grant(Duration::from_secs(10_000)).await;
                lease.map(|lease| {
                    self.leases.push(lease);
                    "done".into()
                })
            }
            Call::Revoke(grant) => {
                let revoked = self.registry.lease_revoke(self.leases[grant]).await;
                revoked.map(|()| "done".into())
            }
        };
        let answer = answer.unwrap_or_else(|_| "refused".to_owned());
        format!("{answer}, revision {}", self.revision().await)
    }

    async fn run(
        &self,
        compare: Vec<Compare>,
        mut success: Vec<TxnOp>,
        failure: Vec<TxnOp>,
    ) -> Result<String, RegistryError> {
        for operation in &mut success {
            if let TxnOp::Put { options, .. } = operation {
                options.lease = options.lease.map(|grant| self.leases[grant as usize]);
            }
        }
        let txn = Transaction {
            compare,
            success,
            failure,
        };
        let done = self.registry.txn(txn).await?;
        let responses = done.responses.iter().map(|response| match response {
            TxnOpResponse::Get(found) => {
                format!("{} of {}", self.format_entries(&found.kvs), found.count)
            }
            TxnOpResponse::Put(put) => {
                format!("put over {}", self.format_entries(put.prev_kv.as_slice()))
            }
            TxnOpResponse::Delete(deletion) => {
                format!(
                    "{} deleted {}",
                    deletion.deleted,
                    self.format_entries(&deletion.prev_kvs)
                )
            }
        });
        let responses: Vec<String> = responses.collect();
        Ok(format!("{}: {}", done.succeeded, responses.join("; ")))
    }

    fn format_entries(&self, kvs: &[KeyValue]) -> String {
        let kvs = kvs.iter().map(|kv| {
            let lease = kv
                .lease
                .and_then(|id| self.leases.iter().position(|lease| *lease == id));
            format_entry(
                &kv.key,
                &kv.value,
                [kv.create_revision, kv.mod_revision, kv.version],
                lease,
            )
        });
        format!("[{}]", kvs.collect::<Vec<_>>().join(", "))
    }

    /// Returns all events, starting at revision `from`.
    pub async fn events(&self, from: u64) -> Vec<String> {
        let options = WatchOptions {
            start_revision: Some(from),
            prefix: true,
            prev_kv: false,
            filters: Vec::new(),
        };
        let mut watch = self
            .registry
            .watch("", options)
            .await
            .expect("it can be read");
        let mut events = Vec::new();
        while let Ok(Some(response)) = timeout(Duration::from_millis(5), watch.next()).await {
            events.extend(response.events.iter().map(|event| match event {
                WatchEvent::Put(kv) => {
                    format!(
                        "{}: {}",
                        response.revision,
                        self.format_entries(std::slice::from_ref(kv))
                    )
                }
                WatchEvent::Delete { key, .. } => format!("{}: {key} deleted", response.revision),
            }));
        }
        events
    }
}

/// Formats a key with its value, its revisions and version, and the index of its lease.
pub fn format_entry(key: &str, value: &[u8], numbers: [u64; 3], lease: Option<usize>) -> String {
    let value = String::from_utf8_lossy(value);
    format!("{key}={value} {numbers:?} {lease:?}")
}
