//! Criterion "gaps": a follower whose next changes are gone gets a snapshot, which the route calls
//! a copy.
//!
//! The scenarios here check what a follower ends up with. `gaps_follower` does so in random runs,
//! and `gaps_leader` checks the answers of a leader alone.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use http::Method;
use testbed::strategy::edge;
use tokio::time::{Duration, sleep};

use super::Run as _;
use super::gaps_follower::{self, NO_GAP};
use super::nodes::{
    CRASH_SEED, Customer, FOLLOWER, LEADER, Nodes, Order, PATIENCE, pretend_to_lead,
};
use super::{check, fake_leaders, gaps_leader};

/// Restarts the follower with the collection of customers registered.
fn register_customers(nodes: &mut Nodes) {
    nodes.plan(|plan| plan.customers = true);
    nodes.restart(FOLLOWER, CRASH_SEED);
}

async fn check_follower_has_customer(nodes: &Nodes) {
    let ada = nodes.customers(FOLLOWER).get("Ada").await;
    let action = "get() of the customer after the follower has registered the collection";
    check(
        matches!(ada, Ok(Some(_))),
        action,
        &ada,
        "the customer, because no change may be skipped (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn who_was_away_for_too_long_gets_a_copy() {
    let mut nodes = Nodes::with_outbox_limit(50);
    // The second round shows that a follower can take another snapshot.
    for first in [0, 300] {
        nodes.put_all(first..first + 20).await;
        nodes.until_equal(FOLLOWER, 0..600).await;

        // While the follower is down, these deletes enter the outbox and are trimmed from it.
        nodes.kill(FOLLOWER);
        nodes.put_all(first + 20..first + 200).await;
        for id in first..first + 10 {
            nodes.delete(id).await;
        }
        nodes.put_all(first + 200..first + 260).await;

        // The leader keeps writing while the snapshot is created and sent.
        let delay = Duration::from_millis(100);
        nodes.machines.network().delay(delay..delay);
        nodes.machines.start(FOLLOWER);
        for id in first + 260..first + 290 {
            nodes.put_all(id..id + 1).await;
            sleep(Duration::from_millis(20)).await;
        }
        nodes.until_equal(FOLLOWER, 0..600).await;
    }
    a_slow_snapshot_arrives().await;
}

/// The snapshot needs a third of its timeout, since the exact limit is not essential.
async fn a_slow_snapshot_arrives() {
    let mut nodes = Nodes::new(2);
    nodes.kill(LEADER);
    let slow_leader = fake_leaders::with_slow_snapshot(Duration::from_secs(20));
    let _leader = pretend_to_lead(&nodes, slow_leader);

    let snapshot = [(7, "tea".to_owned())].into();
    let rule = "A follower must get a snapshot that takes 20 s. If it gives up sooner, it never \
                catches up, so the timeout for a snapshot is `backoff_max`. (1.4, 1.5)";
    nodes.until_has(FOLLOWER, 0..10, &snapshot, rule).await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_answers_without_a_gap_or_says_that_there_is_one() {
    let (nodes, feed) = gaps_leader::start_with_trimmed_outbox().await;
    gaps_leader::unknown_positions_are_refused(&nodes, &feed).await;
    gaps_leader::no_answer_skips_a_change(&nodes, &feed).await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_keeps_no_changes_counts_on_after_a_restart() {
    let mut nodes = Nodes::with_outbox_limit(0);
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(FOLLOWER);
    nodes.restart(LEADER, CRASH_SEED);
    // A leader that counted from 1 again would now reach exactly the follower's position.
    nodes.put_all(5..10).await;
    nodes.machines.start(FOLLOWER);
    nodes.until_equal(FOLLOWER, 0..10).await;
}

#[tokio::test(start_paused = true)]
async fn an_unknown_collection_stops_a_follower() {
    let mut nodes = Nodes::with_unregistered_change().await;
    sleep(testbed::LONG).await;

    // A follower that stores the change and goes on skips nothing. `asking` checks that it stops.
    register_customers(&mut nodes);
    nodes.until_equal(FOLLOWER, 0..6).await;
    check_follower_has_customer(&nodes).await;
    let applied = nodes.state(FOLLOWER).await.changes_applied;
    check(
        applied == 7,
        "changes_applied of the follower",
        &applied,
        "7, because the leader made 7 changes (1.3)",
    );
}

/// Whether the follower has nothing under this id. If it has stored a record that `get` cannot
/// read, only the route for clients may show that.
async fn follower_lacks_order(nodes: &Nodes, id: &str) -> bool {
    let orders = nodes.node(FOLLOWER).db.collection::<Order>();
    let path = format!("/collections/orders/{id}");
    let (status, _) = nodes
        .ask_if_finished(FOLLOWER, Method::GET, &path, "")
        .await;
    matches!(status, 0 | 404) && matches!(orders.get(id).await, Ok(None))
}

#[tokio::test(start_paused = true)]
async fn a_record_that_cannot_be_read_is_not_skipped() {
    let mut nodes = Nodes::new(2);
    nodes.kill(LEADER);
    for (router, source) in [
        (fake_leaders::with_unreadable_change(), "a change"),
        (fake_leaders::with_unreadable_snapshot(), "a snapshot"),
    ] {
        let _leader = pretend_to_lead(&nodes, router);
        nodes.machines.burn(FOLLOWER);
        nodes.machines.start(FOLLOWER);
        sleep(Duration::from_secs(200)).await;

        let lacks_unreadable = follower_lacks_order(&nodes, "1").await;
        let lacks_next = follower_lacks_order(&nodes, "2").await;
        // A follower may stop before order 1, or store it without reading it.
        let has_skipped = lacks_unreadable && !lacks_next;
        check(
            !has_skipped,
            &format!("the orders of a follower that cannot read order 1 in {source}"),
            &"order 2 without order 1",
            "no order 2 as long as order 1 is missing, because a follower must not skip a record \
             that it cannot read (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_replaces_collections_that_are_empty_now() {
    let mut nodes = Nodes::with_outbox_limit(20);
    nodes.put_customer().await;
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(FOLLOWER);
    nodes.delete_customer("Ada").await;
    nodes.put_all(5..50).await;

    nodes.machines.start(FOLLOWER);
    nodes.until_equal(FOLLOWER, 0..50).await;
    let ada = nodes.customers(FOLLOWER).get("Ada").await;
    let action = "get() of the only customer, deleted before the follower got a snapshot";
    check(
        matches!(ada, Ok(None)),
        action,
        &ada,
        "Ok(None), because a snapshot replaces all of the follower's records (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn half_a_copy_is_thrown_away() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(LEADER);
    let is_whole = Arc::new(AtomicBool::new(false));
    let _leader = pretend_to_lead(&nodes, fake_leaders::with_torn_snapshots(is_whole.clone()));
    sleep(Duration::from_secs(20)).await;
    let found: Vec<_> = nodes.orders(FOLLOWER, 0..10).await.into_keys().collect();
    let action = "orders of a follower whose leader sends snapshots without their last line, or \
        with a torn line";
    check(
        found == [0, 1, 2, 3, 4],
        action,
        &found,
        "[0, 1, 2, 3, 4], because such a snapshot is incomplete, so the follower must keep its \
         records (1.4)",
    );

    is_whole.store(true, Ordering::Relaxed);
    let snapshot = [(7, "tea".to_owned())].into();
    let rule = "A complete snapshot must replace all of the follower's records. (1.4)";
    nodes.until_has(FOLLOWER, 0..10, &snapshot, rule).await;
}

#[tokio::test(start_paused = true)]
async fn a_copy_with_an_unknown_collection_stops_a_follower_too() {
    let mut nodes = Nodes::with_unregistered_snapshot().await;
    sleep(PATIENCE).await;

    register_customers(&mut nodes);
    nodes.until_equal(FOLLOWER, 0..50).await;
    check_follower_has_customer(&nodes).await;
}

#[test]
fn a_follower_skips_no_change() {
    testbed::compare(
        "a_follower_skips_no_change",
        18,
        gaps_follower::events,
        gaps_follower::check_run,
    );
}

#[test]
fn a_leader_answers_followers_as_that_of_the_reference_does() {
    gaps_leader::answers_match_the_reference();
    testbed::paused_runtime!().run(gaps_leader::a_position_in_the_future_is_refused());
    // An outbox that is too long skips nothing, so it must fail only this test, which is the
    // criterion's only one that is not essential.
    testbed::paused_runtime!().run(gaps_leader::the_outbox_does_not_grow_forever());
}

#[tokio::test(start_paused = true)]
async fn any_key_and_any_size_reach_a_follower() {
    let nodes = Nodes::with_outbox_limit(1_000);
    nodes.put_all(0..4).await;
    nodes.put(LEADER, 0, &"x".repeat(1_100_000)).await;
    replicate_unusual_keys(nodes, 4, "as changes").await;

    let nodes = Nodes::with_outbox_limit(0);
    let many = testbed::MANY as u64;
    nodes.put_all(0..many).await;
    nodes.put(LEADER, 0, &"x".repeat(70_000)).await;
    replicate_unusual_keys(nodes, many, "in a snapshot").await;
}

/// Adds records with unusual keys to a leader that has `count` orders, and checks that all of its
/// records reach the follower.
async fn replicate_unusual_keys(nodes: Nodes, count: u64, way: &str) {
    // These names could be mistaken for a snapshot's last line, a delete, an order's key, an escape
    // or a line break.
    let misleading = ["position", "null", "1", "%41", "\u{2028}"];
    let names = [&edge::TEXTS[..], &misleading].concat();

    nodes.put(LEADER, u64::MAX - 1, "").await;
    for name in &names {
        nodes.put_customer_named(name).await;
    }
    nodes.delete_customer("a").await;
    nodes.delete(1).await;

    nodes.until_equal(FOLLOWER, 0..count).await;
    nodes.until_equal(FOLLOWER, u64::MAX - 1..u64::MAX).await;
    for name in &names {
        let found = nodes.customers(FOLLOWER).get(name).await;
        let expected = (*name != "a").then(|| Customer::named(name));
        let action = format!(
            "get({name:?}) at a follower that got the customers {way}, of whom \"a\" was deleted"
        );
        testbed::check_eq(&action, found, Ok(expected), NO_GAP);
    }
}

#[tokio::test(start_paused = true)]
async fn a_delete_in_an_unknown_collection_and_an_empty_snapshot_count() {
    a_delete_in_an_unknown_collection_is_not_skipped().await;
    an_empty_snapshot_replaces_all_records().await;
}

async fn a_delete_in_an_unknown_collection_is_not_skipped() {
    let mut nodes = replicate_customer_and_order().await;
    nodes.plan(|plan| plan.customers = false);
    restart_both(&mut nodes);
    nodes.delete_customer("Ada").await;
    sleep(PATIENCE).await;

    register_customers(&mut nodes);
    sleep(PATIENCE).await;
    check_customer_is_gone(&nodes, "while the collection was not registered").await;
}

async fn an_empty_snapshot_replaces_all_records() {
    let mut nodes = replicate_customer_and_order().await;
    nodes.plan(|plan| plan.outbox_limit = 0);
    restart_both(&mut nodes);
    nodes.delete_customer("Ada").await;
    nodes.delete(0).await;
    sleep(PATIENCE).await;

    // The records must be gone from the follower's disk too.
    nodes.restart(FOLLOWER, CRASH_SEED);
    sleep(PATIENCE).await;
    check_customer_is_gone(&nodes, "in a snapshot without records").await;
}

/// Starts a leader and a follower, and waits until both have the customer Ada and order 0.
async fn replicate_customer_and_order() -> Nodes {
    let nodes = Nodes::new(2);
    nodes.put_customer().await;
    nodes.put_all(0..1).await;
    nodes.until_equal(FOLLOWER, 0..1).await;
    nodes
}

fn restart_both(nodes: &mut Nodes) {
    nodes.restart(LEADER, CRASH_SEED);
    nodes.restart(FOLLOWER, CRASH_SEED);
}

async fn check_customer_is_gone(nodes: &Nodes, way: &str) {
    let action = format!("get() of a customer whose delete arrived {way}");
    let found = nodes.customers(FOLLOWER).get("Ada").await;
    testbed::check_eq(&action, found, Ok(None), NO_GAP);
}
