//! Tells the driver which sections of the statement have its rules.

pub(super) const PLACEMENT: &str = "1.3";
pub(super) const COPIES: &str = "1.4";
pub(super) const MOVES: &str = "1.5";
