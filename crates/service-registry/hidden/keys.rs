//! Criterion "keys": each write is a revision, and keys count their versions.

use testbed::strategy::{Strategy, prop_oneof};

use super::calls::{Call, deletes, gets, lists, puts};
use super::sides::{Topic, compare};
use super::{by_prefix, check_eq, many, put, registry, written};
use crate::PutOptions;

#[test]
fn keys_agree_with_the_reference_and_may_be_many_or_large() {
    compare("keys", Topic::Keys, || {
        let call = prop_oneof![
            4 => puts(0),
            2 => deletes(),
            4 => gets(false),
        ];
        lists(call.prop_map(Call::Op), 20)
    });
    testbed::paused_runtime!().block_on(many_keys_and_a_large_one_are_read_and_deleted());
}

async fn many_keys_and_a_large_one_are_read_and_deleted() {
    let registry = registry();
    let mut count = 0;
    for number in many() {
        put(&registry, &format!("k{number}"), "x").await;
        count += 1;
    }
    let long_key = "k".repeat(70_000);
    let large_value = vec![0xff; 5 * 1024 * 1024];
    let result = registry
        .put(&long_key, large_value.clone(), PutOptions::default())
        .await;
    written(result);
    count += 1;

    let found = registry
        .get("k", by_prefix())
        .await
        .expect("a `get` of a prefix should succeed");
    let action = format!("`count` and the length of `kvs` for a prefix of {count} keys");
    check_eq(
        &action,
        [found.count, found.kvs.len()],
        [count; 2],
        "Without a `limit`, `get` must return and count every key that has the prefix. (1.2)",
    );

    // Letters sort after digits, so the long key comes last.
    let last = &found.kvs[count - 1];
    check_eq(
        "whether a 70 kB key with a 5 MiB value is read back as it was written",
        last.key == long_key && last.value == large_value,
        true,
        "`get` must return a key and its value exactly as they were written, however large they \
         are. (1.3)",
    );

    let gone = registry
        .delete("k", true)
        .await
        .expect("a `delete` of a prefix should succeed");
    let actual = (gone.deleted, gone.prev_kvs.len(), gone.revision);
    let action = format!(
        "`deleted`, the length of `prev_kvs`, and `revision` when {count} keys are deleted"
    );
    check_eq(
        &action,
        actual,
        (count, count, found.revision + 1),
        "A `delete` with `prefix` must remove and report all matching keys, in a single revision. \
         (1.3)",
    );
}
