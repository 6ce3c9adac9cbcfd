//! Shrinks a failing list of events in few attempts, because each attempt starts a new cluster.

use std::fmt::Debug;

use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;

/// A strategy for lists that shrinks only by removing chunks, and never simplifies an element.
#[derive(Debug)]
pub(crate) struct Shortened<S>(pub(crate) S);

impl<E: Clone + Debug, S: Strategy<Value = Vec<E>>> Strategy for Shortened<S> {
    type Tree = Shorter<E>;
    type Value = Vec<E>;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let list = self.0.new_tree(runner)?.current();
        Ok(Shorter {
            removed: Vec::new(),
            position: list.len(),
            chunk_len: list.len().div_ceil(2),
            list,
        })
    }
}

/// Tries to remove each chunk, from the end of the list to its start, and then halves the chunks.
#[derive(Debug)]
pub(crate) struct Shorter<E> {
    list: Vec<E>,
    /// The chunk that the last attempt removed.
    removed: Vec<E>,
    /// Where that chunk began, and so where the next one ends.
    position: usize,
    chunk_len: usize,
}

impl<E: Clone + Debug> ValueTree for Shorter<E> {
    type Value = Vec<E>;

    fn current(&self) -> Vec<E> {
        self.list.clone()
    }

    fn simplify(&mut self) -> bool {
        self.removed.clear();
        while self.chunk_len > 0 {
            let start = self.position.saturating_sub(self.chunk_len);
            if self.position > 0 && self.position - start < self.list.len() {
                self.removed = self.list.drain(start..self.position).collect();
                self.position = start;
                return true;
            }
            self.chunk_len /= 2;
            self.position = self.list.len();
        }
        false
    }

    fn complicate(&mut self) -> bool {
        let removed = std::mem::take(&mut self.removed);
        let is_changed = !removed.is_empty();
        self.list.splice(self.position..self.position, removed);
        is_changed && self.simplify()
    }
}
