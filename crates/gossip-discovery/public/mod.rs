//! Tests to start with. `cargo test -p gossip-discovery` runs them.

// generated: modules
mod deltas;
mod faults;
mod large_states;
mod members;
mod network;
mod overlapping;
mod races;
mod runner;
mod scheduler;
mod syllabus;
// end generated

use tokio::sync::Mutex;

/// The tests of averages run one at a time. A solution may use one lock for all nodes, and waiting
/// for another test to release it would look like a deadlock.
static AVERAGING: Mutex<()> = Mutex::const_new(());
