//! The essential rule of guards.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::Instant;

use super::{FREE_LOCK, LEASES, Service, guard, tick_for};

/// Ticks for up to 2 s, and returns whether Eve then gets the lock.
fn becomes_free(service: &mut Service, lock: &str) -> bool {
    LEASES.into_iter().any(|wait| {
        tick_for(service, wait);
        service.try_grant(lock, "eve", None).is_some()
    })
}

/// Section 1.8.
#[test_kit::test]
fn a_dropped_guard_frees_its_own_lock_and_no_other() {
    let mut service = Service::with(30_000, 5);
    let other = service.grant("other", "alice", Some(30_000));
    for is_panicking in [false, true] {
        let lock = format!("lock-{is_panicking}");
        let guard = guard(&mut service, &lock, 100).expect(FREE_LOCK);
        tick_for(&mut service, 120);
        let _ = catch_unwind(AssertUnwindSafe(move || {
            let _guard = guard;
            if is_panicking {
                resume_unwind(Box::new(()));
            }
        }));
        assert!(
            becomes_free(&mut service, &lock),
            "a lock was still held 2 s after its guard was dropped (in a panic: {is_panicking}) (1.8)"
        );
    }
    assert!(
        service.is_valid(&other),
        "dropping a guard has ended Alice's lease of another lock (1.8)"
    );
}

/// Section 1.8.
#[test_kit::test]
fn a_guard_that_has_lost_its_lock_leaves_the_next_holder_alone() {
    let mut service = Service::with(300, 5);
    // Alice releases each guard's lock by hand, and then it is granted again.
    let mut lose = |lock: &str, next: &str, lease: u64| {
        let guard = guard(&mut service, lock, 400).expect(FREE_LOCK);
        let _ = service
            .inner
            .release(&lock.into(), &"alice".into(), guard.fencing_token());
        let grant = service.grant(lock, next, Some(lease));
        (guard, grant)
    };
    let (lost, long) = lose("long", "bob", 200_000);
    let _short = [lose("alice's", "alice", 300), lose("bob's", "bob", 300)];

    for lock in ["alice's", "bob's"] {
        assert!(
            becomes_free(&mut service, lock),
            "{lock} lease of 300 ms was still held after 2 s: a former holder's guard must not renew it (1.8)"
        );
    }
    drop(lost);
    tick_for(&mut service, 20);
    let is_taken = service.try_grant("long", "eve", None).is_some();
    assert!(
        !is_taken || Instant::now() >= long.expires_at,
        "dropping Alice's old guard has ended Bob's lease of that lock (1.8)"
    );
}
