//! A set of calls, stored as one bit for each.

/// A set of indices into a history. Its size depends on its calls, and not on the history's length.
#[derive(Clone, Default)]
pub(super) struct CallSet {
    /// The calls 0 to 63. Most histories have no others, so cloning their sets allocates nothing.
    first: u64,
    /// Each later group of 64 calls that has a member, with its number.
    rest: Vec<(usize, u64)>,
}

impl CallSet {
    pub(super) fn contains(&self, call: usize) -> bool {
        self.group(call / 64) & bit(call) != 0
    }

    pub(super) fn insert(&mut self, call: usize) {
        self.set_group(call / 64, self.group(call / 64) | bit(call));
    }

    pub(super) fn remove(&mut self, call: usize) {
        self.set_group(call / 64, self.group(call / 64) & !bit(call));
    }

    pub(super) fn len(&self) -> u32 {
        let rest = self.rest.iter().map(|(_, bits)| bits.count_ones());
        self.first.count_ones() + rest.sum::<u32>()
    }

    pub(super) fn is_subset(&self, other: &Self) -> bool {
        let mut rest = self.rest.iter();
        self.first & !other.first == 0
            && rest.all(|(number, bits)| bits & !other.group(*number) == 0)
    }

    fn group(&self, number: usize) -> u64 {
        if number == 0 {
            return self.first;
        }
        self.position(number).map_or(0, |index| self.rest[index].1)
    }

    fn set_group(&mut self, number: usize, bits: u64) {
        if number == 0 {
            self.first = bits;
            return;
        }
        match (self.position(number), bits) {
            (Some(index), 0) => drop(self.rest.swap_remove(index)),
            (Some(index), _) => self.rest[index].1 = bits,
            (None, 0) => {}
            (None, _) => self.rest.push((number, bits)),
        }
    }

    fn position(&self, number: usize) -> Option<usize> {
        self.rest.iter().position(|(other, _)| *other == number)
    }
}

fn bit(call: usize) -> u64 {
    1 << (call % 64)
}
