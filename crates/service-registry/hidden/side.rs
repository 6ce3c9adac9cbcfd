// Makes calls about keys, and records their results for a comparison. This file is included twice:
// `api` is the reference in one copy, and the submission in the other.

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Duration, sleep, timeout};

use super::super::calls::{Call, Op, Relation, Target, bytes};
use super::super::{UNKNOWN_LEASE, reasons};
use super::Topic;
use api::{
    Compare, CompareResult, CompareTarget, GetOptions, KeyValue, PutOptions, RegistryConfig,
    RegistryError, ServiceRegistry, SortOrder, Transaction, TxnOp, TxnOpResponse, TxnResponse,
    WatchEvent, WatchFilter, WatchHandle, WatchOptions, WatchResponse,
};

/// How far a reported `ttl` may be off, given that a lease may end a second late.
const TTL_TOLERANCE_SECS: f64 = 1.1;

/// A registry on paused time.
pub(crate) struct Registry {
    pub(crate) runtime: Runtime,
    pub(crate) caller: Caller,
}

/// A client, with the leases and watchers that its calls have created.
pub(crate) struct Caller {
    topic: Topic,
    pub(crate) registry: ServiceRegistry,
    /// The leases in the order of their grants.
    pub(crate) leases: Vec<u64>,
    pub(crate) watches: Vec<WatchHandle>,
    /// The revision of the last compaction.
    compacted: u64,
}

