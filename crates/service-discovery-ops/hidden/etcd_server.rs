//! A double of etcd's JSON gateway. It passes calls on to the store, expires leases, and serves
//! watches. Tests use its public methods to act as another client or as an operator.

use std::sync::{Arc, Mutex, MutexGuard};

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use serde_json::{Value, json};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout_at};

use super::etcd_json::{Outcome, Refusal, encode, integer, list, parse, render, variant};
use super::etcd_store::{Change, Range, Store};
use super::http::{LATENCY, Received, Reply, Server};

pub struct Etcd {
    store: Mutex<Store>,
    changed: Notify,
}

impl Etcd {
    /// Starts an empty cluster whose revision does not fit into 32 bits, and soon gains a digit.
    /// This catches clients that truncate revisions or compare them as strings.
    pub fn start() -> Arc<Self> {
        Self::start_at(9_999_999_995)
    }

    pub fn start_at(revision: i64) -> Arc<Self> {
        let etcd = Arc::new(Self {
            store: Mutex::default(),
            changed: Notify::new(),
        });
        etcd.store().first_revision = revision;
        tokio::spawn(etcd.clone().expire_leases());
        etcd
    }

    /// Ends each lease when its time is up.
    async fn expire_leases(self: Arc<Self>) {
        loop {
            let changed = self.changed.notified();
            let next_expiry = self.store().leases.values().map(|(_, end)| *end).min();
            match next_expiry {
                Some(end) => {
                    let _ = timeout_at(end, changed).await;
                }
                None => changed.await,
            }
            self.end_leases(Instant::now());
        }
    }

    fn store(&self) -> MutexGuard<'_, Store> {
        self.store.lock().unwrap()
    }

    /// Commits the writes of `change` as one revision, and wakes the watches.
    fn change<T>(&self, change: impl FnOnce(&mut Store) -> T) -> T {
        let mut store = self.store();
        let result = change(&mut store);
        store.commit();
        self.changed.notify_waiters();
        result
    }

    pub fn put(&self, key: &str, value: &str) {
        self.change(|store| store.write(key.into(), value.into(), 0));
    }

    /// Deletes all keys with this prefix in one revision, and returns them.
    pub fn delete(&self, prefix: &str) -> Vec<String> {
        let keys = self.keys(prefix);
        self.change(|store| store.remove(|key, _| key.starts_with(prefix.as_bytes())));
        keys
    }

    /// Compacts all changes so far. A compaction keeps the latest revision, so this first writes an
    /// unrelated key.
    pub fn compact(&self) {
        self.put("~compaction", "");
        self.change(|store| store.compacted = store.revision());
    }

    /// Discards all data and returns to the first revision, like a restore from an empty backup.
    pub fn wipe(&self) {
        self.change(Store::wipe);
    }

    /// Ends the leases that expire at or before `time`.
    pub fn end_leases(&self, time: Instant) {
        let due: Vec<i64> = self
            .store()
            .leases
            .iter()
            .filter(|(_, (_, end))| *end <= time)
            .map(|(&lease, _)| lease)
            .collect();
        for lease in due {
            let _ = self.change(|store| store.revoke(lease));
        }
    }

    /// Returns the keys with this prefix and their values, sorted by key.
    pub fn pairs(&self, prefix: &str) -> Vec<(String, String)> {
        let store = self.store();
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let pairs = store
            .keys
            .iter()
            .map(|(key, entry)| (text(key), text(&entry.value)));
        pairs.filter(|(key, _)| key.starts_with(prefix)).collect()
    }

    pub fn keys(&self, prefix: &str) -> Vec<String> {
        self.pairs(prefix).into_iter().map(|(key, _)| key).collect()
    }

    pub fn has(&self, key: &str) -> bool {
        self.store().keys.contains_key(key.as_bytes())
    }

    /// Returns the TTLs of the live leases, in seconds.
    pub fn lease_ttls(&self) -> Vec<u64> {
        self.store().leases.values().map(|&(ttl, _)| ttl).collect()
    }

    /// How many times a key was written.
    pub fn writes(&self) -> usize {
        self.count_changes(|change| change.new.is_some())
    }

    /// How many times a key was deleted.
    pub fn deletions(&self) -> usize {
        self.count_changes(|change| change.new.is_none())
    }

    fn count_changes(&self, counts: impl Fn(&&Change) -> bool) -> usize {
        self.store().history.iter().flatten().filter(counts).count()
    }

    fn call(self: Arc<Self>, path: &str, body: &[u8]) -> Outcome<Reply> {
        let request = parse(body)?;
        if path == "/v3/watch" {
            return self.watch(&request);
        }
        self.end_leases(Instant::now());

        let lease = integer(&request["ID"]);
        let mut answer = self.change(|store| match path {
            "/v3/kv/put" => store.put(&request),
            "/v3/kv/range" => store.range(&request),
            "/v3/kv/deleterange" => store.delete(&request),
            "/v3/kv/txn" => store.transaction(&request),
            "/v3/kv/compaction" => store.compact(integer(&request["revision"])),
            "/v3/lease/grant" => store.grant(&request),
            "/v3/lease/keepalive" => Ok(store.keep_alive(lease)),
            "/v3/lease/revoke" | "/v3/kv/lease/revoke" => store.revoke(lease),
            "/v3/lease/timetolive" | "/v3/kv/lease/timetolive" => {
                Ok(store.time_to_live(lease, request["keys"] == true))
            }
            "/v3/lease/leases" | "/v3/kv/lease/leases" => {
                let leases = store.leases.keys().map(|lease| json!({"ID": lease}));
                Ok(json!({"leases": leases.collect::<Value>()}))
            }
            _ => Err(Refusal::lacking(path)),
        })?;

        answer["header"] = self.store().header();
        Ok(match path {
            "/v3/lease/keepalive" => Reply::new(200, line(answer)),
            _ => Reply::new(200, render(answer)),
        })
    }

    fn watch(self: Arc<Self>, request: &Value) -> Outcome<Reply> {
        let request = request.get("create_request");
        let request =
            request.ok_or_else(|| Refusal::lacking("/v3/watch without create_request"))?;
        let store = self.store();
        let created = json!({"header": store.header(), "created": true});
        let watch = Watch {
            range: Range::of(request),
            next: Some(match integer(&request["start_revision"]) {
                0 => store.revision() + 1,
                revision => revision,
            }),
            with_old: request["prev_kv"] == true,
            filters: list(&request["filters"])
                .iter()
                .map(|filter| variant(filter, &["NOPUT", "NODELETE"]))
                .collect(),
        };
        drop(store);

        let results = stream::unfold((self, watch), |(etcd, mut watch)| async move {
            Some((etcd.next_result(&mut watch).await, (etcd, watch)))
        });
        let id = integer(&request["watch_id"]);
        let lines = stream::iter([created])
            .chain(results)
            .map(move |mut result| {
                result["watch_id"] = id.into();
                line(result).into_bytes()
            });
        Ok(Reply {
            chunks: lines.boxed(),
            ..Reply::new(200, "")
        })
    }

    async fn next_result(&self, watch: &mut Watch) -> Value {
        loop {
            sleep(LATENCY).await;
            let changed = self.changed.notified();
            if let Some(result) = watch.advance(&self.store()) {
                return result;
            }
            changed.await;
        }
    }
}

