//! The faults of a run: which nodes they hit, how long they last, and how they end.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use crate::rng::Address;
use crate::sync::lock;
use crate::world::World;
use crate::{FaultSpec, FaultTarget, FaultType, NetworkPartition, NodeId, PartitionType};

struct ActiveFault {
    /// The network, the clock and the machines store the effects of the fault under this key.
    key: u64,
    nodes: Vec<NodeId>,
    until: Option<Duration>,
}

/// The faults of one run by id.
#[derive(Default)]
pub(crate) struct Faults {
    active: BTreeMap<String, ActiveFault>,
    /// How many steps have tried to inject each fault. The count is part of the address of its
    /// choices.
    occurrences: BTreeMap<String, u64>,
}

impl Faults {
    /// Draws whether the fault happens. If it does, applies it and returns the nodes that it hits.
    pub(crate) fn inject(&mut self, world: &World, spec: &FaultSpec) -> Option<Vec<NodeId>> {
        let occurrence = self.occurrences.entry(spec.id.clone()).or_default();
        let fault = Address::new(world.seed).named("fault").named(&spec.id);
        let address = fault.child(*occurrence);
        *occurrence += 1;
        if !address.named("happens").happens(spec.probability) {
            return None;
        }
        let nodes = targets(world, &spec.target, address.named("target"));
        let key = address.key();
        add_effects(world, key, &spec.fault_type, &nodes);
        let now = world.clock.current();
        let active = ActiveFault {
            key,
            nodes: nodes.clone(),
            until: spec.duration.map(|duration| now.saturating_add(duration)),
        };
        self.active.insert(spec.id.clone(), active);
        Some(nodes)
    }

    /// Ends a fault, and returns whether it was active.
    pub(crate) fn remove(&mut self, world: &World, id: &str) -> bool {
        let active = self.active.remove(id);
        if let Some(active) = &active {
            remove_effects(world, active);
        }
        active.is_some()
    }

    pub(crate) fn next_expiry(&self) -> Option<Duration> {
        self.active.values().filter_map(|active| active.until).min()
    }

    /// The ids of the faults whose duration is over, in the order of their ends.
    pub(crate) fn expired(&self, now: Duration) -> Vec<String> {
        let mut over: Vec<(Duration, &String)> = self
            .active
            .iter()
            .filter_map(|(id, active)| Some((active.until.filter(|&until| until <= now)?, id)))
            .collect();
        over.sort();
        over.into_iter().map(|(_, id)| id.clone()).collect()
    }

    pub(crate) fn ids(&self) -> Vec<String> {
        self.active.keys().cloned().collect()
    }
}

/// The nodes that a fault hits, sorted and each once.
fn targets(world: &World, target: &FaultTarget, address: Address) -> Vec<NodeId> {
    let nodes = match target {
        FaultTarget::Node(id) => vec![id.clone()],
        FaultTarget::Nodes(ids) => ids.clone(),
        FaultTarget::Random { count } => choose(registered(world), *count, address),
        FaultTarget::All => registered(world),
    };
    BTreeSet::from_iter(nodes).into_iter().collect()
}

fn registered(world: &World) -> Vec<NodeId> {
    lock(&world.nodes).keys().cloned().collect()
}

/// Chooses `count` different nodes with the first steps of a Fisher-Yates shuffle.
fn choose(mut nodes: Vec<NodeId>, count: usize, address: Address) -> Vec<NodeId> {
    let count = count.min(nodes.len());
    for at in 0..count {
        let other = at + address.child(at as u64).below(nodes.len() - at);
        nodes.swap(at, other);
    }
    nodes.truncate(count);
    nodes
}

fn add_effects(world: &World, key: u64, kind: &FaultType, nodes: &[NodeId]) {
    match kind {
        FaultType::NetworkPartition(direction) => {
            let partition = isolate(world, nodes, *direction);
            world.network.add_partition_fault(key, partition);
        }
        FaultType::NetworkLatency(latency) => world.network.add_latency_fault(key, nodes, latency),
        FaultType::NetworkDrop(rate) => world.network.add_loss_fault(key, nodes, *rate),
        FaultType::ClockSkew(skew) => world.clock.add_skew_fault(key, nodes, *skew),
        machine_fault => {
            let known = lock(&world.nodes);
            for node in nodes.iter().filter_map(|id| known.get(id)) {
                node.machine.add_fault(key, machine_fault);
            }
        }
    }
}

/// A partition with `nodes` as side A, and all other registered nodes as side B.
fn isolate(world: &World, nodes: &[NodeId], partition_type: PartitionType) -> NetworkPartition {
    let mut rest = registered(world);
    rest.retain(|id| !nodes.contains(id));
    NetworkPartition {
        group_a: nodes.iter().cloned().collect(),
        group_b: rest.into_iter().collect(),
        partition_type,
        duration: None,
        created_at: Instant::now().into_std(),
    }
}

fn remove_effects(world: &World, fault: &ActiveFault) {
    world.network.remove_fault(fault.key);
    world.clock.remove_fault(fault.key);
    let known = lock(&world.nodes);
    for node in fault.nodes.iter().filter_map(|id| known.get(id)) {
        node.machine.remove_fault(fault.key);
    }
}
