//! Tests to start with. `cargo test -p replication-strategies` runs them.

// generated: modules
mod leaderless;
mod single_leader;
mod syllabus;
// end generated
