//! What the reference does beyond the handout, and what the hidden tests cannot check.

#[allow(dead_code, reason = "the public tests use the rest")]
#[path = "../../public/cluster.rs"]
mod cluster;

mod background_work;
mod requests;
mod stored_state;
mod support;

use raft_node::{RaftConfig, RaftMetrics, RaftNode};
