//! Criterion "renewing": when a renewed lease ends.

use super::{Desk, check};

#[test]
fn a_renewal_counts_from_now() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    desk.pass(5_000);
    check(
        "alice renews by 20,000 ms at 5,000 ms",
        desk.renew("door", "alice", token, Some(20_000)),
        "until 25000 ms",
        "A renewed lease ends at now + `extension`. The extension is not added to the old end of \
         the lease. (1.7)",
    );
    desk.pass(15_000);
    check(
        "alice renews without an extension at 20,000 ms",
        desk.renew("door", "alice", token, None),
        "until 50000 ms",
        "If no extension is given, the lease is renewed by `default_lease_duration` (here 30,000 \
         ms), counted from now. (1.7)",
    );
}

#[test]
fn a_renewal_never_shortens_a_lease() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 60_000);
    desk.pass(10_000);
    check(
        "alice renews by 10,000 ms, with 50,000 ms left",
        desk.renew("door", "alice", token, Some(10_000)),
        "until 60000 ms",
        "A renewal must never make a lease end earlier, because another thread of the holder may \
         rely on the old end. (1.7)",
    );
}

#[test]
fn a_renewal_is_refused_like_a_release() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    let rule = "`renew` must fail with `NotHolder` if another client holds the lock. (1.7)";
    check(
        "bob renews alice's door",
        desk.renew("door", "bob", token, None),
        "NotHolder",
        rule,
    );
    let rule = "`renew` must fail with `NotFound` if the lock was never granted. (1.7)";
    let done = "alice renews a lock that was never granted";
    check(
        done,
        desk.renew("attic", "alice", token, None),
        "NotFound",
        rule,
    );
    desk.pass(10_000);
    let rule = "`renew` must fail with `Expired` if the client's lease has expired. (1.7)";
    let done = "alice renews when her lease has expired";
    check(
        done,
        desk.renew("door", "alice", token, None),
        "Expired",
        rule,
    );
}

#[test]
fn a_lease_may_be_renewed_for_as_long_as_somebody_does() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 30_000);
    for time in 1..=180_u128 {
        desk.pass(20_000);
        check(
            &format!("alice's renewal number {time} by 30,000 ms, one every 20,000 ms"),
            desk.renew("door", "alice", token, Some(30_000)),
            format!("until {} ms", time * 20_000 + 30_000),
            "`max_lease_duration` limits the length of each renewal, and not the total time for \
             which a lock is held. (1.6, 1.7)",
        );
    }
}
