//! Numbers the states of a single replica, for the searches that visit every state of a group.
//!
//! A student's replica need not implement `Eq` or `Hash`, so the searches identify its state by its
//! history, the list of actions that it has taken. They call the number of a history a *member*.

use std::hash::Hash;

use testbed::Interner;

/// The number of correct replicas. The fourth has the id 0, always leads, and may send anything.
pub(super) const CORRECT: usize = 3;

/// One replica `M` for each history of actions `D` that a search has reached, and a cache of the
/// transitions between them.
pub(super) struct Cast<M, D> {
    histories: Interner<Vec<D>>,
    replicas: Vec<M>,
    transitions: Table<usize>,
}

impl<M, D: Copy + Eq + Hash> Cast<M, D> {
    /// Starts with the replica whose history is empty, which is member 0.
    pub(super) fn new(first: M) -> Self {
        let mut histories = Interner::default();
        histories.id(Vec::new());
        Self {
            histories,
            replicas: vec![first],
            transitions: Table::default(),
        }
    }

    pub(super) fn past(&self, member: usize) -> &[D] {
        self.histories.get(member)
    }

    pub(super) fn replica(&self, member: usize) -> &M {
        &self.replicas[member]
    }

    /// Returns the member that results from an input, which the caller has numbered. On a cache
    /// miss, `react` computes the new replica and its actions, or returns `None` if it takes none.
    pub(super) fn react(
        &mut self,
        member: usize,
        input: usize,
        react: impl FnOnce(&M) -> Option<(M, Vec<D>)>,
    ) -> usize {
        self.transitions.get(member, input, || {
            let Some((replica, actions)) = react(&self.replicas[member]) else {
                return member;
            };
            let history = [self.histories.get(member), actions.as_slice()].concat();
            let after = self.histories.id(history);
            if after == self.replicas.len() {
                self.replicas.push(replica);
            }
            after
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
