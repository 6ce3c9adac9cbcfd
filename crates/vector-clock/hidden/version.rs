//! Tells the driver what the full exercise demands, and which sections of the handout say so.

pub(super) const ORDER: &str = "1.5";
pub(super) const EVENTS: &str = "1.6";
pub(super) const SENDING: &str = "1.7";
pub(super) const DAMAGED_BYTES: &str = "1.9";

/// That a new event's stamp equals its node's clock is an ordinary rule.
pub(super) const CHECKS_NEW_STAMPS: bool = false;
/// A submission may limit the length of its input.
pub(super) const SENDS_WIDE_CLOCKS: bool = false;
