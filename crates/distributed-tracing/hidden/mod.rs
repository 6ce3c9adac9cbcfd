//! Most of the hidden tests use real threads and the real clock, as the submission does. They force
//! an order of events by holding up an exporter, and wait for effects with generous limits.
//!
//! `fixture` builds providers whose exporters a test controls, `collector` is an OTLP server with
//! scripted answers, and `waiting` turns a hang into a failure. The files `*_side.rs` run the
//! comparisons with the reference. `retries` and `otlp` test the criterion "collector", and each of
//! the other modules tests the criterion of its name.

// generated: modules
mod batches;
mod bridge;
mod collector;
mod current_span;
mod fixture;
mod instruments;
mod metric_export;
mod otlp;
mod overload;
mod propagation;
mod retries;
mod shutdown;
mod waiting;
// end generated

use ::distributed_tracing as reference;
pub(crate) use testbed::{check, check_eq, check_text};
