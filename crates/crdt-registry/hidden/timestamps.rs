//! Criterion "timestamps": `Timestamp`.

use super::{check, id};
use crate::Timestamp;

#[test]
fn a_timestamp_starts_at_zero_and_goes_up_by_one() {
    let mut timestamp = Timestamp::new(id("a"));
    let shown = |timestamp: &Timestamp| format!("{} of {}", timestamp.time, timestamp.replica);
    check(
        "a new timestamp of a",
        shown(&timestamp),
        "0 of a",
        "A new timestamp has the time 0 and the name of the given replica. (1.6)",
    );
    timestamp.increment();
    timestamp.increment();
    check(
        "a new timestamp of a after two increments",
        shown(&timestamp),
        "2 of a",
        "`increment` must add 1 to the time and leave the replica unchanged. (1.6)",
    );
    timestamp.time = 1 << 63;
    timestamp.increment();
    check(
        "the time after an increment at 2^63",
        timestamp.time,
        (1_u64 << 63) + 1,
        "`increment` must add 1 to the time, even if the time is very large. (1.6)",
    );
}

#[test]
fn timestamps_are_ordered_by_time_and_then_by_replica() {
    let at = |time: u64, replica: &str| {
        let mut timestamp = Timestamp::new(id(replica));
        (0..time).for_each(|_| timestamp.increment());
        timestamp
    };
    let mut timestamps = [at(2, "a"), at(1, "b"), at(10, "a"), at(1, "a")];
    timestamps.sort();
    let order = timestamps.map(|timestamp| format!("{} of {}", timestamp.time, timestamp.replica));
    check(
        "the order of timestamps",
        order.join(", "),
        "1 of a, 1 of b, 2 of a, 10 of a",
        "Timestamps are ordered by time. If the times are equal, the one with the smaller replica name comes first. (1.6)",
    );
}
