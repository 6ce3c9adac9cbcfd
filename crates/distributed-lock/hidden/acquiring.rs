//! Criterion "acquiring": the results of granted and refused requests.

use super::{Desk, check, ms};

#[test]
fn a_lock_is_granted_for_the_lease_that_was_asked_or_the_default() {
    let mut desk = Desk::open();
    desk.pass(1_000);
    for (lock, lease, end) in [("door", None, 31_000), ("gate", Some(1_500), 2_500)] {
        let granted = desk.request(lock, "alice", lease.map(ms), &[]);
        check(
            &format!("expires_at in ms when alice asks for {lock} at 1,000 ms, lease {lease:?}"),
            format!("{:?}", granted.map(|(_, end)| desk.at(end))),
            format!("Ok({end})"),
            "`try_acquire` must grant a free lock. The lease ends at the time of the grant plus \
             the requested duration, which is 30,000 ms by default. (1.6)",
        );
    }
}

#[test]
fn who_asks_for_a_held_lock_is_told_the_holder_and_changes_nothing() {
    let mut desk = Desk::open();
    desk.acquire("door", "alice", 30_000);
    desk.pass(10_000);
    for client in ["bob", "alice"] {
        check(
            &format!("{client} asks for the door, which alice holds until 30,000 ms"),
            desk.refusal("door", client, 90_000),
            "AlreadyHeld by alice until 30000 ms",
            "A request for a held lock gets `AlreadyHeld`, which names the holder and the end of \
             the lease. The request must not renew the lease, even if it comes from the holder. \
             (1.6)",
        );
    }
    desk.pass(20_000);
    check(
        "carol asks for the door at 30,000 ms, after these requests",
        desk.refusal("door", "carol", 10_000),
        "Acquired",
        "A request that is refused must not change any lease. (1.6)",
    );
}
