//! A correct counter, set or register for histories of any length, which can be made to show a
//! wrong value.

use std::cell::RefCell;
use std::rc::Rc;

use testbed::Random;

use crate::{DataType, Replicas, Replicated, Step, System, Update};

#[derive(Debug, Clone)]
pub(crate) struct Dotted {
    data_type: DataType,
    /// How many updates of each node were seen.
    seen: [u64; 3],
    /// The additions and writes that are not cancelled, as sorted (value, node, sequence number).
    live: Vec<(u64, usize, u64)>,
    /// A wrong value for `read` to return, which a node adopts at its next update or merge.
    next_lie: Rc<RefCell<Option<Vec<u64>>>>,
    lie: Option<Vec<u64>>,
}

impl Replicated for Dotted {
    fn update(&mut self, node: u64, update: Update) {
        let node = node as usize;
        self.seen[node] += 1;
        self.live.retain(
            |it| matches!(update, Update::Add(value) | Update::Remove(value) if value != it.0),
        );
        if let Update::Add(value) | Update::Write(value) = update {
            self.live.push((value, node, self.seen[node]));
        }
        self.live.sort_unstable();
        self.lie = self.next_lie.borrow().clone();
    }

    fn merge(&mut self, other: &Self) {
        self.live
            .retain(|it| it.2 > other.seen[it.1] || other.live.contains(it));
        self.live
            .extend(other.live.iter().filter(|it| it.2 > self.seen[it.1]));
        self.live.sort_unstable();
        self.seen = [0, 1, 2].map(|node| self.seen[node].max(other.seen[node]));
        self.lie = self.next_lie.borrow().clone();
    }

    /// A register picks the median of its concurrent values, to catch a `check` that expects the
    /// latest.
    fn read(&self) -> Vec<u64> {
        let mut values: Vec<u64> = self.live.iter().map(|it| it.0).collect();
        values.dedup();
        match (&self.lie, self.data_type) {
            (Some(lie), _) => lie.clone(),
            (_, DataType::Counter) => vec![self.seen.iter().sum()],
            (_, DataType::Set) => values,
            (_, DataType::Register) => Vec::from_iter(values.get(values.len() / 2).copied()),
        }
    }
}

/// A sequence of steps, and the resulting state of the three nodes.
pub(crate) struct History {
    pub(crate) steps: Vec<Step>,
    empty: Dotted,
    nodes: [Dotted; 3],
}

impl History {
    pub(crate) fn new(data_type: DataType) -> Self {
        let empty = Dotted {
            data_type,
            seen: [0; 3],
            live: Vec::new(),
            next_lie: Rc::default(),
            lie: None,
        };
        Self {
            steps: Vec::new(),
            nodes: [0; 3].map(|_| empty.clone()),
            empty,
        }
    }

    pub(crate) fn merge(&mut self, to: usize, from: usize) {
        let other = self.nodes[from].clone();
        self.nodes[to].merge(&other);
        self.steps
            .push(Step::new("merge", &[to as u64, from as u64]));
    }

    /// Applies a random update to `node`, with an element or value below `values`.
    pub(crate) fn update(&mut self, node: usize, values: usize, random: &mut Random) {
        let (at, value) = (node as u64, random.below(values) as u64);
        let (update, step) = match (self.empty.data_type, random.below(2)) {
            (DataType::Counter, _) => (Update::Increment, Step::new("increment", &[at])),
            (DataType::Set, 0) => (Update::Add(value % 2), Step::new("add", &[at, value % 2])),
            (DataType::Set, _) => (
                Update::Remove(value % 2),
                Step::new("remove", &[at, value % 2]),
            ),
            (DataType::Register, _) => (Update::Write(value), Step::new("write", &[at, value])),
        };
        self.nodes[node].update(at, update);
        self.steps.push(step);
    }

    /// Returns wrong values for the node that took the last step. They forget updates, invent
    /// updates, or are malformed.
    pub(crate) fn lies(&self) -> Vec<Vec<u64>> {
        let last = &self.steps[self.steps.len() - 1];
        let node = &self.nodes[last.args[0] as usize];
        let truth = node.read();
        let mut lies = match node.data_type {
            DataType::Counter => vec![vec![truth[0].saturating_sub(1)], vec![truth[0] + 1]],
            DataType::Set => vec![
                vec![],
                vec![0],
                vec![1],
                vec![0, 1],
                [&truth[..], &[7]].concat(),
            ],
            DataType::Register => {
                let stale = (0..4).filter(|value| node.live.iter().all(|it| it.0 != *value));
                stale
                    .map(|value| vec![value])
                    .chain([vec![], [&truth[..], &[7]].concat()])
                    .collect()
            }
        };
        // Histories that end in a merge test the essential rule, which does not cover malformed
        // values.
        if last.name != "merge" {
            lies.extend([
                vec![],
                truth.repeat(2),
                truth.iter().rev().copied().collect(),
            ]);
        }
        lies.retain(|lie| *lie != truth);
        lies
    }

    /// Replays the steps and returns the result of the submission's `check`. If `lie` is given, the
    /// node that took the last step reads as that value.
    pub(crate) fn verdict(&self, lie: Option<&Vec<u64>>) -> Result<(), String> {
        let mut replicas = Replicas::new(self.empty.data_type, self.empty.clone());
        for (index, step) in self.steps.iter().enumerate() {
            if index + 1 == self.steps.len() {
                replicas.check()?;
                self.empty.next_lie.replace(lie.cloned());
            }
            replicas.apply(step);
        }
        // Leave the lie set during `check`, so that merely merging copies of the nodes cannot
        // expose it.
        let verdict = replicas.check();
        self.empty.next_lie.take();
        verdict
    }
}
