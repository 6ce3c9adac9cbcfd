//! The essential rules of the service. `check` tests one of them on random histories.

use super::driver::{Guards, Rule, check};
use super::{LEASES, Service, tick_for, wait_for_expiry};

/// Section 1.1.
#[test_kit::test]
fn a_lock_has_one_holder_at_a_time() {
    check(&[Rule::OneHolder, Rule::OnlyTheHolder], Guards::None, 0..40);
}

/// Section 1.1.
#[test_kit::test]
fn a_renewed_lease_is_not_ended_early() {
    // On a busy machine, a short lease can expire before it is renewed.
    let renewed = LEASES.into_iter().find_map(|lease| {
        let mut service = Service::with(30_000, 5);
        let grant = service.grant("lock", "alice", Some(lease));
        service.renew(&grant, Some(30_000)).ok()?;
        Some((service, lease))
    });
    let (mut service, lease) = renewed.expect("the holder should be able to renew its lease (1.5)");
    tick_for(&mut service, lease + 10);
    service.inner.cleanup_expired();
    assert!(
        service.try_grant("lock", "bob", None).is_none(),
        "Bob got the lock after {lease} ms, although Alice had renewed her lease by 30 s (1.1)"
    );
}

/// Section 1.2.
#[test_kit::test]
fn tokens_grow_after_releases_and_expiries() {
    check(&[Rule::Tokens], Guards::Few, 0..59);
}

/// Section 1.4.
#[test_kit::test]
fn an_expired_lease_is_never_valid() {
    let mut service = Service::with(10, 5000);
    let grant = service.grant("lock", "alice", Some(10));
    wait_for_expiry(&grant);
    assert!(
        !service.is_valid(&grant),
        "is_valid accepted a token after its lease of 10 ms had expired (1.4)"
    );
    let result = service.renew(&grant, Some(30_000));
    assert!(
        result.is_err() && !service.is_valid(&grant),
        "renew gave {result:?} for an expired lease, but must fail and leave it invalid (1.4)"
    );
}

/// Section 1.4.
#[test_kit::test]
fn the_next_client_gets_an_expired_lock() {
    check(&[Rule::Expiry], Guards::None, 0..40);
}