impl Registry {
    pub(crate) fn new(topic: Topic) -> Self {
        let runtime = testbed::paused_runtime!();
        let config = RegistryConfig {
            max_watchers_per_key: 100,
            event_buffer_size: 1_000,
            // No run lasts long enough for an automatic compaction.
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
        self.runtime.block_on(async {
            self.caller.call_and_record(call, view).await;
            self.caller.record_state(call, view).await;
        });
    }
}

// Making the calls.
impl Caller {
    /// Returns the id of a grant, or an unknown id if that grant has not happened yet.
    fn lease(&self, grant: usize) -> u64 {
        self.leases.get(grant).copied().unwrap_or(UNKNOWN_LEASE)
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
                        // This means the same as `None`, so any subset of the reads can cover it.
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

    /// Makes a call, and describes its result.
    pub(crate) async fn call(&mut self, call: &Call) -> Result<String, RegistryError> {
        match call {
            Call::Op(op) => self.run_operation(op).await,
            Call::Txn {
                compare,
                success,
                failure,
            } => {
                let txn = self.transact(compare, success, failure).await?;
                Ok(self.describe_txn(txn.as_ref()))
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
                let is_renewed =
                    lease.ttl.abs_diff(lease.granted_ttl).as_secs_f64() < TTL_TOLERANCE_SECS;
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

    /// Calls `get`, `put` or `delete`, and describes the result.
    async fn run_operation(&self, op: &Op) -> Result<String, RegistryError> {
        match self.operation(op) {
            TxnOp::Get { key, options } => {
                let found = self.registry.get(&key, options).await?;
                let kvs = self.describe_keys(&found.kvs);
                Ok(format!(
                    "{kvs} with count {}, revision {}",
                    found.count, found.revision
                ))
            }
            TxnOp::Put {
                key,
                value,
                options,
            } => {
                let put = self.registry.put(&key, value, options).await?;
                let before = self.describe_keys(put.prev_kv.as_slice());
                Ok(format!("revision {}, prev_kv {before}", put.revision))
            }
            TxnOp::Delete { key, prefix } => {
                // Only the criterion "keys" tests a deletion that finds nothing.
                if self.topic != Topic::Keys
                    && let Ok(kvs) = self.find(&key, prefix).await
                    && kvs.is_empty()
                {
                    return Ok("no key to delete".into());
                }
                let gone = self.registry.delete(&key, prefix).await?;
                let before = self.describe_keys(&gone.prev_kvs);
                Ok(format!(
                    "{} deleted: {before}, revision {}",
                    gone.deleted, gone.revision
                ))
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
        // The handout does not say whether a transaction can read at the revision that it creates.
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

    /// Reads a key or a prefix. A missing key gives an empty list.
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

// Recording what belongs to the topic.
impl Caller {
    async fn call_and_record(&mut self, call: &Call, view: &mut View) {
        let mut succeeded = None;
        let result = if let Call::Txn {
            compare,
            success,
            failure,
        } = call
        {
            let result = self.transact(compare, success, failure).await;
            if let Ok(Some(response)) = &result {
                succeeded = Some(response.succeeded);
            }
            result.map(|response| self.describe_txn(response.as_ref()))
        } else {
            self.call(call).await
        };
        if !self.compares_result_of(call) {
            return;
        }

        let result = result.unwrap_or_else(|error| self.describe_error(error));
        // Record the branch first, so that a wrong branch is reported with its own rule.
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

    fn compares_result_of(&self, call: &Call) -> bool {
        match self.topic {
            Topic::Keys => true,
            Topic::History => matches!(call, Call::Op(Op::Get { .. }) | Call::Compact(_)),
            Topic::Transactions => matches!(call, Call::Txn { .. }),
            Topic::Watches => matches!(call, Call::Watch { .. }),
            Topic::Leases => matches!(
                call,
                Call::Revoke(_) | Call::KeepAlive(_) | Call::Grant(_) | Call::Op(Op::Put { .. })
            ),
        }
    }

    async fn record_state(&mut self, call: &Call, view: &mut View) {
        match self.topic {
            Topic::Transactions => {
                let rule = "A transaction must apply all the operations of the chosen branch, or \
                            none if it is refused. (1.5)";
                self.record_keys(view, rule).await;
            }
            Topic::Leases => {
                self.record_keys(view, reasons::for_leased_keys(call)).await;
                let revision = self.registry.current_revision().await;
                view.equal(
                    "the current revision",
                    revision,
                    reasons::for_revision(call),
                );
                self.record_leases(view).await;
            }
            Topic::Watches => self.record_events(call, view).await,
            Topic::Keys | Topic::History => {}
        }
    }

    async fn record_keys(&self, view: &mut View, rule: &'static str) {
        let keys = match self.find("", true).await {
            Ok(kvs) => self.describe_keys(&kvs),
            Err(error) => format!("{error:?}"),
        };
        view.text("the list of all keys", keys, rule);
    }

    async fn record_leases(&self, view: &mut View) {
        for (grant, id) in self.leases.iter().enumerate() {
            let lease = self.registry.lease_info(*id).await;
            let name = format!("`lease_info` of grant {grant}");
            let rule = "A lease ends when it is revoked, or `granted_ttl` after its grant or last \
                        keep-alive. `lease_info` succeeds until then, and fails afterwards. (1.7)";
            let found = if lease.is_ok() { "Ok" } else { "an error" };
            view.text(&name, found.to_owned(), rule);
            let Ok(mut lease) = lease else { continue };

            let rule = "`ttl` is the time that is left of `granted_ttl`, counted from the grant \
                        or the last keep-alive. (1.7)";
            let field = format!("`ttl` in {name}, in seconds,");
            view.near(field, lease.ttl.as_secs_f64(), TTL_TOLERANCE_SECS, rule);

            lease.keys.sort_unstable();
            let rule = "`lease_info` must list exactly the existing keys whose last `put` named \
                        this lease. (1.7)";
            view.equal(format!("`keys` in {name}"), lease.keys, rule);
        }
    }

    /// Records the responses that each watcher has got since the previous call.
    async fn record_events(&mut self, call: &Call, view: &mut View) {
        let delivery = match call {
            Call::Watch { .. } => Delivery::Replay {
                compacted: self.compacted,
            },
            _ => Delivery::Live,
        };
        // Responses need not arrive at once.
        sleep(Duration::from_millis(500)).await;

        for (number, watch) in self.watches.iter_mut().enumerate() {
            let mut responses = Vec::new();
            while let Ok(response) = timeout(Duration::from_millis(1), watch.next()).await {
                let Some(response) = response else {
                    responses.push("end".to_owned());
                    break;
                };
                responses.push(describe_response(&response, delivery));
            }
            view.text(
                format!("what watcher {number} gets"),
                format!("[{}]", responses.join("; ")),
                reasons::for_events(call),
            );
        }
    }

    /// Describes an error, without the texts and lease ids in which correct registries may differ.
    fn describe_error(&self, error: RegistryError) -> String {
        match error {
            _ if self.topic == Topic::Transactions => reasons::REFUSED.to_owned(),
            RegistryError::KeyNotFound(_) => "KeyNotFound".to_owned(),
            RegistryError::Internal(_) => "Internal".to_owned(),
            RegistryError::LeaseNotFound(_) => "LeaseNotFound".to_owned(),
            RegistryError::LeaseExpired(_) => "LeaseExpired".to_owned(),
            error => format!("{error:?}"),
        }
    }

    fn describe_txn(&self, txn: Option<&TxnResponse>) -> String {
        let Some(txn) = txn else {
            return "left out".to_owned();
        };
        let responses = txn.responses.iter().map(|response| match response {
            TxnOpResponse::Get(found) => {
                format!(
                    "{} with count {}",
                    self.describe_keys(&found.kvs),
                    found.count
                )
            }
            TxnOpResponse::Put(put) => {
                format!(
                    "Put with prev_kv {}",
                    self.describe_keys(put.prev_kv.as_slice())
                )
            }
            TxnOpResponse::Delete(gone) => {
                format!(
                    "{} deleted: {}",
                    gone.deleted,
                    self.describe_keys(&gone.prev_kvs)
                )
            }
        });
        let responses = responses.collect::<Vec<_>>().join("; ");
        format!(
            "succeeded {}, revision {}, responses [{responses}]",
            txn.succeeded, txn.revision
        )
    }

    fn describe_keys(&self, kvs: &[KeyValue]) -> String {
        let texts: Vec<String> = kvs.iter().map(|kv| self.describe_key(kv)).collect();
        format!("[{}]", texts.join(", "))
    }

    /// Describes those fields of a key that belong to the topic.
    fn describe_key(&self, kv: &KeyValue) -> String {
        let text = format!("{}={}", kv.key, kv.value.escape_ascii());
        match self.topic {
            Topic::Keys => format!(
                "{text} (create_revision {}, mod_revision {}, version {})",
                kv.create_revision, kv.mod_revision, kv.version
            ),
            Topic::Leases => match kv.lease {
                Some(id) => match self.leases.iter().position(|lease| *lease == id) {
                    Some(grant) => format!("{text} (lease of grant {grant})"),
                    None => format!("{text} (unknown lease)"),
                },
                None => text,
            },
            _ => format!("{text} (mod_revision {})", kv.mod_revision),
        }
    }
}

/// Whether a response reports a new write, or one from before the call of `watch`.
#[derive(Clone, Copy)]
enum Delivery {
    Live,
    Replay { compacted: u64 },
}

fn describe_response(response: &WatchResponse, delivery: Delivery) -> String {
    let revision = response.revision;
    // The handout leaves `prev_value` open for events at the compacted revision.
    let shows_prev_value = match delivery {
        Delivery::Live => true,
        Delivery::Replay { compacted } => revision != compacted,
    };
    let describe = |kv: &KeyValue| {
        let value = kv.value.escape_ascii();
        format!("{value} (mod_revision {})", kv.mod_revision)
    };
    let events = response.events.iter().map(|event| match event {
        WatchEvent::Put(kv) => format!("{}={}", kv.key, describe(kv)),
        WatchEvent::Delete { key, prev_value } => match prev_value {
            Some(kv) if shows_prev_value => format!("{key} deleted, before {}", describe(kv)),
            _ => format!("{key} deleted"),
        },
    });
    let events = events.collect::<Vec<_>>().join(", ");

    let compacted = response.compact_revision;
    match delivery {
        Delivery::Live => format!("revision {revision} (compact_revision {compacted}): {events}"),
        Delivery::Replay { .. } => format!("revision {revision}: {events}"),
    }
}
