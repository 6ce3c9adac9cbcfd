//! Watches and leases.

use std::sync::Arc;

use tokio::time::{Duration, sleep, timeout};

use super::keys::put;
use crate::{
    GetOptions, LeaseId, PutOptions, RegistryConfig, RegistryError, Revision, ServiceRegistry,
    WatchEvent, WatchHandle, WatchOptions, WatchResponse,
};

fn registry() -> ServiceRegistry {
    ServiceRegistry::new(RegistryConfig::default())
}

/// Section 1.7.
#[test_kit::test]
async fn test_lease_lifecycle() {
    let registry = registry();
    let lease = registry
        .lease_grant(Duration::from_secs(60))
        .await
        .expect("a lease should be granted");
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    registry
        .put("/ephemeral", b"data".to_vec(), options)
        .await
        .expect("a put with a live lease should succeed");

    let info = registry
        .lease_info(lease)
        .await
        .expect("`lease_info` should find the live lease");
    assert_eq!(
        info.keys,
        ["/ephemeral"],
        "the lease should list the key that was put with it"
    );

    registry
        .lease_revoke(lease)
        .await
        .expect("revoking a live lease should succeed");
    let found = registry.get("/ephemeral", GetOptions::default()).await;
    assert!(
        matches!(found, Err(RegistryError::KeyNotFound(_))),
        "expected `KeyNotFound`, because revoking a lease deletes its keys; got {found:?}"
    );
}

/// Section 1.6, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_watch_events() {
    let registry = Arc::new(registry());
    let options = WatchOptions {
        start_revision: None,
        prefix: false,
        prev_kv: false,
        filters: Vec::new(),
    };
    let mut watch = registry
        .watch("/watched", options)
        .await
        .expect("the first watcher of a key should be accepted");

    let writer = Arc::clone(&registry);
    tokio::spawn(async move {
        sleep(Duration::from_millis(10)).await;
        let options = PutOptions::default();
        writer
            .put("/watched", b"new".to_vec(), options)
            .await
            .expect("a put without options should succeed");
    });

    let response = timeout(Duration::from_secs(1), watch.next()).await;
    let response = response
        .expect("an event should arrive within a second")
        .expect("the watcher should not end");
    assert_eq!(
        response.events.len(),
        1,
        "one put should give one event; got {response:?}"
    );
    assert!(
        matches!(response.events[0], WatchEvent::Put(_)),
        "the event of a put should be `Put`; got {response:?}"
    );
}

async fn watch_from(registry: &ServiceRegistry, revision: Revision) -> WatchHandle {
    let options = WatchOptions {
        start_revision: Some(revision),
        prefix: false,
        prev_kv: false,
        filters: Vec::new(),
    };
    let watch = registry.watch("/api", options).await;
    watch.expect("a watch from a revision that is not compacted should be accepted")
}

async fn next(watch: &mut WatchHandle, expected: &str) -> Option<WatchResponse> {
    let response = timeout(Duration::from_secs(1), watch.next()).await;
    response.unwrap_or_else(|_| panic!("`next` still waits after a second; expected {expected}"))
}

/// Puts `/api` under a new lease.
async fn put_leased(registry: &ServiceRegistry, seconds: u64) -> LeaseId {
    let lease = registry
        .lease_grant(Duration::from_secs(seconds))
        .await
        .expect("a lease should be granted");
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    registry
        .put("/api", b"10.0.0.1".to_vec(), options)
        .await
        .expect("a put with a live lease should succeed");
    lease
}

/// Section 1.6, hint 1.
/// The client has read revision 1. Writes come before, during and after its call of `watch`.
#[test_kit::test(start_paused = true)]
async fn nothing_is_missed_between_list_and_watch() {
    let registry = registry();
    put(&registry, "/api", "listed").await;
    put(&registry, "/api", "before").await;

    let both = async { tokio::join!(watch_from(&registry, 2), put(&registry, "/api", "during")) };
    let (mut watch, _) = timeout(Duration::from_secs(1), both)
        .await
        .expect("a simultaneous `watch` and `put` should both return");
    put(&registry, "/api", "after").await;

    for revision in 2..=4 {
        let response = next(&mut watch, &format!("revision {revision}")).await;
        assert_eq!(
            response.map(|response| response.revision),
            Some(revision),
            "a watch from revision 2 should get 2, 3 and 4, each once"
        );
    }
}

/// Section 1.6, hint 2. Ten writes meet a queue of two responses that the client does not read.
#[test_kit::test(start_paused = true)]
async fn a_sleeping_client_learns_that_it_fell_behind() {
    let registry = ServiceRegistry::new(RegistryConfig {
        event_buffer_size: 2,
        ..RegistryConfig::default()
    });
    let mut watch = watch_from(&registry, 1).await;
    for _ in 0..10 {
        timeout(Duration::from_secs(1), put(&registry, "/api", "value"))
            .await
            .expect("a put should not wait for a watcher");
        sleep(Duration::from_millis(1)).await;
    }

    let mut revisions = Vec::new();
    for _ in 0..10 {
        match next(&mut watch, "the waiting responses, and then `None`").await {
            Some(response) => revisions.push(response.revision),
            None => break,
        }
    }
    assert!(
        matches!(revisions[..], [1, 2] | [1, 2, 3] | [1, 2, 3, 4]),
        "expected the first two to four revisions, and then `None`; got {revisions:?}"
    );
}

/// Section 1.7, hint 2. A lease of 10 s is renewed at 4, 8 and 12 s, and then its process crashes.
#[test_kit::test(start_paused = true)]
async fn watchers_hear_of_a_crash_one_ttl_after_the_last_renewal() {
    let registry = registry();
    let lease = put_leased(&registry, 10).await;
    let mut watch = watch_from(&registry, 2).await;
    for _ in 0..3 {
        sleep(Duration::from_secs(4)).await;
        registry
            .lease_keepalive(lease)
            .await
            .expect("a lease of 10 s should stay alive if it is renewed every 4 s");
    }

    sleep(Duration::from_secs(9)).await;
    let found = registry.get("/api", GetOptions::default()).await;
    assert!(
        found.is_ok(),
        "the key should still exist 9 s after the last renewal; got {found:?}"
    );

    sleep(Duration::from_secs(2)).await;
    let response = next(&mut watch, "a deletion 10 to 11 s after the last renewal").await;
    let events = response.expect("the watcher should go on").events;
    assert!(
        matches!(events[..], [WatchEvent::Delete { .. }]),
        "expected one `Delete` at the end of the lease; got {events:?}"
    );
}

/// Section 1.7, hint 1. A process restarts, and puts its key again under a new lease.
#[test_kit::test(start_paused = true)]
async fn the_old_lease_spares_a_restarted_process() {
    let registry = registry();
    put_leased(&registry, 10).await;
    put_leased(&registry, 60).await;
    sleep(Duration::from_secs(20)).await;
    let found = registry.get("/api", GetOptions::default()).await;
    assert!(
        found.is_ok(),
        "the key should exist after 20 s: its last put named a lease of 60 s; got {found:?}"
    );
}
