//! The hidden tests run whole nodes on simulated machines, in memory and with paused time. A
//! submission chooses its own formats for the store and for messages, so the tests judge it by its
//! answers to clients and by its metrics.
//!
//! A test of safety needs a cluster that works. If it is merely slow or refuses a request, the
//! failure is marked with `no_progress`, so that the report does not call a safety rule broken.
//! Essential tests expect service only from the leader, and rely on no metric except
//! `current_term` and `current_leader`.
//!
//! These modules are helpers, and each of the others tests one criterion:
//!
//! - `cluster` starts the nodes, injects faults and sends requests, each of which gets an `answer`.
//! - `checks` has the checks that several criteria share.
//! - `probe` wraps each node's store and network.
//! - `random_faults` runs concurrent clients while nodes, disks and links fail.
//! - `catalogues` compares the submission with the reference on the random requests of `calls`.

// generated: modules
mod answer;
mod calls;
mod catalogues;
mod checks;
mod cluster;
mod commit_and_apply;
mod http;
mod probe;
mod random_faults;
mod repeated_requests;
mod restart_and_snapshots;
mod speed_and_metrics;
mod stored_before_answered;
mod strong_reads;
// end generated

use ::raft_node as reference;
pub(crate) use testbed::check;
