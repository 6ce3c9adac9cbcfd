//! The simulated cluster of the criterion "in a cluster". `cargo xtask replay` runs it on your
//! code.

pub(crate) mod names;
pub(crate) mod node;
pub(crate) mod scenarios;
