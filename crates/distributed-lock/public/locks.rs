//! Leases on a clock that the test controls.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use crate::{
    AcquireResult, Clock, FencingToken, LockError, LockService, LockServiceConfig,
    LockServiceEvent, ManualClock,
};

fn service() -> (LockService, Arc<ManualClock>) {
    let clock = Arc::new(ManualClock::new());
    let service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    (service, clock)
}

/// Whether the client got the lock.
fn gets(service: &mut LockService, lock: &str, client: &str) -> bool {
    let result = service.try_acquire(lock.to_string(), client.to_string(), None, HashMap::new());
    matches!(result, Ok(AcquireResult::Acquired { .. }))
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn a_silent_holder_loses_the_lock_when_its_lease_ends() {
    let (mut service, clock) = service();
    assert!(
        gets(&mut service, "door", "alice"),
        "alice should get the lock, which is free"
    );
    clock.advance(Duration::from_secs(29));
    assert!(
        !gets(&mut service, "door", "bob"),
        "bob asks after 29 s: expected a refusal, since \
                                                 one second of alice's lease is left"
    );
    clock.advance(Duration::from_secs(2));
    assert!(
        gets(&mut service, "door", "bob"),
        "bob asks after 31 s: expected a grant, since \
                                                alice's lease has ended"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn a_lease_that_is_over_cannot_be_renewed() {
    let (mut service, clock) = service();
    assert!(
        gets(&mut service, "door", "alice"),
        "alice should get the lock, which is free"
    );
    clock.advance(Duration::from_secs(31));
    let (door, alice) = ("door".to_string(), "alice".to_string());
    let error = service
        .renew(&door, &alice, FencingToken(1), None)
        .expect_err("the renewal should be refused: an expired lease never becomes valid again");
    assert!(
        matches!(error, LockError::Expired),
        "expected `Expired`, because alice's lease of 30 s has ended; got {error:?}"
    );
}

/// Section 1.7, hints 1 and 2.
#[test_kit::test]
fn a_release_may_be_repeated() {
    let (mut service, _clock) = service();
    assert!(
        gets(&mut service, "door", "alice"),
        "alice should get the lock, which is free"
    );
    let (door, alice) = ("door".to_string(), "alice".to_string());
    service
        .release(&door, &alice, FencingToken(1))
        .expect("the holder should be able to release with the token of its grant");
    service
        .release(&door, &alice, FencingToken(1))
        .expect("a repeated release should succeed too: the first answer may have been lost");
}

/// Section 1.10.
#[test_kit::test]
fn a_tick_tells_of_a_lease_that_ran_out() {
    let (mut service, clock) = service();
    assert!(
        gets(&mut service, "door", "alice"),
        "alice should get the lock, which is free"
    );
    clock.advance(Duration::from_secs(31));
    grant(&mut service, "bob");
    let events = service.tick();
    assert!(
        matches!(&events[..], [LockServiceEvent::LockExpired { holder, .. }] if holder == "alice"),
        "expected exactly one `LockExpired` for alice, whose lease of 30 s has ended, although \
         bob got the lock before the tick; got {events:?}"
    );
    let events = service.tick();
    assert!(
        events.is_empty(),
        "an expiry should be reported only once; got {events:?} from the next tick"
    );
}

/// Section 1.9.
#[test_kit::test]
fn the_end_of_a_session_frees_the_locks_of_one_client() {
    let (mut service, clock) = service();
    for (lock, client) in [("attic", "alice"), ("door", "alice"), ("gate", "bob")] {
        assert!(
            gets(&mut service, lock, client),
            "{client} should get the {lock}, which is free"
        );
        clock.advance(Duration::from_secs(10));
    }
    assert_eq!(
        service.end_session(&"alice".to_string()),
        ["door"],
        "`end_session` should return exactly the locks that alice still holds, and her lease of the \
         attic has expired"
    );
    let held = service.list_locks();
    assert_eq!(
        held.len(),
        1,
        "only bob's lock should be held after the end of alice's session; got {held:?}"
    );
    assert_eq!(
        held[0].holder, "bob",
        "bob should keep his lock: only the session of alice has ended"
    );
}

/// Section 1.6, hint 3.
#[test_kit::test]
fn a_lease_has_a_maximum() {
    let (mut service, _clock) = service();
    let lease = Some(Duration::from_secs(301));
    let result = service.try_acquire("door".into(), "alice".into(), lease, HashMap::new());
    assert!(
        matches!(result, Err(LockError::LeaseTooLong { .. })),
        "expected `LeaseTooLong`, because 301 s is more than `max_lease_duration`; got {result:?}"
    );
}

/// Section 1.10, hint 4.
#[test_kit::test]
fn a_holder_is_warned_before_its_lease_ends() {
    let clock = Arc::new(ManualClock::new());
    let config = LockServiceConfig {
        renewal_margin: 0.2,
        ..Default::default()
    };
    let mut service = LockService::with_clock(config, clock.clone());
    grant(&mut service, "alice");
    clock.advance(Duration::from_secs(20));
    let events = service.tick();
    assert!(
        events.is_empty(),
        "expected no warning while 10 of 30 s are left, since `renewal_margin` is 0.2; got {events:?}"
    );
    clock.advance(Duration::from_secs(5));
    let events = service.tick();
    assert!(
        matches!(&events[..], [LockServiceEvent::LockExpiringSoon { holder, .. }] if holder == "alice"),
        "expected exactly one `LockExpiringSoon` for alice: the 5 s that are left are within \
         `renewal_margin`; got {events:?}"
    );
}

/// Acquires the door, which is free.
fn grant(service: &mut LockService, client: &str) -> FencingToken {
    match service.try_acquire("door".into(), client.into(), None, HashMap::new()) {
        Ok(AcquireResult::Acquired { fencing_token, .. }) => fencing_token,
        other => panic!("{client} asks for a free lock: expected `Acquired`, got {other:?}"),
    }
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn the_instant_between_two_leases_belongs_to_the_second() {
    let (mut service, clock) = service();
    grant(&mut service, "alice");
    clock.advance(Duration::from_secs(30));
    assert!(
        gets(&mut service, "door", "bob"),
        "bob asks after exactly 30 s: expected a grant, since a lease has expired at `expires_at`"
    );
}

/// Section 1.3, hint 6.
#[test_kit::test]
fn the_holder_is_refused_too() {
    let (mut service, clock) = service();
    grant(&mut service, "alice");
    clock.advance(Duration::from_secs(20));
    assert!(
        !gets(&mut service, "door", "alice"),
        "alice asks for the lock that she holds: expected a refusal, since this may be another thread"
    );
    clock.advance(Duration::from_secs(20));
    assert!(
        gets(&mut service, "door", "bob"),
        "bob asks after 40 s: expected a grant, since alice's refused request at 20 s must not \
         extend her lease of 30 s"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_client_that_returns_gets_a_greater_token() {
    let (mut service, clock) = service();
    let first = grant(&mut service, "alice");
    assert_eq!(
        first,
        FencingToken(1),
        "the first grant should have the token 1"
    );
    clock.advance(Duration::from_secs(40));
    assert!(
        !service
            .is_valid(&"door".to_string(), first)
            .unwrap_or(false),
        "after 40 s, the token of a lease of 30 s should no longer be valid"
    );
    let second = grant(&mut service, "alice");
    assert!(
        second > first,
        "alice's second grant should have a greater token than {first:?}; got {second:?}"
    );
}

/// Section 1.7, hints 1 and 2.
#[test_kit::test]
fn a_duplicate_release_leaves_the_next_lease_alone() {
    let (mut service, _clock) = service();
    let (door, alice) = ("door".to_string(), "alice".to_string());
    let token = grant(&mut service, "alice");
    service
        .release(&door, &alice, token)
        .expect("the holder should be able to release");
    grant(&mut service, "bob");
    let repeated = service.release(&door, &alice, token);
    assert!(
        !gets(&mut service, "door", "carol"),
        "carol should be refused: a second copy of alice's release does not end bob's lease"
    );
    repeated.expect("a repeated release should succeed, even if bob holds the lock by then");
}

/// Section 1.3, hint 9.
#[test_kit::test]
fn a_token_lasts_through_a_renewal_and_ends_with_the_release() {
    let (mut service, clock) = service();
    let (door, alice) = ("door".to_string(), "alice".to_string());
    let token = grant(&mut service, "alice");
    clock.advance(Duration::from_secs(15));
    service
        .renew(&door, &alice, token, None)
        .expect("the holder should be able to renew in time");
    service
        .release(&door, &alice, token)
        .expect("the release should succeed: a renewal keeps the token");
    assert!(
        !service.is_valid(&door, token).unwrap_or(false),
        "the token should not be valid after the release"
    );
    let late = service.renew(&door, &alice, token, None);
    assert!(
        late.is_err(),
        "a renewal after the release should be refused; got {late:?}"
    );
}

/// Section 1.3, hint 8.
#[test_kit::test]
fn only_the_current_grant_releases_or_renews() {
    // The client, and its token: of an earlier grant, of the current one, or a greater one.
    for (client, index) in [("alice", 0), ("alice", 2), ("bob", 0), ("bob", 1)] {
        let (mut service, clock) = service();
        let (door, client) = ("door".to_string(), client.to_string());
        let earlier = grant(&mut service, "alice");
        clock.advance(Duration::from_secs(30));
        let current = grant(&mut service, "alice");
        let token = [earlier, current, FencingToken(current.0 + 1)][index];
        let _ = service.renew(&door, &client, token, Some(Duration::from_secs(90)));
        let _ = service.release(&door, &client, token);
        let is_granted = [29, 1].map(|seconds| {
            clock.advance(Duration::from_secs(seconds));
            gets(&mut service, "door", "carol")
        });
        assert_eq!(
            is_granted,
            [false, true],
            "whether carol gets the lock after 29 s and after 30 s: alice holds it with {current:?}, \
             so a renewal and a release by {client} with {token:?} should change nothing"
        );
    }
}

/// Section 1.7, hints 6 and 8.
#[test_kit::test]
fn a_late_renewal_does_not_cut_a_lease_short() {
    let (mut service, clock) = service();
    let (door, alice) = ("door".to_string(), "alice".to_string());
    let start = clock.now();
    let token = grant(&mut service, "alice");
    let ends = [(15, 30), (5, 10)].map(|(wait, extension)| {
        clock.advance(Duration::from_secs(wait));
        let end = service.renew(&door, &alice, token, Some(Duration::from_secs(extension)));
        end.expect("the holder should be able to renew in time") - start
    });
    assert_eq!(
        ends,
        [Duration::from_secs(45); 2],
        "the end of the lease after a renewal by 30 s at 15 s, and after one by 10 s at 20 s: an \
         extension counts from now, but never makes the lease end earlier"
    );
    clock.advance(Duration::from_secs(24));
    assert!(
        !gets(&mut service, "door", "bob"),
        "bob asks after 44 s: expected a refusal, since alice was promised 45 s"
    );
}

/// Section 1.3, hint 5.
#[test_kit::test]
fn no_clean_up_ends_a_renewed_lease_or_resets_the_tokens() {
    let (mut service, clock) = service();
    let (door, alice) = ("door".to_string(), "alice".to_string());
    let token = grant(&mut service, "alice");
    for round in 1..=20 {
        let renewed = service.renew(&door, &alice, token, None);
        renewed.expect("the holder should be able to renew in time");
        clock.advance(Duration::from_secs(20));
        service.cleanup_expired();
        service.tick();
        assert!(
            !gets(&mut service, "door", "bob"),
            "bob asks after a clean-up, 20 s after alice's renewal {round} by 30 s: expected a refusal"
        );
    }
    service.end_session(&alice);
    for _ in 0..3 {
        clock.advance(Duration::from_secs(86_400));
        service.tick();
    }
    let next = grant(&mut service, "bob");
    assert!(
        next > token,
        "after three idle days, the next grant should have a greater token than {token:?}; got {next:?}"
    );
}
