//! Makes random histories, in which each operation has a start time and an end time.

use std::collections::BTreeMap;

use rand::RngExt;
use rand::rngs::StdRng;

use crate::{History, Model};

/// The time from one operation's effect to the next one's.
const GAP: usize = 10;
/// The share of open operations that take effect.
const OPEN_EFFECT_SHARE: f64 = 0.8;
const FAILED_SHARE: f64 = 0.1;
/// A failure message shows this many operations on each side of the one that it is about.
const MAX_DISTANCE_SHOWN: usize = 14;

pub(super) enum Outcome<R> {
    Returned(R),
    Failed,
    Open,
}

pub(super) struct Operation<M: Model> {
    pub(super) op: M::Op,
    pub(super) start: usize,
    /// When the operation returned or failed. An open operation does not use it.
    pub(super) end: usize,
    pub(super) outcome: Outcome<M::Ret>,
}

pub(super) struct Timeline<M: Model> {
    /// The operations, in the order of their start times.
    pub(super) operations: Vec<Operation<M>>,
}

impl<M: Model> Timeline<M> {
    /// Applies `ops` in order, and gives each a random interval around its effect. The result is
    /// therefore linearizable.
    pub(super) fn random(rng: &mut StdRng, model: &M, ops: Vec<M::Op>, open_share: f64) -> Self {
        // The wider the intervals are, the more operations overlap.
        let spread = GAP * rng.random_range(1..=4);
        let mut states = BTreeMap::new();
        let mut operations = Vec::new();
        for (index, op) in ops.into_iter().enumerate() {
            let state = states.entry(model.key(&op)).or_insert_with(|| model.init());
            let (next, result) = model.apply(state, &op);
            let effect = spread + index * GAP;
            let mut start = effect - rng.random_range(1..spread);
            let end = effect + rng.random_range(1..spread);
            let outcome = if rng.random_bool(open_share) {
                // An open operation may have been invoked long before its effect.
                start = rng.random_range(0..=start);
                if rng.random_bool(OPEN_EFFECT_SHARE) {
                    *state = next;
                }
                Outcome::Open
            } else if rng.random_bool(FAILED_SHARE) {
                Outcome::Failed
            } else {
                *state = next;
                Outcome::Returned(result)
            };
            operations.push(Operation {
                op,
                start,
                end,
                outcome,
            });
        }
        operations.sort_by_key(|operation| operation.start);
        Self { operations }
    }

    /// Adds an operation that starts after all others have ended.
    pub(super) fn append(&mut self, op: M::Op, outcome: Outcome<M::Ret>) {
        let last_end = self.operations.iter().map(|operation| operation.end).max();
        let start = last_end.unwrap_or(0) + GAP;
        self.operations.push(Operation {
            op,
            start,
            end: start + 1,
            outcome,
        });
    }

    /// Records the history. An operation that starts just as another ends overlaps it.
    pub(super) fn record(&self) -> History<M::Op, M::Ret> {
        let mut by_start = self.operations.iter().zip(0..).peekable();
        let mut by_end: Vec<_> = self.operations.iter().enumerate().collect();
        by_end.sort_by_key(|(_, operation)| operation.end);

        let history = History::new();
        for (number, ending) in by_end {
            while let Some((next, client)) = by_start.next_if(|(it, _)| it.start <= ending.end) {
                history.invoke(client, next.op.clone());
            }
            match &ending.outcome {
                Outcome::Returned(result) => history.ok(number, result.clone()),
                Outcome::Failed => history.fail(number),
                Outcome::Open => {}
            }
        }
        history
    }

    /// Lists the operations around the one with the number `focus`.
    pub(super) fn describe(&self, focus: usize) -> String {
        let mut lines = Vec::new();
        for (number, operation) in self.operations.iter().enumerate() {
            let Operation { op, start, end, .. } = operation;
            let ending = match &operation.outcome {
                Outcome::Open => "stays open".to_owned(),
                _ if number.abs_diff(focus) > MAX_DISTANCE_SHOWN => continue,
                Outcome::Returned(result) => format!("returns {result:?} at {end}"),
                Outcome::Failed => format!("fails at {end}"),
            };
            lines.push(format!("  {number}: {op:?} starts at {start}, {ending}"));
        }
        lines.join("\n")
    }
}
