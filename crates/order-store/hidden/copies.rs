//! Criterion "copies": any one disk may fail.

use std::collections::{BTreeMap, BTreeSet};

use node_kit::Fate;
use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use tokio::sync::watch;
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{
    LARGE_SYMBOL_LEN, MAX_ORDERS_TRIED, NODES, ORDER, ThreeRegions, address, shown,
};
use super::disk_losses::{self, TWO_DISKS, losses};
use super::request_calls::{Call, SETTLE, some_nodes};
use super::requests::compare;
use super::unique_ids::{self, events};
use super::worlds::{SETTLED, UNIQUE_IDS, compare_worlds};
use super::{check, request_rules};
use crate::{NodeStatus, OrderConfig, OrderStatus};

/// A silence after which a node has failed, in a cluster whose `heartbeat_timeout` is 300 ms.
const UNTIL_FAILED_MS: u64 = 3_500;

/// Places orders at all nodes that run, and returns them.
async fn place(cluster: &ThreeRegions, count: usize) -> BTreeMap<u64, (String, String)> {
    let nodes: Vec<_> = cluster.machines.running().collect();
    let mut orders = BTreeMap::new();
    for n in 0..count {
        let symbol = format!("symbol {n}");
        let id = cluster.order(nodes[n % nodes.len()], &symbol).await;
        let before = orders.insert(id, shown(&symbol, "Pending"));
        check(
            before.is_none(),
            "the id of a new order",
            &id,
            "an id that no other order has",
        );
    }
    orders
}

#[tokio::test(start_paused = true)]
async fn the_orders_of_a_dead_node_have_three_copies_again() {
    let mut cluster = ThreeRegions::new().await;
    let orders = place(&cluster, 20).await;
    sleep(Duration::from_secs(1)).await;
    cluster.crash(1);
    sleep(Duration::from_millis(2_100)).await;

    // Three of the four remaining nodes have each order now, so any two of them include a copy.
    cluster.crash(2);
    cluster.crash(4);
    cluster
        .check_all(
            &orders,
            "after one node failed, and two more crashed 2.1 s later",
        )
        .await;
}

