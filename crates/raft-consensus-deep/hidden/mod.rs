//! The hidden tests.

// generated: modules
mod changes;
mod crashes;
mod disk;
mod elections;
mod labels;
mod parts;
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
