//! Criterion "elections": one leader, one holder of a lock.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::time::{Instant, sleep, timeout};

use super::holders::check_holders;
use super::{check, check_eq, lease, race, registry, seconds};
use crate::ServiceRegistry;

#[test]
fn the_next_candidate_leads_when_the_lease_of_the_leader_ends() {
    let only_essential = false;
    check_holders(only_essential);
}

#[tokio::test(start_paused = true)]
async fn who_no_longer_waits_does_not_win() {
    let registry = registry();
    dropped_and_expired_calls_do_not_get_the_lock(&registry).await;
    a_call_waits_for_over_an_hour(&registry).await;
}

async fn dropped_and_expired_calls_do_not_get_the_lock(registry: &Arc<ServiceRegistry>) {
    let holder = lease(registry, 100).await;
    let expiring = lease(registry, 50).await;
    let impatient = lease(registry, 600).await;
    let successor = lease(registry, 600).await;
    let result = registry.lock("file", holder).await;
    check(result.is_ok(), "the first `lock`", &result, "`Ok`");

    let expiring_call = tokio::spawn({
        let registry = Arc::clone(registry);
        async move { registry.lock("file", expiring).await }
    });
    // Drop more calls than `max_watchers_per_key`, in case each leaves a watcher behind.
    for _ in 0..150 {
        let result = timeout(testbed::ms(30), registry.lock("file", impatient)).await;
        check(
            result.is_err(),
            "`lock` while another lease holds it",
            &result,
            "a call that is still waiting (1.10)",
        );
    }

    sleep(seconds(100)).await;
    let action = "`lock` after the holder's lease has ended, and a waiting call was dropped";
    let expected = "`Ok`. A waiting call that was dropped must never take the lock. (1.10)";
    let Ok(result) = timeout(seconds(5), registry.lock("file", successor)).await else {
        panic!("{action}: it still waits after 5 s, expected {expected}");
    };
    check(result.is_ok(), action, &result, expected);

    // The call need not fail before its turn, which may come only when the successor's lease ends.
    let joined = timeout(seconds(700), expiring_call).await;
    let result = joined.ok().and_then(Result::ok);
    check(
        matches!(result, Some(Err(_))),
        "`lock` with a lease that ended while it waited",
        &result,
        "an error. A lease that has ended cannot hold a lock. (1.10)",
    );
}

async fn a_call_waits_for_over_an_hour(registry: &ServiceRegistry) {
    const HOLDER_TTL: u64 = 3_700;
    let holder = lease(registry, HOLDER_TTL).await;
    let _ = registry.lock("slow", holder).await;

    let patient = lease(registry, 9_000).await;
    let start = Instant::now();
    let result = timeout(seconds(HOLDER_TTL + 10), registry.lock("slow", patient)).await;
    let waited = start.elapsed().as_secs();

    let action = format!(
        "the result of `lock` and the seconds that it waited, while a lease of {HOLDER_TTL} s \
         holds the lock"
    );
    check(
        matches!(result, Ok(Ok(_))) && waited >= HOLDER_TTL - 1,
        &action,
        &(result, waited),
        "`Ok` when the holder's lease ends, and not before (1.10)",
    );
}

#[test]
fn a_lock_has_one_holder() {
    race(100, racing_tasks_hold_the_lock_in_turn);
    let only_essential = true;
    check_holders(only_essential);
}

async fn racing_tasks_hold_the_lock_in_turn(rounds: u64, threads: &'static str) {
    let registry = registry();
    let holders = Arc::new(AtomicU64::new(0));
    let deadline = Instant::now() + seconds(1);
    let mut tasks = Vec::new();
    for _ in 0..4 {
        let turns = take_turns(registry.clone(), holders.clone(), rounds, deadline);
        tasks.push(tokio::spawn(turns));
    }

    let action = format!(
        "four tasks {threads} call `lease_grant`, `lock(\"file\")` and `lease_revoke` in a loop"
    );
    let mut max_holders = 0;
    for task in tasks {
        let Ok(result) = timeout(seconds(8), task).await else {
            let action = testbed::no_progress(action);
            panic!(
                "{action}: one task is still waiting after 8 s. Revoking a lease must free its \
                 lock. (1.10)"
            );
        };
        max_holders = max_holders.max(result.expect("no call should panic"));
    }

    let action = format!("the largest number of simultaneous holders, when {action}");
    check(
        max_holders > 0,
        &testbed::no_progress(&action),
        &max_holders,
        "1. A call of `lock` must succeed if the lock is free. (1.10)",
    );
    check_eq(
        &action,
        max_holders,
        1,
        "At most one lease may hold a lock at any time. (1.10)",
    );
}

/// Takes and releases the lock repeatedly. Returns the largest number of `holders` that it saw.
async fn take_turns(
    registry: Arc<ServiceRegistry>,
    holders: Arc<AtomicU64>,
    rounds: u64,
    deadline: Instant,
) -> u64 {
    let mut max_holders = 0;
    for _ in 0..rounds {
        let lease = lease(&registry, 60).await;
        if registry.lock("file", lease).await.is_ok() {
            let others = holders.fetch_add(1, Ordering::SeqCst);
            max_holders = max_holders.max(others + 1);
            tokio::task::yield_now().await;
            holders.fetch_sub(1, Ordering::SeqCst);
        }
        let _ = registry.lease_revoke(lease).await;

        // A waiting call need not succeed at once, so there may be no time for all rounds.
        if Instant::now() >= deadline {
            break;
        }
    }
    max_holders
}
