// The former name of `client_side.rs`, for older overlays.

use super::super::{outside, world};

pub use adapter::side::Released as Machine;

/// Replaces today's `client_calls`, because the overlay declares the calls itself.
mod client_calls {
    pub(super) use super::super::super::client_calls::TRUE_OFFSET;
    pub(super) use super::super::Call;
}

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::GROWTH as TOLERANCE;

    pub mod side {
        use super::super::api;
        include!("client_side.rs");

        /// A machine whose `new` is public.
        pub struct Released(Machine);

        impl Released {
            pub fn new(servers: usize, ahead: f64) -> Self {
                Self(Machine::new(servers, ahead))
            }
        }

        impl Side<Call> for Released {
            fn apply(&mut self, call: &Call, view: &mut View) {
                self.0.apply(call, view);
            }
        }
    }
}
