// The former name of `baggage_calls_side.rs`, for older overlays.

use super::super::header_inputs;

pub use adapter::side::Service as Luggage;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::{Call, are_encoded as has_valid_escapes, arrives as received_entries};

    pub mod side {
        use super::super::api;
        include!("baggage_calls_side.rs");
    }
}
