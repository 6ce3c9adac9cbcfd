//! The hidden tests. The criteria are `participants`, `coordinators`, `three_phases`, `sagas` and
//! `saga_events`, and the other files are helpers.
//!
//! Both kinds of participant are compared with the reference, and tried in every state that a small
//! transaction can reach.
//!
//! A coordinator has too much freedom for such a comparison. It runs in a `cluster`, where `links`
//! connect it to a simulated `network` that gives each request a `fate`. The inputs come from
//! `coordinator_calls` and `large_cases`. After each call, `guarantees` checks the essential rules,
//! and `duties` checks the others. `traffic` and `diagram` draw a failed run.
//!
//! For sagas, `orchestrators` makes the `saga_calls` against simulated `services`. The tests
//! compare the outcome with the reference's, and check which steps are really in effect.

// generated: modules
mod cluster;
mod coordinator_calls;
mod coordinators;
mod diagram;
mod duties;
mod fate;
mod guarantees;
mod large_cases;
mod links;
mod network;
mod orchestrators;
mod participants;
mod saga_calls;
mod saga_events;
mod sagas;
mod services;
mod three_phases;
mod traffic;
// end generated

use ::distributed_transactions as reference;
pub(crate) use testbed::{BrokenRule, until_broken};
