//! The hidden tests. Most criteria make the same random calls on the submission and on the
//! reference, and add scenarios for large sizes, long times and races. The essential rules are
//! checked without the reference, so that an unrelated mistake does not break them. All tests but
//! one run in memory, most of them on paused time.
//!
//! The criteria are `keys`, `history`, `transactions`, `watches`, `leases`, `services`, `health`
//! and `elections`. The other files are helpers:
//!
//! - `calls` generates calls about keys, `sides` and `side.rs` compare their results with the
//!   reference's, and `reasons` chooses the rule that a failure quotes.
//! - `instances` and `instances_side.rs` do the same for services.
//! - `invariants` takes `snapshots` around such calls, and passes them to `txn_invariant`,
//!   `watch_invariant` or `lease_invariant`.
//! - `holders` checks locks and elections on random calls.
//! - This file has the shorthands that the scenarios share.

// generated: modules
mod calls;
mod elections;
mod health;
mod history;
mod holders;
mod instances;
mod invariants;
mod keys;
mod lease_invariant;
mod leases;
mod reasons;
mod services;
mod sides;
mod snapshots;
mod transactions;
mod txn_invariant;
mod watch_invariant;
mod watches;
// end generated

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use ::service_registry as reference;
use calls::Call;
use testbed::strategy::{BoxedStrategy, Strategy};
pub(crate) use testbed::{check, check_eq};

use crate::{
    GetOptions, HealthCheckDef, PutOptions, RegistryConfig, ServiceRegistration, ServiceRegistry,
    Transaction, TxnOp, WatchEvent, WatchHandle, WatchOptions, WatchResponse,
};

/// A count that exceeds the usual hard-coded limits of 1,000 and 1,024.
const OVER_A_THOUSAND: usize = 1_100;
/// A lease id that no registry is expected to grant.
const UNKNOWN_LEASE: u64 = u64::MAX;

pub(crate) fn registry() -> Arc<ServiceRegistry> {
    Arc::new(ServiceRegistry::new(RegistryConfig::default()))
}

pub(crate) fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// Counts the rounds of a large scenario, up to `MANY`. A slow registry gets only as many as fit
/// into a second, but at least `OVER_A_THOUSAND`.
pub(crate) fn many() -> impl Iterator<Item = usize> {
    let start = std::time::Instant::now();
    (0..testbed::MANY)
        .take_while(move |round| *round < OVER_A_THOUSAND || start.elapsed() < seconds(1))
}

/// Makes a call that the test can do without, and ignores its result or its panic.
async fn try_call(call: impl Future) {
    let mut call = Box::pin(call);
    std::future::poll_fn(|context| {
        let poll = catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(context)));
        poll.map_or(Poll::Ready(()), |poll| poll.map(drop))
    })
    .await
}

/// Leaves the leases out of the `calls` if the submission has not written them yet, because the
/// lesson comes to them only after transactions and watches.
fn with_leases_if_finished(calls: BoxedStrategy<Vec<Call>>) -> BoxedStrategy<Vec<Call>> {
    let grant_and_revoke = || {
        testbed::paused_runtime!().block_on(async {
            let registry = registry();
            let lease = registry.lease_grant(seconds(60)).await?;
            registry.lease_revoke(lease).await
        })
    };
    if catch_unwind(grant_and_revoke).is_ok() {
        return calls;
    }
    calls.prop_map(|calls| calls.into_iter().filter_map(Call::without_leases).collect())
}

/// Grants a lease of `ttl` seconds, and returns its id.
pub(crate) async fn lease(registry: &ServiceRegistry, ttl: u64) -> u64 {
    prepared("lease_grant", registry.lease_grant(seconds(ttl)).await)
}

pub(crate) async fn exists(registry: &ServiceRegistry, key: &str) -> bool {
    let found = registry.get(key, GetOptions::default()).await;
    found.is_ok_and(|found| !found.kvs.is_empty())
}

