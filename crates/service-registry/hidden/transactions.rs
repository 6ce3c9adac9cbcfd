//! Criterion "transactions": comparisons and writes on one state, all or nothing.

use std::sync::Arc;

use testbed::MANY;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};

use super::calls::{Call, Op, Relation, Target, deletes, gets, keys, puts, values};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{all_of, check, check_eq, put, put_op, race, registry};
use crate::{
    Compare, CompareResult, CompareTarget, GetOptions, RegistryError, ServiceRegistry, Transaction,
    TxnOp,
};

fn comparisons() -> BoxedStrategy<(&'static str, Target, Relation)> {
    let target = prop_oneof![
        edge::number(0..4_u64, u64::MAX).prop_map(Target::Version),
        edge::number(0..6_u64, u64::MAX).prop_map(Target::CreateRevision),
        edge::number(0..6_u64, u64::MAX).prop_map(Target::ModRevision),
        values().prop_map(Target::Value),
        any::<bool>().prop_map(Target::Lease),
    ];
    let relations = vec![
        Relation::Equal,
        Relation::Equal,
        Relation::Greater,
        Relation::Less,
        Relation::NotEqual,
    ];
    (keys(), target, select(relations)).boxed()
}

/// The two branches. The handout leaves open whether a branch that does not run is checked, so a lease or a revision
/// that does not exist stands in both or in neither.
fn branches() -> BoxedStrategy<(Vec<Op>, Vec<Op>)> {
    let operations = |leases, revisions| {
        vec(
            prop_oneof![5 => puts(leases), 2 => deletes(), 3 => gets(revisions)],
            0..4,
        )
    };
    prop_oneof![
        2 => (operations(1, false), operations(1, false)),
        1 => operations(3, true).prop_map(|both| (both.clone(), both)),
    ]
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let txn = (vec(comparisons(), 0..3), branches());
    let txn = txn.prop_map(|(compare, (success, failure))| Call::Txn {
        compare,
        success,
        failure,
    });
    let call = prop_oneof![
        4 => puts(2).prop_map(Call::Op),
        12 => txn,
        1 => (0..4_u64).prop_map(Call::Compact),
        1 => Just(Call::Revoke(1)),
    ];
    // Puts name a lease that lives, one that may have ended, and one that was never granted.
    vec(call, 1..14).prop_map(|calls| [vec![Call::Grant(1_000); 2], calls].concat())
}

#[test]
fn transactions_agree_with_the_reference() {
    compare("transactions", Topic::Transactions, calls);
}

/// Adds 1 to a number, if it is still `old`. Returns whether it was.
async fn add_one(registry: &ServiceRegistry, old: u64) -> bool {
    let txn = Transaction {
        compare: vec![Compare {
            key: "count".to_owned(),
            target: CompareTarget::Value(old.to_string().into()),
            result: CompareResult::Equal,
        }],
        success: vec![put_op("count", &(old + 1).to_string())],
        failure: Vec::new(),
    };
    let result = registry.txn(txn).await;
    result.is_ok_and(|response| response.succeeded)
}

async fn number(registry: &ServiceRegistry, key: &str) -> u64 {
    let found = registry.get(key, GetOptions::default()).await;
    let found = found.ok().and_then(|found| found.kvs.into_iter().next());
    let text = found.and_then(|kv| String::from_utf8(kv.value).ok());
    text.and_then(|text| text.parse().ok()).unwrap_or(0)
}

#[test]
fn no_update_is_lost_under_contention() {
    race(2_000, async |rounds, threads| {
        let registry = registry();
        put(&registry, "count", "0").await;
        let tasks = (0..4).map(|_| {
            let registry = Arc::clone(&registry);
            tokio::spawn(async move {
                let mut successes = 0;
                for _ in 0..rounds {
                    let old = number(&registry, "count").await;
                    successes += u64::from(add_one(&registry, old).await);
                }
                successes
            })
        });
        let mut successes = 0;
        for task in tasks.collect::<Vec<_>>() {
            successes += task.await.expect("no call should panic");
        }
        let done = format!(
            "four tasks {threads} read `count` and add 1 with a transaction that compares its value"
        );
        check(
            successes > 0,
            &testbed::no_progress(format!(
                "the number of transactions that succeed when {done}"
            )),
            &successes,
            "more than 0, because at least the first transaction's comparison holds (1.5)",
        );
        check_eq(
            &format!("`count` after {successes} successes, when {done}"),
            number(&registry, "count").await,
            successes,
            "A transaction must compare and write in one atomic step, so that no other write can come in between. (1.5)",
        );
    });
}

#[test]
fn a_transaction_writes_all_or_nothing() {
    testbed::paused_runtime!().block_on(async {
        for (count, is_valid) in [(2, true), (MANY, false), (MANY, true)] {
            let registry = registry();
            let mut puts: Vec<_> = (0..count)
                .map(|key| put_op(&key.to_string(), "1"))
                .collect();
            if let TxnOp::Put { options, .. } = &mut puts[count - 1] {
                options.lease = (!is_valid).then_some(u64::MAX);
            }
            let is_ok = registry.txn(all_of(puts)).await.is_ok();
            let mut found = 0;
            for key in [0, count - 1] {
                found += number(&registry, &key.to_string()).await;
            }
            let result = if is_ok { "accepted" } else { "refused" };
            let done = format!(
                "how many of the first and the last key exist after a transaction with {count} puts was {result}"
            );
            let expected = if is_ok || count == 2 { 2 } else { 0 };
            check_eq(
                &done,
                found,
                expected,
                "A transaction must apply all of its writes, or none if it is refused. (1.5)",
            );
        }
    });
    check_invariant(Topic::Transactions, calls);
}

#[tokio::test]
async fn a_transaction_writes_any_number_of_keys_but_each_only_once() {
    let registry = registry();
    let delete = |key: &str, prefix| TxnOp::Delete {
        key: key.to_owned(),
        prefix,
    };
    let done = registry.txn(all_of(vec![
        put_op("a", "1"),
        delete("b", false),
        delete("b", true),
    ]));
    let done = done.await;
    check(
        done.is_ok(),
        "a transaction that puts `a` and deletes `b` twice",
        &done,
        "`Ok` (1.5)",
    );
    let cases = [
        ("puts `a` twice", vec![put_op("a", "2"), put_op("a", "3")]),
        (
            "puts and deletes `a`",
            vec![put_op("a", "2"), delete("a", false)],
        ),
        (
            "deletes all keys and puts `x`",
            vec![delete("", true), put_op("x", "1")],
        ),
    ];
    for (what, operations) in cases {
        let refused = registry.txn(all_of(operations)).await;
        let is_refused = matches!(refused, Err(RegistryError::TxnFailed));
        let done = format!("a transaction that {what}");
        check(
            is_refused,
            &done,
            &refused,
            "`TxnFailed`. A transaction must not put a key twice, or both put and delete it. (1.5)",
        );
    }
    let puts = (0..1_100).map(|key| put_op(&key.to_string(), "1"));
    let before = registry.current_revision().await;
    let large = registry
        .txn(all_of(puts.collect()))
        .await
        .map(|done| (done.responses.len(), done.revision - before));
    check(
        matches!(large, Ok((1_100, 1))),
        "a transaction with 1,100 puts",
        &large,
        "1,100 responses and one revision (1.5)",
    );
}
