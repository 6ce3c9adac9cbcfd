//! Criterion "leases": keys that end with the process that wrote them.

use std::sync::Arc;

use testbed::ms;
use testbed::strategy::{Just, Strategy, any, prop_oneof, select};
use tokio::time::sleep;

use super::calls::{Call, batches, deletes, lists, puts};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{
    check, check_eq, events, exists, from, lease, many, next, put_with, race, registry, seconds,
};
use crate::{GetOptions, PutOptions, RegistryError};

#[test]
fn leases_agree_with_the_reference() {
    compare("leases", Topic::Leases, || {
        let call = prop_oneof![
            2 => (1..5_u64).prop_map(|minutes| Call::Grant(60 * minutes)),
            6 => puts(4).prop_map(Call::Op),
            1 => deletes().prop_map(Call::Op),
            1 => (0..4_usize).prop_map(Call::Revoke),
            2 => (0..4_usize).prop_map(Call::KeepAlive),
            3 => (1..4_u64).prop_map(|minutes| Call::Pass(60 * minutes)),
        ];
        lists(call, 25).prop_map(at_odd_seconds)
    });
}

#[tokio::test(start_paused = true)]
async fn all_keys_of_a_large_lease_end_in_one_revision() {
    for is_revoked in [true, false] {
        check_end_of_a_large_lease(is_revoked).await;
    }
}

async fn check_end_of_a_large_lease(is_revoked: bool) {
    let registry = registry();
    let lease = lease(&registry, 10).await;
    let mut count = 0;
    for key in many() {
        put_with(&registry, &key.to_string(), lease).await;
        count += 1;
    }
    let listed = registry
        .lease_info(lease)
        .await
        .map_or(0, |info| info.keys.len());
    let before = registry.current_revision().await;
    let mut watch = registry
        .watch("", from(None))
        .await
        .expect("`watch` should succeed");
    if is_revoked {
        let _ = registry.lease_revoke(lease).await;
    }
    let deleted = next(&mut watch)
        .await
        .map_or(0, |response| response.events.len());
    let got = (listed, deleted, registry.current_revision().await - before);
    let done = format!(
        "for a lease with {count} keys: the number of keys in `lease_info`, the number of events in the first \
         response after its end, and the number of revisions used"
    );
    check_eq(
        &done,
        got,
        (count, count, 1),
        "`lease_info` must list all the keys of a lease. When the lease ends, they must all be deleted in one revision. (1.7)",
    );
}

/// Gives each lease an odd second of its own: it never ends with another one, nor while a test looks.
fn at_odd_seconds(mut calls: Vec<Call>) -> Vec<Call> {
    let mut odd = 1;
    for call in &mut calls {
        if let Call::Grant(ttl) = call {
            *ttl += odd;
            odd += 2;
        }
    }
    calls
}

#[test]
fn keys_live_and_end_with_their_lease() {
    testbed::paused_runtime!().block_on(check_ends_in_time());
    check_invariant(Topic::Leases, || {
        let call = prop_oneof![
            2 => select(vec![6, 13, 13, 60]).prop_map(Call::Grant),
            6 => puts(3).prop_map(Call::Op),
            2 => batches(prop_oneof![3 => puts(3), 1 => deletes()]),
            1 => deletes().prop_map(Call::Op),
            1 => (0..3_usize).prop_map(Call::Revoke),
            3 => (0..3_usize).prop_map(Call::KeepAlive),
            4 => select(vec![4, 4, 12, 28]).prop_map(Call::Pass),
            1 => (0..8_u64).prop_map(Call::Compact),
            1 => any::<bool>().prop_map(|has_new_name| Call::Register { has_new_name }),
            1 => Just(Call::Deregister),
        ];
        lists(call, 25).prop_map(|calls| [vec![Call::Grant(14)], calls].concat())
    });
}

async fn check_ends_in_time() {
    let rule = "A lease ends one TTL after its last keep-alive. Its keys must exist until then, and must be \
                deleted at most one second later. (1.7)";
    for (ttl, renewals) in [(ms(5_900), 300), (testbed::LONG, 1)] {
        let registry = registry();
        let lease = super::prepared("lease_grant", registry.lease_grant(ttl).await);
        put_with(&registry, "key", lease).await;
        for renewal in 0..renewals {
            sleep(if renewal % 2 == 0 {
                ttl - ms(100)
            } else {
                ms(300)
            })
            .await;
            let _ = registry.lease_keepalive(lease).await;
        }
        for (pause, when, expected) in [
            (ttl - ms(100), "0.1 s before", true),
            (ms(1_200), "1.1 s after", false),
        ] {
            sleep(pause).await;
            let done = format!(
                "whether a key exists {when} the end of its TTL of {ttl:?}, after {renewals} keep-alives"
            );
            check_eq(&done, exists(&registry, "key").await, expected, rule);
        }
    }
    let registry = registry();
    let (shared, mut count) = (lease(&registry, 10).await, 0);
    let revoked = lease(&registry, 600).await;
    for key in many() {
        put_with(&registry, &key.to_string(), shared).await;
        count += 1;
    }
    for key in 0..300 {
        put_with(&registry, &format!("own{key}"), lease(&registry, 10).await).await;
        put_with(&registry, &format!("revoked{key}"), revoked).await;
    }
    let _ = registry.lease_revoke(revoked).await;
    sleep(ms(11_100)).await;
    let all = GetOptions {
        prefix: true,
        ..GetOptions::default()
    };
    let left = registry
        .get("", all)
        .await
        .map_or(0, |found| found.kvs.len());
    let done = format!(
        "the number of keys left after a lease with 300 keys was revoked, and one lease with {count} keys and \
         300 leases with one key each expired together"
    );
    check_eq(&done, left, 0, rule);
}

