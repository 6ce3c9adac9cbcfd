//! Random crashes and disk losses, after each of which a node must give an id that is new.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};
use std::ops::Range;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any};
use tokio::time::{Duration, sleep, timeout};

use super::BrokenRule;
use super::cluster::NODES;
use super::worlds::World;

const USUAL_DELAY_MS: u64 = 1;
/// Long enough for a new disk to hear from all the other nodes first.
const SLOW_DELAY_MS: u64 = 70;
const CRASHES_DURING_REFILL: usize = 6;

#[derive(Clone)]
pub(super) enum Event {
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
    NewDisk(NewDisk),
}

/// A node places an order that only one other node stores, and then gets a new disk.
#[derive(Clone, Copy)]
pub(super) struct NewDisk {
    node: usize,
    /// The node with the second copy.
    witness: usize,
    /// The node that is the last to answer the new disk.
    slow: usize,
    /// If set, the node crashes repeatedly during the refill, this long after each start.
    crash_after_ms: Option<u64>,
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
            Self::NewDisk(NewDisk {
                node,
                witness,
                slow,
                crash_after_ms,
            }) => {
                write!(
                    f,
                    "an order at node {node} that only node {witness} stores too; node {node} \
                     gets a new disk, and node {slow} answers late"
                )?;
                if let Some(millis) = crash_after_ms {
                    write!(
                        f,
                        "; node {node} crashes {CRASHES_DURING_REFILL} times, {millis} ms after \
                         each start"
                    )?;
                }
                Ok(())
            }
        }
    }
}

/// Each kind of event once, in random order. They all strike nodes 0 and 1, so that they add up.
pub(super) fn events() -> BoxedStrategy<Vec<Event>> {
    // How many places the slow node comes after the witness, among the four other nodes.
    const WITNESS_IS_SLOW: Range<usize> = 0..1;
    const ANOTHER_IS_SLOW: Range<usize> = 1..4;

    let node = || 0..2_usize;
    let new_disk = |slow_offset: Range<usize>, crash_after_ms: BoxedStrategy<Option<u64>>| {
        (node(), 1..NODES, slow_offset, crash_after_ms)
            .prop_map(|(node, witness_offset, slow_offset, crash_after_ms)| {
                let other_node = |index: usize| (node + 1 + index % (NODES - 1)) % NODES;
                Event::NewDisk(NewDisk {
                    node,
                    witness: other_node(witness_offset - 1),
                    slow: other_node(witness_offset - 1 + slow_offset),
                    crash_after_ms,
                })
            })
            .boxed()
    };
    let no_crashes = || Just(None).boxed();
    let crashes = || (10..90_u64).prop_map(Some).boxed();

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
        new_disk(WITNESS_IS_SLOW, no_crashes()),
        new_disk(ANOTHER_IS_SLOW, no_crashes()),
        new_disk(WITNESS_IS_SLOW, crashes()),
        new_disk(ANOTHER_IS_SLOW, crashes()),
    ];
    events.prop_shuffle()
}

/// Applies an event, places one more order at the same node, and checks all ids.
pub(super) async fn apply(world: &mut World, event: &Event) -> Result<(), BrokenRule> {
    let node = match *event {
        Event::OrdersAtOnce { node, count } => {
            world.orders_at_once(node, count).await?;
            node
        }
        Event::OrderAlone { node } => {
            world.cut_off(&BTreeSet::from([node]));
            world.order(node).await?;
            world.cluster.heal();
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
        Event::NewDisk(event) => {
            replace_disk(world, event).await?;
            event.node
        }
    };

    world.order_soon(node).await?;
    world.check_ids(node).await
}

async fn replace_disk(world: &mut World, event: NewDisk) -> Result<(), BrokenRule> {
    let node = event.node;
    world.cluster.isolate(&[node, event.witness]);
    world.order(node).await?;

    world.cluster.machines.burn(node);
    world.cluster.heal();
    world.distances(node, USUAL_DELAY_MS, event.slow, SLOW_DELAY_MS);
    world.cluster.machines.start(node);

    if let Some(millis) = event.crash_after_ms {
        for _ in 0..CRASHES_DURING_REFILL {
            sleep(Duration::from_millis(millis)).await;
            world.cluster.restart(node);
            world.order(node).await?;
        }
    }
    Ok(())
}
