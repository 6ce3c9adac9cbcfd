// The former name of `traceparent_calls_side.rs`, for older overlays.

pub use adapter::side::Contexts;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::Call;

    const HEADER_LEN: usize = 55;

    pub mod side {
        use super::super::api;
        include!("traceparent_calls_side.rs");
    }
}
