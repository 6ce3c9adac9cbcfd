//! The hidden tests run the submission's client and server against each other. They also run each
//! against a peer that works on raw bytes, so that matching mistakes at both ends cannot cancel
//! out. Most tests use in-memory connections and a paused clock.
//!
//! `network` provides the connections and the raw peers, and `methods` lets a test treat both
//! methods alike. `metadata_side.rs` compares `MetadataMap` with the reference's. Each of the other
//! modules tests one criterion.

// generated: modules
mod calls;
mod code_generation;
mod connections;
mod deadlines;
mod metadata;
mod methods;
mod network;
mod statuses;
mod users;
mod wrong_input;
// end generated

use ::tonic_grpc as reference;
pub(crate) use testbed::{check, check_eq};
