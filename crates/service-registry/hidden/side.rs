// Included once for each side of a comparison, which is `api` there.

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Duration, sleep, timeout};

use super::super::calls::{Call, Op, Relation, Target, bytes};
use super::super::reasons;
use super::Topic;
use api::{
    Compare, CompareResult, CompareTarget, GetOptions, KeyValue, PutOptions, RegistryConfig,
    RegistryError, ServiceRegistry, SortOrder, Transaction, TxnOp, TxnOpResponse, TxnResponse,
    WatchEvent, WatchFilter, WatchHandle, WatchOptions,
};

/// A registry on paused time.
pub(crate) struct Registry {
    pub(crate) runtime: Runtime,
    pub(crate) caller: Caller,
}

pub(crate) struct Caller {
    topic: Topic,
    pub(crate) registry: ServiceRegistry,
    /// The leases in the order of their grants.
    pub(crate) leases: Vec<u64>,
    pub(crate) watches: Vec<WatchHandle>,
    compacted: u64,
}

impl Registry {
    pub(crate) fn new(topic: Topic) -> Self {
        let runtime = testbed::paused_runtime!();
        let config = RegistryConfig {
            max_watchers_per_key: 100,
            event_buffer_size: 1_000,
            compaction_interval_secs: 1_000_000,
            revision_retention_secs: 1_000_000,
            min_lease_ttl_secs: 5,
            health_check_interval_secs: 10,
        };
        let registry = runtime.block_on(async { ServiceRegistry::new(config) });
        let caller = Caller {
            topic,
            registry,
            leases: Vec::new(),
            watches: Vec::new(),
            compacted: 0,
        };
        Self { runtime, caller }
    }
}

impl Side<Call> for Registry {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.runtime.block_on(self.caller.show(call, view));
    }
}

impl Caller {
    /// The id of a lease; one that was never granted if there are not so many.
    fn lease(&self, grant: usize) -> u64 {
        self.leases.get(grant).copied().unwrap_or(u64::MAX)
    }

    fn operation(&self, op: &Op) -> TxnOp {
        match *op {
            Op::Get {
                key,
                prefix,
                revision,
                limit,
                keys_only,
                descend,
            } => TxnOp::Get {
                key: key.to_owned(),
                options: GetOptions {
                    prefix,
                    revision,
                    limit,
                    keys_only,
                    sort_order: if descend {
                        SortOrder::Descend
                    } else if limit == Some(2) {
                        SortOrder::Ascend
                    } else {
                        SortOrder::None
                    },
                },
            },
            Op::Put {
                key,
                value,
                lease,
                prev_kv,
                ignore_value,
                ignore_lease,
            } => TxnOp::Put {
                key: key.to_owned(),
                value: bytes(value),
                options: PutOptions {
                    lease: lease.map(|grant| self.lease(grant)),
                    prev_kv,
                    ignore_value,
                    ignore_lease,
                },
            },
            Op::Delete { key, prefix } => TxnOp::Delete {
                key: key.to_owned(),
                prefix,
            },
        }
    }

    fn comparison(&self, &(key, target, relation): &(&str, Target, Relation)) -> Compare {
        Compare {
            key: key.to_owned(),
            target: match target {
                Target::Version(version) => CompareTarget::Version(version),
                Target::CreateRevision(revision) => CompareTarget::CreateRevision(revision),
                Target::ModRevision(revision) => CompareTarget::ModRevision(revision),
                Target::Value(value) => CompareTarget::Value(bytes(value)),
                Target::Lease(true) => CompareTarget::Lease(self.lease(0)),
                Target::Lease(false) => CompareTarget::Lease(0),
            },
            result: match relation {
                Relation::Equal => CompareResult::Equal,
                Relation::Greater => CompareResult::Greater,
                Relation::Less => CompareResult::Less,
                Relation::NotEqual => CompareResult::NotEqual,
            },
        }
    }

