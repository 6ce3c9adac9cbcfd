//! The hidden tests. Each criterion has a file of its own name. The other files are helpers:
//!
//! - `replicas` makes random changes and merges at three replicas of any `Subject`. `agree`
//!   compares the submission with the reference, and `converge` checks the laws of merging.
//! - `sides` implements `Subject` for the types of both, in `basic_side.rs`, `maps_side.rs` and
//!   `documents_side.rs`.
//! - `explore` visits every state of a small set.
//! - `texts` checks lists. They cannot be compared with the reference, because the handout leaves
//!   the order of concurrent insertions open.

// generated: modules
mod basics;
mod convergence;
mod documents;
mod explore;
mod lists;
mod maps;
mod operations;
mod registers;
mod replicas;
mod sets;
mod sides;
mod texts;
// end generated

use std::fmt::Debug;

use ::crdt_lib as reference;

/// The handout's limit on the [`size`] of a state with one item (1.3).
const SIZE_MAX: usize = 1_000;

/// Measures what a state keeps by the length of its `Debug` text.
fn size(state: &impl Debug) -> usize {
    format!("{state:?}").len()
}
