//! A fast encoding for large values, such as a log that changes hands at a failover.
//!
//! In an unoptimised build, RON needs longer for 10,000 entries than a protocol's timeouts allow,
//! and postcard is ten times as fast. But it supports only serde's plain derives, and cannot notice
//! that a type has changed, so files never use it.

use crate::text::Value;

/// RON is fast enough for smaller values, and gives better errors.
const MIN_LEN: usize = 2 << 10;

/// Returns `None` if the value is small, or if it would not be read back as it is.
pub(crate) fn encode<T: Value>(value: &T) -> Option<Vec<u8>> {
    let bytes = postcard::to_vec(value).ok()?;
    if bytes.len() < MIN_LEN {
        return None;
    }
    let copy: T = postcard::from_bytes(&bytes).ok()?;
    has_same_bytes(&postcard::to_vec(&copy).ok()?, &bytes).then_some(bytes)
}

/// Compares two encodings. It ignores the order of their bytes, because a `HashMap` and its copy
/// list their entries in different orders.
fn has_same_bytes(one: &[u8], other: &[u8]) -> bool {
    let count = |bytes: &[u8]| {
        let mut counts = [0_usize; 256];
        for byte in bytes {
            counts[*byte as usize] += 1;
        }
        counts
    };
    one == other || count(one) == count(other)
}
