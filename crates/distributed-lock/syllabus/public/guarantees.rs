//! The essential rules.

use super::{Service, wait_for_expiry};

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
            }
        }
    });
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
    let _ = service.renew(&grant, Some(30_000));
    assert!(
        !service.is_valid(&grant),
        "an expired token became valid again after renew, which must not revive it (1.4)"
    );
}
