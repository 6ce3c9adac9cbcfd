//! The essential rules of guards.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::Instant;

use super::driver::{check_guards, check_live_guards};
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
    check_guards(0..40);

    let mut service = Service::with(300, 5);
    let guard = guard(&mut service, "job", 400).expect(FREE_LOCK);
    let _ = catch_unwind(AssertUnwindSafe(move || {
        let _guard = guard;
        resume_unwind(Box::new("the holder fails"))
    }));
    assert!(
        becomes_free(&mut service, "job"),
        "a lease of 400 ms was still held 2 s after a panic had dropped its guard (1.8)"
    );
}

/// Section 1.8.
#[test_kit::test]
fn a_live_guard_keeps_its_lock() {
    check_live_guards(0..36);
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
