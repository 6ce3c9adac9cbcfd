//! Keys and leases in etcd (1.4).

use std::collections::BTreeMap;

use testbed::Random;
use tokio::time::sleep;

use super::check_eq;
use super::etcd_server::Etcd;
use super::fixture::{A, AMPLE_TIMEOUT, cluster};
use super::http::{secs, serve};
use super::report::ExpectOk;
use crate::{EtcdClient, EtcdError};

/// Keys that are prefixes of each other, lie at the end of a prefix's range, need escaping, or are
/// no longer UTF-8 once their last byte is incremented.
const KEYS: &[&str] = &[
    "/s/web",
    "/s/web/",
    "/s/web/1",
    "/s/web/~",
    "/s/web/é",
    "/s/web0",
    "/s/web2/1",
    "ÿ",
    "Ā",
    "\u{80}",
    "/s/web/🦀",
    "\u{7f}",
    "a\"b",
];
const VALUES: &[&str] = &["", "10.0.0.1:80", "größe ???>>>", " two\nlines "];

const PUT_RULE: &str = "`put` must return `Ok` when etcd has stored the value. (1.4)";
const LIVE_LEASE_RULE: &str =
    "Renewing or revoking a lease that is still alive must succeed. (1.4)";

#[tokio::test(start_paused = true)]
async fn random_calls_read_what_a_map_would_hold() {
    let (etcd, _, client) = cluster(&[A]);
    let mut random = Random::of("keys::random_calls");
    let mut map = BTreeMap::<String, String>::new();

    for _ in 0..300 {
        let key = KEYS[random.below(KEYS.len())];
        let value = VALUES[random.below(VALUES.len())];
        match random.below(8) {
            0 | 1 => {
                let action = format!("`put({key:?}, {value:?})`");
                check_eq(&action, client.put(key, value).await, Ok(()), PUT_RULE);

                map.insert(key.into(), value.into());
            }
            // Another client writes a key, or deletes a prefix.
            2 => {
                etcd.put(key, value);
                map.insert(key.into(), value.into());
            }
            3 => {
                etcd.delete(key);
                map.retain(|other, _| !other.starts_with(key));
            }
            4 | 5 => check_get(&client, &map, key).await,
            _ => check_get_prefix(&client, &map, key).await,
        }
    }
}

async fn check_get(client: &EtcdClient, map: &BTreeMap<String, String>, key: &str) {
    check_eq(
        &format!("`get({key:?})` in {map:?}"),
        client.get(key).await,
        Ok(map.get(key).cloned()),
        "`get` must return the key's current value. An absent key is `None`, and an empty value is \
         `Some(\"\")`. (1.4)",
    );
}

async fn check_get_prefix(client: &EtcdClient, map: &BTreeMap<String, String>, prefix: &str) {
    let expected = map
        .clone()
        .into_iter()
        .filter(|(key, _)| key.starts_with(prefix));
    check_eq(
        &format!("`get_prefix({prefix:?})` in {map:?}"),
        client.get_prefix(prefix).await,
        Ok(expected.collect()),
        "`get_prefix` must return exactly the keys that begin with the prefix, with their values, \
         sorted by key. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_empty_prefix_reads_all_of_4200_keys() {
    the_empty_prefix_matches_every_key().await;
    a_large_value_is_read_whole().await;
}

async fn the_empty_prefix_matches_every_key() {
    let (etcd, _, client) = cluster(&[A]);
    for number in 0..testbed::MANY {
        etcd.put(&format!("{number}"), "value");
    }
    let found = client.get_prefix("").await.map(|pairs| pairs.len());
    check_eq(
        "the number of pairs from `get_prefix(\"\")`",
        found,
        Ok(testbed::MANY),
        "The empty prefix matches every key. To ask etcd for all keys, set both `key` and \
         `range_end` to the single byte 0. (1.4)",
    );
}

async fn a_large_value_is_read_whole() {
    let (_, _, client) = cluster(&[A]);
    client
        .put("large", &"x".repeat(1_100_000))
        .await
        .expect_ok("`put` of 1.1 MB");
    let length = client
        .get("large")
        .await
        .map(|value| value.map(|value| value.len()));
    check_eq(
        "the length of a large value",
        length,
        Ok(Some(1_100_000)),
        "`get` must return the whole value that was put, however large it is. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_key_lives_and_ends_with_its_lease() {
    let (etcd, _, client) = cluster(&[A]);
    let mut leases = BTreeMap::new();
    for key in ["renewed", "forgotten", "revoked"] {
        let lease = client.grant_lease(10).await.expect_ok("`grant_lease`");
        client
            .put_with_lease(key, "", lease)
            .await
            .expect_ok("`put_with_lease` with a live lease");
        leases.insert(key, lease);
    }

    check_eq(
        "`revoke_lease`",
        client.revoke_lease(leases["revoked"]).await,
        Ok(()),
        LIVE_LEASE_RULE,
    );

    sleep(secs(8)).await;
    check_eq(
        "the keys after 8 s, each put with its own lease of 10 s",
        etcd.keys(""),
        vec!["forgotten".into(), "renewed".into()],
        "A key exists for as long as its lease does. So far, only the lease of \"revoked\" has \
         ended. (1.4)",
    );
    check_eq(
        "`keep_alive`",
        client.keep_alive(leases["renewed"]).await,
        Ok(()),
        LIVE_LEASE_RULE,
    );

    sleep(secs(8)).await;
    check_eq(
        "the keys after 16 s, each put with its own lease of 10 s",
        etcd.keys(""),
        vec!["renewed".into()],
        "A lease ends one TTL after it was granted or last renewed. Only the lease of \"renewed\" \
         was renewed, after 8 s. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn each_call_with_an_expired_lease_says_so() {
    let (_, _, client) = cluster(&[A]);
    let lease = client.grant_lease(5).await.expect_ok("`grant_lease`");
    sleep(secs(6)).await;

    let rule = "When etcd answers 404 because the lease has expired, the call must fail with \
        `LeaseNotFound`. (1.4)";
    check_eq(
        "`keep_alive`",
        client.keep_alive(lease).await,
        Err(EtcdError::LeaseNotFound),
        "`keep_alive` must fail with `LeaseNotFound` if the lease has expired. etcd signals this \
         by leaving `TTL` out of its answer. (1.4)",
    );
    check_eq(
        "`put_with_lease`",
        client.put_with_lease("k", "v", lease).await,
        Err(EtcdError::LeaseNotFound),
        rule,
    );
    check_eq(
        "`revoke_lease`",
        client.revoke_lease(lease).await,
        Err(EtcdError::LeaseNotFound),
        rule,
    );
}

#[tokio::test]
async fn a_client_without_a_transport_of_its_own_uses_tcp() {
    let client = EtcdClient::new(vec![serve(Etcd::start()).await]).with_timeout(AMPLE_TIMEOUT);
    check_eq(
        "`put` over TCP",
        client.put("key", "").await,
        Ok(()),
        PUT_RULE,
    );
    check_eq(
        "`get` over TCP",
        client.get("key").await,
        Ok(Some(String::new())),
        "etcd leaves an empty value out of its answer, and `get` must return it as `Some(\"\")`. \
         (1.4)",
    );
}