#[tokio::test(start_paused = true)]
async fn the_end_of_a_lease_is_an_event() {
    let registry = registry();
    let lease = lease(&registry, 10).await;
    put_with(&registry, "a", lease).await;
    put_with(&registry, "b", lease).await;
    let mut watch = super::prepared("watch", registry.watch("", from(None)).await);
    for _ in 0..12 {
        sleep(seconds(5)).await;
        let renewed = registry.lease_keepalive(lease).await;
        check(
            renewed.is_ok(),
            &testbed::in_setup("`lease_keepalive` every 5 s, with a TTL of 10 s"),
            &renewed,
            "`Ok` (1.7)",
        );
    }
    // From here on, nothing calls the registry.
    let first = next(&mut watch).await;
    let mut got = events(first.as_ref());
    if first.as_ref().is_some_and(|first| first.events.len() < 2) {
        got = format!("{got}, {}", events(next(&mut watch).await.as_ref()));
    }
    let is_both = ["a deleted, b deleted", "b deleted, a deleted"].contains(&got.as_str());
    let done = "what a watcher gets in the minute after the last keep-alive of the lease of `a` and `b`, TTL 10 s";
    check(
        first.is_some(),
        &testbed::no_progress(done),
        &got,
        "both deletions (1.7)",
    );
    check(
        is_both,
        done,
        &got,
        "both deletions. A lease must expire even if no call is made, and watchers must be told that its keys were deleted. (1.7)",
    );
}

#[test]
fn a_put_that_races_with_a_revocation_leaves_no_key() {
    race(300, async |rounds, threads| {
        let registry = registry();
        for _ in 0..rounds {
            let lease = lease(&registry, 60).await;
            put_with(&registry, "key", lease).await;
            check_eq(
                "whether a key exists after `put`",
                exists(&registry, "key").await,
                true,
                "A key that was put with a lease must exist for as long as that lease is alive. (1.7)",
            );
            let (writer, revoker) = (Arc::clone(&registry), Arc::clone(&registry));
            let options = PutOptions {
                lease: Some(lease),
                ..PutOptions::default()
            };
            let writer = tokio::spawn(async move {
                for _ in 0..8 {
                    let _ = writer.put("key", vec![1], options.clone()).await;
                }
            });
            let _ = tokio::spawn(async move { revoker.lease_revoke(lease).await }).await;
            writer.await.expect("no call should panic");
            let done = format!(
                "whether a key exists after `put` and `lease_revoke` ran together {threads}"
            );
            check_eq(
                &done,
                exists(&registry, "key").await,
                false,
                "A key must not outlive its lease, even if it is put at the same moment as the lease is revoked. (1.7)",
            );
        }
    });
}

#[tokio::test(start_paused = true)]
async fn short_leases_are_raised_long_ones_work_and_ended_ones_are_remembered() {
    let registry = registry();
    for (asked, granted) in [
        (0, 5_000),
        (4_999, 5_000),
        (6_500, 6_500),
        (1 << 33, 1 << 33),
    ] {
        let asked = ms(asked);
        let lease = registry
            .lease_grant(asked)
            .await
            .expect("`lease_grant` should succeed");
        let info = registry
            .lease_info(lease)
            .await
            .expect("`lease_info` should find a lease that was just granted");
        let done = format!("`granted_ttl` after `lease_grant({asked:?})`, `min_lease_ttl_secs` 5");
        check_eq(
            &done,
            info.granted_ttl,
            ms(granted),
            "A lease gets the TTL that was asked for, except that a TTL below `min_lease_ttl_secs` is raised to \
             that minimum. (1.7)",
        );
    }
    let first = lease(&registry, 60).await;
    let _ = registry.lease_revoke(first).await;
    for _ in many() {
        let _ = registry.lease_revoke(lease(&registry, 60).await).await;
    }
    sleep(testbed::LONG).await;
    let got = [
        registry.lease_info(first).await,
        registry.lease_info(0).await,
    ];
    let is_right = matches!(
        got,
        [Err(RegistryError::LeaseExpired(id)), Err(RegistryError::LeaseNotFound(0))] if id == first
    );
    let done =
        "`lease_info` of a lease that ended an hour and over 1,000 leases ago, and of lease 0";
    check(
        is_right,
        done,
        &got,
        "`LeaseExpired` for the lease that has ended, and `LeaseNotFound` for the one that was never granted (1.7)",
    );
}
