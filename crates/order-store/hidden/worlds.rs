//! A cluster with a record of what it has confirmed, against which the essential rules are checked.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::panic::resume_unwind;

use futures_util::future::join_all;
use proptest::strategy::Strategy;
use tokio::runtime::Runtime;
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{NODES, ThreeRegions};
pub(crate) use super::shrinking::Shortened;
use super::{BrokenRule, check, until_broken};

/// The statuses, from the lowest to the highest.
pub(crate) const STATUSES: [&str; 4] = ["Pending", "Failed", "Cancelled", "Filled"];
// Indices of `STATUSES`.
const PENDING: usize = 0;
pub(crate) const CANCELLED: usize = 2;
pub(crate) const FILLED: usize = 3;

/// An accepted order.
#[derive(Debug, Clone)]
pub(crate) struct Accepted {
    pub(crate) symbol: String,
    /// The highest status that was confirmed, as an index of [`STATUSES`].
    pub(crate) confirmed: usize,
    /// The highest status that was tried: a refused change may still take effect.
    pub(crate) tried: usize,
}

pub(crate) const UNIQUE_IDS: &str = "No two orders may get the same id. A node with a new disk no \
                                     longer knows which ids it has used. It must answer 503 until \
                                     it has learned those ids from all other nodes. (1.5)";

pub(crate) struct World {
    pub(crate) cluster: ThreeRegions,
    pub(crate) orders: BTreeMap<u64, Accepted>,
    /// The ids of the accepted orders, oldest first.
    ids: Vec<u64>,
    /// How many orders were sent. Each has its number in its symbol.
    orders_sent: usize,
}

/// Five times the default `sync_interval`, because each message costs the test time.
const INTERVAL: Duration = Duration::from_millis(250);
/// The time allowed at this slower pace for what takes 1 s by default.
pub(crate) const SETTLED: Duration = Duration::from_millis(2_500);
/// A change that is still missing after this time counts as lost. It far exceeds the handout's
/// limits, which have their own tests, because being slow breaks no essential rule.
pub(crate) const EVENTUALLY: Duration = Duration::from_secs(12);

impl World {
    /// Five nodes, of which the first has accepted an order.
    pub(crate) fn new(runtime: &Runtime) -> Self {
        runtime.block_on(async {
            let mut world = Self {
                cluster: ThreeRegions::with_intervals(INTERVAL, INTERVAL * 2),
                orders: BTreeMap::new(),
                ids: Vec::new(),
                orders_sent: 0,
            };
            sleep(INTERVAL).await;
            let first = world.order_soon(0).await;
            check(
                matches!(first, Ok(Some(_))),
                "POST /orders with all nodes running",
                &first.map_err(|broken| broken.found),
                "status 201",
            );
            world
        })
    }

    /// Tries to place an order at a node that runs, and returns the id if it is accepted.
    pub(crate) async fn order(&mut self, node: usize) -> Result<Option<u64>, BrokenRule> {
        Ok(self.orders_at_once(node, 1).await?.pop())
    }

    /// Tries to place several orders at the same moment.
    pub(crate) async fn orders_at_once(
        &mut self,
        node: usize,
        count: usize,
    ) -> Result<Vec<u64>, BrokenRule> {
        let symbols: Vec<_> = (0..count)
            .map(|n| format!("order {}", self.orders_sent + n))
            .collect();
        self.orders_sent += count;
        let requests = symbols
            .iter()
            .map(|symbol| self.cluster.try_order(node, symbol));
        let answers = join_all(requests).await;

        let mut ids = Vec::new();
        for (symbol, answer) in symbols.into_iter().zip(answers) {
            let (201, Some(id)) = (answer.status(), answer.id()) else {
                continue;
            };
            if let Some(other) = self.orders.get(&id) {
                let other = format!("an id other than that of `{}`", other.symbol);
                let what = format!("the id of `{symbol}`, accepted at node {node},");
                return Err(duplicate_id(what, id.to_string(), other));
            }
            ids.push(id);
            let order = Accepted {
                symbol,
                confirmed: PENDING,
                tried: PENDING,
            };
            self.orders.insert(id, order);
            self.ids.push(id);
        }
        Ok(ids)
    }

