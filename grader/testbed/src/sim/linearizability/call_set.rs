//! A set of calls, stored as one bit for each.

/// A set of indices into a history.
#[derive(Clone, Default)]
pub(super) struct CallSet {
    /// The calls 0 to 63. Most histories have no others, so cloning their sets allocates nothing.
    first: u64,
    rest: Vec<u64>,
}

impl CallSet {
    /// Makes an empty set for a history with this many calls.
    pub(super) fn new(calls: usize) -> Self {
        Self {
            first: 0,
            rest: vec![0; calls / 64],
        }
    }

    pub(super) fn contains(&self, call: usize) -> bool {
        let word = match call / 64 {
            0 => self.first,
            index => self.rest[index - 1],
        };
        word & bit(call) != 0
    }

    pub(super) fn insert(&mut self, call: usize) {
        *self.word_mut(call) |= bit(call);
    }

    pub(super) fn remove(&mut self, call: usize) {
        *self.word_mut(call) &= !bit(call);
    }

    pub(super) fn len(&self) -> u32 {
        self.first.count_ones() + self.rest.iter().map(|word| word.count_ones()).sum::<u32>()
    }

    pub(super) fn is_subset(&self, other: &Self) -> bool {
        let mut words = self.rest.iter().zip(&other.rest);
        self.first & !other.first == 0 && words.all(|(ours, theirs)| ours & !theirs == 0)
    }

    fn word_mut(&mut self, call: usize) -> &mut u64 {
        match call / 64 {
            0 => &mut self.first,
            index => &mut self.rest[index - 1],
        }
    }
}

fn bit(call: usize) -> u64 {
    1 << (call % 64)
}
