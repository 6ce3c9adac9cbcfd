//! Searches for an order of the transactions that explains every answer.
//!
//! The search never gives up. It is short, because a run has at most five clients, and the versions
//! in an answer leave its transaction few places in the order.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::Evidence;
use super::history::{Operation, label};
use super::violation::{Outcome, SERIALIZABLE, Violation};
use crate::{Key, Reply, Request, Version};

/// The store after some of the transactions have run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State<'a> {
    /// The transactions that have yet to run, as indexes into the history.
    remaining: Vec<usize>,
    values: BTreeMap<Key, (Version, &'a str)>,
}

pub(crate) fn check(operations: &[Operation]) -> Outcome {
    let transactions = (0..operations.len())
        .filter(|&index| matches!(operations[index].request, Request::Transact { .. }));
    let mut stack = vec![State {
        remaining: transactions.clone().collect(),
        values: BTreeMap::new(),
    }];
    let mut visited = BTreeSet::new();
    // The step and the index of the latest answer that the search has tried to explain.
    let mut furthest = (0, 0);

    while let Some(state) = stack.pop() {
        let answers = state.remaining.iter().filter_map(|&index| {
            let (step, _) = operations[index].answer.as_ref()?;
            Some((*step, index))
        });
        let Some((first_end, first)) = answers.min() else {
            return Ok(()); // An unanswered transaction need not take effect.
        };
        if !visited.insert(state.clone()) {
            continue;
        }
        furthest = furthest.max((first_end, first));

        let mut candidates = state.remaining.clone();
        candidates.retain(|&index| operations[index].started <= first_end);
        // The transaction that is answered first goes on top of the stack.
        candidates.sort_by_key(|&index| operations[index].ended());
        for index in candidates.into_iter().rev() {
            stack.extend(state.after(index, &operations[index]));
        }
    }

    let (_, unexplained) = furthest;
    let mut involved: Vec<usize> = transactions
        .filter(|&index| operations[index].answer.is_none())
        .collect();
    let unanswered: Vec<String> = involved.iter().copied().map(label).collect();
    let text = format!(
        "no order of the transactions explains the answer to {}, whichever of the unanswered ones \
         ({}) took effect\nan unanswered transaction must write all its keys at a single moment, \
         or none of them",
        label(unexplained),
        unanswered.join(", ")
    );
    involved.push(unexplained);
    Err(Violation::new(SERIALIZABLE, text, &involved)
        .with_evidence(Evidence::Unexplained(unexplained)))
}

impl<'a> State<'a> {
    fn get(&self, key: Key) -> (Version, &'a str) {
        self.values.get(&key).copied().unwrap_or_default()
    }

    /// Runs the transaction at `index` next. Returns `None` if that contradicts its answer.
    fn after(&self, index: usize, operation: &'a Operation) -> Option<Self> {
        if let Some(Reply::Done { before, .. }) = operation.reply() {
            for (key, (version, value)) in before {
                if self.get(*key) != (*version, value.as_str()) {
                    return None;
                }
            }
        }

        let mut next = self.clone();
        next.remaining.retain(|&other| other != index);
        if let Request::Transact {
            expects, writes, ..
        } = &operation.request
            && expects
                .iter()
                .all(|(key, version)| self.get(*key).0 == *version)
        {
            for (key, value) in writes {
                next.values.insert(*key, (self.get(*key).0 + 1, value));
            }
        }
        Some(next)
    }
}
