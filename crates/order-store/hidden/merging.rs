//! Criterion "merging": copies become equal, in whatever order changes arrive.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use futures_util::future::join_all;
use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{ThreeRegions, address, shown};
use super::requests::{Call, Which, compare, some_nodes, with_faults};
use super::worlds::{EVENTUALLY, SETTLED, STATUSES, World, compare_worlds};
use super::{BrokenRule, check};
use crate::{Order, OrderStatus};

/// The handout's limit for all nodes to agree.
const LIMIT: Duration = Duration::from_secs(1);

fn order(status: OrderStatus) -> Order {
    Order {
        id: 1,
        symbol: "BTC/USD".to_owned(),
        price: 42000.0,
        quantity: 1.0,
        status,
        created_at: 0,
    }
}

#[test]
fn a_status_only_climbs_in_whatever_order_it_comes() {
    use OrderStatus::{Cancelled, Failed, Filled, Pending};
    let ladder = [Pending, Failed, Cancelled, Filled];
    for (one, first) in ladder.into_iter().enumerate() {
        for (other, second) in ladder.into_iter().enumerate() {
            for (last, third) in ladder.into_iter().enumerate() {
                let mut copy = order(first);
                copy.merge(&order(second));
                copy.merge(&order(third));
                let right = order(ladder[one.max(other).max(last)]);
                let done = format!("{first:?}, merged with {second:?}, then with {third:?}");
                let rule = format!(
                    "the status {:?}. A merge keeps the status that comes later in this list: `Pending`, \
                     `Failed`, `Cancelled`, `Filled`. The order of the merges must not matter. (1.4)",
                    right.status
                );
                check(copy == right, &done, &copy, &rule);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn both_sides_of_a_cut_take_orders_and_agree_after_it() {
    let cluster = ThreeRegions::new().await;
    let mut right = BTreeMap::new();
    for round in 0..2 {
        cluster.machines.part(&[0, 1], &[2, 3, 4]);
        for n in 0..4 {
            for node in [n % 2, 2 + n % 3] {
                let symbol = format!("{round}, {n} at {node}");
                let placed = cluster.try_order(node, &symbol).await;
                let done = format!("POST /orders at node {node}, {n} × 0.5 s after a partition");
                check(
                    placed.0 == 201,
                    &done,
                    &placed,
                    "status 201: two nodes can be reached on each side",
                );
                let id = placed.1["id"].as_u64().unwrap_or_default();
                right.insert(id, shown(&symbol, "Pending"));
            }
            sleep(Duration::from_millis(500)).await;
        }
        // Long enough for pauses between attempts to grow.
        sleep(LIMIT * 7 * round).await;
        cluster.machines.network().heal();
        sleep(LIMIT).await;
        cluster
            .check_all(&right, "1 s after the partition healed")
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn what_is_written_while_a_node_catches_up_is_there_too() {
    let mut cluster = ThreeRegions::new().await;
    let mut right = BTreeMap::new();
    for n in 0..60 {
        let symbol = format!("before {n}");
        let id = cluster.order(n % 4, &symbol).await;
        right.insert(id, shown(&symbol, "Pending"));
    }
    cluster.machines.burn(4);
    cluster.machines.start(4);
    let network = cluster.machines.network();
    network.delay(Duration::from_millis(40)..Duration::from_millis(40));
    let is_recovered = Cell::new(false);
    let recovery = async {
        let recovered = cluster.ask(0, Method::POST, "/replication/4", "").await;
        is_recovered.set(true);
        recovered
    };
    // There is always an order on its way to node 4.
    let client = async |client: usize| {
        let mut written = BTreeMap::new();
        while !is_recovered.get() && written.len() < 20 {
            let symbol = format!("meanwhile {client}, {}", written.len());
            let id = cluster.order(client % 4, &symbol).await;
            written.insert(id, shown(&symbol, "Pending"));
        }
        (written, is_recovered.get())
    };
    let (recovered, clients) = tokio::join!(recovery, join_all((0..24).map(client)));
    let in_time = clients.iter().all(|(_, in_time)| *in_time);
    check(
        recovered.0 == 200 && in_time,
        "the answer to POST /replication/4 while clients place 480 orders, and whether it came before they had finished",
        &(recovered, in_time),
        "status 200 before the clients have finished, because `recover_replica` must complete while new orders \
         keep arriving (1.4)",
    );
    network.delay(Duration::from_millis(1)..Duration::from_millis(1));
    let written = clients.into_iter().flat_map(|(written, _)| written);
    right.extend(written);
    sleep(LIMIT).await;
    let mut own = Vec::new();
    for &id in right.keys() {
        if cluster.homes(0, id).await.contains(&4) {
            own.push(id);
        }
    }
    // Node 4 can now return only its own copy.
    cluster.machines.part(&[4], &[0, 1, 2, 3]);
    for id in own {
        let when = "(one of the order's homes) while it is cut off, 1 s after POST /replication/4";
        cluster.check_order(4, id, &right[&id], when).await;
    }
}

const EQUAL_COPIES: &str = "Once the faults have ended, each of an order's three home nodes must get the order. All copies must reach \
     the same status. A confirmed status must never be reverted. (1.4)";

/// What happens to nodes and orders.
#[derive(Clone)]
enum Event {
    Order(usize),
    SetStatus {
        node: usize,
        order: usize,
        status: usize,
    },
    /// These nodes reach only each other.
    CutOff(BTreeSet<usize>),
    /// Messages reach these nodes, but none leaves them.
    Silence(BTreeSet<usize>),
    Heal,
    Kill {
        node: usize,
        seed: u64,
    },
    StartAll,
    Wait {
        millis: u64,
    },
    /// An order is `Cancelled` at two nodes, and `Filled` at the others, which do not reach them.
    TwoSides {
        node: usize,
    },
    /// Two nodes have an order `Filled`, receive an older copy with the orders that they have missed, and restart.
    OldCopy {
        node: usize,
    },
    /// All faults end, and the copies are compared.
    Compare,
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Order(node) => write!(f, "an order at node {node}"),
            Self::SetStatus {
                node,
                order,
                status,
            } => write!(
                f,
                "the status {} is set at node {node}, for the order that was placed {order} orders before the last one",
                STATUSES[*status]
            ),
            Self::CutOff(nodes) => write!(f, "the nodes {nodes:?} are cut off from the others"),
            Self::Silence(nodes) => write!(
                f,
                "messages from the nodes {nodes:?} to the others are lost"
            ),
            Self::Heal => write!(f, "the partition heals"),
            Self::Kill { node, .. } => write!(f, "node {node} crashes"),
            Self::StartAll => write!(f, "crashed nodes restart"),
            Self::Wait { millis } => write!(f, "{millis} ms pass"),
            Self::TwoSides { node } => write!(
                f,
                "in a partition, an order is Cancelled at node {node} and Filled on the other side"
            ),
            Self::OldCopy { node } => write!(
                f,
                "node {node} and the next node have an order as Filled, receive an older copy that is Cancelled, and crash"
            ),
            Self::Compare => write!(f, "all faults end"),
        }
    }
}

fn events() -> BoxedStrategy<Vec<Event>> {
    let nodes = || subsequence(vec![0, 1, 2, 3, 4], 1..4).prop_map(BTreeSet::from_iter);
    let event = prop_oneof![
        3 => (0..5_usize).prop_map(Event::Order),
        12 => (0..5_usize, 0..3_usize, 1..4_usize).prop_map(|(node, order, status)| {
            Event::SetStatus {
                node,
                order,
                status,
            }
        }),
        4 => nodes().prop_map(Event::CutOff),
        2 => nodes().prop_map(Event::Silence),
        2 => Just(Event::Heal),
        3 => (0..5_usize, any::<u64>()).prop_map(|(node, seed)| Event::Kill { node, seed }),
        2 => Just(Event::StartAll),
        3 => select(vec![5, 300, 1_000]).prop_map(|millis| Event::Wait { millis }),
        2 => Just(Event::Compare),
    ];
    (vec(event, 18), 0..5_usize).prop_map(|(mut events, node)| {
        // The first cut, while all messages between the nodes still arrive.
        events.splice(0..0, [Event::TwoSides { node }, Event::Compare]);
        for node in [node, (node + 2) % 5] {
            events.extend([Event::Compare, Event::TwoSides { node }]);
            events.extend([Event::Compare, Event::OldCopy { node }]);
        }
        events.push(Event::Compare);
        events
    })
}

#[test]
fn copies_become_equal_and_no_confirmed_change_is_reverted() {
    let name = "copies_become_equal_and_no_confirmed_change_is_reverted";
    compare_worlds(name, 1, EQUAL_COPIES, events, async |world, event| {
        let running: Vec<_> = world.cluster.machines.running().collect();
        let near = |node: usize| running.iter().copied().find(|running| *running >= node);
        match event {
            Event::Order(node) => {
                if let Some(node) = near(*node) {
                    world.order(node).await?;
                }
            }
            Event::SetStatus {
                node,
                order,
                status,
            } => {
                if let Some(node) = near(*node) {
                    world.set(node, world.recent(*order), *status).await;
                }
            }
            Event::CutOff(nodes) => world.cut_off(nodes),
            Event::Silence(nodes) => silence(world, nodes),
            Event::TwoSides { node } => {
                world.start_all();
                world.cluster.machines.network().heal();
                // One home on each side.
                let homes = BTreeSet::from([*node, (node + 2) % 5]);
                let Some(id) = order_with_homes(world, *node, &homes).await? else {
                    return Ok(());
                };
                sleep(SETTLED / 5).await;
                world.cut_off(&BTreeSet::from([*node, (node + 1) % 5]));
                world.set(*node, id, 2).await;
                world.set((node + 2) % 5, id, 3).await;
            }
            Event::OldCopy { node } => {
                let both = BTreeSet::from([*node, (node + 1) % 5]);
                let other = (node + 2) % 5;
                world.start_all();
                world.cluster.machines.network().heal();
                // If they were no homes, they would not receive the older copy.
                let id = order_with_homes(world, *node, &both).await?;
                let id = id.unwrap_or_default();
                sleep(SETTLED / 5).await;
                world.cut_off(&both);
                world.set(*node, id, 3).await;
                world.set(other, id, 2).await;
                for _ in 0..5 {
                    world.order(other).await?;
                }
                silence(world, &both);
                sleep(SETTLED / 4).await;
                for node in both {
                    world.cluster.machines.kill(node, 1);
                }
            }
            Event::Heal => world.cluster.machines.network().heal(),
            Event::Kill { node, seed } => world.cluster.machines.kill(*node, *seed),
            Event::StartAll => world.start_all(),
            Event::Wait { millis } => sleep(Duration::from_millis(*millis)).await,
            Event::Compare => {
                world.cluster.machines.network().heal();
                world.start_all();
                return compare_copies(world).await;
            }
        }
        Ok(())
    });
}

/// Places orders until one has these nodes among its homes, at most 20, and returns the last one.
async fn order_with_homes(
    world: &mut World,
    node: usize,
    wanted: &BTreeSet<usize>,
) -> Result<Option<u64>, BrokenRule> {
    let mut last = None;
    for _ in 0..20 {
        last = world.order_soon(node).await?;
        let Some(id) = last else {
            break;
        };
        let homes = world.cluster.homes(node, id).await;
        if wanted.iter().all(|home| homes.contains(&(*home as u64))) {
            break;
        }
    }
    Ok(last)
}

/// Lets messages reach these nodes, and none leave them.
fn silence(world: &World, nodes: &BTreeSet<usize>) {
    let network = world.cluster.machines.network();
    network.heal();
    for from in nodes {
        for to in (0..5).filter(|node| !nodes.contains(node)) {
            network.cut(&address(*from), &address(to));
        }
    }
}

/// Fails unless the copies of each order become equal in time, and stay so.
async fn compare_copies(world: &World) -> Result<(), BrokenRule> {
    let start = Instant::now();
    let mut equal = 0;
    while equal < 2 {
        sleep(SETTLED / 10).await;
        match differing_copies(world).await {
            None => equal += 1,
            Some(broken) if start.elapsed() > EVENTUALLY => return Err(broken),
            Some(_) => equal = 0,
        }
    }
    Ok(())
}

async fn differing_copies(world: &World) -> Option<BrokenRule> {
    for (id, order) in &world.orders {
        let found = join_all((0..5).map(|node| world.status(node, *id))).await;
        let found: Vec<_> = found
            .into_iter()
            .map(|status| status.map_or("missing", |status| STATUSES[status]))
            .collect();
        let possible = &STATUSES[order.confirmed..=order.tried];
        let is_right = |status: &&str| *status == found[0] && possible.contains(status);
        if !found.iter().all(is_right) {
            return Some(BrokenRule {
                what: format!("order {id} at the five nodes, after all faults have ended,"),
                found: found.join(", "),
                expected: format!(
                    "{} everywhere: {} was confirmed",
                    possible.join(" or "),
                    STATUSES[order.confirmed]
                ),
                rule: EQUAL_COPIES,
            });
        }
    }
    None
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let order = r#"{"symbol": "BTC/USD", "price": 42000, "quantity": 1}"#;
    let order_at = move |node| Call::PostOrder {
        node,
        body: order.to_owned(),
    };
    let which = || (0..4_usize).prop_map(Which::Accepted);
    let call = prop_oneof![
        3 => (0..5_usize).prop_map(order_at),
        8 => (0..5_usize, which(), 0..4_usize).prop_map(|(node, order, status)| {
            Call::PutStatus {
                node,
                order,
                body: format!("\"{}\"", STATUSES[status]),
            }
        }),
        8 => (0..5_usize, which(), any::<bool>())
            .prop_map(|(node, order, quorum)| Call::GetOrder { node, order, quorum }),
        1 => Just(Call::Wait { millis: 1_010 }),
    ];
    let faults = [1, 2].map(|count| some_nodes(count).prop_map(Call::CutOff).boxed());
    let filled = Call::PutStatus {
        node: 4,
        order: Which::Accepted(0),
        body: r#""Filled""#.to_owned(),
    };
    // A status that comes too late.
    let cancelled = Call::PutStatus {
        node: 2,
        order: Which::Accepted(0),
        body: r#""Cancelled""#.to_owned(),
    };
    let first = [
        order_at(0),
        filled.clone(),
        Call::Wait { millis: 1_010 },
        cancelled,
    ];
    let calls = with_faults(filled, call.boxed(), (16, 9), faults.to_vec());
    calls.prop_map(move |calls| [first.to_vec(), calls].concat())
}

#[test]
fn changes_are_merged_as_by_the_reference() {
    compare("merging", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn any_two_nodes_take_orders_and_statuses() {
    let cluster = ThreeRegions::quiet().await;
    for partner in 1..5 {
        cluster.isolate(&[0, partner]);
        for placed in join_all((0..12).map(|_| cluster.try_order(0, "BTC/USD"))).await {
            let done = format!("POST /orders at node 0, which reaches only node {partner}");
            check(
                placed.0 == 201,
                &done,
                &placed,
                "status 201, because any other node may store the second copy if the homes cannot be reached (1.5)",
            );
        }
    }
    cluster.machines.network().heal();
    sleep(LIMIT).await;
    let id = cluster
        .order_where(0, "BTC/USD", |homes| {
            homes.contains(&0) && !homes.contains(&4)
        })
        .await;
    cluster.isolate(&[0, 4]);
    let set = cluster.set_status(0, id, "Filled").await;
    check(
        set.0 == 200,
        "PUT …/status at a home that can reach only one other node, which is not a home of this order",
        &set,
        "status 200, because any other node may store the second copy if the homes cannot be reached (1.4, 1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_large_backlog_reaches_a_home_that_was_away_for_long() {
    let mut cluster = ThreeRegions::quiet().await;
    let early = cluster
        .order_where(0, "early", |homes| homes.contains(&2))
        .await;
    sleep(SETTLED / 5).await;
    // Of three nodes, each is a home of every order.
    (3..5).for_each(|node| cluster.machines.kill(node, 1));
    cluster.isolate(&[2]);
    let is_filled = cluster.set_status(0, early, "Filled").await.0 == 200;
    sleep(Duration::from_secs(35)).await;
    // Together they exceed 2 MB, axum's default limit for a body.
    let symbols = ["x".repeat(10_000), "x".to_owned()];
    let mut ids = Vec::new();
    for batch in 0..11 {
        let placing = (0..105).map(|_| {
            cluster
                .node(0)
                .place_order(&symbols[usize::from(batch < 9)], 1.0, 1.0)
        });
        ids.extend(join_all(placing).await.into_iter().flatten());
    }
    cluster.machines.kill(1, 1);
    cluster.machines.network().heal();
    let start = Instant::now();
    let is_behind = || {
        cluster
            .node(0)
            .get_replication_status()
            .iter()
            .any(|it| it.node == 2 && (it.lag_ms > 0 || it.orders <= ids.len()))
    };
    while start.elapsed() < EVENTUALLY && is_behind() {
        sleep(SETTLED / 50).await;
    }
    cluster.isolate(&[2]);
    // Whether a node without peers shows its own copies, and which nodes become homes, is tested elsewhere.
    if cluster.look(2, early).await.is_none() {
        return;
    }
    let is_lost = async |id: &u64| {
        let found = cluster.node(2).get_order(*id).await;
        !matches!(found, Ok(Some(_))) && cluster.homes(0, *id).await.contains(&2)
    };
    let lost = join_all(ids.iter().map(is_lost)).await;
    let done = format!(
        "the number of orders that a home still lacks long after a partition, out of {} that were placed meanwhile",
        ids.len()
    );
    testbed::check_eq(
        &done,
        lost.iter().filter(|is_lost| **is_lost).count(),
        0,
        EQUAL_COPIES,
    );
    if is_filled {
        cluster
            .check_order(
                2,
                early,
                &shown("early", "Filled"),
                "after a partition of 35 s",
            )
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_that_follows_another_closely_reaches_all_homes() {
    let cluster = ThreeRegions::quiet().await;
    let mut ids = Vec::new();
    for _ in 0..8 {
        ids.push(
            cluster
                .order_where(0, "BTC/USD", |homes| {
                    homes.contains(&0) && homes.contains(&4)
                })
                .await,
        );
    }
    sleep(SETTLED / 5).await;
    // Messages from node 0 to node 4 are long under way, and no other node reaches it.
    cluster.machines.part(&[4], &[1, 2, 3]);
    cluster
        .machines
        .network()
        .distance(&address(0), &address(4), Duration::from_millis(40));
    let change = async |(n, id): (u64, &u64)| {
        cluster.set_status(0, *id, "Cancelled").await;
        // Whenever the first change is sent, one of the second ones comes before its confirmation.
        sleep(Duration::from_millis(45 * n)).await;
        let is_set = cluster.set_status(0, *id, "Filled").await.0 == 200;
        (is_set && cluster.homes(0, *id).await.contains(&4)).then_some(*id)
    };
    let filled = join_all((0..).zip(&ids).map(change)).await;

    let (start, right) = (Instant::now(), shown("BTC/USD", "Filled"));
    for id in filled.into_iter().flatten() {
        while cluster.look(4, id).await.as_ref() != Some(&right) && start.elapsed() < EVENTUALLY {
            sleep(SETTLED / 10).await;
        }
        cluster
            .check_order(4, id, &right, "long after two quick changes at node 0")
            .await;
    }
}
