//! Injects a campaign's faults into a [`Cluster`], and records what its clients see. The campaigns
//! of the exercises that build on `node-kit` include this folder with `#[path]`.

mod clients;
mod messages;
mod store;

use std::sync::Arc;

use node_kit::Cluster;
use testbed::campaign::{Fault, Injection, Injector};
use tokio::time::{Duration, Instant, sleep_until};

pub use clients::{Call, Clients};
use messages::Messages;
#[allow(unused_imports, reason = "a node may have a `Disk` instead")]
pub use store::FaultyStore;

const SHORTEST: Duration = Duration::from_millis(5);

/// A scheduled change to a machine or the network, which begins or ends a fault.
#[derive(Debug)]
enum Event {
    Kill { node: usize, seed: u64 },
    Burn(usize),
    Start(usize),
    Pause(usize),
    Resume(usize),
    Cut { from: usize, to: usize },
    Heal,
    FailDisk { node: usize, at_write: u64 },
    MendDisk(usize),
}

pub struct FaultyCluster<N> {
    pub machines: Cluster<N>,
    pub clients: Clients,
    faults: Injector,
    messages: Arc<Messages>,
    /// A fault lasts this long at most, or else until [`calm`](Self::calm).
    longest: Duration,
    /// Sorted by time.
    planned: Vec<(Instant, Event)>,
    injected: Vec<Fault>,
    /// Whether a disk was lost whose data may not have been replicated again yet.
    lacks_copies: bool,
    start: Instant,
}

impl<N> FaultyCluster<N> {
    /// From now on, every message between two nodes may be lost, held or repeated.
    pub fn new(machines: Cluster<N>, faults: &Injector, longest: Duration) -> Self {
        Self {
            clients: Clients::new(faults),
            messages: Messages::intercept(&machines, faults, longest),
            machines,
            faults: faults.clone(),
            longest,
            planned: Vec::new(),
            injected: Vec::new(),
            lacks_copies: false,
            start: Instant::now(),
        }
    }

    /// Whether this fault has hit a node.
    pub fn has_injected(&self, fault: Fault) -> bool {
        self.injected.contains(&fault)
    }

    /// Allows another disk to be lost. Call it once the last one's data has been replicated again.
    pub fn allow_disk_loss(&mut self) {
        self.lacks_copies = false;
    }

    /// Lets `time` pass, during which a fault may hit each node. After one disk is lost, no other
    /// is lost until [`allow_disk_loss`](Self::allow_disk_loss).
    pub async fn pass(&mut self, time: Duration) {
        let end = Instant::now() + time;
        for node in Vec::from_iter(self.machines.running()) {
            let mut possible = vec![
                Fault::Crash,
                Fault::PowerFailure,
                Fault::Pause,
                Fault::Partition,
                Fault::DiskError,
            ];
            possible.extend((!self.lacks_copies).then_some(Fault::DiskLoss));
            if let Some(injection) = self.faults.at(format_args!("node {node}"), &possible) {
                self.plan(node, injection, time);
            }
        }
        while self.planned.first().is_some_and(|(at, _)| *at <= end) {
            let (at, event) = self.planned.remove(0);
            sleep_until(at).await;
            self.carry_out(&event);
        }
        sleep_until(end).await;
    }

    /// Ends all faults, except that messages stay held until [`release`](Self::release).
    pub fn calm(&mut self) {
        self.faults.stop();
        self.repair();
    }

    /// Starts all nodes, and repairs all disks and links. New faults may still strike.
    pub fn repair(&mut self) {
        self.messages.end_stalls();
        self.planned.clear();
        self.carry_out(&Event::Heal);
        for node in 0..self.machines.size() {
            for repair in [Event::MendDisk, Event::Resume, Event::Start] {
                self.apply(&repair(node));
            }
        }
    }

    /// Lets all messages that are still held arrive.
    pub fn release(&self) {
        self.faults.note("the held messages are released");
        self.messages.release();
    }