    /// Makes a call. Returns its result as a text.
    pub(crate) async fn call(&mut self, call: &Call) -> Result<String, RegistryError> {
        match call {
            Call::Op(op) => match self.operation(op) {
                TxnOp::Get { key, options } => {
                    let found = self.registry.get(&key, options).await?;
                    Ok(format!(
                        "{} with count {}, revision {}",
                        self.list(&found.kvs),
                        found.count,
                        found.revision
                    ))
                }
                TxnOp::Put {
                    key,
                    value,
                    options,
                } => {
                    let put = self.registry.put(&key, value, options).await?;
                    let before = self.list(put.prev_kv.as_slice());
                    Ok(format!("revision {}, prev_kv {before}", put.revision))
                }
                TxnOp::Delete { key, prefix } => {
                    // What it does without keys belongs to 1.3.
                    if self.topic != Topic::Keys
                        && self
                            .find(&key, prefix)
                            .await
                            .is_ok_and(|kvs| kvs.is_empty())
                    {
                        return Ok("no key to delete".into());
                    }
                    let gone = self.registry.delete(&key, prefix).await?;
                    let before = self.list(&gone.prev_kvs);
                    Ok(format!(
                        "{} deleted: {before}, revision {}",
                        gone.deleted, gone.revision
                    ))
                }
            },
            Call::Txn {
                compare,
                success,
                failure,
            } => {
                let done = self.transact(compare, success, failure).await?;
                Ok(self.describe_txn(done.as_ref()))
            }
            Call::Compact(revision) => {
                self.registry.compact(*revision).await?;
                self.compacted = *revision;
                Ok("Ok".into())
            }
            &Call::Watch {
                key,
                prefix,
                start_revision,
                prev_kv,
                no_put,
                no_delete,
            } => {
                let mut filters = Vec::new();
                filters.extend(no_put.then_some(WatchFilter::NoPut));
                filters.extend(no_delete.then_some(WatchFilter::NoDelete));
                let options = WatchOptions {
                    start_revision,
                    prefix,
                    prev_kv,
                    filters,
                };
                self.watches.push(self.registry.watch(key, options).await?);
                Ok("Ok".into())
            }
            Call::Grant(ttl) => {
                let id = self.registry.lease_grant(Duration::from_secs(*ttl)).await?;
                let is_new = id > 0 && !self.leases.contains(&id);
                self.leases.push(id);
                Ok(format!("a new id above 0: {is_new}"))
            }
            Call::Revoke(grant) => {
                let id = self.lease(*grant);
                self.registry.lease_revoke(id).await.map(|()| "Ok".into())
            }
            Call::KeepAlive(grant) => {
                let lease = self.registry.lease_keepalive(self.lease(*grant)).await?;
                let is_renewed = lease.ttl.abs_diff(lease.granted_ttl).as_secs_f64() < 1.1;
                Ok(format!(
                    "granted_ttl {:?}, all of it left: {is_renewed}, the same id: {}, {} keys",
                    lease.granted_ttl,
                    lease.id == self.lease(*grant),
                    lease.keys.len()
                ))
            }
            Call::Register { .. } | Call::Deregister => {
                unreachable!("only the invariants draw these")
            }
            Call::Pass(seconds) => {
                sleep(Duration::from_secs(*seconds)).await;
                Ok("Ok".into())
            }
        }
    }

    /// Runs a transaction. Skips it and returns `None` if the handout leaves its result open.
    pub(crate) async fn transact(
        &self,
        compare: &[(&str, Target, Relation)],
        success: &[Op],
        failure: &[Op],
    ) -> Result<Option<TxnResponse>, RegistryError> {
        // Whether its own revision exists while it runs is left open.
        let own = Some(self.registry.current_revision().await + 1);
        let reads_own = |op: &Op| matches!(op, Op::Get { revision, .. } if *revision == own);
        if success.iter().chain(failure).any(reads_own) {
            return Ok(None);
        }
        let txn = Transaction {
            compare: compare
                .iter()
                .map(|compare| self.comparison(compare))
                .collect(),
            success: success.iter().map(|op| self.operation(op)).collect(),
            failure: failure.iter().map(|op| self.operation(op)).collect(),
        };
        self.registry.txn(txn).await.map(Some)
    }

