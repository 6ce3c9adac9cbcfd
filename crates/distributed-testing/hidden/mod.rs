//! The submission is itself a testing tool, so most hidden tests hand it a system whose bugs are
//! known, and check what it tries and reports. Where the handout fixes the result, they compare
//! with the reference, through a `_side.rs` file that is compiled once for each implementation.
//!
//! The tests are in `runs`, `search`, `generator`, `shrinking`, `challenge`, `replay`, `replicas`
//! and `faults`. The other files supply the systems:
//!
//! - `lab` builds one from two closures, and `random_failures` generates such systems to shrink.
//! - `raft`, `broker` and `sets` are small models of other exercises, with their typical mistakes.
//! - `planted` and `dotted` are replicated data types for `Replicas` to check.

// generated: modules
mod broker;
mod challenge;
mod dotted;
mod faults;
mod generator;
mod lab;
mod raft;
mod random_failures;
mod replay;
mod replicas;
mod runs;
mod search;
mod sets;
mod shrinking;
// end generated

use ::distributed_testing as reference;

/// What is wrong with a replicated data type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mistake {
    // Counters
    CountsAdded,
    GreaterTotalKept,
    OtherReplacesOwn,
    UnknownNodesSkipped,
    // Sets
    ElementOnBothSidesKept,
    RemovalWins,
    SetsUnited,
    // Registers
    OtherValueWinsTie,
    OwnValueWinsTie,
    ValueMergedWithoutTime,
}
