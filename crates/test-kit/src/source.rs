//! The random numbers of a run, and the record that lets its settings be drawn again, but plainer.

use std::ops::RangeInclusive;

/// Only this many of a run's first numbers are made plainer. The settings are drawn first.
const MAX_CHOICES: usize = 40;

/// A number that was drawn before the steps of a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Choice {
    pub(crate) value: u64,
    /// The value that makes a failure easiest to read, such as the fewest nodes.
    pub(crate) plainest: u64,
}

/// Where the numbers of a run come from.
#[derive(Debug, Clone, Default)]
pub(crate) struct Source {
    state: u64,
    /// The choices so far.
    pub(crate) choices: Vec<Choice>,
    /// The values that the first choices have to take, as far as they can.
    forced: Vec<u64>,
    /// The state from which the steps are drawn, once that is decided.
    state_of_steps: Option<u64>,
    has_begun_steps: bool,
}

impl Source {
    pub(crate) fn new(state: u64) -> Self {
        Self {
            state,
            ..Self::default()
        }
    }

    /// Returns a source that starts from `state`, and repeats the choices of this one, except that the
    /// one at `index` has this `value`. It draws the steps from the same numbers as before.
    pub(crate) fn with_choice(&self, state: u64, index: usize, value: u64) -> Self {
        let mut forced: Vec<u64> = self.choices.iter().map(|choice| choice.value).collect();
        forced[index] = value;
        Self {
            forced,
            state_of_steps: self.state_of_steps,
            ..Self::new(state)
        }
    }

    /// Draws a number from a `range` that is not empty, with SplitMix64.
    pub(crate) fn draw(&mut self, range: RangeInclusive<u64>, plainest: u64) -> u64 {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (self.state ^ (self.state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        let count = u128::from(range.end() - range.start()) + 1;
        let drawn = range.start() + (u128::from(bits ^ (bits >> 31)) % count) as u64;
        if self.has_begun_steps || self.choices.len() == MAX_CHOICES {
            return drawn;
        }

        let forced = self.forced.get(self.choices.len()).copied();
        let value = forced.filter(|it| range.contains(it)).unwrap_or(drawn);
        self.choices.push(Choice { value, plainest });
        value
    }

    /// Ends the choices of the settings.
    pub(crate) fn begin_steps(&mut self) {
        if !self.has_begun_steps {
            self.has_begun_steps = true;
            self.state = *self.state_of_steps.get_or_insert(self.state);
        }
    }
}
