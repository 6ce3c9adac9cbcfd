//! Criterion "keys": each write is a revision, and keys count their versions.

use testbed::strategy::{Strategy, prop_oneof};

use super::calls::{Call, deletes, gets, lists, puts};
use super::sides::{Topic, compare};
use super::{check_eq, many, put, registry, written};
use crate::{GetOptions, PutOptions};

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
    testbed::paused_runtime!().block_on(check_many_keys());
}

async fn check_many_keys() {
    let registry = registry();
    let (long, large) = ("k".repeat(70_000), vec![0xff; 5 << 20]);
    let mut count = 1;
    for number in many() {
        put(&registry, &format!("k{number}"), "x").await;
        count += 1;
    }
    written(
        registry
            .put(&long, large.clone(), PutOptions::default())
            .await,
    );
    let all = GetOptions {
        prefix: true,
        ..GetOptions::default()
    };
    let found = registry
        .get("k", all)
        .await
        .expect("a `get` of a prefix should succeed");
    let done = format!("`count` and the length of `kvs` for a prefix of {count} keys");
    check_eq(
        &done,
        [found.count, found.kvs.len()],
        [count; 2],
        "Without a `limit`, `get` must return and count every key that has the prefix. (1.2)",
    );
    let is_whole = found.kvs[count - 1].key == long && found.kvs[count - 1].value == large;
    check_eq(
        "whether a 70 kB key with a 5 MiB value is read back as it was written",
        is_whole,
        true,
        "`get` must return a key and its value exactly as they were written, however large they are. (1.3)",
    );
    let gone = registry
        .delete("k", true)
        .await
        .expect("a `delete` of a prefix should succeed");
    let got = (gone.deleted, gone.prev_kvs.len(), gone.revision);
    let done = format!(
        "`deleted`, the length of `prev_kvs`, and `revision` when {count} keys are deleted"
    );
    check_eq(
        &done,
        got,
        (count, count, found.revision + 1),
        "A `delete` with `prefix` must remove and report all matching keys, in a single revision. (1.3)",
    );
}