impl Server for Etcd {
    fn answer(self: Arc<Self>, request: Received) -> BoxFuture<'static, Reply> {
        let reply = match request.method.as_str() {
            "POST" => self.call(&request.path, &request.body),
            _ if request.path.starts_with("/v3/") => Ok(Reply::new(405, "Method Not Allowed\n")),
            _ => Err(Refusal::lacking(&request.path)),
        };
        async { reply.unwrap_or_else(Refusal::reply) }.boxed()
    }
}

/// Formats one line of a streamed answer.
fn line(result: Value) -> String {
    format!("{}\n", render(json!({"result": result})))
}

struct Watch {
    range: Range,
    /// The next revision to send, or `None` once the watch is cancelled. A cancelled watch keeps
    /// its connection open.
    next: Option<i64>,
    /// Whether events include the key's previous value.
    with_old: bool,
    filters: Vec<&'static str>,
}

impl Watch {
    /// Returns the next line, if there is one. A line covers about a quarter of the backlog, in
    /// whole revisions, so its header is ahead of its events while the watch catches up.
    fn advance(&mut self, store: &Store) -> Option<Value> {
        let mut revision = self.next?.max(store.first_revision);
        if revision < store.compacted {
            self.next = None;
            return Some(json!({
                "header": {"raft_term": 2},
                "canceled": true,
                "compact_revision": store.compacted,
            }));
        }

        let batch_size = 1 + (store.revision() - revision).max(0) as usize / 4;
        let mut events = Vec::new();
        while events.len() < batch_size && revision <= store.revision() {
            let changes = store.changes_at(revision).iter();
            events.extend(changes.filter_map(|change| self.event(change, revision)));
            revision += 1;
        }
        self.next = Some(revision);
        (!events.is_empty()).then(|| json!({"header": store.header(), "events": events}))
    }

    fn event(&self, Change { key, old, new }: &Change, revision: i64) -> Option<Value> {
        let filter = if new.is_some() { "NOPUT" } else { "NODELETE" };
        if !self.range.contains(key) || self.filters.contains(&filter) {
            return None;
        }

        let mut event = match new {
            Some(new) => json!({"kv": new.to_json(key)}),
            None => json!({"type": "DELETE", "kv": {"key": encode(key), "mod_revision": revision}}),
        };
        if self.with_old
            && let Some(old) = old
        {
            event["prev_kv"] = old.to_json(key);
        }
        Some(event)
    }
}
