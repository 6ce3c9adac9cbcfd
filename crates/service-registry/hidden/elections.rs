//! Criterion "elections": one leader, one holder of a lock.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::time::{Instant, sleep, timeout};

use super::holders::check_holders;
use super::{check, check_eq, lease, race, registry, seconds};

#[test]
fn the_next_candidate_leads_when_the_lease_of_the_leader_ends() {
    check_holders(false);
}

#[tokio::test(start_paused = true)]
async fn who_no_longer_waits_does_not_win() {
    let registry = registry();
    let [holder, lost, impatient, last] = [
        lease(&registry, 100).await,
        lease(&registry, 50).await,
        lease(&registry, 600).await,
        lease(&registry, 600).await,
    ];
    let held = registry.lock("file", holder).await;
    check(held.is_ok(), "the first `lock`", &held, "`Ok`");
    let with_lost = Arc::clone(&registry);
    let with_lost = tokio::spawn(async move { with_lost.lock("file", lost).await });
    for _ in 0..150 {
        let waited = timeout(testbed::ms(30), registry.lock("file", impatient)).await;
        check(
            waited.is_err(),
            "`lock` while another lease holds it",
            &waited,
            "a call that is still waiting (1.10)",
        );
    }
    sleep(seconds(100)).await;
    let got = timeout(seconds(5), registry.lock("file", last)).await;
    let done = "`lock` after the holder's lease has ended, and a waiting call was dropped";
    let rule = "`Ok`. A waiting call that was dropped must never take the lock. (1.10)";
    let got = got.unwrap_or_else(|_| panic!("{done}: it still waits after 5 s, expected {rule}"));
    check(got.is_ok(), done, &got, rule);
    let ended = timeout(seconds(700), with_lost)
        .await
        .ok()
        .and_then(Result::ok);
    let done = "`lock` with a lease that ended while it waited";
    check(
        matches!(ended, Some(Err(_))),
        done,
        &ended,
        "an error. A lease that has ended cannot hold a lock. (1.10)",
    );
    let _ = registry.lock("slow", lease(&registry, 3_700).await).await;
    let (patient, start) = (lease(&registry, 9_000).await, Instant::now());
    let got = (
        timeout(seconds(3_710), registry.lock("slow", patient)).await,
        start.elapsed().as_secs(),
    );
    let done = "the result of `lock` and the seconds that it waited, while a lease of 3,700 s holds the lock";
    check(
        matches!(got, (Ok(Ok(_)), 3_699..)),
        done,
        &got,
        "`Ok` when the holder's lease ends, and not before (1.10)",
    );
}

#[test]
fn a_lock_has_one_holder() {
    race(100, async |rounds, threads| {
        let registry = registry();
        let holders = Arc::new(AtomicU64::new(0));
        let start = Instant::now();
        let tasks = (0..4).map(|_| {
            let (registry, holders) = (Arc::clone(&registry), Arc::clone(&holders));
            tokio::spawn(async move {
                let mut most = 0;
                // A waiting call need not succeed at once, so there may be time for fewer rounds.
                for _ in (0..rounds).take_while(|round| *round == 0 || start.elapsed() < seconds(1))
                {
                    let lease = lease(&registry, 60).await;
                    if registry.lock("file", lease).await.is_ok() {
                        most = most.max(holders.fetch_add(1, Ordering::SeqCst) + 1);
                        tokio::task::yield_now().await;
                        holders.fetch_sub(1, Ordering::SeqCst);
                    }
                    let _ = registry.lease_revoke(lease).await;
                }
                most
            })
        });
        let done = format!(
            "four tasks {threads} call `lease_grant`, `lock(\"file\")` and `lease_revoke` in a loop"
        );
        let mut most = 0;
        for task in tasks.collect::<Vec<_>>() {
            let Ok(result) = timeout(seconds(8), task).await else {
                let done = testbed::no_progress(done);
                panic!(
                    "{done}: one task is still waiting after 8 s. Revoking a lease must free its lock. (1.10)"
                );
            };
            most = most.max(result.expect("no call should panic"));
        }
        let done = format!("the largest number of simultaneous holders, when {done}");
        testbed::check(
            most > 0,
            &testbed::no_progress(&done),
            &most,
            "1. A call of `lock` must succeed if the lock is free. (1.10)",
        );
        check_eq(
            &done,
            most,
            1,
            "At most one lease may hold a lock at any time. (1.10)",
        );
    });
    check_holders(true);
}
