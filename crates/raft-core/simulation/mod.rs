//! The simulated cluster in which the safety properties are graded. `cargo xtask replay` runs it on your code.

pub(crate) mod node;
pub(crate) mod properties;
pub(crate) mod random_run;
