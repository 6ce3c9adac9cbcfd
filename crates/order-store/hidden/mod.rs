//! The hidden tests run the log on disks that fail, and clusters of five nodes in memory, on paused
//! time. They never look at the format of a log or of a message between nodes.
//!
//! The criteria are in `the_log`, `merging`, `copies`, `reading` (with `replication`) and `prices`.
//! The other modules are helpers:
//!
//! - `cluster` starts the nodes, and sends them requests.
//! - `worlds` remembers what a cluster has confirmed. `unique_ids`, `disk_losses` and `convergence`
//!   each use it to check an essential rule under random faults.
//! - `requests` compares a cluster with one of the reference. A `client` makes the `request_calls`
//!   on each side, `active_faults` decides what the handout settles, and `request_rules` explains a
//!   difference.
//! - `log_calls`, `log_comparison`, `failing_disk` and `lone_node` serve the tests of the log.
//! - `price_calls` generates calls of the functions that need no cluster.
//! - `shrinking` shortens a list of events that has failed.

// generated: modules
mod active_faults;
mod client;
mod cluster;
mod convergence;
mod copies;
mod disk_losses;
mod failing_disk;
mod log_calls;
mod log_comparison;
mod lone_node;
mod merging;
mod price_calls;
mod prices;
mod reading;
mod replication;
mod request_calls;
mod request_rules;
mod requests;
mod shrinking;
mod the_log;
mod unique_ids;
mod worlds;
// end generated

use ::order_store as reference;
pub(crate) use testbed::{BrokenRule, check, until_broken};