    /// Plans the beginning of a fault, within `time` from now, and its end.
    fn plan(&mut self, node: usize, mut injection: Injection, time: Duration) {
        let lasting = injection.lasting(SHORTEST, self.longest);
        let mut begins = Instant::now() + time * injection.below(100) as u32 / 100;
        let nodes = 0..self.machines.size();
        // Decide whether the fault affects only this node, or a group.
        let is_alone = injection.below(2) == 0;
        let (side, rest): (Vec<_>, Vec<_>) = nodes
            .clone()
            .partition(|&other| other == node || !is_alone && injection.below(2) == 0);
        let seed = injection.below(1_000) as u64;
        let (mut first, mut last) = (Vec::new(), Vec::new());
        match injection.fault {
            Fault::Crash | Fault::DiskLoss => {
                // The last requests of a node are late if its link stalls shortly before it dies.
                if self.faults.allows(Fault::Delay) && is_alone {
                    begins += time * 2;
                    let late = injection.lasting(self.longest / 10, self.longest);
                    self.faults.note("  its last requests are held");
                    self.messages.stall(node, begins, late);
                }
                first.push(match injection.fault {
                    Fault::Crash => Event::Kill { node, seed },
                    _ => Event::Burn(node),
                });
                last.push(Event::Start(node));
            }
            Fault::PowerFailure => {
                let spared = |other: &usize| !is_alone && rest.contains(other);
                for node in nodes.filter(|other| !spared(other)) {
                    first.push(Event::Kill { node, seed });
                    last.push(Event::Start(node));
                }
            }
            Fault::Pause => {
                first.push(Event::Pause(node));
                last.push(Event::Resume(node));
            }
            Fault::Partition => {
                // Half of the partitions cut one direction only.
                let directions = [0..2, 0..2, 0..1, 1..2][injection.below(4)].clone();
                for (&a, &b) in side.iter().flat_map(|a| rest.iter().map(move |b| (a, b))) {
                    let ways = &[(a, b), (b, a)][directions.clone()];
                    first.extend(ways.iter().map(|&(from, to)| Event::Cut { from, to }));
                }
                last.push(Event::Heal);
            }
            _ => {
                for node in side {
                    let at_write = 1 + injection.below(4) as u64;
                    first.push(Event::FailDisk { node, at_write });
                    last.push(Event::MendDisk(node));
                }
            }
        }
        self.injected.push(injection.fault);
        self.lacks_copies |= injection.fault == Fault::DiskLoss;
        self.planned
            .extend(first.into_iter().map(|it| (begins, it)));
        if let Some(lasting) = lasting {
            let ends = begins + lasting;
            self.planned.extend(last.into_iter().map(|it| (ends, it)));
        }
        self.planned.sort_by_key(|(at, _)| *at);
    }

    fn carry_out(&mut self, event: &Event) {
        let now = self.start.elapsed();
        self.faults.note(format_args!("at {now:?}, {event:?}"));
        self.apply(event);
    }

    fn apply(&mut self, event: &Event) {
        let machines = &mut self.machines;
        match *event {
            Event::Kill { node, seed } => machines.kill(node, seed),
            Event::Burn(node) => machines.burn(node),
            Event::Start(node) if machines.node(node).is_none() => {
                self.apply(&Event::MendDisk(node));
                self.machines.start(node);
            }
            Event::Start(_) => {}
            Event::Pause(node) => machines.machine(node).stop(true),
            Event::Resume(node) => machines.machine(node).stop(false),
            Event::Cut { from, to } => {
                let address = |node| machines.machine(node).address();
                machines.network().cut(address(from), address(to));
            }
            Event::Heal => machines.network().heal(),
            Event::FailDisk { node, at_write } => {
                machines.machine(node).disk().fail_at(at_write);
                machines.machine(node).store().fail_at(at_write);
            }
            Event::MendDisk(node) => {
                machines.machine(node).disk().mend();
                machines.machine(node).store().mend();
            }
        }
    }
}
