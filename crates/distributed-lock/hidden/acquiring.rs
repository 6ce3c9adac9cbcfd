//! Criterion "acquiring": the results of granted and refused requests.

use super::{Desk, check, ms};

#[test]
fn a_lock_is_granted_for_the_lease_that_was_asked_or_the_default() {
    let mut desk = Desk::open();
    desk.pass(1_000);
    for (lock, lease, want) in [
        ("door", None, "door: alice from 1000 ms until 31000 ms"),
        (
            "gate",
            Some(1_500),
            "gate: alice from 1000 ms until 2500 ms",
        ),
    ] {
        let granted = desk.ask_with(lock, "alice", lease.map(ms), &[]).is_ok();
        let done = format!("alice's request for {lock} at 1,000 ms, lease {lease:?}");
        check(
            &format!("whether {done} is granted"),
            granted,
            true,
            "`try_acquire` must grant a lock that no client holds. (1.6)",
        );
        let rule = "A lease ends at the time of the grant plus the requested duration, which is \
                    30,000 ms by default. (1.6)";
        check(
            &format!("get_lock_info after {done}"),
            desk.info(lock),
            want,
            rule,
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
    check(
        "get_lock_info after that",
        desk.info("door"),
        "door: alice from 0 ms until 30000 ms",
        "A request that is refused must not change any lease. (1.6)",
    );
}