#[tokio::test(start_paused = true)]
async fn few_copies_move_when_a_node_dies() {
    let mut cluster = ThreeRegions::new().await;
    let orders = place(&cluster, 100).await;
    let dead = 3;
    // The second round shows whether the node was put back on the ring correctly.
    for _ in 0..2 {
        let mut before = BTreeMap::new();
        for &id in orders.keys() {
            before.insert(id, cluster.homes(1, id).await);
        }

        cluster.crash(dead);
        sleep(Duration::from_secs(2)).await;

        let mut moved = 0;
        for (id, before) in before {
            let after: BTreeSet<_> = cluster.homes(1, id).await.into_iter().collect();
            let action = format!("homes of order {id} after node {dead} failed");
            let are_running = after.len() == 3 && !after.contains(&(dead as u64));
            check(are_running, &action, &after, "three nodes that are running");
            moved += after.iter().filter(|home| !before.contains(home)).count();
        }

        cluster.machines.start(dead);
        sleep(Duration::from_secs(1)).await;
        let action =
            format!("the number of copies, out of 300, that moved when node {dead} of five failed");
        check(
            moved <= 90,
            &action,
            &moved,
            "at most 90: only the copies of that node have to move, 60 on average",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_restarts_with_its_disk_does_not_wait_for_all_others() {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.crash(4);
    accepts_an_order_after_a_restart(&mut cluster, "no order").await;

    write_a_long_log(&cluster).await;
    accepts_an_order_after_a_restart(&mut cluster, "a long log").await;
    accepts_an_order_after_a_nan(&cluster).await;
}

async fn write_a_long_log(cluster: &ThreeRegions) {
    let node = cluster.node(0);
    let symbol = "x".repeat(LARGE_SYMBOL_LEN);
    // A node may refuse a symbol of this length.
    if let Ok(id) = node.place_order(&symbol, 1.0, 1.0).await {
        for status in [
            OrderStatus::Failed,
            OrderStatus::Cancelled,
            OrderStatus::Filled,
        ] {
            let _ = node.update_order_status(id, status).await;
        }
    }
}

async fn accepts_an_order_after_a_restart(cluster: &mut ThreeRegions, log: &str) {
    cluster.restart(0);
    sleep(Duration::from_millis(300)).await;
    let placed = cluster.try_order(0, "after").await;
    let action = format!(
        "POST /orders after a restart with the same disk, which has {log}, while another node is \
         down"
    );
    placed.check_status(
        &action,
        201,
        "a node that restarts with its old disk must accept orders without waiting to hear from \
         all other nodes (1.5)",
    );
}

async fn accepts_an_order_after_a_nan(cluster: &ThreeRegions) {
    // The call may succeed, fail or panic.
    let node = cluster.node(0).clone();
    let _ = tokio::spawn(async move { node.place_order("BTC/USD", f64::NAN, 1.0).await }).await;
    let placed = cluster.try_order(0, "after").await;
    placed.check_status(
        "POST /orders after place_order() with the price NaN",
        201,
        "a price of NaN must not affect any other record in the node's log (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_short_silence_moves_nothing() {
    the_default_timeouts_are_the_handouts();
    a_degraded_node_remains_a_home().await;
    a_node_fails_after_ten_timeouts().await;
}

fn the_default_timeouts_are_the_handouts() {
    let config = OrderConfig::default();
    let found = (
        config.nodes.len(),
        config.sync_interval.as_millis(),
        config.heartbeat_timeout.as_millis(),
    );
    testbed::check_eq(
        "(number of nodes, sync_interval, heartbeat_timeout in ms) of OrderConfig::default()",
        found,
        (0, 50, 100),
        "The default configuration has no nodes, a `sync_interval` of 50 ms and a \
         `heartbeat_timeout` of 100 ms. (1.2)",
    );
}

async fn a_degraded_node_remains_a_home() {
    let cluster = ThreeRegions::new().await;
    let orders = place(&cluster, 30).await;
    let homes = async || {
        let mut homes = Vec::new();
        for &id in orders.keys() {
            homes.push(cluster.homes(1, id).await);
        }
        homes
    };
    let before = homes().await;

    cluster.machines.part(&[4], &[0, 1, 2, 3]);
    sleep(Duration::from_millis(500)).await;
    let moved = homes()
        .await
        .iter()
        .zip(&before)
        .filter(|(now, before)| now != before)
        .count();
    let action = "the number of orders whose homes changed after a node was silent for 0.5 s";
    check(
        moved == 0,
        action,
        &moved,
        "0. A node counts as `Failed` only after 1 s of silence. Until then, no other node may \
         replace it as the home of an order. (1.5)",
    );
}

async fn a_node_fails_after_ten_timeouts() {
    let cluster =
        ThreeRegions::with_intervals(Duration::from_millis(250), Duration::from_millis(600));
    sleep(Duration::from_millis(600)).await;
    cluster.isolate(&[4]);
    let cut = Instant::now();

    // The limit is 6 s, and the silence began up to one interval before the cut.
    for (millis, expected) in [(5_600, NodeStatus::Degraded), (6_300, NodeStatus::Failed)] {
        tokio::time::sleep_until(cut + Duration::from_millis(millis)).await;
        let all = cluster.node(0).get_replication_status();
        let found = all.iter().find(|it| it.node == 4).map(|it| it.status);
        let action = format!("the status of a node that was cut off {millis} ms ago");
        let rule = "A node is `Degraded` after it has been silent for `heartbeat_timeout`, which \
                    is 600 ms here. It is `Failed` after ten times as long. (1.5)";
        testbed::check_eq(&action, found, Some(expected), rule);
    }
}

#[test]
fn no_id_is_given_twice() {
    let name = "no_id_is_given_twice";
    compare_worlds(name, 2, UNIQUE_IDS, events, unique_ids::apply);
}

#[test]
fn an_order_that_was_accepted_is_on_two_disks() {
    let name = "an_order_that_was_accepted_is_on_two_disks";
    compare_worlds(name, 1, TWO_DISKS, losses, disk_losses::apply);
}

/// Writes under each kind of fault, with a look at `GET /replication` after each.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let write = prop_oneof![
        2 => (0..NODES).prop_map(move |node| Call::PostOrder {
            node,
            body: ORDER.to_owned(),
        }),
        1 => (0..NODES).prop_map(|node| Call::PutPrice {
            node,
            symbol: "BTC/USD",
            body: "7".to_owned(),
        }),
    ];
    let one_way = (0..NODES, 1..NODES).prop_map(|(from, by)| Call::CutOneWay {
        from,
        to: (from + by) % NODES,
    });
    let faults = vec![
        some_nodes(1).prop_map(Call::Kill).boxed(),
        some_nodes(2).prop_map(Call::CutOff).boxed(),
        some_nodes(3).prop_map(Call::FillDisks).boxed(),
    ];
    let waits = select(vec![100, 700, 1_200]);

    let parts = (one_way, faults.prop_shuffle(), vec(write, 6), vec(waits, 3));
    parts.prop_map(|(one_way, faults, writes, waits)| {
        let write_during = |fault: &Call, write: &Call, millis: u64| {
            [
                fault.clone(),
                write.clone(),
                Call::Wait { millis },
                Call::GetReplication,
            ]
        };
        let until_failed = Call::Wait {
            millis: UNTIL_FAILED_MS,
        };

        let mut calls = writes[..2].to_vec();
        calls.extend([one_way, until_failed, Call::GetReplication]);
        calls.extend(write_during(&faults[0], &writes[2], waits[0]));
        calls.extend([
            Call::Repair,
            writes[3].clone(),
            SETTLE,
            Call::GetReplication,
        ]);
        calls.extend(write_during(&faults[1], &writes[4], waits[1]));
        calls.extend(write_during(&faults[2], &writes[5], waits[2]));
        calls
    })
}

#[test]
fn nodes_see_each_other_as_those_of_the_reference_do() {
    compare("copies", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn an_id_that_only_others_know_is_not_given_again() {
    a_learned_id_survives_restarts().await;
    a_new_disk_waits_for_a_failed_node().await;
}

async fn a_learned_id_survives_restarts() {
    const NODE: usize = 3;
    let mut cluster = ThreeRegions::quiet().await;
    let mut given = BTreeSet::new();
    // The logs have higher ids too, of another node.
    for _ in 0..8 {
        cluster.order(4, "higher").await;
    }

    for others_restart_first in [false, true] {
        // The node is not a home of its last order, so the refill does not bring that id back.
        let old = cluster.order(NODE, "old").await;
        let last = cluster
            .order_where(NODE, "last", |homes| !homes.contains(&(NODE as u64)))
            .await;
        let homes = cluster.homes(NODE, last).await;
        given.extend(old..=last.min(old + MAX_ORDERS_TRIED));
        // The last record in the logs is not the highest id.
        cluster.set_status(NODE, old, "Filled").await;
        sleep(SETTLED / 5).await;

        if others_restart_first {
            // The others know the id only from their logs, and have had time to confirm their
            // copies again.
            for other in (0..NODES).filter(|other| *other != NODE) {
                cluster.restart(other);
            }
            sleep(SETTLED / 2).await;
            cluster.replace_disk(NODE);
        } else {
            cluster.machines.burn(NODE);
            for node in 0..NODES {
                cluster.restart(node);
            }
        }
        sleep(SETTLED / 2).await;

        // After another restart, the node cannot ask the homes again.
        cluster.restart(NODE);
        let homes: Vec<_> = homes.iter().map(|home| *home as usize).collect();
        cluster.isolate(&homes);
        let placed = cluster.try_order(NODE, "new").await;
        let action = format!(
            "POST /orders at a node that gave the ids up to {last}, got a new disk, and restarted \
             later"
        );
        check(
            placed.id().is_none_or(|id| !given.contains(&id)),
            &action,
            &placed,
            &format!("an id that has not been used before. {UNIQUE_IDS}"),
        );
        given.extend(placed.id());
        cluster.heal();
    }
}

/// The only other node that knows an id stays away for two minutes, long after it has failed.
async fn a_new_disk_waits_for_a_failed_node() {
    let second = Duration::from_secs(1);
    let mut cluster = ThreeRegions::with_intervals(second, second * 2);
    sleep(second * 4).await;
    cluster.isolate(&[0, 1]);
    let old = cluster.try_order(0, "old").await.id();

    cluster.machines.burn(0);
    cluster.isolate(&[1]);
    cluster.machines.start(0);
    for _ in 0..12 {
        sleep(second * 10).await;
        let placed = cluster.try_order(0, "new").await;
        check(
            old.is_none() || placed.id() != old,
            "POST /orders at a node with a new disk, while the only node with its last order is \
             cut off",
            &placed,
            &format!("503, or an id that has not been used before. {UNIQUE_IDS}"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_message_from_a_dead_disk_changes_no_accepted_order() {
    check_late_messages(Arrival::AfterTheOrder).await;
    check_late_messages(Arrival::DuringTheOrder).await;
    check_late_messages(Arrival::AfterTheReceiversRestart).await;
}

/// When a dead disk's messages arrive, relative to the first order of the new disk.
#[derive(PartialEq)]
enum Arrival {
    DuringTheOrder,
    AfterTheOrder,
    AfterTheReceiversRestart,
}

async fn check_late_messages(arrival: Arrival) {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.order(0, "first").await;

    // The last order of node 0 is stuck in the network while its disk is replaced.
    let network = cluster.machines.network().clone();
    let (release, released) = watch::channel(());
    network.intercept(move |message| {
        if message.is_response || message.from != address(0) {
            return Fate::Deliver;
        }
        let mut released = released.clone();
        Fate::Hold(Box::pin(async move { drop(released.changed().await) }))
    });
    cluster.try_order(0, "never accepted").await;
    cluster.machines.burn(0);
    network.intercept(|_| Fate::Deliver);
    cluster.machines.start(0);
    sleep(SETTLED).await;

    if arrival == Arrival::DuringTheOrder {
        release.send_replace(());
    }
    let id = cluster.order(0, "accepted").await;
    if arrival == Arrival::AfterTheReceiversRestart {
        for node in 1..NODES {
            cluster.restart(node);
        }
    }
    release.send_replace(());
    sleep(SETTLED).await;

    for node in 0..NODES {
        let symbol = cluster.look(node, id).await.map(|(symbol, _)| symbol);
        check(
            symbol.as_ref().is_none_or(|symbol| symbol == "accepted"),
            &format!(
                "the symbol of order {id} at node {node}. Node 0 accepted it with a new disk, and \
                 then the last requests of its old disk arrived, with another order"
            ),
            &symbol,
            &format!(
                "\"accepted\". A late message from a node's old disk must not change an order \
                 that its new disk has accepted. {UNIQUE_IDS}"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_confirmed_while_only_one_disk_works() {
    let mut cluster = ThreeRegions::quiet().await;
    let until_failed = Duration::from_millis(UNTIL_FAILED_MS);
    a_pair_with_a_broken_disk_refuses(&mut cluster, 0, Duration::ZERO).await;
    for broken in [1, 0] {
        a_pair_with_a_broken_disk_refuses(&mut cluster, broken, until_failed).await;
    }

    cluster.isolate(&[0]);
    sleep(until_failed).await;
    let placed = cluster.try_order(0, "one copy").await;
    check(
        placed.status() != 201,
        "POST /orders after all other nodes have failed",
        &placed,
        &format!("503. {TWO_DISKS}"),
    );
}

/// Cuts off nodes 0 and 1, and after `wait` makes the disk of the `broken` one fail.
async fn a_pair_with_a_broken_disk_refuses(
    cluster: &mut ThreeRegions,
    broken: usize,
    wait: Duration,
) {
    let id = cluster
        .order_where(0, "BTC/USD", |homes| {
            homes.contains(&0) && homes.contains(&1)
        })
        .await;
    cluster.isolate(&[0, 1]);
    sleep(wait).await;
    cluster.machines.machine(broken).disk().fail_at(1);

    // A repeated request must be refused too.
    for _ in 0..2 {
        let (placed, set) = tokio::join!(
            cluster.try_order(0, "one copy"),
            cluster.set_status(0, id, "Filled")
        );
        let action = format!(
            "an order and a status at node 0, which reaches only node 1, while the disk of node \
             {broken} fails"
        );
        check(
            placed.status() != 201 && set.status() != 200,
            &action,
            &(placed, set),
            &format!("503 for both. {TWO_DISKS}"),
        );
    }
    cluster.restart(broken);
    cluster.heal();
    sleep(SETTLED / 2).await;
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_has_its_orders_within_a_second_each_time() {
    ids_on_a_first_disk_start_at_1().await;
    a_replaced_disk_is_refilled_each_time().await;
}

async fn ids_on_a_first_disk_start_at_1() {
    let cluster = ThreeRegions::new().await;
    // A refused order may use up an id, so only the first attempt counts.
    let placed = cluster.try_order(0, "first").await;
    if placed.status() == 201 {
        let action = "the id of the first order at node 0 of a new cluster";
        testbed::check_eq(action, placed.id(), Some(1), request_rules::ID);
    }
}

async fn a_replaced_disk_is_refilled_each_time() {
    let mut cluster = ThreeRegions::new().await;
    let mut own = Vec::new();
    for (id, order) in place(&cluster, 40).await {
        if cluster.homes(0, id).await.contains(&2) {
            own.push((id, order));
        }
    }

    for _ in 0..2 {
        cluster.replace_disk(2);
        sleep(Duration::from_secs(1)).await;
        cluster.isolate(&[2]);
        let when = "while it is cut off, 1 s after it got a new disk";
        for (id, order) in &own {
            cluster.check_order(2, *id, order, when).await;
        }
        cluster.heal();
    }
}
