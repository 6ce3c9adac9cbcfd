//! The essential rules of transactions, watches and leases on random calls.
//!
//! What is expected follows from the submission's own reads before and after each call, and not from the reference. So a
//! mistake in counting revisions or in an option breaks no essential rule.

use std::collections::BTreeMap;

use testbed::Difference;
use testbed::strategy::BoxedStrategy;
use tokio::time::{Duration, Instant, timeout};

use super::calls::{Call, Op, Relation, Target, bytes};
use super::sides::Topic;
use super::sides::submission_side::{Caller, Registry};
use super::{seconds, service};
use crate::{GetOptions, KeyValue, WatchEvent};

/// A key with its new value, or `None` for a deletion.
type Change = (String, Option<Vec<u8>>);

#[derive(Default)]
struct Snapshot {
    revision: u64,
    keys: BTreeMap<String, KeyValue>,
}

impl Snapshot {
    fn changes_since(&self, before: &Self) -> Vec<Change> {
        let mut changes = Vec::new();
        for (key, new) in &self.keys {
            let is_same = |old: &KeyValue| {
                (&old.value, old.mod_revision, old.version)
                    == (&new.value, new.mod_revision, new.version)
            };
            if !before.keys.get(key).is_some_and(is_same) {
                changes.push((key.clone(), Some(new.value.clone())));
            }
        }
        for key in before.keys.keys() {
            if !self.keys.contains_key(key) {
                changes.push((key.clone(), None));
            }
        }
        changes
    }

    /// Whether a comparison holds in this state; `None` for leases, and for the order of two values.
    fn holds(&self, &(key, target, relation): &(&str, Target, Relation)) -> Option<bool> {
        let kv = self.keys.get(key);
        let order = match (target, kv) {
            (Target::Version(other), _) => kv.map_or(0, |kv| kv.version).cmp(&other),
            (Target::CreateRevision(other), _) => kv.map_or(0, |kv| kv.create_revision).cmp(&other),
            (Target::ModRevision(other), _) => kv.map_or(0, |kv| kv.mod_revision).cmp(&other),
            (Target::Value(_), None) => return Some(false),
            (Target::Value(other), Some(kv))
                if matches!(relation, Relation::Equal | Relation::NotEqual) =>
            {
                kv.value.cmp(&bytes(other))
            }
            _ => return None,
        };
        Some(match relation {
            Relation::Equal => order.is_eq(),
            Relation::Greater => order.is_gt(),
            Relation::Less => order.is_lt(),
            Relation::NotEqual => order.is_ne(),
        })
    }
}

#[derive(Default)]
struct Observer {
    /// The states so far: the empty one, and one after each call.
    snapshots: Vec<Snapshot>,
    /// For each grant: its TTL, and when it ends at the earliest. `None` once it has ended.
    leases: Vec<Option<(Duration, Instant)>>,
    /// The grant that each key was last written with.
    owners: BTreeMap<String, Option<usize>>,
    /// For each watcher: its call, and its first revision.
    watchers: Vec<(Call, u64)>,
}

fn covers(key: &str, prefix: bool, other: &str) -> bool {
    other == key || (prefix && other.starts_with(key))
}

