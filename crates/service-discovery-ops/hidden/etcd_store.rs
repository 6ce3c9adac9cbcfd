//! The state of the etcd double: keys with their history, and leases. Methods that take a `request`
//! implement a call of etcd's API, including options that only some solutions use.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::time::Instant;

use super::etcd_json::{Outcome, Refusal, bytes, encode, integer, list, variant};

/// Lease ids count up from here. As in etcd, they are too large for an `f64` to hold exactly.
const LEASE_ID_BASE: i64 = 7_587_869_165_204_533_249;
const MIN_TTL: i64 = 2;
const MAX_TTL: i64 = 9_000_000_000;

// The enums of etcd's API, in the order of their numbers.
const SORT_TARGETS: &[&str] = &["KEY", "VERSION", "CREATE", "MOD", "VALUE"];
const SORT_ORDERS: &[&str] = &["NONE", "ASCEND", "DESCEND"];
const COMPARE_TARGETS: &[&str] = &["VERSION", "CREATE", "MOD", "VALUE", "LEASE"];
const COMPARE_RESULTS: &[&str] = &["EQUAL", "GREATER", "LESS", "NOT_EQUAL"];

type Keys = BTreeMap<Vec<u8>, Entry>;

/// A key's value and metadata. `created` and `modified` are revisions.
#[derive(Clone, Default)]
pub struct Entry {
    pub value: Vec<u8>,
    lease: i64,
    created: i64,
    modified: i64,
    version: i64,
}

impl Entry {
    pub fn to_json(&self, key: &[u8]) -> Value {
        json!({
            "key": encode(key), "value": encode(&self.value), "lease": self.lease,
            "create_revision": self.created, "mod_revision": self.modified, "version": self.version,
        })
    }

    /// Compares the field that `target` names. Entries do not hold their key, so `KEY` is a tie.
    fn compare(&self, other: &Self, target: &str) -> Ordering {
        match target {
            "VERSION" => self.version.cmp(&other.version),
            "CREATE" => self.created.cmp(&other.created),
            "MOD" => self.modified.cmp(&other.modified),
            "LEASE" => self.lease.cmp(&other.lease),
            "VALUE" => self.value.cmp(&other.value),
            _ => Ordering::Equal,
        }
    }
}

pub struct Change {
    pub key: Vec<u8>,
    pub old: Option<Entry>,
    /// `None` for a deletion.
    pub new: Option<Entry>,
}

/// The keys from `key` up to, but excluding, `end`. An empty `end` selects only `key`, and a single
/// zero byte means that there is no upper bound.
pub struct Range {
    key: Vec<u8>,
    end: Vec<u8>,
}

impl Range {
    pub fn of(request: &Value) -> Self {
        let (key, end) = (bytes(&request["key"]), bytes(&request["range_end"]));
        Self { key, end }
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        match self.end[..] {
            [] => key == self.key,
            [0] => *key >= self.key[..],
            _ => *key >= self.key[..] && *key < self.end[..],
        }
    }

    fn select<'a>(&self, keys: &'a Keys) -> Vec<(&'a Vec<u8>, &'a Entry)> {
        let later = keys.range(self.key.clone()..);
        later.take_while(|(key, _)| self.contains(key)).collect()
    }
}

/// A validated put.
struct Put {
    key: Vec<u8>,
    value: Vec<u8>,
    lease: i64,
}

#[derive(Default)]
pub struct Store {
    pub keys: Keys,
    /// The revision of the empty store.
    pub first_revision: i64,
    /// The changes of each revision after the first.
    pub history: Vec<Vec<Change>>,
    /// The changes that `commit` makes the next revision.
    uncommitted: Vec<Change>,
    /// The oldest revision that clients can still read.
    pub compacted: i64,
    /// The TTL in seconds and the expiry time of each lease, by id.
    pub leases: BTreeMap<i64, (u64, Instant)>,
    /// The number of grants so far.
    granted: i64,
}

impl Store {
    pub fn revision(&self) -> i64 {
        self.history.len() as i64 + self.first_revision
    }

    pub fn changes_at(&self, revision: i64) -> &[Change] {
        let index = usize::try_from(revision - self.first_revision - 1).ok();
        index
            .and_then(|index| self.history.get(index))
            .map_or(&[], Vec::as_slice)
    }

    pub fn header(&self) -> Value {
        json!({
            "cluster_id": "14841639068965178418", "member_id": "10276657743932975437",
            "revision": self.revision(), "raft_term": 2
        })
    }

    /// Discards all data, but does not reuse lease ids afterwards.
    pub fn wipe(&mut self) {
        *self = Self {
            granted: self.granted,
            first_revision: self.first_revision,
            ..Self::default()
        };
    }

