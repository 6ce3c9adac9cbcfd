//! The essential rules of the service.

use super::{LEASES, Service, tick_for, wait_for_expiry};

/// Section 1.1.
#[test_kit::test]
fn a_lock_has_one_holder_at_a_time() {
    test_kit::for_seeds(30, |run| {
        let mut service = Service::new();
        let mut grants = vec![service.grant("lock", "alice", None)];
        let mut holder = Some(("alice", grants[0].token));
        run.step(format!("the holder is {holder:?}"));
        for _ in 0..40 {
            let client = run.pick(&["alice", "bob"]);
            if holder.is_some_and(|(name, _)| name == client) || run.chance(50) {
                let mut request = run.pick(&grants);
                request.client = client.into();
                let is_holder = holder == Some((client, request.token));
                if !is_holder && run.chance(30) {
                    let result = service.renew(&request, None);
                    run.step(format!("{client} renews {:?}: {result:?}", request.token));
                    assert!(
                        result.is_err(),
                        "only the holder, {holder:?}, may renew (1.5){run}"
                    );
                    continue;
                }
                request.token.0 += if run.chance(20) { 1000 } else { 0 };
                let result = service.release(&request);
                run.step(format!("{client} releases {:?}: {result:?}", request.token));
                if holder == Some((client, request.token)) {
                    holder = None;
                }
            } else if let Some(grant) = service.try_grant("lock", client, None) {
                run.step(format!("{client} acquires the lock with {:?}", grant.token));
                assert!(
                    holder.is_none(),
                    "{client} was granted the lock, although {holder:?} still held it (1.1){run}"
                );
                holder = Some((client, grant.token));
                grants.push(grant);
            } else {
                assert!(
                    holder.is_some(),
                    "{client} was refused a lock that is free (1.3){run}"
                );
            }
            for grant in &grants {
                let is_held = holder.is_some_and(|(_, token)| token == grant.token);
                assert_eq!(
                    service.is_valid(grant),
                    is_held,
                    "is_valid for {:?}, if the holder is {holder:?} (1.2){run}",
                    grant.token
                );
            }
        }
    });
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
    let mut service = Service::with(10, 5);
    let mut tokens = Vec::new();
    for client in ["alice", "alice", "alice", "bob", "bob", "alice"] {
        if let Some(grant) = service.try_grant("lock", client, Some(10)) {
            tokens.push(grant.token);
            // Every second lease is released, and the others expire.
            if tokens.len() % 2 == 1 || service.release(&grant).is_err() {
                wait_for_expiry(&grant);
            }
        }
    }
    let do_grow = !tokens.is_empty() && tokens.is_sorted_by(|earlier, later| earlier < later);
    assert!(
        do_grow,
        "one lock was granted with {tokens:?}, and its leases expired or were released in turn. \
         Each token must be greater than the last (1.2)"
    );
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
    let mut service = Service::with(10, 60_000);
    let old = service.grant("lock", "alice", Some(10));
    wait_for_expiry(&old);
    let new = service.grant("lock", "bob", Some(30_000));
    service.inner.cleanup_expired();
    assert!(
        service.is_valid(&new),
        "a clean-up of Alice's expired lease has ended Bob's (1.4)"
    );
}
