//! Plays random histories of the framework's parts, and checks one essential rule on each.
//!
//! Each part has a module with its entry point `check`. Within it, `steps` draws a history,
//! `cluster` plays it on the submission, and `rules` judges the results.

pub(crate) mod failpoints;
pub(crate) mod faults;
pub(crate) mod invariants;
pub(crate) mod links;
mod runtime;
mod setup;
