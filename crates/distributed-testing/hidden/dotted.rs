//! A correct counter, set or register for histories of any length, which can be made to show a
//! wrong value.

use std::cell::RefCell;
use std::rc::Rc;

use testbed::Random;

use crate::{DataType, Replicas, Replicated, Step, System, Update};

/// A value that no update adds or writes.
const INVENTED: u64 = 7;

/// An addition or a write, identified by its dot: its node, and its number among that node's
/// updates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    value: u64,
    node: usize,
    number: u64,
}

impl Entry {
    fn is_new_to(&self, seen: &[u64; 3]) -> bool {
        self.number > seen[self.node]
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Dotted {
    data_type: DataType,
    /// How many updates of each node were seen.
    seen: [u64; 3],
    /// The additions and writes that are not cancelled, sorted by value.
    live: Vec<Entry>,
    /// A wrong value for `read` to return, which a node adopts at its next update or merge.
    next_lie: Rc<RefCell<Option<Vec<u64>>>>,
    lie: Option<Vec<u64>>,
}

impl Replicated for Dotted {
    fn update(&mut self, node: u64, update: Update) {
        let node = node as usize;
        self.seen[node] += 1;
        match update {
            Update::Add(value) | Update::Remove(value) => {
                self.live.retain(|entry| entry.value != value)
            }
            _ => self.live.clear(),
        }
        if let Update::Add(value) | Update::Write(value) = update {
            let number = self.seen[node];
            self.live.push(Entry {
                value,
                node,
                number,
            });
        }
        self.live.sort_unstable();
        self.lie = self.next_lie.borrow().clone();
    }

    fn merge(&mut self, other: &Self) {
        // If one side has seen an entry and no longer has it, the entry was cancelled.
        self.live
            .retain(|entry| entry.is_new_to(&other.seen) || other.live.contains(entry));
        let new = other
            .live
            .iter()
            .filter(|entry| entry.is_new_to(&self.seen));
        self.live.extend(new);
        self.live.sort_unstable();
        self.seen = [0, 1, 2].map(|node| self.seen[node].max(other.seen[node]));
        self.lie = self.next_lie.borrow().clone();
    }

    /// A register picks the median of its concurrent values, to catch a `check` that expects the
    /// latest.
    fn read(&self) -> Vec<u64> {
        if let Some(lie) = &self.lie {
            return lie.clone();
        }
        let mut values: Vec<u64> = self.live.iter().map(|entry| entry.value).collect();
        values.dedup();
        match self.data_type {
            DataType::Counter => vec![self.seen.iter().sum()],
            DataType::Set => values,
            DataType::Register => values.get(values.len() / 2).copied().into_iter().collect(),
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
            nodes: std::array::from_fn(|_| empty.clone()),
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
        let id = node as u64;
        let value = random.below(values) as u64;
        let element = value % 2;
        let is_addition = random.below(2) == 0;
        let (update, step) = match self.empty.data_type {
            DataType::Counter => (Update::Increment, Step::new("increment", &[id])),
            DataType::Set if is_addition => {
                (Update::Add(element), Step::new("add", &[id, element]))
            }
            DataType::Set => (Update::Remove(element), Step::new("remove", &[id, element])),
            DataType::Register => (Update::Write(value), Step::new("write", &[id, value])),
        };
        self.nodes[node].update(id, update);
        self.steps.push(step);
    }

    /// Returns wrong values for the node that took the last step. They forget updates, invent
    /// updates, or are malformed.
    pub(crate) fn lies(&self) -> Vec<Vec<u64>> {
        let last = &self.steps[self.steps.len() - 1];
        let node = &self.nodes[last.args[0] as usize];
        let truth = node.read();
        let with_invented = [&truth[..], &[INVENTED]].concat();
        let mut lies = match node.data_type {
            DataType::Counter => vec![vec![truth[0].saturating_sub(1)], vec![truth[0] + 1]],
            DataType::Set => vec![vec![], vec![0], vec![1], vec![0, 1], with_invented],
            DataType::Register => {
                let stale =
                    (0..4).filter(|&value| node.live.iter().all(|entry| entry.value != value));
                stale
                    .map(|value| vec![value])
                    .chain([vec![], with_invented])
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
