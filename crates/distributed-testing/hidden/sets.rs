//! A replicated set with three nodes and one possible element.

use crate::{Action, Step, System};

/// What is wrong with the set: mistakes that people make in `crdt-lib` and `crdt-registry`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mistake {
    RemovalOfUnseenAddition,
    SeenAdditionsNotMerged,
    SetsUnited,
}

pub(crate) const MISTAKES: [Mistake; 3] = [
    Mistake::RemovalOfUnseenAddition,
    Mistake::SeenAdditionsNotMerged,
    Mistake::SetsUnited,
];

/// A set of additions, with one bit for each.
type Additions = u64;

#[derive(Debug, Clone, Copy, Default)]
struct Node {
    /// The additions that keep the element in the set.
    element: Additions,
    seen: Additions,
    /// What a correct node would know: the additions that it has seen, and those that were removed.
    added: Additions,
    removed: Additions,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Set {
    mistake: Option<Mistake>,
    nodes: [Node; 3],
    additions: u32,
}

impl Set {
    pub(crate) fn new(mistake: Option<Mistake>) -> Self {
        Self {
            mistake,
            ..Self::default()
        }
    }

    fn add(&mut self, node: usize) {
        let addition = 1 << self.additions;
        self.additions += 1;

        let node = &mut self.nodes[node];
        node.element = addition;
        node.seen |= addition;
        node.added |= addition;
    }

    fn remove(&mut self, node: usize) {
        let node = &mut self.nodes[node];
        node.element = 0;
        node.removed |= node.added;
    }

    fn merge(&mut self, to: usize, from: usize) {
        let other = self.nodes[from];
        let node = &mut self.nodes[to];
        // An addition survives if both nodes have it, or if one of them has not seen it yet.
        let common = node.element & other.element;
        let new = (node.element & !other.seen) | (other.element & !node.seen);
        node.element = match self.mistake {
            Some(Mistake::SetsUnited) => node.element | other.element,
            Some(Mistake::RemovalOfUnseenAddition) if other.element == 0 && other.seen != 0 => 0,
            _ => common | new,
        };
        if self.mistake != Some(Mistake::SeenAdditionsNotMerged) {
            node.seen |= other.seen;
        }

        node.added |= other.added;
        node.removed |= other.removed;
    }
}

impl System for Set {
    fn actions(&self) -> Vec<Action> {
        vec![
            Action::new("add", &[2]),
            Action::new("remove", &[2]),
            // The second number says which of the other two nodes the state comes from.
            Action::new("merge", &[2, 1]),
        ]
    }

    fn allows(&self, step: &Step) -> bool {
        step.name != "add" || self.additions < Additions::BITS
    }

    fn apply(&mut self, step: &Step) {
        let index = step.args[0] as usize;
        match (step.name, step.args.get(1)) {
            ("merge", Some(&distance)) => self.merge(index, (index + 1 + distance as usize) % 3),
            ("add", _) => self.add(index),
            _ => self.remove(index),
        }
    }

    fn check(&self) -> Result<(), String> {
        let is_in = |node: &Node| node.element != 0;
        let is_expected = |node: &Node| node.added & !node.removed != 0;
        match self
            .nodes
            .iter()
            .find(|node| is_in(node) != is_expected(node))
        {
            Some(node) if is_in(node) => Err("a removed element has returned".to_owned()),
            Some(_) => Err("an element is lost".to_owned()),
            None => Ok(()),
        }
    }
}
