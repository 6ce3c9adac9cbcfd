//! Criterion "releasing": once, twice, late, and by the wrong client.

use super::{Desk, LOCK_COUNT, check, names, side_call};
use crate::FencingToken;

#[test]
fn a_released_lock_is_free_at_once() {
    let mut desk = Desk::open();
    let rule =
        "After a release, the lock is no longer held and its token is no longer valid. (1.3, 1.7)";
    for (lock, client) in [("door", "alice"), ("gate", "bob")] {
        let token = desk.acquire(lock, client, 10_000);
        let done = format!("release of {lock} by {client}");
        check(
            &done,
            desk.release(lock, client, token),
            "ok",
            "The holder can release its lock with the token of its grant. (1.7)",
        );
        check(
            &format!("is_valid after {done}"),
            desk.valid(lock, token),
            false,
            rule,
        );
        desk.acquire(lock, "carol", 10_000);
    }
}

#[test]
fn the_last_release_may_be_repeated() {
    let mut desk = Desk::open();
    a_repeat_succeeds_and_changes_nothing(&mut desk);
    a_release_is_remembered_for_the_maximum_lease(&mut desk);
}

fn a_repeat_succeeds_and_changes_nothing(desk: &mut Desk) {
    let token = desk.acquire("door", "alice", 10_000);
    let rule = "A client may repeat the lock's most recent release, because the first response \
                may have been lost. The repeat must succeed, even if the lock has been granted \
                again. (1.7)";
    check(
        "alice releases",
        desk.release("door", "alice", token),
        "ok",
        "`release` must succeed when the holder passes the token of its current lease. (1.7)",
    );
    check(
        "alice releases again",
        desk.release("door", "alice", token),
        "ok",
        rule,
    );

    let result = desk.release("door", "bob", token);
    let done = "whether bob's release succeeds with the token that alice has already released";
    check(
        done,
        result == "ok",
        false,
        "Only the client that released a lock may repeat that release. Another client must get an \
         error, even with the same token. (1.7)",
    );

    desk.pass(20_000);
    side_call(|| desk.clean_up());
    let done = "alice releases again, 20,000 ms and a clean-up later";
    check(done, desk.release("door", "alice", token), "ok", rule);

    for next in ["bob", "alice"] {
        let theirs = desk.acquire("door", next, 10_000);
        let done = format!("alice releases again when {next} holds the lock");
        check(&done, desk.release("door", "alice", token), "ok", rule);
        let done = format!("is_valid of the new token of {next} after that");
        check(
            &done,
            desk.valid("door", theirs),
            true,
            "A repeated release must change nothing, so the new holder keeps the lock. (1.7)",
        );
        desk.pass(10_000);
    }
    side_call(|| desk.clean_up());
    let done = "alice releases again after two later leases have expired and a clean-up has run";
    check(done, desk.release("door", "alice", token), "ok", rule);
}

fn a_release_is_remembered_for_the_maximum_lease(desk: &mut Desk) {
    let token = desk.acquire("gate", "alice", 10_000);
    desk.pass(9_000);
    desk.release("gate", "alice", token);
    for lock in names(LOCK_COUNT) {
        let token = desk.acquire(&lock, "alice", 10_000);
        desk.release(&lock, "alice", token);
    }
    desk.pass(299_999);
    side_call(|| desk.clean_up());
    check(
        &format!(
            "a repeated release, 299,999 ms after the first one and after {LOCK_COUNT} releases \
             of other locks"
        ),
        desk.release("gate", "alice", token),
        "ok",
        "The service must remember the last release of each lock for at least \
         `max_lease_duration`, so that the client can repeat it. (1.7)",
    );
}

#[test]
fn a_refusal_says_why() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    let other = desk.acquire("gate", "alice", 10_000);

    for (lock, client, sent, error, rule) in [
        (
            "attic",
            "alice",
            token,
            "NotFound(\"attic\")".to_owned(),
            "`release` and `renew` must fail with `NotFound` if the lock was never granted. (1.7)",
        ),
        (
            "door",
            "bob",
            token,
            "NotHolder(\"bob\")".to_owned(),
            "If another client holds the lock, `release` and `renew` must fail with `NotHolder`, \
             which names the client that asked. (1.7)",
        ),
        (
            "door",
            "alice",
            other,
            format!("InvalidFencingToken {{ expected: {token}, actual: {other} }}"),
            "If the holder passes a wrong token, `release` and `renew` must fail with \
             `InvalidFencingToken`, which has the right token as `expected`. (1.7)",
        ),
    ] {
        let (lock, client, sent) = (lock.to_owned(), client.to_owned(), FencingToken(sent));
        let found = (
            desk.service.release(&lock, &client, sent),
            desk.service.renew(&lock, &client, sent, None),
        );
        check(
            &format!("release and renew of {lock} by {client} with {sent:?}"),
            format!("{found:?}"),
            format!("(Err({error}), Err({error}))"),
            rule,
        );
    }

    desk.pass(10_000);
    check(
        "alice releases when her lease has expired",
        desk.release("door", "alice", token),
        "Expired",
        "`release` must fail with `Expired` if the client's lease has expired. (1.7)",
    );
    desk.acquire("door", "bob", 10_000);
    check(
        "whether alice's release is ok when her lease has expired and bob holds the lock",
        desk.release("door", "alice", token) == "ok",
        false,
        "Releasing a lease that has expired must fail, so that the client learns that its work \
         was not protected to the end. (1.7)",
    );
}
