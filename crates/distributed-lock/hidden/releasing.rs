//! Criterion "releasing": once, twice, late, and by the wrong client.

use super::{Desk, LOCK_COUNT, check, names};
use crate::FencingToken;

#[test]
fn a_released_lock_is_free_at_once() {
    let mut desk = Desk::open();
    let rule = "a released lock is free";
    for (lock, client) in [("door", "alice"), ("gate", "bob")] {
        let token = desk.acquire(lock, client, 10_000);
        let done = format!("release of {lock} by {client}");
        check(
            &done,
            desk.release(lock, client, token),
            "ok",
            "the holder can release its lock",
        );
        check(
            &format!("is_valid after {done}"),
            desk.valid(lock, token),
            false,
            rule,
        );
        check(
            &format!("get_lock_info after {done}"),
            desk.info(lock),
            "nothing",
            rule,
        );
        desk.acquire(lock, "carol", 10_000);
    }
}

#[test]
fn the_last_release_may_be_repeated() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    let rule = "the answer may have been lost: the last release of a lock may be repeated, even if \
                another client holds the lock by then";
    check(
        "alice releases",
        desk.release("door", "alice", token),
        "ok",
        rule,
    );
    check(
        "alice releases again",
        desk.release("door", "alice", token),
        "ok",
        rule,
    );
    let said = desk.release("door", "bob", token);
    let done = "whether bob's release with alice's token, which she has released, is ok";
    check(done, said == "ok", false, "the token was never his");
    desk.pass(20_000);
    desk.clean_up();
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
            "a repeated release changes nothing",
        );
        desk.pass(10_000);
    }
    desk.clean_up();
    let done = "alice releases again after two later leases have expired and a clean-up has run";
    check(done, desk.release("door", "alice", token), "ok", rule);
    let token = desk.acquire("gate", "alice", 10_000);
    desk.pass(9_000);
    desk.release("gate", "alice", token);
    for lock in names(LOCK_COUNT) {
        let token = desk.acquire(&lock, "alice", 10_000);
        desk.release(&lock, "alice", token);
    }
    desk.pass(299_999);
    desk.clean_up();
    check(
        &format!("a release again, after 299,999 ms and {LOCK_COUNT} releases of other locks"),
        desk.release("gate", "alice", token),
        "ok",
        "it is remembered for max_lease_duration (1.7)",
    );
}

#[test]
fn a_refusal_says_why() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    let other = desk.acquire("gate", "alice", 10_000);
    let rule = "the error names what is wrong with the request";
    let releases = |desk: &mut Desk, done: &str, (lock, client, token), want: &str| {
        check(done, desk.release(lock, client, token), want, rule);
    };

    for (lock, client, sent, error) in [
        ("attic", "alice", token, "NotFound(\"attic\")".to_owned()),
        ("door", "bob", token, "NotHolder(\"bob\")".to_owned()),
        (
            "door",
            "alice",
            other,
            format!("InvalidFencingToken {{ expected: {token}, actual: {other} }}"),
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
    let request = ("door", "alice", token);
    releases(
        &mut desk,
        "alice releases when her lease has expired",
        request,
        "Expired",
    );
    desk.acquire("door", "bob", 10_000);
    check(
        "whether alice's release is ok when her lease has expired and bob holds the lock",
        desk.release("door", "alice", token) == "ok",
        false,
        "an expiry is not a release: the holder must learn that its work was not protected to the \
         end",
    );
}
