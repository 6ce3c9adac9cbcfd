//! Criterion "copies": any one disk may fail.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};
use std::ops::Range;

use node_kit::Fate;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use tokio::sync::watch;
use tokio::time::{Duration, Instant, sleep, timeout};

use super::cluster::{ThreeRegions, address, shown};
use super::requests::{Call, compare, some_nodes};
use super::worlds::{EVENTUALLY, SETTLED, STATUSES, UNIQUE_IDS, World, compare_worlds};
use super::{BrokenRule, check};
use crate::{NodeStatus, OrderConfig, OrderStatus};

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
    cluster.machines.kill(1, 1);
    sleep(Duration::from_millis(2_100)).await;
    // Of four nodes two are left: one of three copies is there.
    cluster.machines.kill(2, 1);
    cluster.machines.kill(4, 1);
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
    for dead in [3, 3] {
        let mut before = BTreeMap::new();
        for &id in orders.keys() {
            before.insert(id, cluster.homes(1, id).await);
        }
        cluster.machines.kill(dead, 1);
        sleep(Duration::from_secs(2)).await;
        let mut moved = 0;
        for (id, before) in before {
            let after: BTreeSet<_> = cluster.homes(1, id).await.into_iter().collect();
            let done = format!("homes of order {id} after node {dead} failed");
            let right = after.len() == 3 && !after.contains(&(dead as u64));
            check(right, &done, &after, "three nodes that are running");
            moved += after.iter().filter(|home| !before.contains(home)).count();
        }
        cluster.machines.start(dead);
        sleep(Duration::from_secs(1)).await;
        let done =
            format!("the number of copies, out of 300, that moved when node {dead} of five failed");
        check(
            moved <= 90,
            &done,
            &moved,
            "at most 90: only the copies of that node have to move, 60 on average",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_restarts_with_its_disk_does_not_wait_for_all_others() {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.machines.kill(4, 1);
    for (has_long_log, log) in [(false, "no order"), (true, "a long log")] {
        if has_long_log
            && let Ok(id) = cluster
                .node(0)
                .place_order(&"x".repeat(67_000), 1.0, 1.0)
                .await
        {
            for status in [
                OrderStatus::Failed,
                OrderStatus::Cancelled,
                OrderStatus::Filled,
            ] {
                let _ = cluster.node(0).update_order_status(id, status).await;
            }
        }
        cluster.restart(0);
        sleep(Duration::from_millis(300)).await;
        let placed = cluster.try_order(0, "after").await;
        let done = format!(
            "POST /orders after a restart with the same disk, which has {log}, while another node is down"
        );
        let rule = "status 201. A node that restarts with its old disk must accept orders without waiting to \
                    hear from all other nodes. (1.5)";
        check(placed.0 == 201, &done, &placed, rule);
    }
    // The call may succeed, fail or panic.
    let node = cluster.node(0).clone();
    let _ = tokio::spawn(async move { node.place_order("BTC/USD", f64::NAN, 1.0).await }).await;
    let placed = cluster.try_order(0, "after").await;
    let rule = "status 201, because a price of NaN must not affect any other record in the node's log (1.3)";
    check(
        placed.0 == 201,
        "POST /orders after place_order() with the price NaN",
        &placed,
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_short_silence_moves_nothing() {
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
        "The default configuration has no nodes, a `sync_interval` of 50 ms and a `heartbeat_timeout` of 100 ms. (1.2)",
    );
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
    let done = "the number of orders whose homes changed after a node was silent for 0.5 s";
    check(
        moved == 0,
        done,
        &moved,
        "0. A node counts as `Failed` only after 1 s of silence. Until then, no other node may replace it as the \
         home of an order. (1.5)",
    );
    drop(cluster);

    let cluster =
        ThreeRegions::with_intervals(Duration::from_millis(250), Duration::from_millis(600));
    sleep(Duration::from_millis(600)).await;
    cluster.isolate(&[4]);
    let cut = Instant::now();
    for (millis, expected) in [(5_600, NodeStatus::Degraded), (6_300, NodeStatus::Failed)] {
        tokio::time::sleep_until(cut + Duration::from_millis(millis)).await;
        let all = cluster.node(0).get_replication_status();
        let found = all.iter().find(|it| it.node == 4).map(|it| it.status);
        let done = format!("the status of a node that was cut off {millis} ms ago");
        let rule = "A node is `Degraded` after it has been silent for `heartbeat_timeout`, which is 600 ms here. \
                    It is `Failed` after ten times as long. (1.5)";
        testbed::check_eq(&done, found, Some(expected), rule);
    }
}

/// What happens to a node and its orders.
#[derive(Clone)]
enum Event {
    OrdersAtOnce {
        node: usize,
        count: usize,
    },
    /// An order while the node reaches no other.
    OrderAlone {
        node: usize,
    },
    /// The node is killed while it accepts an order, and starts again.
    KilledDuringOrder {
        node: usize,
        millis: u64,
        seed: u64,
    },
    Restart {
        node: usize,
        seed: u64,
    },
    /// An order that only one other node knows, then a new disk. One of the other nodes answers late.
    NewDisk {
        node: usize,
        knows: usize,
        late: usize,
        /// The node is killed several times while it gets its orders again, so many milliseconds after each start.
        killed_after: Option<u64>,
    },
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::OrdersAtOnce { node, count } => {
                write!(f, "{count} orders at once at node {node}")
            }
            Self::OrderAlone { node } => write!(f, "an order at node {node} while it is cut off"),
            Self::KilledDuringOrder { node, millis, .. } => write!(
                f,
                "node {node} crashes {millis} ms into an order, and restarts"
            ),
            Self::Restart { node, .. } => write!(f, "node {node} crashes and restarts"),
            Self::NewDisk {
                node,
                knows,
                late,
                killed_after,
            } => {
                write!(
                    f,
                    "an order at node {node} that only node {knows} stores too; node {node} gets a new disk"
                )?;
                write!(f, ", and node {late} answers late")?;
                killed_after.map_or(Ok(()), |millis| {
                    write!(
                        f,
                        "; node {node} crashes six times, {millis} ms after each start"
                    )
                })
            }
        }
    }
}

fn events() -> BoxedStrategy<Vec<Event>> {
    let node = || 0..2_usize;
    // The node that answers late is the one that knows the order, or another one.
    let new_disk = |late: Range<usize>, killed_after: BoxedStrategy<Option<u64>>| {
        let new_disk = (node(), 1..5_usize, late, killed_after);
        let new_disk = new_disk.prop_map(|(node, knows, late, killed_after)| Event::NewDisk {
            node,
            knows: (node + knows) % 5,
            late: (node + 1 + (knows - 1 + late) % 4) % 5,
            killed_after,
        });
        new_disk.boxed()
    };
    let killed_after = (10..90_u64).prop_map(Some).boxed();
    let events = vec![
        (node(), 2..4_usize)
            .prop_map(|(node, count)| Event::OrdersAtOnce { node, count })
            .boxed(),
        node().prop_map(|node| Event::OrderAlone { node }).boxed(),
        (node(), 0..6_u64, any::<u64>())
            .prop_map(|(node, millis, seed)| Event::KilledDuringOrder { node, millis, seed })
            .boxed(),
        (node(), any::<u64>())
            .prop_map(|(node, seed)| Event::Restart { node, seed })
            .boxed(),
        new_disk(0..1, Just(None).boxed()),
        new_disk(1..4, Just(None).boxed()),
        new_disk(0..1, killed_after.clone()),
        new_disk(1..4, killed_after),
    ];
    events.prop_shuffle()
}

#[test]
fn no_id_is_given_twice() {
    let name = "no_id_is_given_twice";
    compare_worlds(name, 2, UNIQUE_IDS, events, async |world, event| {
        let node = match *event {
            Event::OrdersAtOnce { node, count } => {
                world.orders_at_once(node, count).await?;
                node
            }
            Event::OrderAlone { node } => {
                world.cut_off(&BTreeSet::from([node]));
                world.order(node).await?;
                world.cluster.machines.network().heal();
                node
            }
            Event::KilledDuringOrder { node, millis, seed } => {
                let time = Duration::from_millis(millis);
                let order = timeout(time, world.cluster.try_order(node, "interrupted"));
                let _ = order.await;
                world.cluster.machines.kill(node, seed);
                world.cluster.machines.start(node);
                node
            }
            Event::Restart { node, seed } => {
                world.cluster.machines.kill(node, seed);
                world.cluster.machines.start(node);
                node
            }
            Event::NewDisk {
                node,
                knows,
                late,
                killed_after,
            } => {
                world.cut_off(&BTreeSet::from([node, knows]));
                world.order(node).await?;
                world.cluster.machines.burn(node);
                world.cluster.machines.network().heal();
                world.distances(node, 1, late, 70);
                world.cluster.machines.start(node);
                for millis in killed_after.into_iter().flat_map(|millis| [millis; 6]) {
                    sleep(Duration::from_millis(millis)).await;
                    world.cluster.machines.kill(node, 1);
                    world.cluster.machines.start(node);
                    world.order(node).await?;
                }
                node
            }
        };
        world.order_soon(node).await?;
        world.check_ids(node).await
    });
}

const TWO_DISKS: &str = "A node may confirm an order or a status change only after two disks have stored it. It then survives the \
     loss of either disk. (1.5)";

/// Changes at a node during a fault, and disks that fail after them.
#[derive(Clone)]
struct Loss {
    node: usize,
    during: During,
    /// The status that one order gets.
    status: usize,
    /// Another one is `Cancelled`, and `Filled` so many milliseconds later.
    gap: u64,
    after: After,
    /// This many disks fail, one after the other, that of the node first.
    disks: usize,
}

#[derive(Debug, Clone, Copy)]
enum During {
    NoFault,
    /// The node reaches only its neighbour.
    CutOffWithNeighbour,
    CutOff,
    /// All disks but that of the node are full, from so many milliseconds after the changes on.
    FullDisks(u64),
}

#[derive(Debug, Clone, Copy)]
enum After {
    Nothing,
    /// The node and its neighbour restart.
    Restart,
    /// All nodes lose power.
    PowerCut,
}

impl Debug for Loss {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { node, disks, .. } = self;
        let neighbour = (node + 1) % 5;
        write!(f, "orders and statuses at node {node}")?;
        match self.during {
            During::NoFault => Ok(()),
            During::CutOffWithNeighbour => write!(f, " while it reaches only node {neighbour}"),
            During::CutOff => write!(f, " while it is cut off"),
            During::FullDisks(millis) => {
                write!(f, " while all other disks are full after {millis} ms")
            }
        }?;
        match self.after {
            After::Nothing => Ok(()),
            After::Restart => write!(f, "; nodes {node} and {neighbour} crash"),
            After::PowerCut => write!(f, "; all nodes crash"),
        }?;
        write!(
            f,
            "; {disks} disks are replaced one after the other, from node {node} on"
        )
    }
}

