//! Bad weather: random faults that know no protocol.
//!
//! Each seed has a climate of its own, and many climates lack a kind of fault altogether. Such "swarm testing" reaches
//! rare states sooner than one mix of all faults, in which losses, say, would prevent the progress that a bug needs.

use testbed::Random;

use super::run::Action;

pub(super) struct Weather {
    random: Random,
    latency: u64,
    /// This field and the next four are in percent.
    losses: u64,
    duplicates: u64,
    stragglers: u64,
    /// Of the clients' turns.
    skipped_turns: u64,
    /// Of the inputs, those after which their node is cut off at once: it alone knows of the input then.
    isolations: u64,
    /// The longest delay of a straggler, in latencies.
    longest_delay: u64,
    /// The mean time between two changes of the faults, in latencies.
    change_interval: u64,
    kills_nodes: bool,
    pub(super) next_change: u64,
}

/// What becomes of one message.
#[derive(Default)]
pub(super) struct Fate {
    pub(super) is_lost: bool,
    pub(super) delay: u64,
    /// That of a second copy.
    pub(super) duplicate_delay: Option<u64>,
}

impl Weather {
    pub(super) fn new(seed: u64, latency: u64, now: u64) -> Self {
        let mut random = Random::from_seed(seed);
        let mut one_of = |choices: &[u64]| choices[random.below(choices.len())];
        let mut weather = Self {
            losses: one_of(&[0, 0, 5, 25]),
            duplicates: one_of(&[0, 5]),
            stragglers: one_of(&[0, 5, 25]),
            skipped_turns: one_of(&[0, 50, 75]),
            isolations: one_of(&[0, 50, 90]),
            longest_delay: one_of(&[6, 15, 40]),
            change_interval: one_of(&[8, 16, 32]),
            kills_nodes: one_of(&[0, 1]) == 1,
            random,
            latency,
            next_change: now,
        };
        weather.next_change += weather.below(weather.change_interval * latency);
        weather
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.random.next() % bound
    }

    fn happens(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    fn long_delay(&mut self) -> u64 {
        self.below(self.longest_delay * self.latency)
    }

    pub(super) fn fate(&mut self) -> Fate {
        let is_straggler = self.happens(self.stragglers);
        Fate {
            is_lost: self.happens(self.losses),
            delay: if is_straggler { self.long_delay() } else { 0 },
            duplicate_delay: self.happens(self.duplicates).then(|| self.long_delay()),
        }
    }

    pub(super) fn skips_turn(&mut self) -> bool {
        self.happens(self.skipped_turns)
    }

    /// What follows an input at `node`.
    pub(super) fn after_input(&mut self, node: usize, nodes: usize) -> Vec<Action> {
        if !self.happens(self.isolations) {
            return Vec::new();
        }
        self.isolate(node, nodes)
    }

    /// The next change of the faults. `busiest` has sent the most messages since the last one.
    pub(super) fn change_faults(&mut self, busiest: usize, is_down: &[bool]) -> Vec<Action> {
        let nodes = is_down.len();
        self.next_change += 1 + self.below(2 * self.change_interval * self.latency);
        let down = (0..nodes).filter(|node| is_down[*node]);
        let mut actions = Vec::from_iter(down.map(Action::Revive));
        actions.extend(match self.below(8) {
            0..2 => partition(0, nodes),
            2..4 => partition(self.random.next(), nodes),
            4..6 if self.kills_nodes => {
                let victims = [busiest, self.random.below(nodes)];
                vec![Action::Kill(victims[self.random.below(2)])]
            }
            _ => self.isolate(busiest, nodes),
        });
        actions
    }

    /// Alone, or with one other node.
    fn isolate(&mut self, node: usize, nodes: usize) -> Vec<Action> {
        let companions = [node, self.random.below(nodes)];
        partition(1 << node | 1 << companions[self.random.below(2)], nodes)
    }
}

/// Cuts the links between two sides, and heals all others. Each bit of `sides` is the side of one node.
pub(super) fn partition(sides: u64, nodes: usize) -> Vec<Action> {
    let mut actions = Vec::new();
    for other in 0..nodes {
        for one in 0..other {
            let is_across = (sides >> one ^ sides >> other) & 1 == 1;
            let action = if is_across { Action::Cut } else { Action::Heal };
            actions.push(action(one, other));
        }
    }
    actions
}
