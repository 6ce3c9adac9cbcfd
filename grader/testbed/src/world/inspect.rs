//! The methods with which a scenario and its rules inspect the world.

use std::ops::RangeInclusive;
use std::time::Duration;

use super::World;
use super::script::node_down_message;
use crate::network::traffic::Traffic;
use crate::process::{NodeId, Process};

impl<P: Process> World<P> {
    /// The numbers of all nodes, up or down.
    #[must_use]
    pub fn ids(&self) -> RangeInclusive<NodeId> {
        1..=self.engine.nodes()
    }

    /// The processes of the nodes that are up, in ascending order.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &P)> {
        (1..)
            .zip(&self.hosts)
            .filter_map(|(id, host)| Some((id, host.process.as_ref()?)))
    }

    /// The process of the node `id`.
    ///
    /// # Panics
    ///
    /// If the node is down.
    #[must_use]
    #[track_caller]
    pub fn node(&self, id: NodeId) -> &P {
        self.get(id)
            .unwrap_or_else(|| panic!("{}", node_down_message(id)))
    }

    /// Gives mutable access to the process of the node `id`. Use [`World::call`] if it needs to
    /// send messages or set timers.
    ///
    /// # Panics
    ///
    /// If the node is down.
    #[must_use]
    #[track_caller]
    pub fn node_mut(&mut self, id: NodeId) -> &mut P {
        self.host_mut(id)
            .process
            .as_mut()
            .unwrap_or_else(|| panic!("{}", node_down_message(id)))
    }

    /// The process of the node `id`, if it is up.
    #[must_use]
    pub fn get(&self, id: NodeId) -> Option<&P> {
        self.host(id).process.as_ref()
    }

    /// What is on the disk of the node `id`, if it is down.
    #[must_use]
    pub fn durable(&self, id: NodeId) -> Option<&P::Durable> {
        let host = self.host(id);
        host.process.is_none().then_some(&host.disk)
    }

    /// Whether the node `id` is up.
    #[must_use]
    pub fn is_up(&self, id: NodeId) -> bool {
        self.get(id).is_some()
    }

    /// Returns the true time since the start of the run.
    #[must_use]
    pub fn now(&self) -> Duration {
        self.engine.elapsed()
    }

    /// Returns the number of steps so far.
    #[must_use]
    pub fn steps(&self) -> u64 {
        self.engine.steps
    }

    /// The run's seed.
    #[must_use]
    pub fn seed(&self) -> u64 {
        self.engine.draws.seed()
    }

    /// Returns the node that made the last step. There is none at the start, or after a planned
    /// fault.
    #[must_use]
    pub fn last_stepped(&self) -> Option<NodeId> {
        self.engine.last_stepped
    }

    /// Draws a number in `0..bound` from the scenario's own stream. Returns 0 if `bound` is 0.
    pub fn random_below(&mut self, bound: u64) -> u64 {
        self.engine.draw_for_scenario(bound)
    }

    /// Returns the traffic of the node `id` since the start.
    #[must_use]
    pub fn traffic(&self, id: NodeId) -> Traffic {
        self.engine.ledger.traffic(id)
    }

    /// Returns the traffic of all nodes together.
    #[must_use]
    pub fn total_traffic(&self) -> Traffic {
        self.engine.ledger.total()
    }
}
