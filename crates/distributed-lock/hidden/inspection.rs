//! Criterion "what is on show": information and lists.

use super::model::{self, Feature};
use super::{Desk, LOCK_COUNT, check, ms, names};

#[test]
fn the_information_is_that_of_the_present_grant() {
    let mut desk = Desk::open();
    let jobs = [("job", "backup"), ("host", "n7"), ("é", "")];
    desk.pass(250);
    desk.ask_with("door", "alice", Some(ms(750)), &jobs)
        .expect("try_acquire of door by alice must be granted: the lock is free");
    check(
        "get_lock_info after alice acquires door at 250 ms for 750 ms, with three entries of \
         metadata",
        desk.info("door"),
        "door: alice from 250 ms until 1000 ms host=n7 job=backup é=",
        "`get_lock_info` describes the current grant: its holder, the time of the grant, the end \
         of the lease, and the metadata that the holder passed in. (1.8)",
    );
    desk.pass(750);
    check(
        "get_lock_info when her lease is over",
        desk.info("door"),
        "nothing",
        "`get_lock_info` shows only a lock that is held now, so it returns `None` once the lease \
         has expired. (1.8)",
    );
    desk.ask_with("door", "bob", Some(ms(500)), &[("job", "restore")])
        .expect("try_acquire of door by bob must be granted: alice's lease has expired");
    check(
        "get_lock_info after alice's lease has expired, and bob acquires door at 1,000 ms for 500 \
         ms with the metadata job=restore",
        desk.info("door"),
        "door: bob from 1000 ms until 1500 ms job=restore",
        "`get_lock_info` describes only the current grant, without any metadata or times from \
         earlier grants. (1.8)",
    );
}

#[test]
fn the_lists_show_what_is_held_now() {
    let mut desk = Desk::open();
    desk.acquire("a", "alice", 1_000);
    desk.acquire("b", "alice", 2_000);
    let released = desk.acquire("c", "alice", 3_000);
    desk.acquire("d", "alice", 4_000);
    desk.acquire("e", "bob", 4_000);
    desk.release("c", "alice", released);
    desk.pass(1_000);
    desk.acquire("a", "bob", 3_000);
    desk.pass(1_000);
    let rule = "`list_locks` and `list_client_locks` show only locks that are held now. An \
                expired or released lock is not held, whether or not a clean-up has run. (1.8)";
    let history = "after alice's leases of a and b have expired, she has released c but kept d, \
                   and bob has acquired e and then a";
    check(
        &format!("list_locks {history}"),
        desk.held(),
        "a of bob, d of alice, e of bob",
        rule,
    );
    check(
        &format!("list_client_locks of alice {history}"),
        desk.held_by("alice"),
        "d of alice",
        rule,
    );
    check(
        &format!("list_client_locks of bob {history}"),
        desk.held_by("bob"),
        "a of bob, e of bob",
        rule,
    );

    for lock in names(LOCK_COUNT) {
        let _ = desk.ask(&format!("shelf {lock}"), "carol", 1_000);
    }
    let carols = desk.service.list_client_locks(&"carol".to_owned());
    check(
        &format!("the lengths of both lists after carol has acquired {LOCK_COUNT} more locks"),
        format!("{} and {}", desk.service.list_locks().len(), carols.len()),
        format!("{} and {LOCK_COUNT}", LOCK_COUNT + 3),
        "However many locks are held, the lists must not leave any out. (1.8)",
    );

    model::compare(Feature::Lists);
}
