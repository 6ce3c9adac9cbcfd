//! One candidate leads at a time.

use tokio::time::{Duration, timeout};

use crate::{RegistryConfig, ServiceRegistry};

/// Section 1.10.
#[test_kit::test(start_paused = true)]
async fn the_next_candidate_leads_after_the_first() {
    let registry = ServiceRegistry::new(RegistryConfig::default());
    let short = registry
        .lease_grant(Duration::from_secs(10))
        .await
        .expect("a lease should be granted");
    let long = registry
        .lease_grant(Duration::from_secs(60))
        .await
        .expect("a lease should be granted");

    let first = registry
        .campaign("shards", "one", short)
        .await
        .expect("the first candidate should win at once");
    let leader = registry
        .leader("shards")
        .await
        .expect("the election should have a leader");
    assert_eq!(leader, "one", "the only candidate should lead");

    let second = timeout(
        Duration::from_secs(30),
        registry.campaign("shards", "two", long),
    )
    .await
    .expect("the second candidate should stop waiting when the lease of 10 s ends")
    .expect("the second candidate should win when the first one's lease ends");
    let leader = registry
        .leader("shards")
        .await
        .expect("the election should have a leader again");
    assert_eq!(
        leader, "two",
        "the waiting candidate should lead once the lease of the first has ended"
    );
    assert!(
        first < second,
        "a later leader should get a greater fencing token than the one before; got {first}, then \
         {second}"
    );
}

/// Section 1.10. Two processes ask for a free lock at the same moment, and wait for 5 s.
#[test_kit::test(start_paused = true)]
async fn one_of_two_rivals_has_to_wait() {
    let registry = ServiceRegistry::new(RegistryConfig::default());
    let rival = || async {
        let lease = registry
            .lease_grant(Duration::from_secs(60))
            .await
            .expect("a lease should be granted");
        timeout(Duration::from_secs(5), registry.lock("invoices", lease))
            .await
            .ok()
    };
    let results = tokio::join!(rival(), rival());
    assert!(
        matches!(results, (Some(Ok(_)), None) | (None, Some(Ok(_)))),
        "one call of `lock` should succeed, and the other still wait (`None`); got {results:?}"
    );
}
