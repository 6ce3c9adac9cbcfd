//! The tests of the syllabus, on the system's clock.

use std::collections::HashMap;
use std::thread;
use std::time::{Duration, Instant};

use crate::{AcquireResult, FencingToken, LockError, LockService, LockServiceConfig};

/// Acquires a free lock: the token and the end of the grant.
fn acquire(
    service: &mut LockService,
    lock: &str,
    client: &str,
    lease: Option<Duration>,
) -> (FencingToken, Instant) {
    let result = service.try_acquire(lock.to_string(), client.to_string(), lease, HashMap::new());
    match result.expect("`try_acquire` should grant a free lock") {
        AcquireResult::Acquired {
            fencing_token,
            expires_at,
        } => (fencing_token, expires_at),
        other => panic!("{client} asks for the free lock {lock}: got {other:?}, expected Acquired"),
    }
}

/// Section 1.4.
#[test_kit::test]
fn the_first_grant_has_token_one_and_can_be_released() {
    let mut service = LockService::new(LockServiceConfig::default());
    let (token, _) = acquire(&mut service, "my_lock", "client1", None);
    assert_eq!(
        token.0, 1,
        "the first grant of a service should have the token 1"
    );
    service
        .release(&"my_lock".to_string(), &"client1".to_string(), token)
        .expect("the holder should be able to release with the token of its grant");
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn a_held_lock_names_its_holder() {
    let mut service = LockService::new(LockServiceConfig::default());
    let (_, end) = acquire(&mut service, "contested_lock", "client1", None);
    let second = service
        .try_acquire(
            "contested_lock".to_string(),
            "client2".to_string(),
            None,
            HashMap::new(),
        )
        .expect("asking for a held lock should give `Ok(AlreadyHeld)`, not an error");
    match second {
        AcquireResult::AlreadyHeld { holder, expires_at } => assert_eq!(
            (holder.as_str(), expires_at),
            ("client1", end),
            "`AlreadyHeld` should name the holder and the end of its lease"
        ),
        other => panic!(
            "client2 asks for a lock that client1 holds: got {other:?}, expected \
                         AlreadyHeld"
        ),
    }
}

/// Section 1.4.
#[test_kit::test]
fn tokens_rise_from_lock_to_lock() {
    let mut service = LockService::new(LockServiceConfig::default());
    let tokens: Vec<u64> = (0..5)
        .map(|lock| acquire(&mut service, &format!("lock_{lock}"), "client", None))
        .map(|(token, _)| token.0)
        .collect();
    assert!(
        tokens.windows(2).all(|pair| pair[1] > pair[0]),
        "each grant should have a greater token than all before it, of any lock; got {tokens:?}"
    );
}

/// Section 1.7, hint 7.
#[test_kit::test]
fn another_client_cannot_release() {
    let mut service = LockService::new(LockServiceConfig::default());
    let (token, _) = acquire(&mut service, "lock", "client1", None);
    let error = service
        .release(&"lock".to_string(), &"client2".to_string(), token)
        .expect_err("the release should be refused: client2 does not hold the lock");
    assert!(
        matches!(error, LockError::NotHolder(_)),
        "expected `NotHolder`, because another client holds the lock; got {error:?}"
    );
}

/// Section 1.7, hint 7.
#[test_kit::test]
fn another_token_cannot_release() {
    let mut service = LockService::new(LockServiceConfig::default());
    let (token, _) = acquire(&mut service, "lock", "client1", None);
    let wrong = FencingToken(token.0 + 1);
    let error = service
        .release(&"lock".to_string(), &"client1".to_string(), wrong)
        .expect_err("the release should be refused: the token is not that of the grant");
    assert!(
        matches!(error, LockError::InvalidFencingToken { .. }),
        "expected `InvalidFencingToken`, because the client holds the lock under another token; \
         got {error:?}"
    );
}

/// Section 1.7, hint 6.
#[test_kit::test]
fn a_renewal_puts_the_end_off() {
    let config = LockServiceConfig {
        default_lease_duration: 1000,
        ..Default::default()
    };
    let mut service = LockService::new(config);
    let lease = Some(Duration::from_millis(1000));
    let (token, before) = acquire(&mut service, "lock", "client", lease);
    let after = service
        .renew(
            &"lock".to_string(),
            &"client".to_string(),
            token,
            Some(Duration::from_millis(2000)),
        )
        .expect("the holder should be able to renew a valid lease");
    assert!(
        after > before,
        "a renewal by 2 s should move the end of a lease of 1 s past {before:?}; got {after:?}"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
fn an_expired_lock_is_free_again() {
    let config = LockServiceConfig {
        default_lease_duration: 10,
        cleanup_interval: 5,
        ..Default::default()
    };
    let mut service = LockService::new(config);
    let lease = Some(Duration::from_millis(1));
    acquire(&mut service, "expiring_lock", "client1", lease);
    thread::sleep(Duration::from_millis(10));
    service.cleanup_expired();
    let (token, _) = acquire(&mut service, "expiring_lock", "client2", None);
    assert!(
        token.0 > 1,
        "the second grant should have a token above 1: no expiry or clean-up resets the counter; \
         got {token:?}"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test]
fn only_the_token_of_the_holder_is_valid() {
    let mut service = LockService::new(LockServiceConfig::default());
    let (token, _) = acquire(&mut service, "lock", "client", None);
    let lock = "lock".to_string();
    assert!(
        service
            .is_valid(&lock, token)
            .expect("`is_valid` should return `Ok` for a lock that is held"),
        "the token of the current grant should be valid"
    );
    let old = FencingToken(token.0 - 1);
    assert!(
        !service.is_valid(&lock, old).unwrap_or(false),
        "a smaller token should not be valid: only that of the last grant is"
    );
}
