//! Criterion "roles": only the leader accepts writes, and an old leader drops what only it had.

use std::ops::Range;

use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::{Duration, sleep};

use super::check;
use super::failovers::{SAME_DATA, check_convergence, events};
use super::leading::{self, compare_leaders};
use super::nodes::{
    CHANGES, CRASH_SEED, Customer, DEFAULT_LIMIT, FOLLOWER, LEADER, Nodes, Order, address,
};
use crate::{InMemoryAdapter, PrkDb, PrkDbError};

const ORDER: &str = r#"{"id": 1, "item": "tea"}"#;

#[tokio::test]
async fn a_collection_that_is_not_registered_takes_no_record() {
    let builder = PrkDb::builder().with_storage(InMemoryAdapter::new());
    let db = builder.register_collection::<Order>().build();
    let db = db.expect("`build` should succeed with an empty store");

    let result = db.collection().put(Customer::named("Ada")).await;
    let is_refused = matches!(result, Err(PrkDbError::Unregistered(_)));
    let action = "put() of a customer, where only orders are registered";
    check(
        is_refused,
        action,
        &result,
        "Err(Unregistered), because such a change would stop every follower (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_keeps_no_record_that_its_leader_lacks() {
    let nodes = Nodes::new(2);
    nodes.put_all(1..2).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.put(FOLLOWER, 2, "coffee").await;
    let other = r#"{"id": 3, "item": "cocoa"}"#;
    nodes
        .ask_if_finished(FOLLOWER, Method::POST, "/collections/orders", other)
        .await;
    nodes
        .ask_if_finished(FOLLOWER, Method::DELETE, "/collections/orders/1", "")
        .await;
    sleep(Duration::from_secs(10)).await;

    let leader: Vec<_> = nodes.orders(LEADER, 1..4).await.into_keys().collect();
    let follower: Vec<_> = nodes.orders(FOLLOWER, 1..4).await.into_keys().collect();
    check(
        leader == follower && !leader.is_empty(),
        "which of the orders 1 to 3 the follower has, 10 s after a put, a POST and a DELETE there",
        &follower,
        &format!("{leader:?}, as at the leader, because a follower must not accept writes (1.7)"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_refuses_writes_and_names_the_leader() {
    let nodes = Nodes::new(2);
    the_database_refuses_writes(&nodes, "before start()").await;
    a_posted_order_can_be_read_at_the_follower(&nodes).await;
    the_routes_refuse_writes(&nodes).await;
    the_database_refuses_writes(&nodes, "that is running").await;

    nodes.node(FOLLOWER).manager.stop().await;
    the_database_refuses_writes(&nodes, "after stop()").await;

    let leads = [LEADER, FOLLOWER].map(|node| nodes.node(node).manager.is_leader());
    check(
        leads == [true, false],
        "is_leader() of nodes 0 and 1",
        &leads,
        "[true, false], because node 0 is the leader",
    );
}

async fn the_database_refuses_writes(nodes: &Nodes, when: &str) {
    let orders = nodes.node(FOLLOWER).db.collection::<Order>();
    let item = "tea".to_owned();
    let put = orders.put(Order { id: 9, item }).await;
    let deleted = orders.delete("9").await;

    let refusal = || Err(PrkDbError::Follower(address(LEADER)));
    testbed::check_eq(
        &format!("put and delete at a follower {when}"),
        [put, deleted],
        [refusal(), refusal()],
        "A follower's database must refuse writes with `PrkDbError::Follower` from the moment \
             `ReplicationManager::new` is called, even while replication is not running. (1.2)",
    );
}

async fn a_posted_order_can_be_read_at_the_follower(nodes: &Nodes) {
    let (status, body) = nodes
        .ask(LEADER, Method::POST, "/collections/orders", ORDER)
        .await;
    check(
        status == 201,
        "POST of an order at the leader",
        &(status, body),
        "status 201, because the leader accepts writes (1.7)",
    );

    nodes.until_equal(FOLLOWER, 0..5).await;
    let (status, order) = nodes.get(FOLLOWER, "/collections/orders/1").await;
    check(
        status == 200 && order["item"] == "tea",
        "GET of the order at the follower",
        &(status, order),
        "status 200 and the order, which was replicated",
    );
}

async fn the_routes_refuse_writes(nodes: &Nodes) {
    for (method, path) in [
        (Method::POST, "/collections/orders"),
        (Method::DELETE, "/collections/orders/1"),
    ] {
        let action = format!("{method} {path} at the follower");
        let refused = nodes.machines.ask(FOLLOWER, method, path, &[], ORDER).await;
        // The address may be in the body or in a header.
        let is_right = refused.as_ref().is_ok_and(|answer| {
            answer.status() == 409 && format!("{answer:?}").contains(&address(LEADER))
        });
        let refused = refused.map(|answer| (answer.status(), answer.into_body()));
        check(
            is_right,
            &action,
            &refused,
            "status 409 and the address of the leader",
        );
    }
}

/// Puts orders whose item names the leader that accepted them.
async fn put_at_new_leader(nodes: &Nodes, leader: usize, ids: Range<u64>) {
    for id in ids {
        let is_confirmed = nodes.put(leader, id, &format!("from {leader}")).await;
        check(
            is_confirmed,
            &format!("put of order {id} at the new leader, node {leader}"),
            &"an error",
            "success, because this node is now the leader",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_ends_equal_to_the_new_one() {
    let mut nodes = Nodes::new(3);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;
    nodes.until_equal(2, 0..30).await;

    for (old, new) in [(0, 1), (1, 2)] {
        // No other node receives the last changes of the old leader.
        for id in 0..40 {
            nodes.put(old, id, &format!("only at {old}")).await;
        }
        nodes.kill(old);

        nodes.plan_leader(new);
        for node in (0..3).filter(|&node| node != old) {
            nodes.restart(node, CRASH_SEED);
        }
        put_at_new_leader(&nodes, new, 50..150).await;
        sleep(Duration::from_secs(3)).await;

        nodes.machines.start(old);
        let expected = nodes.orders(new, 0..150).await;
        check(
            expected.len() >= 130,
            "orders of the new leader",
            &expected,
            "at least 130 orders, because the new leader had 30 and accepted 100 more",
        );
        for node in 0..3 {
            nodes.until_has(node, 0..150, &expected, SAME_DATA).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_without_writes_ends_equal_to_the_new_one() {
    a_leader_without_writes_passes_on_and_gives_up_its_records().await;
    a_leader_with_one_unreplicated_write_gives_it_up().await;
}

async fn a_leader_without_writes_passes_on_and_gives_up_its_records() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.until_equal(1, 0..5).await;

    nodes.kill(0);
    nodes.plan_leader(1);
    nodes.restart(1, CRASH_SEED);
    sleep(Duration::from_secs(1)).await;
    let kept = nodes.orders(1, 0..20).await.len();
    check(
        kept == 5,
        "number of orders of a follower that leads now",
        &kept,
        "5, because it must keep the orders that it got from the old leader",
    );

    // A follower with an empty disk gets them too, although the new leader's outbox is empty.
    nodes.machines.burn(0);
    nodes.machines.start(0);
    let expected = nodes.orders(1, 0..20).await;
    nodes.until_has(0, 0..20, &expected, SAME_DATA).await;

    // Node 1 has accepted no write. It now follows a leader with a new disk and other orders.
    nodes.kill(1);
    nodes.machines.burn(0);
    nodes.plan_leader(0);
    nodes.machines.start(0);
    nodes.put_all(10..13).await;
    nodes.machines.start(1);
    let expected = nodes.orders(0, 0..20).await;
    nodes.until_has(1, 0..20, &expected, SAME_DATA).await;
}

async fn a_leader_with_one_unreplicated_write_gives_it_up() {
    let mut nodes = Nodes::new(2);
    nodes.machines.burn(1);
    nodes.put_all(0..1).await;

    nodes.plan_leader(1);
    nodes.restart(0, CRASH_SEED);
    nodes.restart(1, CRASH_SEED);
    nodes.put(1, 1, "tea").await;
    let expected = nodes.orders(1, 0..2).await;
    nodes.until_has(0, 0..2, &expected, SAME_DATA).await;
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_passes_on_what_it_has_from_the_old_one() {
    let mut nodes = Nodes::new(3);
    nodes.machines.burn(2);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;

    nodes.kill(0);
    nodes.plan_leader(1);
    nodes.restart(1, CRASH_SEED);
    put_at_new_leader(&nodes, 1, 30..31).await;

    nodes.machines.start(2);
    let expected = nodes.orders(1, 0..31).await;
    let rule = "If the leader had records before its first change, it must answer 410 to a request \
        that has no `after` parameter. The follower then fetches a snapshot. (1.7)";
    nodes.until_has(2, 0..31, &expected, rule).await;
    check(
        expected.len() == 31,
        "orders of the new leader",
        &expected,
        "31 orders, because the new leader had 30 and accepted one more",
    );
}

#[tokio::test(start_paused = true)]
async fn who_leads_again_begins_another_history() {
    let mut nodes = Nodes::new(3);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;
    nodes.until_equal(2, 0..30).await;

    // Node 2 is down while node 1 leads, and starts again when node 0 leads again.
    nodes.kill(2);
    for (leader, other, ids) in [(1, 0, 20..60), (0, 1, 200..260)] {
        nodes.plan_leader(leader);
        nodes.restart(leader, CRASH_SEED);
        nodes.restart(other, CRASH_SEED);

        // The other node follows, and is down while the leader restarts and accepts its first
        // writes.
        sleep(Duration::from_secs(3)).await;
        nodes.kill(other);
        nodes.restart(leader, CRASH_SEED);
        put_at_new_leader(&nodes, leader, ids).await;

        nodes.machines.start(other);
        let expected = nodes.orders(leader, 0..300).await;
        nodes.until_has(other, 0..300, &expected, SAME_DATA).await;
    }

    nodes.machines.start(2);
    let expected = nodes.orders(0, 0..300).await;
    let rule = "A node must start a new feed each time it goes from follower to leader. The node \
        must then answer 410 to a request for a position in the earlier feed. (1.7)";
    nodes.until_has(2, 0..300, &expected, rule).await;
}

#[tokio::test(start_paused = true)]
async fn wrong_requests_are_refused() {
    let nodes = Nodes::new(2);
    for (method, path, body) in [
        (Method::POST, "/collections/orders", "{"),
        (Method::POST, "/collections/orders", r#"{"item": "tea"}"#),
        (Method::POST, "/collections/stars", "{}"),
        (Method::GET, "/collections/orders/77", ""),
        (Method::GET, "/collections/stars/1", ""),
    ] {
        let action = format!("{method} {path} {body}");
        let (status, answer) = nodes.ask(LEADER, method, path, body).await;
        check(
            (400..500).contains(&status),
            &action,
            &(status, answer),
            "a 4xx status, because the request names no valid record or collection (1.7)",
        );
    }

    // The status of this request is left open, but it must not become a change, which would stop
    // every follower.
    nodes
        .ask(LEADER, Method::DELETE, "/collections/stars/1", "")
        .await;
    let (_, changes) = nodes.get(LEADER, CHANGES).await;
    let count = changes["changes"].as_array().map(Vec::len);
    check(
        count == Some(0),
        "changes after invalid requests",
        &changes,
        "no changes, because an invalid request must have no effect",
    );
}

fn requests() -> BoxedStrategy<Vec<leading::Call>> {
    use leading::Call;
    let orders = "/collections/orders";
    let requests = vec![
        (Method::POST, orders, "{"),
        (Method::POST, orders, ""),
        (Method::POST, orders, "null"),
        (Method::POST, orders, r#"{"item": "tea"}"#),
        (Method::POST, orders, r#"{"id": "1", "item": "tea"}"#),
        (Method::POST, "/collections/stars", "{}"),
        (
            Method::POST,
            "/collections/stars",
            r#"{"id": 1, "item": "tea"}"#,
        ),
        (Method::GET, "/collections/orders/77", ""),
        (Method::GET, "/collections/stars/1", ""),
        (Method::GET, "/health", ""),
    ];
    let request = |(method, path, body)| Call::Request { method, path, body };
    let call = prop_oneof![
        2 => (1..4_u64).prop_map(Call::Put),
        2 => (0..4_u64).prop_map(Call::Replace),
        2 => (0..4_u64).prop_map(Call::Delete),
        3 => (0..4_u64).prop_map(Call::GetOrder),
        6 => select(requests).prop_map(request),
        1 => Just(Call::GetCopy),
    ];
    // Deleting a missing record may or may not count as a change, so this call comes last.
    let absent = (Method::DELETE, "/collections/orders/77", "");
    vec(call, 1..20).prop_map(move |mut calls| {
        calls.push(request(absent.clone()));
        calls
    })
}

#[test]
fn clients_are_answered_as_by_the_reference() {
    testbed::compare("roles", 30, requests, |calls| {
        compare_leaders(calls, DEFAULT_LIMIT, &[])
    });
}

#[test]
fn all_nodes_end_with_the_data_of_the_last_leader() {
    let name = "all_nodes_end_with_the_data_of_the_last_leader";
    testbed::compare(name, 30, events, check_convergence);
}
