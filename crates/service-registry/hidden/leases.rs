//! Criterion "leases": keys that end with the process that wrote them.

use std::sync::Arc;

use testbed::ms;
use testbed::strategy::{Just, Strategy, any, prop_oneof, select};
use tokio::time::{Duration, sleep};

use super::calls::{Call, batches, deletes, lists, puts};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{
    by_prefix, check, check_eq, events, exists, lease, many, next, prepared, put_with, race,
    registry, seconds, watch_prefix,
};
use crate::{PutOptions, RegistryError, ServiceRegistry};

const KEYS_END_IN_TIME: &str = "A lease ends one TTL after its last keep-alive. Its keys must \
                                exist until then, and must be deleted at most one second later. \
                                (1.7)";

/// Writes many keys under a lease, and returns their number.
async fn put_many_keys(registry: &ServiceRegistry, lease: u64) -> usize {
    let mut count = 0;
    for key in many() {
        put_with(registry, &key.to_string(), lease).await;
        count += 1;
    }
    count
}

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
        lists(call, 25).prop_map(stagger_ttls)
    });
}

/// Adds a different odd number of seconds to each TTL. All calls happen at full minutes, so a lease
/// never ends together with another one or with a call, even if it ends a second late.
fn stagger_ttls(mut calls: Vec<Call>) -> Vec<Call> {
    let mut extra_secs = 1;
    for call in &mut calls {
        if let Call::Grant(ttl) = call {
            *ttl += extra_secs;
            extra_secs += 2;
        }
    }
    calls
}

#[tokio::test(start_paused = true)]
async fn all_keys_of_a_large_lease_end_in_one_revision() {
    check_end_of_a_large_lease(Ending::Revoked).await;
    check_end_of_a_large_lease(Ending::Expired).await;
}

#[derive(PartialEq)]
enum Ending {
    Revoked,
    Expired,
}

async fn check_end_of_a_large_lease(ending: Ending) {
    let registry = registry();
    let lease = lease(&registry, 10).await;
    let count = put_many_keys(&registry, lease).await;
    let info = registry.lease_info(lease).await;
    let listed = info.map_or(0, |info| info.keys.len());
    let before = registry.current_revision().await;
    let mut watch = watch_prefix(&registry, "", None).await;

    if ending == Ending::Revoked {
        let _ = registry.lease_revoke(lease).await;
    }
    // `next` waits long enough for the lease to expire.
    let response = next(&mut watch).await;
    let deleted = response.map_or(0, |response| response.events.len());
    let revisions = registry.current_revision().await - before;

    let action = format!(
        "for a lease with {count} keys: the number of keys in `lease_info`, the number of events \
         in the first response after its end, and the number of revisions used"
    );
    check_eq(
        &action,
        (listed, deleted, revisions),
        (count, count, 1),
        "`lease_info` must list all the keys of a lease. When the lease ends, they must all be \
         deleted in one revision. (1.7)",
    );
}

#[test]
fn keys_live_and_end_with_their_lease() {
    testbed::paused_runtime!().block_on(async {
        // The fraction of a second exposes a registry that rounds its TTLs down.
        a_key_ends_one_ttl_after_the_last_renewal(ms(5_900), 300).await;
        a_key_ends_one_ttl_after_the_last_renewal(testbed::LONG, 1).await;
        many_leases_end_together().await;
    });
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

async fn a_key_ends_one_ttl_after_the_last_renewal(ttl: Duration, renewals: usize) {
    let registry = registry();
    let lease = prepared("lease_grant", registry.lease_grant(ttl).await);
    put_with(&registry, "key", lease).await;

    // Alternate between renewing at the last moment and renewing early.
    let almost_ttl = ttl - ms(100);
    for pause in [almost_ttl, ms(300)].into_iter().cycle().take(renewals) {
        sleep(pause).await;
        let _ = registry.lease_keepalive(lease).await;
    }

    let check_exists = async |when: &str, expected: bool| {
        let action = format!(
            "whether a key exists {when} the end of its TTL of {ttl:?}, after {renewals} \
             keep-alives"
        );
        let actual = exists(&registry, "key").await;
        check_eq(&action, actual, expected, KEYS_END_IN_TIME);
    };
    sleep(almost_ttl).await;
    check_exists("0.1 s before", true).await;
    sleep(ms(1_200)).await;
    check_exists("1.1 s after", false).await;
}

async fn many_leases_end_together() {
    let registry = registry();
    let shared = lease(&registry, 10).await;
    let revoked = lease(&registry, 600).await;
    let count = put_many_keys(&registry, shared).await;
    for key in 0..300 {
        let own = lease(&registry, 10).await;
        put_with(&registry, &format!("own{key}"), own).await;
        put_with(&registry, &format!("revoked{key}"), revoked).await;
    }

    let _ = registry.lease_revoke(revoked).await;
    // The other leases last 10 s, and may end a second late.
    sleep(ms(11_100)).await;

    let found = registry.get("", by_prefix()).await;
    let left = found.map_or(0, |found| found.kvs.len());
    let action = format!(
        "the number of keys left after a lease with 300 keys was revoked, and one lease with \
         {count} keys and 300 leases with one key each expired together"
    );
    check_eq(&action, left, 0, KEYS_END_IN_TIME);
}

#[tokio::test(start_paused = true)]
async fn the_end_of_a_lease_is_an_event() {
    let registry = registry();
    let lease = lease(&registry, 10).await;
    put_with(&registry, "a", lease).await;
    put_with(&registry, "b", lease).await;
    let mut watch = watch_prefix(&registry, "", None).await;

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
    let mut actual = events(first.as_ref());
    // Splitting the deletions over two revisions does not break the essential rule.
    if first.as_ref().is_some_and(|first| first.events.len() < 2) {
        let second = next(&mut watch).await;
        actual = format!("{actual}, {}", events(second.as_ref()));
    }

    let is_both = ["a deleted, b deleted", "b deleted, a deleted"].contains(&actual.as_str());
    let action = "what a watcher gets in the minute after the last keep-alive of the lease of `a` \
                  and `b`, TTL 10 s";
    check(
        first.is_some(),
        &testbed::no_progress(action),
        &actual,
        "both deletions (1.7)",
    );
    check(
        is_both,
        action,
        &actual,
        "both deletions. A lease must expire even if no call is made, and watchers must be told \
         that its keys were deleted. (1.7)",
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
                "A key that was put with a lease must exist for as long as that lease is alive. \
                 (1.7)",
            );

            put_while_revoking(&registry, lease).await;
            let action = format!(
                "whether a key exists after `put` and `lease_revoke` ran together {threads}"
            );
            check_eq(
                &action,
                exists(&registry, "key").await,
                false,
                "A key must not outlive its lease, even if it is put at the same moment as the \
                 lease is revoked. (1.7)",
            );
        }
    });
}

