//! Nodes accept writes on their own, send their records over a faulty network, and lose their
//! disks.

use std::time::Duration;

use replication_strategies::{QuorumNode, Record};
use testbed::Random;
use testbed::campaign::{Fault, Injector};

use crate::past::Past;
use crate::{KEY, NODES, STEPS, read_clock, values_of};

const NODE_COUNT: usize = 3;
const CLIENTS: usize = 2;
const KEYS: [&str; 2] = [KEY, "wishes"];

/// A copy of a node's record, with what it should contain.
#[derive(Default)]
struct Snapshot {
    record: Record,
    past: Past,
}

/// A node, and what it should know.
struct Node {
    node: QuorumNode,
    pasts: [Past; KEYS.len()],
    /// The greatest number that the node has used or found under its name since it started.
    last_number: u64,
}

impl Node {
    fn new(id: &str) -> Self {
        Self {
            node: QuorumNode::new(id),
            pasts: Default::default(),
            last_number: 0,
        }
    }

    fn own_number(&self, record: &Record) -> u64 {
        record.seen.get(&self.node.id).copied().unwrap_or(0)
    }

    fn snapshot(&self, key: usize) -> Snapshot {
        Snapshot {
            record: self.node.record(KEYS[key]),
            past: self.pasts[key].clone(),
        }
    }

    fn merge(&mut self, key: usize, other: &Snapshot) -> Result<(), String> {
        self.node.merge(KEYS[key], &other.record);
        self.pasts[key].merge(&other.past);
        self.pasts[key].check(&self.node.id, &values_of(&self.node.record(KEYS[key])))?;
        self.last_number = self.last_number.max(self.own_number(&other.record));
        Ok(())
    }

    /// Checks the number of a write that had this `context`, and led to this `record`.
    fn check_number(&mut self, context: &Record, record: &Record) -> Result<(), String> {
        let known = self.last_number.max(self.own_number(context));
        self.last_number = self.own_number(record);
        if self.last_number <= known {
            return Err(format!(
                "a write led to {record:?}, expected a number above {known} (1.3)"
            ));
        }
        Ok(())
    }
}

/// A record on its way to a node.
struct Message {
    to: usize,
    key: usize,
    snapshot: Snapshot,
    /// The step in which it arrives.
    due: u64,
}

struct Run<'a> {
    faults: &'a Injector,
    step: u64,
    nodes: [Node; NODE_COUNT],
    last_reads: [[Snapshot; CLIENTS]; KEYS.len()],
    in_flight: Vec<Message>,
    /// The id of the node that acted in each step.
    origins: Vec<String>,
}

