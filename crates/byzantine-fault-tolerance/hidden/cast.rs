//! Replicas as the searches see them: all that a replica has done so far is its state, whatever its id.

use std::hash::Hash;

use testbed::Interner;

/// How many correct replicas there are. The fourth one, with the id 0, may say anything to anyone, and always leads.
pub(super) const CORRECT: usize = 3;

/// The replicas `M` that a search has met, each with all that it has done, and their reactions to inputs. Each reaction is
/// computed once.
///
/// A replica does something only for a reason that each other one with the same past has had too. So those that have done
/// the same are one.
pub(super) struct Cast<M, D> {
    pasts: Interner<Vec<D>>,
    replicas: Vec<M>,
    reactions: Table<usize>,
}

impl<M, D: Copy + Eq + Hash> Cast<M, D> {
    /// The replica that has done nothing gets the number 0.
    pub(super) fn new(first: M) -> Self {
        let mut pasts = Interner::default();
        pasts.id(Vec::new());
        Self {
            pasts,
            replicas: vec![first],
            reactions: Table::default(),
        }
    }

    pub(super) fn past(&self, member: usize) -> &[D] {
        self.pasts.get(member)
    }

    pub(super) fn replica(&self, member: usize) -> &M {
        &self.replicas[member]
    }

    /// The number of the replica after an input, which has a number too: its own if it does nothing. `react` returns what
    /// it does.
    pub(super) fn react(
        &mut self,
        member: usize,
        input: usize,
        react: impl FnOnce(&M) -> Option<(M, Vec<D>)>,
    ) -> usize {
        let (pasts, replicas) = (&mut self.pasts, &mut self.replicas);
        self.reactions.get(member, input, || {
            react(&replicas[member]).map_or(member, |(replica, deeds)| {
                let after = pasts.id([pasts.get(member), deeds.as_slice()].concat());
                if after == replicas.len() {
                    replicas.push(replica);
                }
                after
            })
        })
    }
}

/// A two-dimensional cache.
pub(super) struct Table<T>(Vec<Vec<Option<T>>>);

impl<T> Default for Table<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy> Table<T> {
    pub(super) fn get(&mut self, row: usize, column: usize, compute: impl FnOnce() -> T) -> T {
        if self.0.len() <= row {
            self.0.resize_with(row + 1, Vec::new);
        }
        let row = &mut self.0[row];
        if row.len() <= column {
            row.resize(column + 1, None);
        }
        *row[column].get_or_insert_with(compute)
    }
}
