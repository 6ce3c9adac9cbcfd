//! Times that a platform writes without a zone.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

/// Converts a local time to a timestamp. If the time occurs twice because the clocks are set back,
/// the earlier one is used.
pub(crate) fn instant(time: DateTime, zone: &TimeZone) -> Option<Timestamp> {
    zone.to_ambiguous_timestamp(time).compatible().ok()
}
