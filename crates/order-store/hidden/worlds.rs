//! Five nodes, and what was accepted: the truth that the essential rules are about.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::panic::resume_unwind;

use futures_util::future::join_all;
use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use tokio::runtime::Runtime;
use tokio::time::{Duration, Instant, sleep};

use super::cluster::{Answer, ThreeRegions, address};
use super::{BrokenRule, check, until_broken};

/// The statuses, from the lowest to the highest.
pub(crate) const STATUSES: [&str; 4] = ["Pending", "Failed", "Cancelled", "Filled"];

/// An accepted order.
#[derive(Debug, Clone)]
pub(crate) struct Accepted {
    pub(crate) symbol: String,
    /// The highest status that was confirmed, as an index of [`STATUSES`].
    pub(crate) confirmed: usize,
    /// The highest status that was tried: a refused change may still take effect.
    pub(crate) tried: usize,
}

pub(crate) const UNIQUE_IDS: &str = "No two orders may get the same id. A node with a new disk no longer knows which ids it has used. It must \
     answer 503 until it has learned those ids from all other nodes. (1.5)";

pub(crate) struct World {
    pub(crate) cluster: ThreeRegions,
    pub(crate) orders: BTreeMap<u64, Accepted>,
    /// The ids of the accepted orders, oldest first.
    ids: Vec<u64>,
    count: usize,
}

/// Nodes send fewer messages than by default, because each message costs the test time. What takes 1 s by
/// default may take this long.
pub(crate) const SETTLED: Duration = Duration::from_millis(2_500);
const INTERVAL: Duration = Duration::from_millis(250);
/// The essential rules are about what is lost, not about time: what comes later than the handout allows breaks only the
/// rules that name a limit, which have tests of their own. What has not come after this time never comes.
pub(crate) const EVENTUALLY: Duration = Duration::from_secs(12);

