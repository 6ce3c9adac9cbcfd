//! Keys, their history, and transactions.

use tokio::time::{Duration, timeout};

use crate::{
    Compare, CompareResult, CompareTarget, GetOptions, PutOptions, RegistryConfig, RegistryError,
    ServiceRegistry, Transaction, TxnOp,
};

fn registry() -> ServiceRegistry {
    ServiceRegistry::new(RegistryConfig::default())
}

pub(super) async fn put(registry: &ServiceRegistry, key: &str, value: &str) -> u64 {
    let put = registry.put(key, value.into(), PutOptions::default()).await;
    put.expect("a put without options should succeed").revision
}

fn write(key: &str, value: &str) -> TxnOp {
    TxnOp::Put {
        key: key.to_owned(),
        value: value.into(),
        options: PutOptions::default(),
    }
}

/// Section 1.3.
#[test_kit::test]
async fn test_basic_put_get() {
    let registry = registry();
    put(&registry, "/services/api", "v1").await;
    let found = registry
        .get("/services/api", GetOptions::default())
        .await
        .expect("`get` should find the key that was put");
    assert_eq!(
        found.kvs.len(),
        1,
        "a `get` without `prefix` should return exactly one key; got {found:?}"
    );
    assert_eq!(
        found.kvs[0].value, b"v1",
        "`get` should return the value that was put"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
async fn test_prefix_query() {
    let registry = registry();
    for (key, value) in [("api/1", "a"), ("api/2", "b"), ("web/1", "c")] {
        put(&registry, &format!("/services/{key}"), value).await;
    }
    let options = GetOptions {
        prefix: true,
        ..GetOptions::default()
    };
    let found = registry
        .get("/services/api/", options)
        .await
        .expect("a `get` of a prefix should succeed");
    assert_eq!(
        found.kvs.len(),
        2,
        "the prefix should match the two keys below /services/api/, and not that of web; got \
         {found:?}"
    );
}

/// Section 1.3.
#[test_kit::test]
async fn test_delete_key() {
    let registry = registry();
    put(&registry, "/key", "value").await;
    let response = registry
        .delete("/key", false)
        .await
        .expect("deleting a key that exists should succeed");
    assert_eq!(
        response.deleted, 1,
        "`delete` should count the one key that it removed"
    );

    let found = registry.get("/key", GetOptions::default()).await;
    assert!(
        matches!(found, Err(RegistryError::KeyNotFound(_))),
        "expected `KeyNotFound`, because the key was deleted; got {found:?}"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
async fn test_revision_ordering() {
    let registry = registry();
    let first = put(&registry, "/a", "1").await;
    let second = put(&registry, "/b", "2").await;
    let third = put(&registry, "/a", "3").await;
    assert!(
        first < second && second < third,
        "each write should raise the revision; got {first}, {second} and {third}"
    );

    let options = GetOptions {
        revision: Some(first),
        ..GetOptions::default()
    };
    let old = registry
        .get("/a", options)
        .await
        .expect("an earlier revision should be readable until it is compacted");
    assert_eq!(
        old.kvs[0].value, b"1",
        "a `get` at the first revision should show the value of that time, not the later one"
    );
}

/// Section 1.5.
#[test_kit::test]
async fn test_transaction_success() {
    let registry = registry();
    put(&registry, "/counter", "0").await;
    let txn = Transaction {
        compare: vec![Compare {
            key: "/counter".to_owned(),
            target: CompareTarget::Value(b"0".to_vec()),
            result: CompareResult::Equal,
        }],
        success: vec![write("/counter", "1")],
        failure: Vec::new(),
    };

    let response = registry
        .txn(txn)
        .await
        .expect("a transaction with one put should not be refused");
    assert!(
        response.succeeded,
        "the comparison should hold: the key has the value \"0\""
    );

    let found = registry
        .get("/counter", GetOptions::default())
        .await
        .expect("`get` should find the key after the transaction");
    assert_eq!(
        found.kvs[0].value, b"1",
        "the put of the `success` branch should have taken effect"
    );
}

/// Section 1.3.
#[test_kit::test]
async fn all_keys_share_one_revision_counter() {
    let registry = registry();
    for (key, revision) in [("/a", 1), ("/b", 2), ("/a", 3)] {
        assert_eq!(
            put(&registry, key, "value").await,
            revision,
            "the put of {key} should get the next revision of the whole registry"
        );
    }
    let found = registry.get("/a", GetOptions::default()).await;
    let a = &found.expect("`get` should find /a").kvs[0];
    assert_eq!(
        (a.create_revision, a.mod_revision, a.version),
        (1, 3, 2),
        "/a should have `create_revision` 1, `mod_revision` 3 and `version` 2"
    );
}

/// Section 1.4.
#[test_kit::test]
async fn an_old_key_survives_a_compaction() {
    let registry = registry();
    for (key, value) in [("/a", "1"), ("/b", "1"), ("/a", "2"), ("/a", "3")] {
        put(&registry, key, value).await;
    }
    registry
        .compact(3)
        .await
        .expect("compacting at an existing revision should succeed");
    let found = registry.get("/b", GetOptions::default()).await;
    assert!(
        found.is_ok(),
        "/b was written at revision 2, but is still current and should be kept; got {found:?}"
    );

    let options = GetOptions {
        revision: Some(2),
        ..GetOptions::default()
    };
    let old = registry.get("/a", options).await;
    assert!(
        matches!(old, Err(RegistryError::RevisionCompacted { .. })),
        "expected `RevisionCompacted` for a read at revision 2 after `compact(3)`; got {old:?}"
    );
}

/// Section 1.5, no hint. Both clients have read 7, and try to write 8 at the same time.
#[test_kit::test(start_paused = true)]
async fn only_one_of_two_clients_turns_7_into_8() {
    let registry = registry();
    put(&registry, "/counter", "7").await;
    let increment = || {
        let txn = Transaction {
            compare: vec![Compare {
                key: "/counter".to_owned(),
                target: CompareTarget::Value(b"7".to_vec()),
                result: CompareResult::Equal,
            }],
            success: vec![write("/counter", "8")],
            failure: Vec::new(),
        };
        timeout(Duration::from_secs(1), registry.txn(txn))
    };

    let (first, second) = tokio::join!(increment(), increment());
    let [first, second] = [first, second].map(|response| {
        response
            .expect("a transaction should return within a second")
            .expect("a comparison that does not hold should not be an error")
            .succeeded
    });
    assert_ne!(
        first, second,
        "`succeeded` should be true for exactly one client: the other should find 8"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
async fn a_bad_operation_cancels_the_whole_transaction() {
    let registry = registry();
    let txn = Transaction {
        success: vec![write("/a", "1"), write("/b", "1"), write("/b", "2")],
        ..Transaction::default()
    };
    let refused = registry.txn(txn).await;
    assert!(
        matches!(refused, Err(RegistryError::TxnFailed)),
        "expected `TxnFailed`, because the transaction puts /b twice; got {refused:?}"
    );

    let found = registry.get("/a", GetOptions::default()).await;
    assert!(
        matches!(found, Err(RegistryError::KeyNotFound(_))),
        "expected `KeyNotFound` for /a: a refused transaction writes nothing; got {found:?}"
    );
}
