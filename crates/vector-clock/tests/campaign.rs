//! The clocks of nodes that exchange messages under the handout's faults, compared with the true order of the events.

use std::collections::BTreeSet;

use testbed::campaign::{Campaign, FaultLimits, Injector};
use testbed::{Boot, Cluster, Effects, NodeId, Process, World, ms};
use vector_clock::{CausalOrder, LamportClock, LamportTimestamp, VectorClock};

#[derive(Debug, Clone)]
struct Event {
    vector: Vec<u8>,
    lamport: LamportTimestamp,
    /// This event and all that happened before it, each as its node and its number there.
    past: BTreeSet<(NodeId, usize)>,
}

/// A node stores each event before its stamp leaves, and restarts from the last one.
struct Node {
    name: String,
    vector: VectorClock,
    lamport: LamportClock,
    events: Vec<Event>,
}

fn read_clock(event: &Event) -> VectorClock {
    VectorClock::from_bytes(&event.vector).expect("`from_bytes` reads what `to_bytes` wrote")
}

impl Node {
    fn boot(boot: Boot<Vec<Event>>) -> Self {
        let name = format!("node-{}", boot.id);
        let mut lamport = LamportClock::new(name.clone());
        let last = boot.durable.last();
        if let Some(last) = last {
            lamport.receive(&last.lamport);
        }
        Self {
            name,
            vector: last.map(read_clock).unwrap_or_default(),
            lamport,
            events: boot.durable,
        }
    }

    fn record(
        &mut self,
        id: NodeId,
        lamport: LamportTimestamp,
        mut past: BTreeSet<(NodeId, usize)>,
    ) -> Event {
        past.extend(self.events.last().iter().flat_map(|last| &last.past));
        past.insert((id, self.events.len()));
        let event = Event {
            vector: self.vector.to_bytes(),
            lamport,
            past,
        };
        self.events.push(event.clone());
        event
    }
}

impl Process for Node {
    type Message = Event;
    type Timer = ();
    /// The node to which a message is to be sent.
    type Input = NodeId;
    type Durable = Vec<Event>;

    fn on_input(&mut self, to: NodeId, fx: &mut Effects<Self>) {
        self.vector.tick(&self.name);
        let lamport = self.lamport.send();
        let event = self.record(fx.id(), lamport, BTreeSet::new());
        fx.send(to, event);
    }

    fn on_message(&mut self, _: NodeId, sent: Event, fx: &mut Effects<Self>) {
        self.vector.merge(&read_clock(&sent), &self.name);
        let lamport = self.lamport.receive(&sent.lamport);
        self.record(fx.id(), lamport, sent.past);
    }

    fn persist(self) -> Vec<Event> {
        self.events
    }
}

fn check_order(world: &World<Node>) -> Result<(), String> {
    let mut events = Vec::new();
    for (id, node) in world.nodes() {
        let numbered = node.events.iter().enumerate();
        events.extend(numbered.map(|(number, event)| ((id, number), read_clock(event), event)));
    }
    for (id, clock, event) in &events {
        for (other_id, other_clock, other) in &events {
            let expected = match (other.past.contains(id), event.past.contains(other_id)) {
                (true, true) => CausalOrder::Equal,
                (true, false) => CausalOrder::Before,
                (false, true) => CausalOrder::After,
                (false, false) => CausalOrder::Concurrent,
            };
            let is_lamport_right = match expected {
                CausalOrder::Before => event.lamport.time < other.lamport.time,
                CausalOrder::Concurrent => event.lamport.cmp(&other.lamport).is_ne(),
                CausalOrder::Equal | CausalOrder::After => true,
            };
            let order = clock.compare(other_clock);
            if order != expected || !is_lamport_right {
                return Err(format!(
                    "the events {id:?} and {other_id:?} compare as {order:?}, with {:?} and {:?}; expected {expected:?}",
                    event.lamport, other.lamport
                ));
            }
        }
    }
    Ok(())
}

fn random_messages(faults: &Injector) -> Result<(), String> {
    let nodes = 2 + faults.seed() % 4;
    Cluster::new(nodes, Node::boot).run_with_faults(faults, |world| {
        world.finally("the clocks tell what happened before what", check_order);
        world.inject(faults, FaultLimits::lasting_up_to(ms(100)));
        for _ in 0..12 {
            let from = 1 + world.random_below(nodes);
            let to = 1 + world.random_below(nodes);
            world.input(from, to)?;
            world.run_for(ms(5))?;
        }
        world.calm()?;
        world.run_for(ms(20))
    })
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("random messages", 300, random_messages)
        .run();
}
