//! The hidden tests compare the four parts with the reference on random calls. They check whole
//! members in scripted histories, with a crash before each effect, and under random faults.
//!
//! `elections`, `replication`, `restart`, `snapshots`, `transfer`, `quorums`, `changes` and
//! `removed` each test one criterion. The other files are helpers:
//!
//! - Each `*_calls.rs` generates the calls of a comparison, and its `*_side.rs` makes them.
//! - `server` is the driver of one member, with its `disk`. It checks the `rules` at every effect,
//!   and `labels` describes the effects in reports.
//! - `steering` lets a script control a cluster of such servers.
//! - `crashes`, `random_runs` and `spread` search for histories that break a rule.
//! - `finished` tells whether the submission has snapshots and changes of members yet.

// generated: modules
mod changes;
mod crashes;
mod disk;
mod election_calls;
mod elections;
mod finished;
mod labels;
mod log_calls;
mod membership_calls;
mod quorums;
mod random_runs;
mod removed;
mod replication;
mod restart;
mod rules;
mod server;
mod snapshots;
mod spread;
mod steering;
mod transfer;
// end generated

use ::raft_consensus_deep as reference;