impl World {
    /// Five nodes, of which the first has accepted an order.
    pub(crate) fn new(runtime: &Runtime) -> Self {
        runtime.block_on(async {
            let mut world = Self {
                cluster: ThreeRegions::with_intervals(INTERVAL, INTERVAL * 2),
                orders: BTreeMap::new(),
                ids: Vec::new(),
                count: 0,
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
            .map(|n| format!("order {}", self.count + n))
            .collect();
        self.count += count;
        let tried = join_all(
            symbols
                .iter()
                .map(|symbol| self.cluster.try_order(node, symbol)),
        );
        let tried = tried.await;
        let mut ids = Vec::new();
        for (symbol, Answer(status, answer)) in symbols.into_iter().zip(tried) {
            let Some(id) = answer["id"].as_u64().filter(|_| status == 201) else {
                continue;
            };
            if let Some(other) = self.orders.get(&id) {
                let other = format!("an id other than that of `{}`", other.symbol);
                let what = format!("the id of `{symbol}`, accepted at node {node},");
                return Err(id_broken(what, id.to_string(), other));
            }
            ids.push(id);
            let order = Accepted {
                symbol,
                confirmed: 0,
                tried: 0,
            };
            self.orders.insert(id, order);
            self.ids.push(id);
        }
        Ok(ids)
    }

    /// The same until it is accepted, for at most 5 s.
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

    /// Fails if a node shows another order by an id.
    pub(crate) async fn check_ids(&self, node: usize) -> Result<(), BrokenRule> {
        for (id, order) in &self.orders {
            let found = self.cluster.look(node, *id).await;
            if let Some((symbol, _)) = found.filter(|(symbol, _)| *symbol != order.symbol) {
                let what = format!("order {id} at node {node}");
                return Err(id_broken(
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
        let set = self.cluster.set_status(node, id, STATUSES[status]).await;
        self.note(id, status, set.0 == 200);
        set.0 == 200
    }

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

    /// The order that was accepted last, or one before it.
    pub(crate) fn recent(&self, back: usize) -> u64 {
        let found = self.ids.iter().rev().nth(back % self.ids.len().max(1));
        found.copied().unwrap_or_default()
    }

    /// Cuts these nodes off from the others, and ends all other cuts.
    pub(crate) fn cut_off(&self, nodes: &BTreeSet<usize>) {
        self.cluster.isolate(&Vec::from_iter(nodes.iter().copied()));
    }

    /// How long a message takes between a node and all others, and between it and one of them.
    pub(crate) fn distances(&self, node: usize, all: u64, late: usize, millis: u64) {
        for other in (0..5).filter(|other| *other != node) {
            let way = Duration::from_millis(if other == late { millis } else { all });
            let network = self.cluster.machines.network();
            network.distance(&address(node), &address(other), way);
        }
    }

    /// Starts the nodes that were killed.
    pub(crate) fn start_all(&mut self) {
        let running: BTreeSet<_> = self.cluster.machines.running().collect();
        for node in (0..5).filter(|node| !running.contains(node)) {
            self.cluster.machines.start(node);
        }
    }
}

fn id_broken(what: String, found: String, expected: String) -> BrokenRule {
    BrokenRule {
        what,
        found,
        expected,
        rule: UNIQUE_IDS,
    }
}

/// Lists that are shortened when a test has failed: first by half, then by less. The calls that are left stay as
/// they are, because each attempt starts the nodes anew.
#[derive(Debug)]
pub(crate) struct Shortened<S>(pub(crate) S);

impl<E: Clone + Debug, S: Strategy<Value = Vec<E>>> Strategy for Shortened<S> {
    type Tree = Shorter<E>;
    type Value = Vec<E>;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let list = self.0.new_tree(runner)?.current();
        Ok(Shorter {
            left_out: Vec::new(),
            at: list.len(),
            count: list.len().div_ceil(2),
            list,
        })
    }
}

#[derive(Debug)]
pub(crate) struct Shorter<E> {
    list: Vec<E>,
    /// What the last attempt leaves out, and where it was in the list.
    left_out: Vec<E>,
    at: usize,
    /// How many events an attempt leaves out.
    count: usize,
}

impl<E: Clone + Debug> ValueTree for Shorter<E> {
    type Value = Vec<E>;

    fn current(&self) -> Vec<E> {
        self.list.clone()
    }

    fn simplify(&mut self) -> bool {
        self.left_out.clear();
        while self.count > 0 {
            let start = self.at.saturating_sub(self.count);
            if self.at > 0 && self.at - start < self.list.len() {
                self.left_out = self.list.drain(start..self.at).collect();
                self.at = start;
                return true;
            }
            self.count /= 2;
            self.at = self.list.len();
        }
        false
    }

    fn complicate(&mut self) -> bool {
        let left_out = std::mem::take(&mut self.left_out);
        let is_changed = !left_out.is_empty();
        self.list.splice(self.at..self.at, left_out);
        is_changed && self.simplify()
    }
}

/// Lets as many lists of events happen, each to a world of its own, until the rule is broken. Another rule that
/// is broken ends the events: it has a test of its own.
#[track_caller]
pub(crate) fn compare_worlds<S, E>(
    name: &str,
    sequences: u32,
    rule: &'static str,
    events: impl FnOnce() -> S + Send + 'static,
    happen: impl AsyncFn(&mut World, &E) -> Result<(), BrokenRule> + Send + 'static,
) where
    S: Strategy<Value = Vec<E>>,
    E: Clone + Debug + Send + 'static,
{
    let events = || Shortened(events());
    testbed::compare(name, sequences, events, move |events| {
        let runtime = testbed::paused_runtime!();
        let mut world = World::new(&runtime);
        until_broken(events, |event| {
            let happened = runtime.block_on(happen(&mut world, event));
            if happened.as_ref().is_err_and(|broken| broken.rule != rule) {
                resume_unwind(Box::new("another rule"));
            }
            happened
        })
    });
}
