//! Checks the essential rules, without comparing the broker with any other.
//!
//! In each run of a `search`, the `generator` chooses `calls`, the `driver` makes them, the
//! `ledger` notes the answers, and the checks in `rules` judge every step. `scenarios` covers what
//! these runs cannot reach.
//!
//! The hidden tests use this folder too, so a broker that fails here also fails the grade.

mod calls;
pub mod client;
mod driver;
mod generator;
mod ledger;
pub mod rules;
pub mod scenarios;
pub mod search;
pub mod trace;