    fn describe_txn(&self, done: Option<&TxnResponse>) -> String {
        let Some(done) = done else {
            return "left out".to_owned();
        };
        let responses = done.responses.iter().map(|response| match response {
            TxnOpResponse::Get(found) => {
                format!("{} with count {}", self.list(&found.kvs), found.count)
            }
            TxnOpResponse::Put(put) => {
                format!("Put with prev_kv {}", self.list(put.prev_kv.as_slice()))
            }
            TxnOpResponse::Delete(gone) => {
                format!("{} deleted: {}", gone.deleted, self.list(&gone.prev_kvs))
            }
        });
        let responses = responses.collect::<Vec<_>>().join("; ");
        format!(
            "succeeded {}, revision {}, responses [{responses}]",
            done.succeeded, done.revision
        )
    }

    fn list(&self, kvs: &[KeyValue]) -> String {
        let texts: Vec<String> = kvs.iter().map(|kv| self.text(kv)).collect();
        format!("[{}]", texts.join(", "))
    }

    /// Of a key, only what the topic is about.
    fn text(&self, kv: &KeyValue) -> String {
        let text = format!("{}={}", kv.key, kv.value.escape_ascii());
        match self.topic {
            Topic::Keys => format!(
                "{text} (create_revision {}, mod_revision {}, version {})",
                kv.create_revision, kv.mod_revision, kv.version
            ),
            Topic::Leases => match kv.lease {
                Some(id) => {
                    let grant = self.leases.iter().position(|lease| *lease == id);
                    format!(
                        "{text} (lease of grant {})",
                        grant.map_or(-1, |grant| grant as i64)
                    )
                }
                None => text,
            },
            _ => format!("{text} (mod_revision {})", kv.mod_revision),
        }
    }

    /// What a watcher has got since the last call. If this is the history, it is `since` this compaction.
    async fn events(watch: &mut WatchHandle, since: Option<u64>) -> String {
        let mut events = Vec::new();
        while let Ok(response) = timeout(Duration::from_millis(1), watch.next()).await {
            let Some(response) = response else {
                events.push("end".to_owned());
                break;
            };
            let value = |kv: &KeyValue| {
                format!(
                    "{} (mod_revision {})",
                    kv.value.escape_ascii(),
                    kv.mod_revision
                )
            };
            let changes = response.events.iter().map(|event| match event {
                WatchEvent::Put(kv) => format!("{}={}", kv.key, value(kv)),
                WatchEvent::Delete { key, prev_value } => match prev_value {
                    // What was there before the compaction may be forgotten.
                    _ if since == Some(response.revision) => format!("{key} deleted"),
                    Some(before) => format!("{key} deleted, before {}", value(before)),
                    None => format!("{key} deleted"),
                },
            });
            let changes: Vec<String> = changes.collect();
            let compacted = match since {
                Some(_) => String::new(),
                None => format!(" (compact_revision {})", response.compact_revision),
            };
            events.push(format!(
                "revision {}{compacted}: {}",
                response.revision,
                changes.join(", ")
            ));
        }
        format!("[{}]", events.join("; "))
    }