impl Observer {
    /// Makes a call, and takes a snapshot. Returns `None` if it was refused, and `Some(false)` if `failure` ran.
    async fn call(&mut self, caller: &mut Caller, call: &Call) -> Option<bool> {
        let outcome = match call {
            Call::Register { has_new_name } => {
                let mut service = service("1", Vec::new());
                if *has_new_name {
                    service.name += &caller.leases.len().to_string();
                }
                caller
                    .leases
                    .extend(caller.registry.register_service(service).await);
                Some(true)
            }
            Call::Deregister => Some(caller.registry.deregister_service("1", "a").await.is_ok()),
            Call::Txn {
                compare,
                success,
                failure,
            } => {
                let done = caller.transact(compare, success, failure).await;
                done.ok().flatten().map(|done| done.succeeded)
            }
            _ => caller.call(call).await.is_ok().then_some(true),
        };
        let all = GetOptions {
            prefix: true,
            ..GetOptions::default()
        };
        let mut kvs = super::prepared("get", caller.registry.get("", all).await).kvs;
        // A list that lacks a key is a mistake of 1.3.
        for key in self.owners.keys() {
            if !kvs.iter().any(|kv| kv.key == *key)
                && let Ok(found) = caller.registry.get(key, GetOptions::default()).await
            {
                kvs.extend(found.kvs);
            }
        }
        let mut snapshot = Snapshot {
            revision: caller.registry.current_revision().await,
            keys: BTreeMap::new(),
        };
        for kv in kvs {
            snapshot.keys.insert(kv.key.clone(), kv);
        }
        if let (Call::Watch { start_revision, .. }, Some(_)) = (call, outcome) {
            self.watchers.push((
                call.clone(),
                start_revision.unwrap_or(snapshot.revision + 1),
            ));
        }
        self.snapshots.push(snapshot);
        outcome
    }

    fn check_transaction(&self, call: &Call, outcome: Option<bool>) -> Result<(), String> {
        let (Call::Txn { compare, .. }, [.., before, after]) = (call, &self.snapshots[..]) else {
            return Ok(());
        };
        let (changes, revisions) = (
            after.changes_since(before),
            after.revision - before.revision,
        );
        if (outcome.is_none() && !changes.is_empty()) || (revisions > 1 && changes.len() > 1) {
            let what = if outcome.is_none() {
                "refused"
            } else {
                "accepted"
            };
            return Err(format!(
                "the transaction was {what} and wrote {changes:?} in {revisions} revisions. A transaction must \
                 make all its writes in one revision, or none if it is refused. (1.5)"
            ));
        }
        let broken = compare.iter().find(|it| before.holds(it) == Some(false));
        let all_hold = compare.iter().all(|it| before.holds(it) == Some(true));
        match (outcome, broken) {
            (Some(true), Some(broken)) => Err(format!(
                "`succeeded` is true, expected false, because the comparison {broken:?} did not hold (1.5)"
            )),
            (Some(false), _) if all_hold => Err(
                "`succeeded` is false, expected true, because all comparisons held (1.5)".into(),
            ),
            _ => Ok(()),
        }
    }

    async fn check_leases(
        &mut self,
        caller: &Caller,
        call: &Call,
        outcome: Option<bool>,
    ) -> Result<(), String> {
        let [.., before, after] = &self.snapshots[..] else {
            return Ok(());
        };
        let now = Instant::now();
        for (grant, id) in caller.leases.iter().enumerate() {
            let info = caller.registry.lease_info(*id).await.ok();
            if grant == self.leases.len() {
                self.leases.push(
                    info.as_ref()
                        .map(|info| (info.granted_ttl, now + info.granted_ttl)),
                );
            }
            self.leases[grant] = self.leases[grant].and_then(|(ttl, end)| match *call {
                _ if now > end + seconds(1) => None,
                Call::Revoke(named) if named == grant && now < end => None,
                Call::KeepAlive(named) if named == grant && (outcome.is_some() || now < end) => {
                    Some((ttl, now + ttl))
                }
                Call::Register { .. } | Call::Deregister if info.is_none() && now < end => None,
                _ => Some((ttl, end)),
            });
        }
        let operations = operations(call);
        for (key, value) in after.changes_since(before) {
            let mut is_deleted = key.starts_with("/services/")
                && matches!(call, Call::Register { .. } | Call::Deregister);
            let mut owner = caller.leases.len().checked_sub(1);
            for operation in operations {
                match *operation {
                    Op::Put {
                        key: named, lease, ..
                    } if named == key => owner = lease,
                    Op::Delete { .. } => is_deleted = true,
                    _ => {}
                }
            }
            let lives =
                |grant: usize| matches!(self.leases.get(grant), Some(Some((_, end))) if now < *end);
            if value.is_some() {
                self.owners.insert(key, owner);
            } else if !is_deleted && self.owners[&key].is_none_or(lives) {
                return Err(format!(
                    "{key:?} is gone, but it should still exist, because its last `put` named either no lease or \
                     a lease that is still alive (1.7)"
                ));
            }
        }
        for key in after.keys.keys() {
            if let Some(grant) = self.owners[key]
                && !matches!(self.leases.get(grant), Some(Some(_)))
            {
                return Err(format!(
                    "{key:?} still exists, but it should have been deleted, because the lease of grant {grant} is not alive (1.7)"
                ));
            }
        }
        Ok(())
    }

