//! The hidden tests run the submission's clients against doubles of etcd, Consul and a name server.
//! Most use an in-memory network that injects faults, and Tokio's paused clock, so an outage of an
//! hour takes no real time. Tests that need sockets or a second thread run in real time.
//!
//! The criteria are `keys`, `failures`, `registrations`, `watches`, `consul`, `consul_watches`,
//! `dns`, `unified` and `load`. The other files are helpers:
//!
//! - `etcd_server` (with `etcd_store` and `etcd_json`), `consul_server` and `name_server` are the
//!   doubles. `real-peers` compares them with the real servers.
//! - `http` and `network` carry requests to the doubles, and `fixture` connects clients to them.
//! - `report` has the checks. If a submission has used a call that a double does not implement,
//!   which `lacking` records, a failed check reports that instead.

// generated: modules
mod consul;
mod consul_server;
mod consul_watches;
mod dns;
mod etcd_json;
mod etcd_server;
mod etcd_store;
mod failures;
mod fixture;
mod http;
mod keys;
mod lacking;
mod load;
mod name_server;
mod network;
mod registrations;
mod report;
mod unified;
mod watches;
// end generated

use report::{check, check_eq};
