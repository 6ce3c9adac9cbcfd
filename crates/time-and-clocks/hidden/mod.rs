//! The hidden tests.

// generated: modules
mod hybrid;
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
    let by = (least - number).max(number - greatest);
    if by < ROUNDING { 0.0 } else { by }
}
