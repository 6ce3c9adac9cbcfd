//! Most hidden tests make the same random calls on the submission and on the reference, and compare
//! the results. Each essential rule has a test of its own, which tolerates other differences.
//!
//! The tests are in `measuring`, `servers`, `steering`, `hybrid` and `logical`. The helper `world`
//! simulates the true time, the machine's clocks and the time servers, while `client_calls` and
//! `hybrid_calls` generate random calls. A file that ends in `_side.rs` is compiled once for each
//! implementation.

// generated: modules
mod client_calls;
mod hybrid;
mod hybrid_calls;
mod logical;
mod measuring;
mod servers;
mod steering;
mod world;
// end generated

use ::time_and_clocks as reference;
pub(crate) use testbed::check;

/// The tolerance for rounding errors, in seconds.
pub(crate) const ROUNDING: f64 = 2e-6;

/// Returns how far `number` lies outside the bounds, ignoring rounding errors.
pub(crate) fn outside((least, greatest): (f64, f64), number: f64) -> f64 {
    let distance = (least - number).max(number - greatest);
    if distance < ROUNDING { 0.0 } else { distance }
}
