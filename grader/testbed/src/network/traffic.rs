//! Counts messages and timers for each node.

use std::ops::{AddAssign, Sub};

/// The message and timer counts of a node or a cluster. Subtract an earlier reading to get the
/// traffic since then.
///
/// ```
/// use testbed::{Boot, Cluster, Effects, NodeId, Process, ms};
///
/// struct Greeter;
///
/// impl Process for Greeter {
///     type Message = &'static str;
///     type Timer = ();
///     type Input = ();
///     type Durable = ();
///
///     fn on_start(&mut self, fx: &mut Effects<Self>) {
///         fx.broadcast("hello");
///     }
///     fn on_message(&mut self, _: NodeId, _: &'static str, _: &mut Effects<Self>) {}
/// }
///
/// let cluster = Cluster::new(3, |_: Boot<()>| Greeter);
/// let outcome = cluster.replay(1, |world| {
///     world.run_for(ms(20))?;
///     world.expect("two messages a node", |w| w.traffic(1).sent == 2)?;
///     world.expect("all six arrived", |w| w.total_traffic().delivered == 6)
/// });
/// assert!(outcome.is_ok());
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    /// Messages that the node sent, including lost ones but not the network's duplicates.
    pub sent: u64,
    /// Messages that the node received, copies included.
    pub delivered: u64,
    /// Messages of this node, copies included, that never arrived.
    pub lost: u64,
    /// Messages of this node that the network copied.
    pub duplicated: u64,
    /// Timers that fired on this node.
    pub timers: u64,
}

impl Sub for Traffic {
    type Output = Traffic;

    fn sub(self, earlier: Traffic) -> Traffic {
        Traffic {
            sent: self.sent - earlier.sent,
            delivered: self.delivered - earlier.delivered,
            lost: self.lost - earlier.lost,
            duplicated: self.duplicated - earlier.duplicated,
            timers: self.timers - earlier.timers,
        }
    }
}

impl AddAssign for Traffic {
    fn add_assign(&mut self, other: Traffic) {
        self.sent += other.sent;
        self.delivered += other.delivered;
        self.lost += other.lost;
        self.duplicated += other.duplicated;
        self.timers += other.timers;
    }
}

/// The traffic of a run, indexed by node id. Index 0 is unused.
#[derive(Debug)]
pub(crate) struct Ledger {
    totals: Vec<Traffic>,
}

impl Ledger {
    pub(crate) fn new(nodes: usize) -> Self {
        Self {
            totals: vec![Traffic::default(); nodes + 1],
        }
    }

    pub(crate) fn traffic_mut(&mut self, node: u64) -> &mut Traffic {
        &mut self.totals[node as usize]
    }

    pub(crate) fn traffic(&self, node: u64) -> Traffic {
        self.totals[node as usize]
    }

    pub(crate) fn total(&self) -> Traffic {
        let mut sum = Traffic::default();
        for traffic in &self.totals {
            sum += *traffic;
        }
        sum
    }
}

#[cfg(test)]
mod tests {
    use super::{Ledger, Traffic};

    const ONE_OF_EACH: Traffic = Traffic {
        sent: 1,
        delivered: 2,
        lost: 3,
        duplicated: 4,
        timers: 5,
    };

    #[test]
    fn counts_add_up_and_subtract() {
        let mut twice = ONE_OF_EACH;
        twice += ONE_OF_EACH;
        assert_eq!(
            twice,
            Traffic {
                sent: 2,
                delivered: 4,
                lost: 6,
                duplicated: 8,
                timers: 10
            }
        );
        assert_eq!(twice - ONE_OF_EACH, ONE_OF_EACH);
    }

    #[test]
    fn the_total_is_over_all_nodes() {
        let mut ledger = Ledger::new(3);
        *ledger.traffic_mut(1) += ONE_OF_EACH;
        *ledger.traffic_mut(3) += ONE_OF_EACH;
        assert_eq!(ledger.total().sent, 2);
        assert_eq!((ledger.traffic(1).lost, ledger.traffic(2).lost), (3, 0));
    }
}