/// Writes `key` under a lease a few times, while another task revokes that lease.
async fn put_while_revoking(registry: &Arc<ServiceRegistry>, lease: u64) {
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    let writer = Arc::clone(registry);
    let writes = tokio::spawn(async move {
        for _ in 0..8 {
            let _ = writer.put("key", vec![1], options.clone()).await;
        }
    });
    let revoker = Arc::clone(registry);
    let revocation = tokio::spawn(async move { revoker.lease_revoke(lease).await });

    let _ = revocation.await;
    writes.await.expect("no call should panic");
}

#[tokio::test(start_paused = true)]
async fn short_leases_are_raised_long_ones_work_and_ended_ones_are_remembered() {
    let registry = registry();
    only_a_ttl_below_the_minimum_is_changed(&registry).await;
    an_ended_lease_is_remembered(&registry).await;
    ids_next_to_granted_ones_are_unknown().await;
}

async fn only_a_ttl_below_the_minimum_is_changed(registry: &ServiceRegistry) {
    let minimum = seconds(5);
    let beyond_32_bits = ms(1 << 33);
    for asked in [ms(0), minimum - ms(1), ms(6_500), beyond_32_bits] {
        let lease = registry
            .lease_grant(asked)
            .await
            .expect("`lease_grant` should succeed");
        let info = registry
            .lease_info(lease)
            .await
            .expect("`lease_info` should find a lease that was just granted");
        let action =
            format!("`granted_ttl` after `lease_grant({asked:?})`, `min_lease_ttl_secs` 5");
        check_eq(
            &action,
            info.granted_ttl,
            asked.max(minimum),
            "A lease gets the TTL that was asked for, except that a TTL below \
             `min_lease_ttl_secs` is raised to that minimum. (1.7)",
        );
    }
}

async fn an_ended_lease_is_remembered(registry: &ServiceRegistry) {
    let first = lease(registry, 60).await;
    let _ = registry.lease_revoke(first).await;
    for _ in many() {
        let later = lease(registry, 60).await;
        let _ = registry.lease_revoke(later).await;
    }
    sleep(testbed::LONG).await;

    let actual = [
        registry.lease_info(first).await,
        registry.lease_info(0).await,
    ];
    let is_right = matches!(
        actual,
        [Err(RegistryError::LeaseExpired(id)), Err(RegistryError::LeaseNotFound(0))] if id == first
    );
    let action =
        "`lease_info` of a lease that ended an hour and over 1,000 leases ago, and of lease 0";
    check(
        is_right,
        action,
        &actual,
        "`LeaseExpired` for the lease that has ended, and `LeaseNotFound` for the one that was \
         never granted (1.7)",
    );
}

/// Ids need not be consecutive, but a registry must not mistake a skipped id for an ended lease.
async fn ids_next_to_granted_ones_are_unknown() {
    let registry = registry();
    let granted = [lease(&registry, 60).await, lease(&registry, 60).await];

    let neighbours = granted.iter().map(|id| id.wrapping_add(1));
    for id in neighbours.filter(|id| !granted.contains(id)) {
        let result = registry.lease_info(id).await;
        check(
            matches!(result, Err(RegistryError::LeaseNotFound(_))),
            &format!("`lease_info({id})` after only the leases {granted:?} were granted"),
            &result,
            "`LeaseNotFound`, because this lease was never granted (1.7)",
        );
    }
}
