//! A registry in which services find each other: keys with a history, as in etcd, and on top of
//! them watches, leases, transactions, health checks, elections and locks.
// solution
//!
//! # Design
//!
//! The store keeps several versions of each key (MVCC). Every write is a transaction, and a
//! transaction that changes something gets the next revision. All writes go through
//! `State::execute`, under one lock, which also updates the leases and notifies the watchers. A new
//! watcher replays the history under the same lock, so it misses no revision and gets none twice.
//! Writers never wait for a watcher: one whose queue is full is ended.
//!
//! Everything else is built from keys and leases. A registration is a key under a lease. A lock or
//! an election is a transaction that creates a key if it is absent, and otherwise a watch for that
//! key's deletion. The revision that created the key is the fencing token.
//!
//! # Limits
//!
//! - The registry is one process, in memory. etcd replicates the same model with Raft.
//! - Each write is compared with every watcher.
//! - A released lock wakes all waiters, and they do not get it in the order of their arrival.
//!
//! # Reading order
//!
//! 1. `kv.rs` and `txn.rs` for the types, then `store.rs`: revisions, reads in the past, and
//!    compaction.
//! 2. `watch.rs` and `lease.rs`.
//! 3. `state.rs`, which joins the three, and `registry.rs`: the public calls, and the timer of each
//!    lease.
//! 4. `discovery.rs` and `health.rs`: services and their checks.
//! 5. `election.rs`: locks and elections.
// end solution

#[cfg(test)]
#[path = "../hidden/mod.rs"]
mod hidden;
#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

mod config;
mod discovery;
mod election;
mod error;
mod health;
mod ids;
mod kv;
mod lease;
// given
mod prober;
mod registry;
mod service;
mod state;
mod store;
mod txn;
mod watch;

pub use config::RegistryConfig;
pub use error::RegistryError;
pub use ids::{LeaseId, Revision};
pub use kv::{
    DeleteResponse, GetOptions, GetResponse, KeyValue, PutOptions, PutResponse, SortOrder,
};
pub use lease::LeaseInfo;
pub use prober::{NetworkProber, Prober};
pub use registry::ServiceRegistry;
pub use service::{HealthCheckDef, ServiceInstance, ServiceRegistration, ServiceStatus};
pub use txn::{
    Compare, CompareResult, CompareTarget, Transaction, TxnOp, TxnOpResponse, TxnResponse,
};
pub use watch::{WatchEvent, WatchFilter, WatchHandle, WatchOptions, WatchResponse};