fn losses() -> BoxedStrategy<Vec<Loss>> {
    let loss = |during: BoxedStrategy<During>, after: Vec<After>, disks: Range<usize>| {
        let loss = (
            0..5_usize,
            during,
            1..4_usize,
            0..12_u64,
            select(after),
            disks,
        );
        let loss = loss.prop_map(|(node, during, status, gap, after, disks)| Loss {
            node,
            during,
            status,
            gap,
            after,
            disks,
        });
        loss.boxed()
    };
    let any = || vec![After::Nothing, After::Restart, After::PowerCut];
    let full_later = select(vec![15, 25, 30]).prop_map(During::FullDisks).boxed();
    let losses = vec![
        loss(Just(During::NoFault).boxed(), vec![After::Nothing], 5..6),
        loss(
            Just(During::CutOffWithNeighbour).boxed(),
            vec![After::Restart],
            2..3,
        ),
        loss(Just(During::CutOff).boxed(), vec![After::PowerCut], 1..2),
        loss(Just(During::FullDisks(0)).boxed(), any(), 1..2),
        loss(full_later, any(), 1..2),
    ];
    losses.prop_shuffle()
}

#[test]
fn an_order_that_was_accepted_is_on_two_disks() {
    let name = "an_order_that_was_accepted_is_on_two_disks";
    compare_worlds(name, 1, TWO_DISKS, losses, async |world, loss| {
        let (node, neighbour) = (loss.node, (loss.node + 1) % 5);
        for _ in 0..2 {
            // Orders whose status is changed.
            world.order_soon(node).await?;
        }
        match loss.during {
            During::CutOffWithNeighbour => world.cut_off(&BTreeSet::from([node, neighbour])),
            During::CutOff => world.cut_off(&BTreeSet::from([node])),
            During::NoFault | During::FullDisks(_) => {}
        }
        let network = world.cluster.machines.network().clone();
        network.delay(Duration::from_millis(20)..Duration::from_millis(20));
        change(world, loss).await?;
        let killed: Vec<_> = match loss.after {
            After::PowerCut => (0..5).collect(),
            After::Restart => vec![node, neighbour],
            After::Nothing => Vec::new(),
        };
        for &node in &killed {
            world.cluster.machines.kill(node, 1);
        }
        for turn in 0..loss.disks {
            let disk = (node + turn) % 5;
            world.cluster.machines.burn(disk);
            if turn == 0 {
                network.heal();
                network.delay(Duration::from_millis(1)..Duration::from_millis(1));
                fill_disks(world, node, false);
                for &node in killed.iter().filter(|node| **node != disk) {
                    world.cluster.machines.start(node);
                }
            }
            check_copies(world, disk).await?;
            world.start_all();
            // The new disk gets its orders again, late if the submission is slow.
            sleep(SETTLED).await;
        }
        Ok(())
    });
}

