//! Criterion "transactions": comparisons and writes on one state, all or nothing.

use std::sync::Arc;

use testbed::MANY;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};

use super::calls::{Call, Comparison, Op, Relation, Target, deletes, gets, keys, puts, values};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{
    OVER_A_THOUSAND, UNKNOWN_LEASE, all_of, check, check_eq, put, put_op, race, registry,
    with_leases_if_finished,
};
use crate::{
    Compare, CompareResult, CompareTarget, GetOptions, RegistryError, ServiceRegistry, Transaction,
    TxnOp,
};

/// The number of puts in a small transaction.
const FEW: usize = 2;

fn comparisons() -> BoxedStrategy<Comparison> {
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

/// Draws the two branches. The handout leaves open whether a branch that does not run is checked,
/// so a lease or a revision that does not exist appears in both or in neither.
fn branches() -> BoxedStrategy<(Vec<Op>, Vec<Op>)> {
    let operations = |leases, revisions| {
        vec(
            prop_oneof![5 => puts(leases), 2 => deletes(), 3 => gets(revisions)],
            0..4,
        )
    };
    prop_oneof![
        // The first lease is always alive, and these reads name no revision.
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
    // Grant 0 stays alive, grant 1 may be revoked, and grant 2 never happens.
    let calls = vec(call, 1..14).prop_map(|calls| [vec![Call::Grant(1_000); 2], calls].concat());
    with_leases_if_finished(calls)
}

#[test]
fn transactions_agree_with_the_reference() {
    compare("transactions", Topic::Transactions, calls);
}

/// Adds 1 to the key `count` if its value is still `old`. Returns whether it was.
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

/// Reads a key as a decimal number. Returns 0 if it is missing or holds something else.
async fn read_number(registry: &ServiceRegistry, key: &str) -> u64 {
    let found = registry.get(key, GetOptions::default()).await;
    let found = found.ok().and_then(|found| found.kvs.into_iter().next());
    let text = found.and_then(|kv| String::from_utf8(kv.value).ok());
    text.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Tries `rounds` times to increment `count`, and returns the number of successes. A slow registry
/// gets only as many rounds as fit into a second.
async fn try_increments(registry: Arc<ServiceRegistry>, rounds: u64) -> u64 {
    let mut successes = 0;
    let start = std::time::Instant::now();
    for _ in 0..rounds {
        let old = read_number(&registry, "count").await;
        if add_one(&registry, old).await {
            successes += 1;
        }
        if start.elapsed().as_secs() >= 1 {
            break;
        }
    }
    successes
}

#[test]
fn no_update_is_lost_under_contention() {
    race(2_000, async |rounds, threads| {
        let registry = registry();
        put(&registry, "count", "0").await;

        let mut tasks = Vec::new();
        for _ in 0..4 {
            tasks.push(tokio::spawn(try_increments(Arc::clone(&registry), rounds)));
        }
        let mut successes = 0;
        for task in tasks {
            successes += task.await.expect("no call should panic");
        }

        let action = format!(
            "four tasks {threads} read `count` and add 1 with a transaction that compares its \
             value"
        );
        check(
            successes > 0,
            &testbed::no_progress(format!(
                "the number of transactions that succeed when {action}"
            )),
            &successes,
            "more than 0, because at least the first transaction's comparison holds (1.5)",
        );
        check_eq(
            &format!("`count` after {successes} successes, when {action}"),
            read_number(&registry, "count").await,
            successes,
            "A transaction must compare and write in one atomic step, so that no other write can \
             come in between. (1.5)",
        );
    });
}

#[test]
fn a_transaction_writes_all_or_nothing() {
    testbed::paused_runtime!().block_on(async {
        check_all_or_nothing(numbered_puts(FEW)).await;

        let mut last_is_invalid = numbered_puts(MANY);
        if let Some(TxnOp::Put { options, .. }) = last_is_invalid.last_mut() {
            options.lease = Some(UNKNOWN_LEASE);
        }
        check_all_or_nothing(last_is_invalid).await;
        check_all_or_nothing(numbered_puts(MANY)).await;
    });
    check_invariant(Topic::Transactions, calls);
}

/// Returns operations that set each of the keys `0..count` to 1.
fn numbered_puts(count: usize) -> Vec<TxnOp> {
    (0..count)
        .map(|key| put_op(&key.to_string(), "1"))
        .collect()
}

/// Runs [`numbered_puts`] as one transaction on a new registry.
async fn check_all_or_nothing(puts: Vec<TxnOp>) {
    let registry = registry();
    let count = puts.len();
    let is_accepted = registry.txn(all_of(puts)).await.is_ok();

    let mut found = 0;
    for key in [0, count - 1] {
        found += read_number(&registry, &key.to_string()).await;
    }
    // Refusing a large transaction is still atomic, but a small one has to work.
    let expected = if is_accepted || count == FEW { 2 } else { 0 };
    let result = if is_accepted { "accepted" } else { "refused" };
    let action = format!(
        "how many of the first and the last key exist after a transaction with {count} puts was \
         {result}"
    );
    let rule = "A transaction must apply all of its writes, or none if it is refused. (1.5)";
    check_eq(&action, found, expected, rule);
}

#[tokio::test]
async fn a_transaction_writes_any_number_of_keys_but_each_only_once() {
    let registry = registry();
    a_key_may_be_deleted_twice(&registry).await;
    a_key_that_is_put_may_not_be_written_again(&registry).await;
    a_large_transaction_takes_one_revision(&registry).await;
}

fn delete_key(key: &str) -> TxnOp {
    TxnOp::Delete {
        key: key.to_owned(),
        prefix: false,
    }
}

fn delete_prefix(key: &str) -> TxnOp {
    TxnOp::Delete {
        key: key.to_owned(),
        prefix: true,
    }
}

async fn a_key_may_be_deleted_twice(registry: &ServiceRegistry) {
    let operations = vec![put_op("a", "1"), delete_key("b"), delete_prefix("b")];
    let result = registry.txn(all_of(operations)).await;
    let action = "a transaction that puts `a` and deletes `b` twice";
    check(result.is_ok(), action, &result, "`Ok` (1.5)");
}

async fn a_key_that_is_put_may_not_be_written_again(registry: &ServiceRegistry) {
    let cases = [
        ("puts `a` twice", vec![put_op("a", "2"), put_op("a", "3")]),
        (
            "puts and deletes `a`",
            vec![put_op("a", "2"), delete_key("a")],
        ),
        (
            "deletes all keys and puts `x`",
            vec![delete_prefix(""), put_op("x", "1")],
        ),
    ];
    for (what, operations) in cases {
        let refused = registry.txn(all_of(operations)).await;
        let is_refused = matches!(refused, Err(RegistryError::TxnFailed));
        let action = format!("a transaction that {what}");
        check(
            is_refused,
            &action,
            &refused,
            "`TxnFailed`. A transaction must not put a key twice, or both put and delete it. (1.5)",
        );
    }
}

async fn a_large_transaction_takes_one_revision(registry: &ServiceRegistry) {
    let before = registry.current_revision().await;
    let result = registry.txn(all_of(numbered_puts(OVER_A_THOUSAND))).await;
    let actual = result.map(|txn| (txn.responses.len(), txn.revision - before));
    check(
        matches!(actual, Ok((OVER_A_THOUSAND, 1))),
        &format!("a transaction with {OVER_A_THOUSAND} puts"),
        &actual,
        &format!("{OVER_A_THOUSAND} responses and one revision (1.5)"),
    );
}