    /// Tries to place an order until one is accepted, for at most 5 s.
    pub(crate) async fn order_soon(&mut self, node: usize) -> Result<Option<u64>, BrokenRule> {
        let start = Instant::now();
        while start.elapsed() < Duration::from_secs(5) {
            let id = self.order(node).await?;
            if id.is_some() {
                return Ok(id);
            }
            sleep(Duration::from_millis(20)).await;
        }
        Ok(None)
    }

    /// Fails if a node shows a different order under the id of an accepted one.
    pub(crate) async fn check_ids(&self, node: usize) -> Result<(), BrokenRule> {
        for (id, order) in &self.orders {
            let found = self.cluster.look(node, *id).await;
            if let Some((symbol, _)) = found.filter(|(symbol, _)| *symbol != order.symbol) {
                let what = format!("order {id} at node {node}");
                return Err(duplicate_id(
                    what,
                    symbol,
                    format!("`{}`, which was accepted with this id", order.symbol),
                ));
            }
        }
        Ok(())
    }

    /// Sets the status of an order, and notes whether that was confirmed.
    pub(crate) async fn set(&mut self, node: usize, id: u64, status: usize) -> bool {
        let answer = self.cluster.set_status(node, id, STATUSES[status]).await;
        let is_confirmed = answer.status() == 200;
        self.note(id, status, is_confirmed);
        is_confirmed
    }

    /// Records an attempt to set an order's status.
    pub(crate) fn note(&mut self, id: u64, status: usize, is_confirmed: bool) {
        if let Some(order) = self.orders.get_mut(&id) {
            order.tried = order.tried.max(status);
            if is_confirmed {
                order.confirmed = order.confirmed.max(status);
            }
        }
    }

    /// The status that a node shows, as an index of [`STATUSES`].
    pub(crate) async fn status(&self, node: usize, id: u64) -> Option<usize> {
        let (_, status) = self.cluster.look(node, id).await?;
        STATUSES.iter().position(|known| *known == status)
    }

    /// The id of the order that was accepted `back` orders before the latest, wrapping around.
    pub(crate) fn recent(&self, back: usize) -> u64 {
        let found = self.ids.iter().rev().nth(back % self.ids.len().max(1));
        found.copied().unwrap_or_default()
    }

    /// Cuts these nodes off from the others, and ends all other cuts.
    pub(crate) fn cut_off(&self, nodes: &BTreeSet<usize>) {
        let nodes: Vec<_> = nodes.iter().copied().collect();
        self.cluster.isolate(&nodes);
    }

    /// Sets the delay between `node` and the `slow` node to `slow_ms`, and that of its other links
    /// to `usual_ms`.
    pub(crate) fn distances(&self, node: usize, usual_ms: u64, slow: usize, slow_ms: u64) {
        for other in (0..NODES).filter(|other| *other != node) {
            let delay = Duration::from_millis(if other == slow { slow_ms } else { usual_ms });
            self.cluster.set_distance(node, other, delay);
        }
    }

    /// Starts the nodes that were killed.
    pub(crate) fn start_all(&mut self) {
        let running: BTreeSet<_> = self.cluster.machines.running().collect();
        for node in (0..NODES).filter(|node| !running.contains(node)) {
            self.cluster.machines.start(node);
        }
    }
}

fn duplicate_id(what: String, found: String, expected: String) -> BrokenRule {
    BrokenRule {
        what,
        found,
        expected,
        rule: UNIQUE_IDS,
    }
}

/// Applies each of `sequences` random lists of events to a new world, and fails if `rule` is
/// broken. A run that breaks a different rule is abandoned, since that rule has its own test.
#[track_caller]
pub(crate) fn compare_worlds<S, E>(
    name: &str,
    sequences: u32,
    rule: &'static str,
    events: impl FnOnce() -> S + Send + 'static,
    apply: impl AsyncFn(&mut World, &E) -> Result<(), BrokenRule> + Send + 'static,
) where
    S: Strategy<Value = Vec<E>>,
    E: Clone + Debug + Send + 'static,
{
    let events = || Shortened(events());
    testbed::compare(name, sequences, events, move |events| {
        let runtime = testbed::paused_runtime!();
        let mut world = World::new(&runtime);
        until_broken(events, |event| {
            let result = runtime.block_on(apply(&mut world, event));
            if result.as_ref().is_err_and(|broken| broken.rule != rule) {
                resume_unwind(Box::new("another rule"));
            }
            result
        })
    });
}