    pub fn commit(&mut self) {
        if !self.uncommitted.is_empty() {
            self.history.push(std::mem::take(&mut self.uncommitted));
        }
    }

    /// Writes a key, and returns its previous entry.
    pub fn write(&mut self, key: Vec<u8>, value: Vec<u8>, lease: i64) -> Option<Entry> {
        let old = self.keys.get(&key).cloned();
        let modified = self.revision() + 1;
        let (created, version) = old
            .as_ref()
            .map_or((modified, 1), |old| (old.created, old.version + 1));
        let new = Entry {
            value,
            lease,
            created,
            modified,
            version,
        };
        self.keys.insert(key.clone(), new.clone());
        self.uncommitted.push(Change {
            key,
            old: old.clone(),
            new: Some(new),
        });
        old
    }

    /// Deletes the selected keys, and returns their entries as JSON.
    pub fn remove(&mut self, selects: impl Fn(&[u8], &Entry) -> bool) -> Vec<Value> {
        let mut removed = Vec::new();
        self.keys.retain(|key, entry| {
            let is_selected = selects(key, entry);
            if is_selected {
                removed.push(entry.to_json(key));
                self.uncommitted.push(Change {
                    key: key.clone(),
                    old: Some(entry.clone()),
                    new: None,
                });
            }
            !is_selected
        });
        removed
    }

    pub fn put(&mut self, request: &Value) -> Outcome {
        let Put { key, value, lease } = self.check_put(request)?;
        let old = self.write(key.clone(), value, lease);
        match old {
            Some(old) if request["prev_kv"] == true => Ok(json!({"prev_kv": old.to_json(&key)})),
            _ => Ok(json!({})),
        }
    }

    /// Validates a put request, and returns what it would write.
    fn check_put(&self, request: &Value) -> Outcome<Put> {
        let key = required_range(request)?.key;
        let old = || {
            self.keys
                .get(&key)
                .ok_or_else(|| Refusal::invalid("etcdserver: key not found"))
        };
        let value = if request["ignore_value"] == true {
            old()?.value.clone()
        } else {
            bytes(&request["value"])
        };
        let lease = if request["ignore_lease"] == true {
            old()?.lease
        } else {
            integer(&request["lease"])
        };
        if lease != 0 && !self.leases.contains_key(&lease) {
            return Err(Refusal::lease_not_found());
        }
        Ok(Put { key, value, lease })
    }

    pub fn delete(&mut self, request: &Value) -> Outcome {
        let range = required_range(request)?;
        let removed = self.remove(|key, _| range.contains(key));
        let mut answer = json!({"deleted": removed.len()});
        if request["prev_kv"] == true {
            answer["prev_kvs"] = removed.into();
        }
        Ok(answer)
    }

    pub fn range(&self, request: &Value) -> Outcome {
        let past = match integer(&request["revision"]) {
            ..=0 => None,
            revision => Some(self.keys_at(revision)?),
        };
        let mut found = required_range(request)?.select(past.as_ref().unwrap_or(&self.keys));
        let count = found.len();

        // Apply `min_mod_revision`, `max_create_revision` and so on. A bound of 0 is unset.
        let is_within = |name: &str, revision: i64| {
            let bound = |side| integer(&request[format!("{side}_{name}_revision")]);
            revision >= bound("min") && (bound("max") == 0 || revision <= bound("max"))
        };
        found.retain(|(_, entry)| {
            is_within("mod", entry.modified) && is_within("create", entry.created)
        });

        let target = variant(&request["sort_target"], SORT_TARGETS);
        found.sort_by(|(_, a), (_, b)| a.compare(b, target));
        if variant(&request["sort_order"], SORT_ORDERS) == "DESCEND" {
            found.reverse();
        }

        if request["count_only"] == true {
            found.clear();
        }
        let limit = usize::try_from(integer(&request["limit"])).unwrap_or(0);
        let more = limit > 0 && found.len() > limit;
        if more {
            found.truncate(limit);
        }

        let pairs = found.iter().map(|(key, entry)| {
            let mut pair = entry.to_json(key);
            if request["keys_only"] == true {
                pair["value"] = Value::Null;
            }
            pair
        });
        Ok(json!({"kvs": pairs.collect::<Value>(), "more": more, "count": count}))
    }

    /// Replays the history up to `revision`.
    fn keys_at(&self, revision: i64) -> Outcome<Keys> {
        self.check_revision(revision, self.compacted)?;
        let mut keys = Keys::new();
        for past in self.first_revision..=revision {
            for Change { key, new, .. } in self.changes_at(past) {
                match new {
                    Some(entry) => keys.insert(key.clone(), entry.clone()),
                    None => keys.remove(key),
                };
            }
        }
        Ok(keys)
    }

