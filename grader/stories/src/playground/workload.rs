//! How the clients behave under random faults. Like the mix of faults, this differs for each seed.

use testbed::Random;

use crate::words::first_word;

/// How many times as likely a run's favourite kinds of input are as the others.
const FAVOURITE_WEIGHT: usize = 6;
const TIME_JUMP_PERCENT: usize = 10;

pub(super) struct Workload {
    random: Random,
    /// Whether the inputs come from [`Playable::stress_inputs`](crate::Playable::stress_inputs).
    pub(super) is_stressful: bool,
    skipped_turn_percent: usize,
    inputs_per_turn: usize,
    /// The weight of each kind of input, such as `write`, that has been offered so far.
    weights: Vec<(String, usize)>,
}

impl Workload {
    pub(super) fn new(seed: u64) -> Self {
        let mut random = Random::from_seed(seed);
        let (skipped_turn_percent, inputs_per_turn) =
            random.pick(&[(75, 1), (50, 1), (0, 1), (0, 2)]);
        Self {
            is_stressful: random.pick(&[false, true, true]),
            skipped_turn_percent,
            inputs_per_turn,
            weights: Vec::new(),
            random,
        }
    }

    /// Decides how many inputs the clients give in this turn.
    pub(super) fn draw_input_count(&mut self) -> usize {
        if self.random.below(100) < self.skipped_turn_percent {
            0
        } else {
            self.inputs_per_turn
        }
    }

    /// Decides whether a long time passes before this turn.
    pub(super) fn draw_time_jump(&mut self) -> bool {
        self.random.below(100) < TIME_JUMP_PERCENT
    }

    /// Returns the index of one of `offers`, which are pairs of a node and an input.
    pub(super) fn choose(&mut self, offers: &[(usize, String)]) -> usize {
        let mut tickets = Vec::new();
        for (index, (_, input)) in offers.iter().enumerate() {
            tickets.extend(std::iter::repeat_n(index, self.weight(first_word(input))));
        }
        self.random.pick(&tickets)
    }

    fn weight(&mut self, kind: &str) -> usize {
        if let Some((_, weight)) = self.weights.iter().find(|(known, _)| known == kind) {
            return *weight;
        }
        let weight = self.random.pick(&[1, FAVOURITE_WEIGHT]);
        self.weights.push((kind.to_owned(), weight));
        weight
    }
}
