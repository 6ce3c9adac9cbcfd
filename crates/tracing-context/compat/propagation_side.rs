// The former name of `propagation_calls_side.rs`, for older overlays.

use super::super::header_inputs;

pub use adapter::side::Service;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::{Call, arrives as read_by_reference, rule_for_extracting};

    pub mod side {
        use super::super::api;
        include!("propagation_calls_side.rs");
    }
}
