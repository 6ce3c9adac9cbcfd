//! The scenarios that the syllabus prints.

use super::{Service, wait_for_expiry};
use crate::AcquireResult::AlreadyHeld;
use crate::LockError::{InvalidFencingToken, NotHolder};

/// Section 1.3.
#[test_kit::test]
fn basic_acquire_release() {
    let mut service = Service::new();
    let grant = service.grant("my_lock", "client1", None);
    assert_eq!(grant.token.0, 1, "the first token of a service (1.2)");
    let result = service.release(&grant);
    result.expect("the holder should be able to release its lock (1.3)");
}

/// Section 1.1.
#[test_kit::test]
fn lock_contention() {
    let mut service = Service::new();
    let grant = service.grant("contested_lock", "client1", None);
    let result = service.ask("contested_lock", "client2", None);
    let Ok(AlreadyHeld { holder, expires_at }) = result else {
        panic!("client2 asked for client1's lock and got {result:?}, expected AlreadyHeld (1.1)");
    };
    assert_eq!(holder, "client1", "the holder in AlreadyHeld (1.1)");
    assert_eq!(expires_at, grant.expires_at, "AlreadyHeld's expiry (1.1)");
}

/// Section 1.2.
#[test_kit::test]
fn fencing_token_monotonic() {
    let mut service = Service::new();
    let tokens = [0, 1, 2, 3, 4].map(|n| service.grant(&format!("lock_{n}"), "client", None).token);
    let do_grow = tokens.is_sorted_by(|earlier, later| earlier < later);
    assert!(do_grow, "five locks got {tokens:?}, which must grow (1.2)");
}

/// Section 1.3.
#[test_kit::test]
fn release_wrong_client() {
    let mut service = Service::new();
    let mut grant = service.grant("lock", "client1", None);
    grant.client = "client2".into();
    let result = service.release(&grant);
    assert!(
        matches!(result, Err(NotHolder(_))),
        "client2 released client1's lock and got {result:?}, expected NotHolder (1.3)"
    );
}

/// Section 1.3.
#[test_kit::test]
fn release_wrong_token() {
    let mut service = Service::new();
    let mut grant = service.grant("lock", "client1", None);
    grant.token.0 += 1;
    let result = service.release(&grant);
    assert!(
        matches!(result, Err(InvalidFencingToken { .. })),
        "a release with too high a token gave {result:?}, expected InvalidFencingToken (1.3)"
    );
}

/// Section 1.5.
#[test_kit::test]
fn renew_extends_lease() {
    let mut service = Service::with(1000, 5000);
    let grant = service.grant("lock", "client", Some(1000));
    let result = service.renew(&grant, Some(2000));
    let end = result.expect("the holder should be able to renew its lease (1.5)");
    let rule = "renewing a lease of 1 s by 2 s must give it a later end (1.5)";
    assert!(end > grant.expires_at, "{rule}");
}

/// Section 1.4.
#[test_kit::test]
fn expired_lock_becomes_available() {
    let mut service = Service::with(10, 5);
    wait_for_expiry(&service.grant("expiring_lock", "client1", Some(1)));
    service.inner.cleanup_expired();
    let token = service.grant("expiring_lock", "client2", None).token;
    assert!(
        token.0 > 1,
        "the grant after an expiry has {token:?}, expected more than the first token, 1 (1.2)"
    );
}

/// Section 1.2.
#[test_kit::test]
fn is_valid_with_fencing_token() {
    let mut service = Service::new();
    let mut grant = service.grant("lock", "client", None);
    assert!(service.is_valid(&grant), "a fresh token is not valid (1.2)");
    grant.token.0 -= 1;
    assert!(
        !service.is_valid(&grant),
        "is_valid accepted the holder's token minus 1, but an older token is invalid (1.2)"
    );
}
