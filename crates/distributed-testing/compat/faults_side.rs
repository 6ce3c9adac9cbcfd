// The former name of `fail_points_side.rs`, for older overlays.

pub use adapter::side::Program;

/// Gives today's side the names that it expects in its parent module.
mod adapter {
    use super::super::Call;

    const KEYS: [&str; 3] = ["a", "A ", ""];

    pub mod side {
        use super::super::api;
        include!("fail_points_side.rs");
    }
}
