//! Criterion "sessions": a client that shuts down.

use super::model::{self, Feature};
use super::{Desk, LOCK_COUNT, check, names};

#[test]
fn the_end_of_a_session_releases_all_that_the_client_holds() {
    let mut desk = Desk::open();
    for (lock, client) in [("door", "alice"), ("gate", "alice"), ("attic", "bob")] {
        desk.acquire(lock, client, 10_000);
    }
    let ended = desk.end_session("alice");
    check(
        "end_session of alice, who holds door and gate, while bob holds attic",
        ended,
        "door, gate",
        "`end_session` releases all locks that the client holds, and returns their ids. (1.9)",
    );
    desk.acquire("door", "bob", 60_000);
    desk.pass(10_000);
    let events = desk.tick();
    check(
        "the events of a tick at 10,000 ms, when the leases would end; alice has ended her \
         session by then, and bob has not",
        events,
        "attic of bob expired",
        "A lock that `end_session` has released must not be reported as expired later. (1.9, 1.10)",
    );
    for lock in names(LOCK_COUNT) {
        desk.acquire(&lock, "carol", 1_000);
    }
    check(
        &format!("how many locks end_session returns when carol holds {LOCK_COUNT}"),
        desk.service.end_session(&"carol".to_owned()).len(),
        LOCK_COUNT,
        "However many locks a client holds, `end_session` must not leave any out. (1.9)",
    );

    model::compare(Feature::Sessions);
}

#[test]
fn the_end_of_a_session_does_not_hide_what_the_client_lost() {
    let mut desk = Desk::open();
    desk.acquire("lost", "alice", 1_000);
    desk.acquire("taken", "alice", 1_000);
    desk.acquire("kept", "alice", 10_000);
    desk.pass(1_000);
    desk.acquire("taken", "bob", 60_000);
    let rule =
        "`end_session` releases and returns only the locks that the client still holds. (1.9)";
    check(
        "end_session of alice, who lost two of three locks",
        desk.end_session("alice"),
        "kept",
        rule,
    );
    check(
        "tick after alice's leases of the locks lost and taken have expired, and she has ended \
         her session",
        desk.tick(),
        "lost of alice expired, taken of alice expired",
        "If a lease expired before `end_session`, `tick` must still report that expiry. (1.9)",
    );
}