impl Run<'_> {
    fn random_step(&mut self, keys: usize, random: &mut Random) -> Result<(), String> {
        let at = random.below(NODE_COUNT);
        let key = random.below(keys);
        let choice = random.below(8);
        let client = random.below(CLIENTS);

        self.allow_disk_loss(at);
        self.origins.push(self.nodes[at].node.id.clone());
        match choice {
            0 | 2 => self.send(at, (at + 1) % NODE_COUNT, key),
            1 => self.send(at, (at + 2) % NODE_COUNT, key),
            3 | 4 => self.last_reads[key][client] = self.nodes[at].snapshot(key),
            5 | 6 => self.write(at, key, client, Some(self.step))?,
            _ => self.write(at, key, client, None)?,
        }
        self.end_step()
    }

    /// Gives the campaign a chance to wipe a node, which gets a new id one time in three.
    fn allow_disk_loss(&mut self, at: usize) {
        if let Some(mut loss) = self.faults.at(format!("node {at}"), &[Fault::DiskLoss]) {
            let id = match loss.below(3) {
                0 | 1 => self.nodes[at].node.id.clone(),
                _ => format!("new in step {}", self.step),
            };
            self.nodes[at] = Node::new(&id);
        }
    }

    /// Whether the node has all of its own earlier writes of the key that are still known anywhere.
    fn has_recovered(&self, node: &Node, key: usize) -> bool {
        let stored = self.nodes.iter().map(|node| &node.pasts[key]);
        let read = self.last_reads[key].iter().map(|read| &read.past);
        let messages = self.in_flight.iter().filter(|message| message.key == key);
        let sent = messages.map(|message| &message.snapshot.past);
        stored
            .chain(read)
            .chain(sent)
            .flat_map(|past| past.writes.difference(&node.pasts[key].writes))
            .all(|&missing| self.origins[missing as usize] != node.node.id)
    }

    /// Writes or deletes, unless the handout forbids it because the node is still recovering.
    fn write(
        &mut self,
        at: usize,
        key: usize,
        client: usize,
        value: Option<u64>,
    ) -> Result<(), String> {
        if !self.has_recovered(&self.nodes[at], key) {
            return Ok(());
        }

        let Node { node, pasts, .. } = &mut self.nodes[at];
        let name = KEYS[key];
        let context = &self.last_reads[key][client];
        let text = value.map(|value| value.to_string());
        let now = read_clock(self.faults, self.step);
        let record = node.put(name, text.as_deref(), &context.record.seen, now);
        self.faults.note(format_args!(
            "node {at}: {name} = {value:?} leads to {record:?}"
        ));

        pasts[key].add_write(self.step, value, &context.past);
        pasts[key].check(&node.id, &values_of(&record))?;
        self.nodes[at].check_number(&context.record, &record)
    }

    fn send(&mut self, from: usize, to: usize, key: usize) {
        let label = format!("node {from} sends {} to {to}", KEYS[key]);
        for due in arrivals(self.faults, &label, self.step) {
            self.in_flight.push(Message {
                to,
                key,
                snapshot: self.nodes[from].snapshot(key),
                due: due.min(STEPS),
            });
        }
    }

    /// Delivers the messages that are due.
    fn end_step(&mut self) -> Result<(), String> {
        let is_due = |message: &mut Message| message.due <= self.step;
        for message in self.in_flight.extract_if(.., is_due) {
            self.faults.note(format_args!(
                "node {} merges {}: {:?}",
                message.to, KEYS[message.key], message.snapshot.record
            ));
            self.nodes[message.to].merge(message.key, &message.snapshot)?;
        }
        self.step += 1;
        Ok(())
    }
}

pub(crate) fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let keys = 1 + random.below(KEYS.len());
    let mut run = Run {
        faults,
        step: 0,
        nodes: std::array::from_fn(|at| Node::new(NODES[at])),
        last_reads: Default::default(),
        in_flight: Vec::new(),
        origins: Vec::new(),
    };
    while run.step < STEPS {
        run.random_step(keys, &mut random)?;
    }

    // Pass the records of each key twice round the nodes.
    faults.stop();
    for key in 0..keys {
        for turn in 0..2 * NODE_COUNT {
            run.send(turn % NODE_COUNT, (turn + 1) % NODE_COUNT, key);
            run.end_step()?;
        }
    }

    let roots = run.nodes.map(|node| node.node.hash(1));
    if roots != [roots[0]; NODE_COUNT] {
        return Err(format!(
            "the nodes have merged all records, and have the root hashes {roots:?}; expected equal \
             ones (1.8)"
        ));
    }
    Ok(())
}

/// The steps in which a message arrives that is sent `now`.
fn arrivals(faults: &Injector, message: &str, now: u64) -> Vec<u64> {
    let possible = [Fault::Loss, Fault::Delay, Fault::Duplication];
    let Some(mut injection) = faults.at(message, &possible) else {
        return vec![now];
    };
    let late = injection.lasting(Duration::from_secs(1), Duration::from_secs(20));
    let late = late.map_or(u64::MAX, |late| now + late.as_secs());
    match injection.fault {
        Fault::Loss => Vec::new(),
        Fault::Delay => vec![late],
        _ => vec![now, late],
    }
}
