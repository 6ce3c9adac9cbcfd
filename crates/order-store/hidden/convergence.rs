//! Random writes, partitions and crashes, after which all copies of an order must become equal.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};

use futures_util::future::join_all;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use tokio::time::{Duration, Instant, sleep};

use super::BrokenRule;
use super::cluster::{NODES, address};
use super::worlds::{CANCELLED, EVENTUALLY, FILLED, SETTLED, STATUSES, World};

pub(super) const EQUAL_COPIES: &str = "Once the faults have ended, each of an order's three home \
                                       nodes must get the order. All copies must reach the same \
                                       status. A confirmed status must never be reverted. (1.4)";

/// What happens to nodes and orders.
#[derive(Clone)]
pub(super) enum Event {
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
    /// Two nodes have an order `Filled`, receive an older copy with the orders that they have
    /// missed, and restart.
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
                "the status {} is set at node {node}, for the order that was placed {order} \
                 orders before the last one",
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
                "node {node} and the next node have an order as Filled, receive an older copy \
                 that is Cancelled, and crash"
            ),
            Self::Compare => write!(f, "all faults end"),
        }
    }
}

/// Random events, surrounded by the two conflicts that chance would rarely produce.
pub(super) fn events() -> BoxedStrategy<Vec<Event>> {
    let nodes = || subsequence(vec![0, 1, 2, 3, 4], 1..4).prop_map(BTreeSet::from_iter);
    let event = prop_oneof![
        3 => (0..NODES).prop_map(Event::Order),
        12 => (0..NODES, 0..3_usize, 1..4_usize).prop_map(|(node, order, status)| {
            Event::SetStatus {
                node,
                order,
                status,
            }
        }),
        4 => nodes().prop_map(Event::CutOff),
        2 => nodes().prop_map(Event::Silence),
        2 => Just(Event::Heal),
        3 => (0..NODES, any::<u64>()).prop_map(|(node, seed)| Event::Kill { node, seed }),
        2 => Just(Event::StartAll),
        3 => select(vec![5, 300, 1_000]).prop_map(|millis| Event::Wait { millis }),
        2 => Just(Event::Compare),
    ];
    (vec(event, 18), 0..NODES).prop_map(|(mut events, node)| {
        // The first conflict comes before any other fault has disturbed the nodes.
        events.splice(0..0, [Event::TwoSides { node }, Event::Compare]);
        for node in [node, (node + 2) % NODES] {
            events.extend([Event::Compare, Event::TwoSides { node }]);
            events.extend([Event::Compare, Event::OldCopy { node }]);
        }
        events.push(Event::Compare);
        events
    })
}

pub(super) async fn apply(world: &mut World, event: &Event) -> Result<(), BrokenRule> {
    let running: Vec<_> = world.cluster.machines.running().collect();
    let next_running = |node: usize| running.iter().copied().find(|running| *running >= node);
    match event {
        Event::Order(node) => {
            if let Some(node) = next_running(*node) {
                world.order(node).await?;
            }
        }
        Event::SetStatus {
            node,
            order,
            status,
        } => {
            if let Some(node) = next_running(*node) {
                world.set(node, world.recent(*order), *status).await;
            }
        }
        Event::CutOff(nodes) => world.cut_off(nodes),
        Event::Silence(nodes) => silence(world, nodes),
        Event::TwoSides { node } => write_on_both_sides(world, *node).await?,
        Event::OldCopy { node } => deliver_an_old_copy(world, *node).await?,
        Event::Heal => world.cluster.heal(),
        Event::Kill { node, seed } => world.cluster.machines.kill(*node, *seed),
        Event::StartAll => world.start_all(),
        Event::Wait { millis } => sleep(Duration::from_millis(*millis)).await,
        Event::Compare => {
            world.cluster.heal();
            world.start_all();
            return compare_copies(world).await;
        }
    }
    Ok(())
}

async fn write_on_both_sides(world: &mut World, node: usize) -> Result<(), BrokenRule> {
    let neighbour = (node + 1) % NODES;
    let remote = (node + 2) % NODES;
    world.start_all();
    world.cluster.heal();

    // Each side needs a home, or it would not find the order.
    let Some(id) = order_with_homes(world, node, &BTreeSet::from([node, remote])).await? else {
        return Ok(());
    };
    sleep(SETTLED / 5).await;

    world.cluster.isolate(&[node, neighbour]);
    world.set(node, id, CANCELLED).await;
    world.set(remote, id, FILLED).await;
    Ok(())
}

async fn deliver_an_old_copy(world: &mut World, node: usize) -> Result<(), BrokenRule> {
    let pair = BTreeSet::from([node, (node + 1) % NODES]);
    let remote = (node + 2) % NODES;
    world.start_all();
    world.cluster.heal();

    // Only homes would receive the older copy.
    let id = order_with_homes(world, node, &pair).await?;
    let id = id.unwrap_or_default();
    sleep(SETTLED / 5).await;

    world.cut_off(&pair);
    world.set(node, id, FILLED).await;
    world.set(remote, id, CANCELLED).await;
    // New orders in the same message make the pair write to their logs.
    for _ in 0..5 {
        world.order(remote).await?;
    }

    // The pair cannot pass `Filled` on, so after the crash it exists only in their logs.
    silence(world, &pair);
    sleep(SETTLED / 4).await;
    for node in pair {
        world.cluster.crash(node);
    }
    Ok(())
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
        for to in (0..NODES).filter(|node| !nodes.contains(node)) {
            network.cut(&address(*from), &address(to));
        }
    }
}

/// Fails unless the copies of each order become equal in time, and stay so.
async fn compare_copies(world: &World) -> Result<(), BrokenRule> {
    let start = Instant::now();
    let mut equal_in_a_row = 0;
    while equal_in_a_row < 2 {
        sleep(SETTLED / 10).await;
        match differing_copies(world).await {
            None => equal_in_a_row += 1,
            Some(broken) if start.elapsed() > EVENTUALLY => return Err(broken),
            Some(_) => equal_in_a_row = 0,
        }
    }
    Ok(())
}

async fn differing_copies(world: &World) -> Option<BrokenRule> {
    for (id, order) in &world.orders {
        let found = join_all((0..NODES).map(|node| world.status(node, *id))).await;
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
