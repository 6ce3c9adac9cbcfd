use std::collections::HashMap;
use std::thread::sleep;
use std::time::Instant;

use testbed::{check, check_eq, check_text};

use super::public::{FREE_LOCK, LEASES, Service, guard, ms, tick_for, wait_for_expiry};
use crate::LockInfo;
use crate::LockServiceEvent::{LockExpired, LockExpiringSoon};

#[test]
fn a_lease_has_the_requested_length_up_to_the_maximum() {
    let mut service = Service::with(20_000, 5000);
    let result = service.ask("a", "bob", Some(300_001));
    let expected = "Err(LeaseTooLong { requested: 300001, max: 300000 })";
    let action = "try_acquire for 300,001 ms, if max_lease_duration is 300,000";
    let rule = "A longer lease is refused, with both numbers in milliseconds. (1.1)";
    check_text(action, format!("{result:?}"), expected, rule);

    for (lock, lease) in [("a", None), ("b", Some(1500)), ("c", Some(300_000))] {
        let start = Instant::now();
        let length = service.grant(lock, "alice", lease).expires_at - start;
        let expected = ms(lease.unwrap_or(20_000));
        let holds = (expected..=expected + start.elapsed()).contains(&length);
        let action = format!("the length of a lease for {lease:?} ms, if the default is 20 s");
        check(holds, &action, &length, &format!("{expected:?} (1.1)"));
    }
}

#[test]
fn a_release_ends_the_lease_and_can_be_repeated() {
    let mut service = Service::new();
    let grant = service.grant("a", "alice", None);
    for action in ["the holder's release", "the same release, repeated"] {
        let result = service.release(&grant);
        check(result.is_ok(), action, &result, "Ok(()) (1.3)");
    }
    let _ = service.renew(&grant, None);
    let action = "whether a token is valid after its release and an attempt to renew it";
    let rule = "A release ends the lease for good. (1.3)";
    check_eq(action, service.is_valid(&grant), false, rule);
    service.grant("a", "bob", None);
}

#[test]
fn an_expired_lock_needs_no_clean_up() {
    let mut service = Service::with(10, 60_000);
    let old = service.grant("a", "alice", None);
    wait_for_expiry(&old);
    let new = service.grant("a", "bob", Some(30_000));
    let _ = service.release(&old);
    let action = "whether Bob's token is valid after Alice releases her expired lease of that lock";
    let rule = "A late release does not take the lock from its next holder. (1.4)";
    check_eq(action, service.is_valid(&new), true, rule);
}

#[test]
fn only_the_holder_renews_and_within_limits() {
    let mut service = Service::new();
    let grant = service.grant("a", "alice", None);
    let held = grant.token.0;
    for (client, token) in [("bob", held), ("alice", held - 1)] {
        let mut request = grant.clone();
        request.client = client.into();
        request.token.0 = token;
        let result = service.renew(&request, None);
        let action = format!("{client} renews with token {token}, while alice holds token {held}");
        check(result.is_err(), &action, &result, "an error (1.5)");
    }

    for by in [None, Some(100_000)] {
        let start = Instant::now();
        let left = service.renew(&grant, by).map(|end| end - start);
        let minimum = ms(by.unwrap_or(30_000));
        let holds = left.as_ref().is_ok_and(|left| *left >= minimum);
        let action = format!("the time left after the holder renews a lease of 30 s by {by:?} ms");
        let expected = format!("at least {minimum:?} (1.5)");
        check(holds, &action, &left, &expected);
    }

    let result = service.renew(&grant, Some(900_000));
    let left = result.map(|end| end.saturating_duration_since(Instant::now()));
    let is_too_long = left.as_ref().is_ok_and(|left| *left > ms(600_000));
    let action = "the time left after a renewal by 900 s, if max_lease_duration is 300 s";
    let expected = "an error, or at most 300 s more than the lease had before (1.5)";
    check(!is_too_long, action, &left, expected);
}

#[test]
fn a_renewed_lease_outlives_its_first_expiry() {
    let is_valid = LEASES.into_iter().any(|lease| {
        let mut service = Service::new();
        let grant = service.grant("a", "alice", Some(lease));
        let _ = service.renew(&grant, Some(30_000));
        sleep(ms(lease));
        service.inner.cleanup_expired();
        service.is_valid(&grant)
    });
    let action = "whether a token that was renewed by 30 s outlives its old end and a clean-up";
    let rule = "`renew` extends a lease under the same token. (1.5)";
    check_eq(action, is_valid, true, rule);
}

