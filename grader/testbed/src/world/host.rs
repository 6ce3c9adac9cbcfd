//! The state that the world keeps for each node, and for each pending event.

use std::collections::BTreeMap;
use std::time::Duration;

use super::{Envelope, Factory, World};
use crate::engine::queue::Tag;
use crate::process::{Boot, NodeId, Process};
use crate::random::draws::{Draws, Purpose};
use crate::time::{Time, micros};

/// The payload of a pending event.
pub(super) enum Pending<P: Process> {
    Message(Envelope<P::Message>),
    Timer {
        timer: P::Timer,
        /// The step that set the timer.
        set_in: u64,
        set_at: Time,
        due: Time,
    },
    Input(P::Input),
    /// The planned fault with this index begins.
    FaultBegins(u32),
    /// The planned fault with this index ends.
    FaultEnds(u32),
}

/// The simulated machine on which a process runs.
pub(super) struct Host<P: Process> {
    /// The running process, or `None` while the node is down.
    pub(super) process: Option<P>,
    /// The data that survived the last crash, until a restart hands it to the new process.
    pub(super) disk: P::Durable,
    pub(super) restarts: u64,
    /// The node's position in its random stream.
    pub(super) drawn: u64,
    /// The tag and slab slot of each pending timer.
    pub(super) timers: BTreeMap<P::Timer, (Tag, u32)>,
}

impl<P: Process> Host<P> {
    pub(super) fn new(factory: &Factory<P>, draws: &Draws, id: NodeId, nodes: u64) -> Self {
        let mut host = Self {
            process: None,
            disk: P::Durable::default(),
            restarts: 0,
            drawn: 0,
            timers: BTreeMap::new(),
        };
        host.boot(factory, draws, id, nodes);
        host
    }

    /// Makes the process from what is on the disk.
    pub(super) fn boot(&mut self, factory: &Factory<P>, draws: &Draws, id: NodeId, nodes: u64) {
        let seed = draws.at(Purpose::Boot, id, self.restarts);
        let durable = std::mem::take(&mut self.disk);
        self.process = Some(factory(Boot {
            id,
            nodes,
            seed,
            restarts: self.restarts,
            durable,
        }));
    }
}

impl<P: Process> World<P> {
    /// Panics unless every one of `ids` is a node.
    pub(super) fn assert_known(&self, ids: &[NodeId]) {
        for id in ids {
            let nodes = self.hosts.len();
            assert!(
                self.engine.exists(*id),
                "there is no node {id}: they are 1..={nodes}"
            );
        }
    }

    pub(super) fn host(&self, id: NodeId) -> &Host<P> {
        self.assert_known(&[id]);
        &self.hosts[id as usize - 1]
    }

    pub(super) fn host_mut(&mut self, id: NodeId) -> &mut Host<P> {
        self.assert_known(&[id]);
        &mut self.hosts[id as usize - 1]
    }

    pub(super) fn set_timer(&mut self, id: NodeId, timer: P::Timer, after: Duration) {
        let at = self
            .engine
            .clock(id)
            .when_passed(self.engine.now, micros(after));
        self.schedule_timer(id, timer, self.engine.now, at);
    }

    pub(super) fn schedule_timer(&mut self, id: NodeId, timer: P::Timer, set_at: Time, due: Time) {
        let tag = self.engine.next_local_tag(id);
        let pending = Pending::Timer {
            timer: timer.clone(),
            set_in: self.engine.steps,
            set_at,
            due,
        };
        let slot = self.schedule(tag, due, pending);
        if let Some((tag, slot)) = self.host_mut(id).timers.insert(timer, (tag, slot)) {
            self.slab.take(slot, tag);
        }
    }

    pub(super) fn cancel_timer(&mut self, id: NodeId, timer: &P::Timer) {
        if let Some((tag, slot)) = self.host_mut(id).timers.remove(timer) {
            self.slab.take(slot, tag);
        }
    }

    /// Drops the node's process and timers, and keeps what it has persisted.
    pub(crate) fn drop_process(&mut self, id: NodeId) {
        let host = self.host_mut(id);
        let Some(process) = host.process.take() else {
            return;
        };
        host.disk = process.persist();
        for (tag, slot) in std::mem::take(&mut host.timers).into_values() {
            self.slab.take(slot, tag);
        }
    }

    /// Makes a new process from the disk.
    pub(super) fn recreate_process(&mut self, id: NodeId) {
        let factory = self.factory.clone();
        let draws = self.engine.draws;
        let nodes = self.engine.nodes();
        let host = self.host_mut(id);
        host.restarts += 1;
        host.boot(&factory, &draws, id, nodes);
    }
}