/// An order, a status that is set until it is confirmed or refused twice, and two statuses of another order.
async fn change(world: &mut World, loss: &Loss) -> Result<(), BrokenRule> {
    let full_after = match loss.during {
        During::FullDisks(millis) => Some(Duration::from_millis(millis)),
        _ => None,
    };
    if full_after.is_some_and(|after| after.is_zero()) {
        fill_disks(world, loss.node, true);
    }
    let (one, other) = (world.recent(0), world.recent(1));
    let set = |id: u64, status: usize| world.cluster.set_status(loss.node, id, STATUSES[status]);
    let twice =
        async { set(one, loss.status).await.0 == 200 || set(one, loss.status).await.0 == 200 };
    let second = async {
        sleep(Duration::from_millis(loss.gap)).await;
        set(other, 3).await.0 == 200
    };
    let full = async {
        if let Some(after) = full_after {
            sleep(after).await;
            fill_disks(world, loss.node, true);
        }
    };
    let (twice, first, second, ()) = tokio::join!(twice, set(other, 2), second, full);
    world.note(one, loss.status, twice);
    world.note(other, 2, first.0 == 200);
    world.note(other, 3, second);
    world.order(loss.node).await.map(drop)
}

/// Fills the disks of all nodes but this one, or makes room again.
fn fill_disks(world: &World, node: usize, is_full: bool) {
    for other in (0..5).filter(|other| *other != node) {
        let disk = world.cluster.machines.machine(other).disk();
        disk.capacity(is_full.then(|| disk.bytes().len() as u64));
    }
}