    pub fn compact(&mut self, revision: i64) -> Outcome {
        self.check_revision(revision, self.compacted + 1)?;
        self.compacted = revision;
        Ok(json!({}))
    }

    fn check_revision(&self, revision: i64, oldest: i64) -> Outcome<()> {
        if revision < oldest {
            Err(Refusal::out_of_range("has been compacted"))
        } else if revision > self.revision() {
            Err(Refusal::out_of_range("is a future revision"))
        } else {
            Ok(())
        }
    }

    pub fn transaction(&mut self, request: &Value) -> Outcome {
        let succeeded = list(&request["compare"])
            .iter()
            .all(|compare| self.holds(compare));
        let operations = list(&request[if succeeded { "success" } else { "failure" }]);

        // Validate all operations first, because a refused transaction must change nothing.
        for operation in operations {
            if let Some(put) = operation.get("request_put") {
                self.check_put(put)?;
            } else if let Some(range) = operation.get("request_range") {
                self.range(range)?;
            } else {
                let delete = operation.get("request_delete_range");
                required_range(delete.ok_or_else(|| Refusal::lacking("request_txn"))?)?;
            }
        }

        let mut responses = Vec::new();
        for operation in operations {
            let response = if let Some(put) = operation.get("request_put") {
                json!({"response_put": self.put(put)?})
            } else if let Some(range) = operation.get("request_range") {
                json!({"response_range": self.range(range)?})
            } else {
                json!({"response_delete_range": self.delete(&operation["request_delete_range"])?})
            };
            responses.push(response);
        }
        Ok(json!({"succeeded": succeeded, "responses": responses}))
    }

    /// Evaluates one condition of a transaction.
    fn holds(&self, compare: &Value) -> bool {
        let target = variant(&compare["target"], COMPARE_TARGETS);
        let wanted = Entry {
            value: bytes(&compare["value"]),
            lease: integer(&compare["lease"]),
            created: integer(&compare["create_revision"]),
            modified: integer(&compare["mod_revision"]),
            version: integer(&compare["version"]),
        };
        let fits = |entry: &Entry| {
            let order = entry.compare(&wanted, target);
            match variant(&compare["result"], COMPARE_RESULTS) {
                "EQUAL" => order.is_eq(),
                "GREATER" => order.is_gt(),
                "LESS" => order.is_lt(),
                _ => order.is_ne(),
            }
        };
        match &Range::of(compare).select(&self.keys)[..] {
            [] => target != "VALUE" && fits(&Entry::default()),
            found => found.iter().all(|(_, entry)| fits(entry)),
        }
    }

    pub fn grant(&mut self, request: &Value) -> Outcome {
        self.granted += 1;
        let lease = match integer(&request["ID"]) {
            0 => LEASE_ID_BASE + self.granted,
            chosen if self.leases.contains_key(&chosen) => return Err(Refusal::lease_exists()),
            chosen => chosen,
        };
        let ttl = integer(&request["TTL"])
            .clamp(MIN_TTL, MAX_TTL)
            .unsigned_abs();
        self.leases
            .insert(lease, (ttl, Instant::now() + Duration::from_secs(ttl)));
        Ok(json!({"ID": lease, "TTL": ttl}))
    }

    pub fn keep_alive(&mut self, lease: i64) -> Value {
        let Some((ttl, end)) = self.leases.get_mut(&lease) else {
            return json!({"ID": lease});
        };
        *end = Instant::now() + Duration::from_secs(*ttl);
        json!({"ID": lease, "TTL": ttl})
    }

    pub fn time_to_live(&self, lease: i64, with_keys: bool) -> Value {
        let Some((ttl, end)) = self.leases.get(&lease) else {
            return json!({"ID": lease, "TTL": -1});
        };
        let keys = self
            .keys
            .iter()
            .filter(|(_, entry)| with_keys && entry.lease == lease);
        let keys: Value = keys.map(|(key, _)| encode(key)).collect();
        let remaining = (*end - Instant::now()).as_secs();
        json!({"ID": lease, "TTL": remaining, "grantedTTL": ttl, "keys": keys})
    }

    pub fn revoke(&mut self, lease: i64) -> Outcome {
        self.leases
            .remove(&lease)
            .ok_or_else(Refusal::lease_not_found)?;
        self.remove(|_, entry| entry.lease == lease);
        self.commit();
        Ok(json!({}))
    }
}

fn required_range(request: &Value) -> Outcome<Range> {
    let range = Range::of(request);
    if range.key.is_empty() {
        Err(Refusal::invalid("etcdserver: key is not provided"))
    } else {
        Ok(range)
    }
}
