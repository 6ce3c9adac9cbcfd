//! Tells the driver which sections of the handout have its rules.

pub(super) const PLACEMENT: &str = "1.5";
pub(super) const COPIES: &str = "1.7";
pub(super) const MOVES: &str = "1.5, 1.12";