/// Fails if something that was confirmed is gone with a disk.
async fn check_copies(world: &World, disk: usize) -> Result<(), BrokenRule> {
    let node = (disk + 1) % 5;
    for (id, order) in &world.orders {
        let start = Instant::now();
        loop {
            let found = world.status(node, *id).await;
            if found.is_some_and(|found| found >= order.confirmed) {
                break;
            }
            if start.elapsed() > EVENTUALLY {
                let found = found.map_or("missing", |found| STATUSES[found]);
                return Err(BrokenRule {
                    what: format!(
                        "order {id} at node {node}, after the disk of node {disk} has failed,"
                    ),
                    found: found.to_owned(),
                    expected: format!("{}, which was confirmed", STATUSES[order.confirmed]),
                    rule: TWO_DISKS,
                });
            }
            sleep(Duration::from_millis(100)).await;
        }
    }
    Ok(())
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let order = r#"{"symbol": "BTC/USD", "price": 42000, "quantity": 1}"#;
    let write = prop_oneof![
        2 => (0..5_usize).prop_map(move |node| Call::PostOrder {
            node,
            body: order.to_owned(),
        }),
        1 => (0..5_usize).prop_map(|node| Call::PutPrice {
            node,
            symbol: "BTC/USD",
            body: "7".to_owned(),
        }),
    ];
    let one_way = (0..5_usize, 1..5_usize).prop_map(|(from, by)| Call::CutOneWay {
        from,
        to: (from + by) % 5,
    });
    let others = vec![
        some_nodes(1).prop_map(Call::Kill).boxed(),
        some_nodes(2).prop_map(Call::CutOff).boxed(),
        some_nodes(3).prop_map(Call::FillDisks).boxed(),
    ];
    let waits = select(vec![100, 700, 1_200]);
    let calls = (one_way, others.prop_shuffle(), vec(write, 6), vec(waits, 3));
    calls.prop_map(|(one_way, others, writes, waits)| {
        let wait = |turn: usize| Call::Wait {
            millis: waits[turn],
        };
        let mut calls = writes[..2].to_vec();
        // Long enough for a node to fail.
        calls.extend([one_way, Call::Wait { millis: 3_500 }, Call::GetReplication]);
        calls.extend([others[0].clone(), writes[2].clone(), wait(0)]);
        calls.extend([Call::GetReplication, Call::Repair, writes[3].clone()]);
        calls.extend([Call::Wait { millis: 1_010 }, Call::GetReplication]);
        calls.extend([others[1].clone(), writes[4].clone(), wait(1)]);
        calls.extend([Call::GetReplication, others[2].clone(), writes[5].clone()]);
        calls.extend([wait(2), Call::GetReplication]);
        calls
    })
}

