//! Writes during a random fault, followed by the loss of disks. No confirmed write may be lost.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};
use std::ops::Range;

use testbed::strategy::{BoxedStrategy, Just, Strategy, select};
use tokio::time::{Duration, Instant, sleep};

use super::BrokenRule;
use super::cluster::NODES;
use super::worlds::{CANCELLED, EVENTUALLY, FILLED, SETTLED, STATUSES, World};

pub(super) const TWO_DISKS: &str = "A node may confirm an order or a status change only after two \
                                    disks have stored it. It then survives the loss of either \
                                    disk. (1.5)";

/// The delay of messages during the writes, which lets writes overlap, and disks fill up midway.
const SLOW_DELAY: Duration = Duration::from_millis(20);
const USUAL_DELAY: Duration = Duration::from_millis(1);

/// Changes at a node during a fault, and disks that fail after them.
#[derive(Clone)]
pub(super) struct Loss {
    node: usize,
    during: During,
    /// The status that one order gets.
    status: usize,
    /// A second order is set to `Cancelled`, and this many milliseconds later to `Filled`.
    gap: u64,
    after: After,
    /// This many disks fail, one after the other, that of the node first.
    disks: usize,
}

/// The fault during the writes.
#[derive(Debug, Clone, Copy)]
enum During {
    NoFault,
    /// The node reaches only its neighbour.
    CutOffWithNeighbour,
    CutOff,
    /// The other nodes' disks fill up this many milliseconds after the writes begin.
    FullDisks(u64),
}

/// The crash between the writes and the loss of the first disk.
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
        let neighbour = (node + 1) % NODES;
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

/// One loss for each kind of fault, in random order.
pub(super) fn losses() -> BoxedStrategy<Vec<Loss>> {
    let loss = |during: BoxedStrategy<During>, after: Vec<After>, disks: Range<usize>| {
        let loss = (
            0..NODES,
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
        // Every disk is replaced in turn, so no original copy remains.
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

pub(super) async fn apply(world: &mut World, loss: &Loss) -> Result<(), BrokenRule> {
    let node = loss.node;
    let neighbour = (node + 1) % NODES;
    // `write` changes the status of these two orders.
    world.order_soon(node).await?;
    world.order_soon(node).await?;

    match loss.during {
        During::CutOffWithNeighbour => world.cut_off(&BTreeSet::from([node, neighbour])),
        During::CutOff => world.cut_off(&BTreeSet::from([node])),
        During::NoFault | During::FullDisks(_) => {}
    }
    world.cluster.set_delay(SLOW_DELAY);
    write(world, loss).await?;

    let killed: Vec<_> = match loss.after {
        After::PowerCut => (0..NODES).collect(),
        After::Restart => vec![node, neighbour],
        After::Nothing => Vec::new(),
    };
    for &node in &killed {
        world.cluster.crash(node);
    }

    // The first disk dies before the faults end, so that its node cannot make up for a missing
    // copy.
    world.cluster.machines.burn(node);
    world.cluster.heal();
    world.cluster.set_delay(USUAL_DELAY);
    world.cluster.free_disks();
    for other in killed.into_iter().filter(|other| *other != node) {
        world.cluster.machines.start(other);
    }
    check_and_refill(world, node).await?;

    for offset in 1..loss.disks {
        let next = (node + offset) % NODES;
        world.cluster.machines.burn(next);
        check_and_refill(world, next).await?;
    }
    Ok(())
}

/// Changes the statuses of the two latest orders concurrently, and then places another order.
async fn write(world: &mut World, loss: &Loss) -> Result<(), BrokenRule> {
    if matches!(loss.during, During::FullDisks(0)) {
        fill_other_disks(world, loss.node);
    }
    let retried_id = world.recent(0);
    let contested_id = world.recent(1);
    let try_set = async |id: u64, status: usize| {
        let request = world.cluster.set_status(loss.node, id, STATUSES[status]);
        request.await.status() == 200
    };

    // A retry finds the status on the node's own disk, which is not enough to confirm it.
    let set_with_retry = async {
        if try_set(retried_id, loss.status).await {
            return true;
        }
        try_set(retried_id, loss.status).await
    };
    let cancel = try_set(contested_id, CANCELLED);
    let fill = async {
        sleep(Duration::from_millis(loss.gap)).await;
        try_set(contested_id, FILLED).await
    };
    let fault = async {
        if let During::FullDisks(millis) = loss.during {
            sleep(Duration::from_millis(millis)).await;
            fill_other_disks(world, loss.node);
        }
    };
    let (is_set, is_cancelled, is_filled, ()) = tokio::join!(set_with_retry, cancel, fill, fault);

    world.note(retried_id, loss.status, is_set);
    world.note(contested_id, CANCELLED, is_cancelled);
    world.note(contested_id, FILLED, is_filled);
    world.order(loss.node).await.map(drop)
}

fn fill_other_disks(world: &World, node: usize) {
    for other in (0..NODES).filter(|other| *other != node) {
        world.cluster.fill_disk(other);
    }
}

/// Starts the node with the new `disk`, checks the remaining copies, and waits for the refill.
async fn check_and_refill(world: &mut World, disk: usize) -> Result<(), BrokenRule> {
    world.start_all();
    check_copies(world, disk).await?;
    sleep(SETTLED / 2).await;
    world.cluster.wait_while_disk_grows(disk).await;
    Ok(())
}

/// Fails if something that was confirmed is gone with a disk.
async fn check_copies(world: &World, disk: usize) -> Result<(), BrokenRule> {
    let node = (disk + 1) % NODES;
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
