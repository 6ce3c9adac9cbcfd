//! The hidden tests compare the submission with the reference on random calls, and check the
//! essential rules directly.
//!
//! Two modules are helpers: `clocks` generates calls on vector clocks, and `histories` generates
//! events whose causal order is known. Each of the others tests one criterion. A file named
//! `*_side.rs` performs the calls of a comparison, and is compiled once for each implementation.

// generated: modules
mod causal_order;
mod clocks;
mod events;
mod histories;
mod hostile_input;
mod lamport;
mod merging;
mod ticks;
mod wire_format;
mod zero_entries;
// end generated

use ::vector_clock as reference;