#[test]
fn nodes_see_each_other_as_those_of_the_reference_do() {
    compare("copies", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn an_id_that_only_others_know_is_not_given_again() {
    let mut cluster = ThreeRegions::quiet().await;
    let mut given = BTreeSet::new();
    // The logs have higher ids too, of another node.
    for _ in 0..8 {
        cluster.order(4, "higher").await;
    }
    for (node, all_restart_with_it) in [(3, true), (3, false)] {
        let old = cluster.order(node, "old").await;
        let last = cluster
            .order_where(node, "last", |homes| !homes.contains(&3))
            .await;
        let homes = cluster.homes(node, last).await;
        given.extend(old..=last.min(old + 60));
        // The last record in the logs is not the highest id.
        cluster.set_status(node, old, "Filled").await;
        sleep(SETTLED / 5).await;
        if all_restart_with_it {
            cluster.machines.burn(node);
            (0..5).for_each(|node| cluster.restart(node));
        } else {
            // The others know the id only from their logs, and have had time to confirm their copies again.
            [0, 1, 2, 4]
                .into_iter()
                .for_each(|node| cluster.restart(node));
            sleep(SETTLED / 2).await;
            cluster.machines.burn(node);
            cluster.machines.start(node);
        }
        sleep(SETTLED / 2).await;
        cluster.restart(node);
        cluster.isolate(&Vec::from_iter(homes.iter().map(|home| *home as usize)));
        let placed = cluster.try_order(node, "new").await;
        let done = format!(
            "POST /orders at a node that gave the ids up to {last}, got a new disk, and restarted later"
        );
        check(
            placed.1["id"].as_u64().is_none_or(|id| given.insert(id)),
            &done,
            &placed,
            &format!("an id that has not been used before. {UNIQUE_IDS}"),
        );
        cluster.machines.network().heal();
    }
    drop(cluster);

    // The only other node that knows an id stays away for long after it has failed.
    let second = Duration::from_secs(1);
    let mut cluster = ThreeRegions::with_intervals(second, second * 2);
    sleep(second * 4).await;
    cluster.isolate(&[0, 1]);
    let old = cluster.try_order(0, "old").await.1["id"].as_u64();
    cluster.machines.burn(0);
    cluster.isolate(&[1]);
    cluster.machines.start(0);
    for _ in 0..12 {
        sleep(second * 10).await;
        let placed = cluster.try_order(0, "new").await;
        check(
            old.is_none() || placed.1["id"].as_u64() != old,
            "POST /orders at a node with a new disk, while the only node with its last order is cut off",
            &placed,
            &format!("503, or an id that has not been used before. {UNIQUE_IDS}"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_message_from_a_dead_disk_changes_no_accepted_order() {
    for (is_during_the_order, others_restart) in [(false, false), (true, false), (false, true)] {
        let mut cluster = ThreeRegions::quiet().await;
        cluster.order(0, "first").await;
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
        if is_during_the_order {
            release.send_replace(());
        }
        let id = cluster.order(0, "accepted").await;
        if others_restart {
            (1..5).for_each(|node| cluster.restart(node));
        }
        release.send_replace(());
        sleep(SETTLED).await;
        for node in 0..5 {
            let symbol = cluster.look(node, id).await.map(|(symbol, _)| symbol);
            check(
                symbol.as_ref().is_none_or(|symbol| symbol == "accepted"),
                &format!(
                    "the symbol of order {id} at node {node}. Node 0 accepted it with a new disk, and then the last requests \
                     of its old disk arrived, with another order"
                ),
                &symbol,
                &format!(
                    "\"accepted\". A late message from a node's old disk must not change an order that its \
                          new disk has accepted. {UNIQUE_IDS}"
                ),
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_confirmed_while_only_one_disk_works() {
    let mut cluster = ThreeRegions::quiet().await;
    // The disk that fails, and whether the nodes outside have failed.
    for (broken, wait) in [(0, 0), (1, 3_500), (0, 0)] {
        let id = cluster
            .order_where(0, "BTC/USD", |homes| {
                homes.contains(&0) && homes.contains(&1)
            })
            .await;
        cluster.isolate(&[0, 1]);
        sleep(Duration::from_millis(wait)).await;
        let disk = cluster.machines.machine(broken).disk();
        disk.fail_at(1);
        for _ in 0..2 {
            let answers = tokio::join!(
                cluster.try_order(0, "one copy"),
                cluster.set_status(0, id, "Filled")
            );
            let done = format!(
                "an order and a status at node 0, which reaches only node 1, while the disk of node {broken} fails"
            );
            check(
                answers.0.0 != 201 && answers.1.0 != 200,
                &done,
                &answers,
                &format!("503 for both. {TWO_DISKS}"),
            );
        }
        cluster.restart(broken);
    }
    cluster.machines.kill(1, 1);
    sleep(Duration::from_millis(3_500)).await;
    let placed = cluster.try_order(0, "one copy").await;
    check(
        placed.0 != 201,
        "POST /orders after all other nodes have failed",
        &placed,
        &format!("503. {TWO_DISKS}"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_new_disk_has_its_orders_within_a_second_each_time() {
    let mut cluster = ThreeRegions::new().await;
    let mut own = Vec::new();
    for (id, order) in place(&cluster, 40).await {
        if cluster.homes(0, id).await.contains(&2) {
            own.push((id, order));
        }
    }
    for _ in 0..2 {
        cluster.machines.burn(2);
        cluster.machines.start(2);
        sleep(Duration::from_secs(1)).await;
        cluster.isolate(&[2]);
        for (id, order) in &own {
            cluster
                .check_order(
                    2,
                    *id,
                    order,
                    "while it is cut off, 1 s after it got a new disk",
                )
                .await;
        }
        cluster.machines.network().heal();
    }
}