#[test]
fn lists_and_clean_ups_tell_held_from_expired() {
    let mut service = Service::with(10, 60_000);
    service.grant("a", "bob", Some(30_000));
    wait_for_expiry(&service.grant("b", "alice", None));
    let mut service = service.inner;
    let ids = |locks: Vec<LockInfo>| locks.into_iter().map(|it| it.lock_id).collect::<Vec<_>>();
    let action = "list_locks before a clean-up, if lock a is held and lock b has expired";
    let rule = "`list_locks` shows the held locks, and never an expired one. (1.6)";
    check_eq(action, ids(service.list_locks()), vec!["a".into()], rule);
    for (call, expected) in [("first", vec!["b".into()]), ("second", vec![])] {
        let action = format!("the {call} cleanup_expired, if a is held and b has expired");
        let rule = "A clean-up returns the expired locks, so a second one finds nothing. (1.6)";
        check_eq(&action, service.cleanup_expired(), expected, rule);
    }

    let metadata = HashMap::from([("job".into(), "backup".into())]);
    let _ = service.try_acquire("c".into(), "alice".into(), Some(ms(30_000)), metadata);
    let locks = ids(service.list_client_locks(&"alice".into()));
    let action = "list_client_locks for Alice, who holds c, while Bob holds a and b was cleaned up";
    let rule = "`list_client_locks` returns the locks that this client holds. (1.6)";
    check_eq(action, locks, vec!["c".into()], rule);

    let info = service.get_lock_info(&"c".into());
    let holds =
        matches!(&info, Some(it) if it.holder == "alice" && it.metadata.contains_key("job"));
    let action = "get_lock_info for a lock that Alice has acquired with the metadata job: backup";
    check(holds, action, &info, "her name and her metadata (1.6)");
}

#[test]
fn ticks_warn_and_then_report_the_expiry_once() {
    let mut events = Vec::new();
    let holds = LEASES.into_iter().any(|lease| {
        let mut service = Service::with(lease, 5);
        service.grant("lasting", "bob", Some(300_000));
        service.grant("a", "alice", None);
        events = tick_for(&mut service, 2 * lease);
        let [warnings @ .., LockExpired { lock_id, holder }] = &events[..] else {
            return false;
        };
        let is_warning = |it: &_| matches!(it, LockExpiringSoon { lock_id, .. } if lock_id == "a");
        let has_warned = !warnings.is_empty() && warnings.iter().all(is_warning);
        has_warned && lock_id == "a" && holder == "alice"
    });
    let last_events = &events[events.len().saturating_sub(3)..];
    let action = "the last events of the ticks while Alice's lock a expires and Bob's has 300 s";
    let expected = "LockExpiringSoon for a, then one LockExpired, and none for Bob's lock (1.7)";
    check(holds, action, last_events, expected);
}

#[test]
fn a_guard_keeps_renewing() {
    let mut outcomes = Vec::new();
    let holds = LEASES.into_iter().any(|lease| {
        let mut service = Service::with(lease, 5);
        let guard = guard(&mut service, "a", lease).expect(FREE_LOCK);
        tick_for(&mut service, lease * 5 / 2);
        let token = guard.fencing_token();
        let is_valid = service
            .inner
            .is_valid(guard.lock_id(), token)
            .unwrap_or(false);
        let left = guard.time_remaining();
        outcomes.push(format!("valid: {is_valid}, {left:?} of {lease}ms left"));
        is_valid && (ms(1)..ms(2 * lease)).contains(&left)
    });
    let action = "a guard after ticks for 2.5 times its lease, tried with three leases";
    let expected = "a valid token, with some time remaining but less than two leases (1.8)";
    check(holds, action, &outcomes, expected);
}

#[test]
fn a_guard_releases_its_own_lock() {
    let mut service = Service::with(30_000, 5);
    let bobs = service.grant("c", "bob", Some(500));
    let is_refused = guard(&mut service, "c", 500).is_err() || Instant::now() >= bobs.expires_at;
    let action = "whether Alice's acquire_with_auto_renew fails while Bob holds the lock";
    check_eq(action, is_refused, true, "A held lock is refused. (1.8)");

    // The second guard loses its lease, and Alice acquires that lock again without a guard.
    let kept = guard(&mut service, "a", 30_000).expect(FREE_LOCK);
    let lost = guard(&mut service, "b", 30_000).expect(FREE_LOCK);
    let token = lost.fencing_token();
    let _ = service
        .inner
        .release(lost.lock_id(), &"alice".into(), token);
    let next = service.grant("b", "alice", None);
    drop(kept);
    drop(lost);

    let is_free = LEASES.into_iter().any(|wait| {
        tick_for(&mut service, wait);
        service.try_grant("a", "bob", None).is_some()
    });
    let action = "whether Bob gets a lock after Alice's guard is dropped, and ticks for up to 2 s";
    check_eq(action, is_free, true, "A drop releases the lock. (1.8)");
    let action = "whether Alice's new token is valid, after she has released a guard's lock by \
                  hand, acquired it again, and then dropped the old guard";
    let rule = "A guard whose lease has ended leaves a later grant of its lock valid. (1.8)";
    check_eq(action, service.is_valid(&next), true, rule);
}
