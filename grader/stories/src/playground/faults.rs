//! The random faults behind the button "Bad weather". They know nothing about the protocol.
//!
//! Each seed draws its own mix of faults, and most mixes leave out several kinds altogether. Such
//! *swarm testing* reaches rare states sooner than using every fault at once, because one fault
//! often prevents the progress that another one needs.

use testbed::Random;

use super::run::Action;
use super::workload::Workload;

pub(super) struct RandomFaults {
    random: Random,
    mix: Mix,
    nodes: usize,
    latency: u64,
    pub(super) workload: Workload,
    /// The time at which [`Self::change_faults`] is next due.
    pub(super) next_change: u64,
}

/// How often each kind of fault strikes in one run.
struct Mix {
    loss_percent: u64,
    duplicate_percent: u64,
    delay_percent: u64,
    /// The longest extra delay of a message, as a multiple of the latency.
    max_delay: u64,
    /// How often a node is cut off right after an input, before it can tell a majority about it.
    input_isolation_percent: u64,
    /// How often a node is cut off as soon as one of its messages arrives, which interrupts a
    /// broadcast halfway.
    sender_isolation_percent: u64,
    /// How often a node crashes and restarts right after it has replied, and so forgets whatever it
    /// has promised without storing it.
    restart_percent: u64,
    /// The mean time between two changes of the faults, as a multiple of the latency.
    change_interval: u64,
    outages: Outages,
}

/// The faults that last until the next change.
#[derive(Clone, Copy, PartialEq)]
enum Outages {
    None,
    Partitions,
    PartitionsAndCrashes,
    /// One node reaches both sides of each partition, so that either can form a quorum with it.
    /// That node restarts whenever a partition begins.
    Bridges,
}

/// What the network does to one message.
#[derive(Default)]
pub(super) struct Fate {
    pub(super) is_lost: bool,
    pub(super) delay: u64,
    /// The delay of a second copy, if the message is duplicated.
    pub(super) duplicate_delay: Option<u64>,
}

impl Mix {
    fn draw(random: &mut Random) -> Self {
        Self {
            loss_percent: random.pick(&[0, 0, 5, 25]),
            duplicate_percent: random.pick(&[0, 0, 5, 25]),
            delay_percent: random.pick(&[0, 5, 25]),
            max_delay: random.pick(&[6, 15, 40]),
            input_isolation_percent: random.pick(&[0, 0, 50, 90]),
            sender_isolation_percent: random.pick(&[0, 0, 0, 5]),
            restart_percent: random.pick(&[0, 0, 0, 10, 50]),
            change_interval: random.pick(&[8, 16, 32]),
            outages: random.pick(&[
                Outages::None,
                Outages::Partitions,
                Outages::PartitionsAndCrashes,
                Outages::PartitionsAndCrashes,
                Outages::Bridges,
            ]),
        }
    }
}

impl RandomFaults {
    pub(super) fn new(seed: u64, nodes: usize, latency: u64, now: u64) -> Self {
        let mut random = Random::from_seed(seed);
        let mix = Mix::draw(&mut random);
        Self {
            workload: Workload::new(random.next()),
            next_change: now + random.next() % (mix.change_interval * latency),
            random,
            mix,
            nodes,
            latency,
        }
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.random.next() % bound
    }

    fn happens(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    fn maybe_delay(&mut self, percent: u64) -> Option<u64> {
        self.happens(percent)
            .then(|| self.below(self.mix.max_delay * self.latency))
    }

    pub(super) fn draw_fate(&mut self) -> Fate {
        Fate {
            is_lost: self.happens(self.mix.loss_percent),
            delay: self.maybe_delay(self.mix.delay_percent).unwrap_or(0),
            duplicate_delay: self.maybe_delay(self.mix.duplicate_percent),
        }
    }

    /// Returns the faults that strike right after `node` has taken an input.
    pub(super) fn after_input(&mut self, node: usize) -> Vec<Action> {
        if self.happens(self.mix.input_isolation_percent) {
            self.isolate(node)
        } else {
            Vec::new()
        }
    }

    /// Returns the faults that strike right after a message has been delivered.
    pub(super) fn after_delivery(
        &mut self,
        sender: usize,
        receiver: usize,
        has_replied: bool,
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        if has_replied && self.happens(self.mix.restart_percent) {
            actions.extend(restart(receiver));
        }
        if self.happens(self.mix.sender_isolation_percent) {
            actions.extend(self.isolate(sender));
        }
        actions
    }

    /// Revives all nodes, and draws the next outage. `busiest` is the node that has sent the most
    /// messages since the last change, which is usually the leader if there is one.
    pub(super) fn change_faults(&mut self, busiest: usize) -> Vec<Action> {
        self.next_change += 1 + self.below(2 * self.mix.change_interval * self.latency);
        let any_node = self.random.below(self.nodes);
        let outage = match (self.mix.outages, self.below(4)) {
            (Outages::None, _) | (_, 0) => heal_all(self.nodes),
            (Outages::Bridges, _) => self.bridge(any_node),
            (_, 1) => partition(self.random.next(), self.nodes),
            (Outages::PartitionsAndCrashes, 2) => {
                vec![Action::Kill(self.random.pick(&[busiest, any_node]))]
            }
            _ => self.isolate(busiest),
        };
        (0..self.nodes).map(Action::Revive).chain(outage).collect()
    }

    /// Cuts a node off from the rest, either alone or together with one other node.
    fn isolate(&mut self, node: usize) -> Vec<Action> {
        let any_node = self.random.below(self.nodes);
        let companion = self.random.pick(&[node, any_node]);
        partition((1 << node) | (1 << companion), self.nodes)
    }

    /// Splits the cluster around `middle`, which keeps all its links and restarts.
    fn bridge(&mut self, middle: usize) -> Vec<Action> {
        partition(self.random.next(), self.nodes)
            .into_iter()
            .map(|action| match action {
                Action::Cut(one, other) if one == middle || other == middle => {
                    Action::Heal(one, other)
                }
                action => action,
            })
            .chain(restart(middle))
            .collect()
    }
}

fn restart(node: usize) -> [Action; 2] {
    [Action::Kill(node), Action::Revive(node)]
}

pub(super) fn heal_all(nodes: usize) -> Vec<Action> {
    partition(0, nodes)
}

/// Cuts the links between two sides, and heals all others. Bit `n` of `sides` says which side node
/// `n` is on.
fn partition(sides: u64, nodes: usize) -> Vec<Action> {
    let side = |node: usize| (sides >> node) & 1;
    let mut actions = Vec::new();
    for other in 0..nodes {
        for one in 0..other {
            if side(one) == side(other) {
                actions.push(Action::Heal(one, other));
            } else {
                actions.push(Action::Cut(one, other));
            }
        }
    }
    actions
}
