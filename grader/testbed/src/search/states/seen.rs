//! The set of visited states, which takes 17 bytes per state regardless of its size.

use std::collections::HashSet;
use std::hash::{BuildHasherDefault, Hasher};

/// The hash of each known state, and the predecessor and step through which it was first reached.
pub(super) struct Seen {
    hashes: HashSet<u64, BuildHasherDefault<IdentityHasher>>,
    origins: Vec<(u32, u32)>,
    max_states: usize,
    has_overflowed: bool,
}

impl Seen {
    pub(super) fn new(max_states: usize) -> Self {
        Self {
            hashes: HashSet::default(),
            origins: Vec::new(),
            // State numbers are stored in 32 bits.
            max_states: max_states.min(u32::MAX as usize),
            has_overflowed: false,
        }
    }

    /// Adds a state unless it is known or the set is full, and returns whether it did. States are
    /// numbered in this order, and state 0 must be the start.
    pub(super) fn add(&mut self, hash: u64, (from, step): (usize, usize)) -> bool {
        if self.origins.len() == self.max_states {
            self.has_overflowed |= !self.hashes.contains(&hash);
            return false;
        }
        let is_new = self.hashes.insert(hash);
        if is_new {
            self.origins.push((from as u32, step as u32));
        }
        is_new
    }

    pub(super) fn has_overflowed(&self) -> bool {
        self.has_overflowed
    }

    /// Returns the successor indices that lead from the start to `state`.
    pub(super) fn path_to(&self, mut state: usize) -> Vec<usize> {
        let mut path = Vec::new();
        while state > 0 {
            let (from, step) = self.origins[state];
            path.push(step as usize);
            state = from as usize;
        }
        path.reverse();
        path
    }
}

/// Passes keys through unchanged, because they are hashes already.
#[derive(Default)]
struct IdentityHasher(u64);

impl Hasher for IdentityHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, _: &[u8]) {
        unreachable!("only hashes are hashed");
    }

    fn write_u64(&mut self, hash: u64) {
        self.0 = hash;
    }
}
