// The former name of `steered_clock_side.rs`, for older overlays.

use super::super::{ROUNDING, world};

pub use adapter::side::Machine;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::Call;

    const MAX_SLEWED_ERROR: f64 = 0.128;

    pub mod side {
        use super::super::api;
        include!("steered_clock_side.rs");
    }
}
