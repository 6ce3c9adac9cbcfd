//! Tells the driver what this version of the exercise demands, and which sections say so.

pub(super) const ORDER: &str = "1.3";
pub(super) const EVENTS: &str = "1.4";
pub(super) const SENDING: &str = "1.5";
pub(super) const DAMAGED_BYTES: &str = "1.5";

/// Whether a new event's stamp must equal its node's clock.
pub(super) const CHECKS_NEW_STAMPS: bool = true;
/// Whether a clock of over 64 KiB must arrive too.
pub(super) const SENDS_WIDE_CLOCKS: bool = true;
