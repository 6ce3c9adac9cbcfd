//! Random runs in which an operator keeps changing the leader of three nodes.

use std::fmt::{self, Debug, Formatter};

use testbed::Difference;
use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, vec};
use tokio::time::{Duration, Instant, sleep};

use super::Run as _;
use super::nodes::{CRASH_SEED, Nodes, PATIENCE};
use super::stores::Write;
use super::{BrokenRule, Step, then_recovery, until_broken};

pub(super) const SAME_DATA: &str = "After a change of leader, every node must end up with the same \
    data as the new leader, including an old leader that returns as a follower. (1.7)";

const NODES: usize = 3;
/// All orders have smaller ids than this.
const ORDERS: u64 = 12;
/// How many consecutive orders one event writes.
const BATCH: u64 = 4;

#[derive(Clone)]
pub(super) enum Event {
    /// The leader writes a batch of orders. If it is `cut_off`, it stays so until the next
    /// failover.
    Write {
        first: u64,
        cut_off: bool,
    },
    Wait {
        seconds: u64,
    },
    /// The node that is `offset` places after the leader takes over.
    Failover {
        offset: usize,
        old_stays_down: bool,
    },
    Restart {
        node: usize,
    },
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Write { first, cut_off } => {
                let last = first + BATCH - 1;
                write!(f, "the leader puts or deletes the orders {first} to {last}")?;
                if cut_off {
                    write!(f, " while it is cut off")?;
                }
            }
            Self::Failover {
                offset,
                old_stays_down,
            } => {
                write!(f, "node (old leader + {offset}) % 3 takes over as leader")?;
                if old_stays_down {
                    write!(f, ", and the old one stays down")?;
                }
            }
            Self::Wait { seconds } => write!(f, "{seconds} s pass")?,
            Self::Restart { node } => write!(f, "node {node} crashes and restarts")?,
        }
        Ok(())
    }
}

pub(super) fn events() -> BoxedStrategy<Vec<Event>> {
    let event = prop_oneof![
        4 => (0..ORDERS - BATCH, any::<bool>())
            .prop_map(|(first, cut_off)| Event::Write { first, cut_off }),
        3 => (1..4_u64).prop_map(|seconds| Event::Wait { seconds }),
        4 => (1..NODES, any::<bool>())
            .prop_map(|(offset, old_stays_down)| Event::Failover { offset, old_stays_down }),
        1 => (0..NODES).prop_map(|node| Event::Restart { node }),
    ];
    vec(event, 1..16)
}

/// Three nodes, of which one leads.
struct World {
    nodes: Nodes,
    leader: usize,
    /// A former leader that has not started again.
    away: Option<usize>,
    writes: u64,
}

impl World {
    async fn new() -> Self {
        let nodes = Nodes::new(NODES);
        nodes.put_all(0..4).await;
        nodes.until_equal(1, 0..4).await;
        Self {
            nodes,
            leader: 0,
            away: None,
            writes: 0,
        }
    }

    async fn apply(&mut self, event: &Event) {
        match *event {
            Event::Write { first, cut_off } => {
                if cut_off {
                    let others: Vec<_> = (0..NODES).filter(|node| *node != self.leader).collect();
                    self.nodes.machines.part(&[self.leader], &others);
                }
                for id in first..first + BATCH {
                    self.write(id).await;
                }
            }
            Event::Wait { seconds } => sleep(Duration::from_secs(seconds)).await,
            Event::Failover {
                offset,
                old_stays_down,
            } => {
                self.fail_over((self.leader + offset) % NODES);
                if !old_stays_down {
                    self.return_old_leader();
                }
            }
            Event::Restart { node } => {
                if self.away != Some(node) {
                    self.nodes.restart(node, CRASH_SEED);
                }
            }
        }
    }

    /// Writes an order at the leader. Every fifth write is a delete.
    async fn write(&mut self, id: u64) {
        self.writes += 1;
        if self.writes.is_multiple_of(5) {
            let leader = self.nodes.node(self.leader);
            leader.perform(Write::Delete(id)).await;
        } else {
            let item = format!("put {} at {}", self.writes, self.leader);
            self.nodes.put(self.leader, id, &item).await;
        }
    }

    /// Restarts the other nodes under a new leader, and kills the old one.
    fn fail_over(&mut self, leader: usize) {
        let old = self.leader;
        self.leader = leader;
        self.nodes.plan_leader(leader);
        self.nodes.machines.network().heal();
        for node in (0..NODES).filter(|node| *node != old) {
            self.nodes.restart(node, CRASH_SEED);
        }
        self.nodes.kill(old);
        self.away = Some(old);
    }

    fn return_old_leader(&mut self) {
        if let Some(old) = self.away.take() {
            self.nodes.machines.start(old);
        }
    }

    /// Ends all faults, and fails unless the data of all nodes become equal.
    async fn recover(&mut self) -> Result<(), BrokenRule> {
        self.nodes.machines.network().heal();
        self.return_old_leader();

        let expected = self.nodes.orders(self.leader, 0..ORDERS).await;
        let start = Instant::now();
        loop {
            let mut different = None;
            for node in 0..NODES {
                let found = self.nodes.orders(node, 0..ORDERS).await;
                if found != expected {
                    different = Some((node, found));
                }
            }
            let Some((node, found)) = different else {
                return Ok(());
            };
            if start.elapsed() > PATIENCE {
                return Err(BrokenRule {
                    what: format!("the orders of node {node}, 150 s after all faults have ended,"),
                    found: format!("{found:?}"),
                    expected: format!("{expected:?}, as at the leader, node {}", self.leader),
                    rule: SAME_DATA,
                });
            }
            sleep(Duration::from_secs(1)).await;
        }
    }
}

/// Checks that after these events, all nodes end up with the data of the last leader.
pub(super) fn check_convergence(events: &[Event]) -> Result<(), Difference> {
    let runtime = testbed::paused_runtime!();
    let mut world = runtime.run(World::new());
    until_broken(&then_recovery(events), |step| match step {
        Step::Call(event) => {
            runtime.run(world.apply(event));
            Ok(())
        }
        Step::Recover => runtime.run(world.recover()),
    })
}