    /// The watchers read only now, so their responses have waited through all calls.
    async fn check_watchers(&self, caller: &mut Caller) -> Result<(), String> {
        'watchers: for ((call, start), watch) in self.watchers.iter().zip(&mut caller.watches) {
            let Call::Watch {
                key,
                prefix,
                no_put,
                no_delete,
                ..
            } = *call
            else {
                continue;
            };
            let (mut got, mut expected, mut revisions) = (Vec::new(), Vec::new(), Vec::new());
            for pair in self.snapshots.windows(2) {
                if pair[1].revision < *start {
                    continue;
                }
                // The watcher begins amid a call that took several revisions.
                if pair[0].revision + 1 < *start {
                    continue 'watchers;
                }
                expected.extend(pair[1].changes_since(&pair[0]));
            }
            let last = self.snapshots[self.snapshots.len() - 1].revision;
            while let Ok(response) = timeout(seconds(1), watch.next()).await {
                // A watcher that ends tells its client so, and leaves no gap.
                let Some(response) = response else {
                    continue 'watchers;
                };
                if response.revision > last {
                    break;
                }
                revisions.push(response.revision);
                for event in response.events {
                    got.push(match event {
                        WatchEvent::Put(kv) => (kv.key, Some(kv.value)),
                        WatchEvent::Delete { key, .. } => (key, None),
                    });
                }
            }
            for changes in [&mut got, &mut expected] {
                changes.retain(|(other, value)| {
                    covers(key, prefix, other) && !if value.is_some() { no_put } else { no_delete }
                });
                changes.sort_by(|one, other| one.0.cmp(&other.0));
            }
            if got != expected || !revisions.is_sorted() {
                return Err(format!(
                    "{call:?} gets the revisions {revisions:?} with the values {got:?} (sorted by key; `None` is \
                     a deletion), expected {expected:?}. A watcher must get each change once and in order. (1.6)"
                ));
            }
        }
        Ok(())
    }
}

fn operations(call: &Call) -> &[Op] {
    match call {
        Call::Op(op) => std::slice::from_ref(op),
        Call::Txn { success, .. } => success,
        _ => &[],
    }
}

async fn run(
    topic: Topic,
    caller: &mut Caller,
    calls: &[Call],
    begin_call: &dyn Fn(usize),
) -> Result<(), Difference> {
    let mut observer = Observer::default();
    observer.snapshots.push(Snapshot::default());
    for (after, call) in (1..).zip(calls) {
        begin_call(after);
        for operation in operations(call) {
            if let Op::Put { key, .. } = *operation {
                observer.owners.entry(key.to_owned()).or_default();
            }
        }
        let outcome = observer.call(caller, call).await;
        let result = match topic {
            Topic::Transactions => observer.check_transaction(call, outcome),
            Topic::Leases => observer.check_leases(caller, call, outcome).await,
            _ if after == calls.len() => observer.check_watchers(caller).await,
            _ => Ok(()),
        };
        result.map_err(|message| Difference { after, message })?;
    }
    Ok(())
}

/// Checks the essential rule of `topic`.
#[track_caller]
pub(crate) fn check_invariant(topic: Topic, calls: fn() -> BoxedStrategy<Vec<Call>>) {
    testbed::compare("invariants", 250, calls, move |calls| {
        testbed::unless_it_panics(calls, |begin_call| {
            let mut side = Registry::new(topic);
            side.runtime
                .block_on(run(topic, &mut side.caller, calls, begin_call))
        })
    });
}
