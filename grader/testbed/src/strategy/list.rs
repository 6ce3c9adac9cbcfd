//! A list strategy that tries removing items again at the end of shrinking.
//!
//! proptest first removes items, and then simplifies those that are left. But a simpler item often
//! needs fewer before it.

use std::fmt::Debug;

use proptest::collection::{SizeRange, VecStrategy, vec};
use proptest::strategy::{BoxedStrategy, NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;

#[derive(Debug)]
pub(super) struct List<T: Debug> {
    lists: VecStrategy<BoxedStrategy<T>>,
    min_len: usize,
}

impl<T: Debug> List<T> {
    pub(super) fn new(item: BoxedStrategy<T>, size: SizeRange) -> Self {
        Self {
            min_len: size.start(),
            lists: vec(item, size),
        }
    }
}

impl<T: Debug + 'static> Strategy for List<T> {
    type Tree = ListTree<T>;
    type Value = Vec<T>;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        Ok(ListTree {
            list: Box::new(self.lists.new_tree(runner)?),
            min_len: self.min_len,
            tried: 0,
            removed: Vec::new(),
        })
    }
}

pub(super) struct ListTree<T> {
    list: Box<dyn ValueTree<Value = Vec<T>>>,
    min_len: usize,
    /// How many items the second round has tried to remove; 0 until proptest is done.
    tried: usize,
    /// The indices of the removed items, in ascending order.
    removed: Vec<usize>,
}

impl<T: Debug> ValueTree for ListTree<T> {
    type Value = Vec<T>;

    fn current(&self) -> Vec<T> {
        let mut list = self.list.current();
        for index in self.removed.iter().rev() {
            list.remove(*index);
        }
        list
    }

    fn simplify(&mut self) -> bool {
        if self.tried == 0 && self.list.simplify() {
            return true;
        }
        let length = self.list.current().len();
        if self.tried == length || length - self.removed.len() <= self.min_len {
            return false;
        }
        self.removed.push(self.tried);
        self.tried += 1;
        true
    }

    fn complicate(&mut self) -> bool {
        if self.tried == 0 {
            return self.list.complicate();
        }
        let last_try = self.removed.pop_if(|index| *index + 1 == self.tried);
        last_try.is_some()
    }
}
