//! The hidden tests, and the machines that they run on: in memory, on paused time.

// generated: modules
mod cluster;
mod copies;
mod failing_disk;
mod log_calls;
mod log_comparison;
mod merging;
mod prices;
mod reading;
mod replication;
mod requests;
mod the_log;
mod worlds;
// end generated

use ::order_store as reference;
pub(crate) use testbed::{BrokenRule, check, until_broken};