    async fn show(&mut self, call: &Call, view: &mut View) {
        let mut succeeded = None;
        let result = match call {
            Call::Txn {
                compare,
                success,
                failure,
            } => self.transact(compare, success, failure).await.map(|done| {
                succeeded = done.as_ref().map(|done| done.succeeded);
                self.describe_txn(done.as_ref())
            }),
            _ => self.call(call).await,
        };
        let result = result.unwrap_or_else(|error| match error {
            // More than one error may apply.
            _ if self.topic == Topic::Transactions => "refused".to_owned(),
            RegistryError::KeyNotFound(_) => "KeyNotFound".to_owned(),
            RegistryError::Internal(_) => "Internal".to_owned(),
            RegistryError::LeaseNotFound(_) => "LeaseNotFound".to_owned(),
            RegistryError::LeaseExpired(_) => "LeaseExpired".to_owned(),
            error => format!("{error:?}"),
        });
        let is_compared = match self.topic {
            Topic::Keys => true,
            Topic::History => matches!(call, Call::Op(Op::Get { .. }) | Call::Compact(_)),
            Topic::Transactions => matches!(call, Call::Txn { .. }),
            Topic::Watches => matches!(call, Call::Watch { .. }),
            Topic::Leases => matches!(
                call,
                Call::Revoke(_) | Call::KeepAlive(_) | Call::Grant(_) | Call::Op(Op::Put { .. })
            ),
        };
        if is_compared {
            if let Call::Txn { .. } = call {
                let outcome = match succeeded {
                    Some(succeeded) => format!("succeeded {succeeded}"),
                    None => result.clone(),
                };
                let rule = reasons::for_outcome(&outcome);
                view.text("the outcome of the transaction", outcome, rule);
            }
            let rule = reasons::for_result(call, &result);
            view.text("the result", result, rule);
        }
        match self.topic {
            Topic::Transactions => {
                let rule = "A transaction must apply all the operations of the chosen branch, or none if it is refused. (1.5)";
                view.text("the list of all keys", self.all_keys("", true).await, rule);
            }
            Topic::Leases => {
                let [rule, revision_rule] = match call {
                    Call::Revoke(_) | Call::Pass(_) => [
                        "When a lease ends, the registry deletes exactly the keys whose last `put` named that lease. (1.7)",
                        "When a lease ends, all of its keys are deleted in one revision. A lease without keys takes none. (1.7)",
                    ],
                    _ => [
                        "A key has the lease that its last `put` named, or none if that `put` named no lease. (1.7)",
                        "A call raises the revision by one if it changes keys, and otherwise not at all. (1.3)",
                    ],
                };
                view.text("the list of all keys", self.all_keys("", true).await, rule);
                let revision = self.registry.current_revision().await;
                view.equal("the current revision", revision, revision_rule);
                for (grant, id) in self.leases.iter().enumerate() {
                    let lease = self.registry.lease_info(*id).await;
                    let name = format!("`lease_info` of grant {grant}");
                    let rule = "A lease ends when it is revoked, or `granted_ttl` after its grant or last keep-alive. \
                                `lease_info` succeeds until then, and fails afterwards. (1.7)";
                    let found = if lease.is_ok() { "Ok" } else { "an error" };
                    view.text(&name, found.to_owned(), rule);
                    let Ok(mut lease) = lease else { continue };
                    // It may end a second late.
                    let left = lease.ttl.as_secs_f64();
                    let rule = "`ttl` is the time that is left of `granted_ttl`, counted from the grant or the last \
                                keep-alive. (1.7)";
                    view.near(format!("`ttl` in {name}, in seconds,"), left, 1.1, rule);
                    lease.keys.sort_unstable();
                    let rule = "`lease_info` must list exactly the existing keys whose last `put` named this lease. (1.7)";
                    view.equal(format!("`keys` in {name}"), lease.keys, rule);
                }
            }
            Topic::Watches => {
                let since = matches!(call, Call::Watch { .. }).then_some(self.compacted);
                // Responses need not arrive at once.
                sleep(Duration::from_millis(500)).await;
                for (number, watch) in self.watches.iter_mut().enumerate() {
                    let rule = match call {
                        Call::Watch { .. } => {
                            "A new watcher first gets the past changes of its keys from `start_revision` on, with one \
                             response for each revision. (1.6)"
                        }
                        _ => {
                            "From `start_revision` on, a watcher gets each change of its keys once, unless a filter \
                             leaves it out. Each revision is one response, in the order of its writes. (1.6)"
                        }
                    };
                    let events = Self::events(watch, since).await;
                    view.text(format!("what watcher {number} gets"), events, rule);
                }
            }
            Topic::Keys | Topic::History => {}
        }
    }

    /// The key, or all that begin with it.
    async fn all_keys(&self, key: &str, prefix: bool) -> String {
        match self.find(key, prefix).await {
            Ok(kvs) => self.list(&kvs),
            Err(error) => format!("{error:?}"),
        }
    }

    async fn find(&self, key: &str, prefix: bool) -> Result<Vec<KeyValue>, RegistryError> {
        let options = GetOptions {
            prefix,
            ..GetOptions::default()
        };
        match self.registry.get(key, options).await {
            Ok(found) => Ok(found.kvs),
            Err(RegistryError::KeyNotFound(_)) => Ok(Vec::new()),
            Err(error) => Err(error),
        }
    }
}
