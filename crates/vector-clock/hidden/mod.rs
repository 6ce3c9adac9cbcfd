//! The hidden tests compare the submission with the reference on random calls, and check the
//! essential rules directly.
//!
//! Four modules are helpers. `clocks` generates calls on vector clocks, and `histories` generates
//! events whose causal order is known. `driver` plays the syllabus version's histories, with the
//! settings in `version`. Each of the other modules tests one criterion. A file named `*_side.rs`
//! performs the calls of a comparison, and is compiled once for each implementation.

// generated: modules
mod causal_order;
mod clocks;
mod events;
mod histories;
mod hostile_input;
mod lamport;
mod merging;
mod ticks;
mod version;
mod wire_format;
mod zero_entries;
// end generated

#[path = "../syllabus/public/driver/mod.rs"]
mod driver;

use ::vector_clock as reference;