/// An instance of `web` in the namespace `a`.
pub(crate) fn service(id: &str, health_checks: Vec<HealthCheckDef>) -> ServiceRegistration {
    ServiceRegistration {
        id: id.to_owned(),
        name: "web".to_owned(),
        namespace: "a".to_owned(),
        address: "127.0.0.1".to_owned(),
        port: 80,
        tags: Vec::new(),
        metadata: std::collections::HashMap::new(),
        health_checks,
        weight: 1,
    }
}

/// Registers a [`service`], and returns its lease.
pub(crate) async fn register(
    registry: &ServiceRegistry,
    id: &str,
    checks: Vec<HealthCheckDef>,
) -> u64 {
    let lease = registry.register_service(service(id, checks)).await;
    lease.unwrap_or_else(|error| panic!("`register_service`: got {error:?}, expected `Ok` (1.8)"))
}

/// Runs a test with racing tasks twice. `test` gets the number of rounds, and a phrase for its
/// messages that says where the tasks run.
///
/// A few rounds on one thread reliably expose a race across an `await` that yields. The full
/// `rounds` then run on four threads, to find races between two critical sections.
pub(crate) fn race(rounds: u64, test: impl AsyncFn(u64, &'static str)) {
    testbed::paused_runtime!().block_on(test(3, "on one thread"));

    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(4)
        .enable_all()
        .build()
        .expect("the system allows four threads");
    runtime.block_on(test(rounds, "on four threads"));
}

/// Returns the revision of a `put` that only sets up a test.
#[track_caller]
pub(crate) fn written(result: Result<crate::PutResponse, crate::RegistryError>) -> u64 {
    prepared("put", result).revision
}

/// Unwraps the result of a call that only sets up a test.
#[track_caller]
pub(crate) fn prepared<T>(call: &str, result: Result<T, crate::RegistryError>) -> T {
    match result {
        Ok(value) => value,
        Err(error) => panic!(
            "{}: got {error:?}, expected `Ok`",
            testbed::in_setup(format!("`{call}`"))
        ),
    }
}

/// Writes a key, and returns the new revision.
pub(crate) async fn put(registry: &ServiceRegistry, key: &str, value: &str) -> u64 {
    written(registry.put(key, value.into(), PutOptions::default()).await)
}

/// Writes a key under a lease, and returns the new revision.
pub(crate) async fn put_with(registry: &ServiceRegistry, key: &str, lease: u64) -> u64 {
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    written(registry.put(key, b"x".to_vec(), options).await)
}

pub(crate) fn put_op(key: &str, value: &str) -> TxnOp {
    TxnOp::Put {
        key: key.to_owned(),
        value: value.into(),
        options: PutOptions::default(),
    }
}

/// A transaction without comparisons.
pub(crate) fn all_of(success: Vec<TxnOp>) -> Transaction {
    Transaction {
        compare: Vec::new(),
        success,
        failure: Vec::new(),
    }
}

/// The options for reading all keys with a prefix.
fn by_prefix() -> GetOptions {
    GetOptions {
        prefix: true,
        ..GetOptions::default()
    }
}

async fn watch_prefix(registry: &ServiceRegistry, prefix: &str, start: Option<u64>) -> WatchHandle {
    prepared("watch", registry.watch(prefix, from(start)).await)
}

/// The options for watching all keys with a prefix, from `start_revision` on.
pub(crate) fn from(start_revision: Option<u64>) -> WatchOptions {
    WatchOptions {
        start_revision,
        prefix: true,
        prev_kv: false,
        filters: Vec::new(),
    }
}

/// Returns the next response, or `None` if the watcher has ended or gets nothing for a minute.
pub(crate) async fn next(watch: &mut WatchHandle) -> Option<WatchResponse> {
    let next = tokio::time::timeout(seconds(60), watch.next()).await;
    next.unwrap_or_default()
}

/// Describes the events of a response, as in `a=1, b deleted`.
pub(crate) fn events(response: Option<&WatchResponse>) -> String {
    let Some(response) = response else {
        return "nothing".to_owned();
    };
    let events = response.events.iter().map(|event| match event {
        WatchEvent::Put(kv) => format!("{}={}", kv.key, String::from_utf8_lossy(&kv.value)),
        WatchEvent::Delete { key, .. } => format!("{key} deleted"),
    });
    events.collect::<Vec<_>>().join(", ")
}
