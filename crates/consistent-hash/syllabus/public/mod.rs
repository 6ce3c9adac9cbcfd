//! The syllabus's scenarios, and checks of the essential rules.

pub(super) use self::driver::cluster::{node, ring_of};
use crate::{ConsistentHashRing, LookupResult};

pub(super) mod driver;
pub(super) mod essential;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("key_{number}")).collect()
}

pub(super) fn find(ring: &ConsistentHashRing, key: &str) -> LookupResult {
    let found = ring.lookup(key);
    found.unwrap_or_else(|| panic!("lookup({key:?}) returned None, but the ring has nodes"))
}
