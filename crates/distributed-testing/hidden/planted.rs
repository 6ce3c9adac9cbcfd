// Replicated data types with planted bugs. `planted_side.rs` includes this file, so `api` is
// either the reference or the submission.

use super::Mistake;
use api::{DataType, Replicated, Update};

/// A bit set of additions, in which each of the three nodes owns `BITS_PER_NODE` bits.
type Additions = u128;
const BITS_PER_NODE: u64 = Additions::BITS as u64 / 3;

/// A write to a last-writer-wins register.
#[derive(Debug, Clone, Copy)]
struct Write {
    time: u64,
    node: u64,
    value: u64,
}

/// A counter, a set or a register, with or without a mistake.
#[derive(Debug, Clone)]
pub struct Planted {
    data_type: DataType,
    mistake: Option<Mistake>,
    /// For a counter, the number of increments by each node.
    counts: [u64; 3],
    /// For a set, the additions that keep each element in it. `seen` also includes removed ones.
    elements: [Additions; 2],
    seen: Additions,
    /// For a register, the winning write.
    written: Option<Write>,
}

impl Planted {
    pub fn new(data_type: DataType, mistake: Option<Mistake>) -> Self {
        Self {
            data_type,
            mistake,
            counts: [0; 3],
            elements: [0; 2],
            seen: 0,
            written: None,
        }
    }

    fn merge_counts(&mut self, other: &Self) {
        let total = |counts: [u64; 3]| counts.iter().sum::<u64>();
        match self.mistake {
            Some(Mistake::OtherReplacesOwn) => self.counts = other.counts,
            Some(Mistake::GreaterTotalKept) => {
                if total(other.counts) > total(self.counts) {
                    self.counts = other.counts;
                }
            }
            mistake => {
                for (own, count) in self.counts.iter_mut().zip(other.counts) {
                    *own = match mistake {
                        Some(Mistake::CountsAdded) => *own + count,
                        Some(Mistake::UnknownNodesSkipped) if *own == 0 => 0,
                        _ => count.max(*own),
                    };
                }
            }
        }
    }

    fn merge_elements(&mut self, other: &Self) {
        for (own, others) in self.elements.iter_mut().zip(other.elements) {
            let new = (*own & !other.seen) | (others & !self.seen);
            *own = match self.mistake {
                Some(Mistake::SetsUnited) => *own | others,
                Some(Mistake::ElementOnBothSidesKept) if *own != 0 && others != 0 => *own | others,
                Some(Mistake::RemovalWins) => *own & others,
                _ => (*own & others) | new,
            };
        }
        self.seen |= other.seen;
    }

    fn merge_written(&mut self, other: &Self) {
        let (Some(own), Some(mut theirs)) = (self.written, other.written) else {
            self.written = self.written.or(other.written);
            return;
        };
        let other_wins = match self.mistake {
            Some(Mistake::OwnValueWinsTie) => theirs.time > own.time,
            Some(Mistake::OtherValueWinsTie) => theirs.time >= own.time,
            _ => (theirs.time, theirs.node) > (own.time, own.node),
        };
        if other_wins {
            if self.mistake == Some(Mistake::ValueMergedWithoutTime) {
                theirs.time = own.time;
            }
            self.written = Some(theirs);
        }
    }
}

impl Replicated for Planted {
    fn update(&mut self, node: u64, update: Update) {
        match update {
            Update::Increment => self.counts[node as usize] += 1,
            Update::Add(element) => {
                // Take the lowest of the node's bits that is still unused.
                let first_bit = BITS_PER_NODE * node;
                let own: Additions = ((1 << BITS_PER_NODE) - 1) << first_bit;
                let addition = 1 << (first_bit + u64::from((self.seen & own).count_ones()));
                self.seen |= addition;
                self.elements[element as usize] = addition;
            }
            Update::Remove(element) => self.elements[element as usize] = 0,
            Update::Write(value) => {
                let time = self.written.map_or(0, |write| write.time) + 1;
                self.written = Some(Write { time, node, value });
            }
        }
    }

    fn merge(&mut self, other: &Self) {
        match self.data_type {
            DataType::Counter => self.merge_counts(other),
            DataType::Set => self.merge_elements(other),
            DataType::Register => self.merge_written(other),
        }
    }

    fn read(&self) -> Vec<u64> {
        match self.data_type {
            DataType::Counter => vec![self.counts.iter().sum()],
            DataType::Set => (0..2)
                .filter(|&element| self.elements[element as usize] != 0)
                .collect(),
            DataType::Register => self.written.iter().map(|write| write.value).collect(),
        }
    }
}
