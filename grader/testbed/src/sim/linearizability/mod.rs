//! Decides whether a single server could have produced a history of requests and responses.
//!
//! The checker knows nothing about the simulator. [`order`] has the search, and this file runs it
//! on each key of a history. A verdict is always exact: if the search takes too long, the history
//! is [undecided](Verdict::Undecided).

mod call_set;
mod conflict;
mod model;
mod order;
#[cfg(test)]
mod tests;
mod twins;

pub(crate) use conflict::Conflict;
use model::{StateGraph, Transitions};
pub(crate) use order::Verdict;
use order::{Search, Span};

/// The limits on a search's moves, for each call in the history. All keys get one limit before any
/// gets the next, so that a hard key does not delay an easy violation in another.
const MOVES_PER_CALL: [usize; 3] = [10, 100, 1_000];

/// A request in a history. Calls are sorted by their start.
pub(crate) struct Call<'a, Q, R> {
    pub(crate) request: &'a Q,
    /// Calls with different keys are checked separately. Keys count from 0.
    pub(crate) key: usize,
    /// The step in which the request first reached a node.
    pub(crate) started: u64,
    /// The step in which the client got a response, and that response.
    pub(crate) finished: Option<(u64, &'a R)>,
}

impl<Q, R> Call<'_, Q, R> {
    fn span(&self) -> Span {
        Span {
            started: self.started,
            finished: self.finished.map(|(step, _)| step),
            is_required: self.finished.is_some(),
        }
    }
}

/// A [`Model`] with the type of its state hidden. A check can take seconds, so it keeps calling
/// `on_progress` to show that it is not stuck.
pub(crate) trait Checker<Q, R> {
    /// Checks a whole history. If it is linearizable, then it was so at every earlier step too.
    fn check(&self, history: &[Call<'_, Q, R>], on_progress: &dyn Fn()) -> Verdict;

    /// Explains a violation, given the index of the call whose response made it one.
    fn explain(
        &self,
        history: &[Call<'_, Q, R>],
        culprit: usize,
        on_progress: &dyn Fn(),
    ) -> Conflict<R>;
}

/// The single server that a cluster must behave like.
pub(crate) struct Model<M, Q, R> {
    pub(crate) initial: M,
    pub(crate) apply: Apply<M, Q, R>,
}

/// How a model applies a request to its state.
pub(crate) enum Apply<M, Q, R> {
    /// The function returns the only legal response.
    Computes(fn(&mut M, &Q) -> R),
    /// The function sees the actual response, if there is one, and returns whether it is legal.
    Accepts(fn(&mut M, &Q, Option<&R>) -> bool),
}

impl<M: Clone + Ord, Q, R: PartialEq> Model<M, Q, R> {
    fn graph<'a>(
        &self,
        calls: &[&Call<'_, Q, R>],
        on_progress: &'a dyn Fn(),
    ) -> StateGraph<'a, M, impl Fn(&mut M, usize) -> bool> {
        StateGraph::new(self.initial.clone(), on_progress, |state, index| {
            let call = calls[index];
            let actual = call.finished.map(|(_, response)| response);
            match self.apply {
                Apply::Computes(compute) => {
                    let expected = compute(state, call.request);
                    actual.is_none_or(|actual| *actual == expected)
                }
                Apply::Accepts(accepts) => accepts(state, call.request, actual),
            }
        })
    }
}

impl<M: Clone + Ord, Q, R: PartialEq> Checker<Q, R> for Model<M, Q, R> {
    fn check(&self, history: &[Call<'_, Q, R>], on_progress: &dyn Fn()) -> Verdict {
        let mut calls: Vec<_> = history.iter().collect();
        calls.sort_by_key(|call| call.key);
        let keys = calls.chunk_by(|one, other| one.key == other.key);
        decide(
            keys.map(|calls| KeyCheck::new(spans(calls), self.graph(calls, on_progress)))
                .collect(),
        )
    }

    fn explain(
        &self,
        history: &[Call<'_, Q, R>],
        culprit: usize,
        on_progress: &dyn Fn(),
    ) -> Conflict<R> {
        Conflict::find(self, history, culprit, on_progress)
    }
}

fn spans<Q, R>(calls: &[&Call<'_, Q, R>]) -> Vec<Span> {
    calls.iter().map(|call| call.span()).collect()
}

/// The check of the calls that have the same key.
struct KeyCheck<'a> {
    spans: Vec<Span>,
    model: Box<dyn Transitions + 'a>,
    search: Search,
}

impl<'a> KeyCheck<'a> {
    fn new(spans: Vec<Span>, model: impl Transitions + 'a) -> Self {
        Self {
            search: Search::new(spans.clone()),
            model: Box::new(model),
            spans,
        }
    }

    /// Tries to prove a violation with fewer required calls, after the search has got stuck. If
    /// even those have no order, then neither has the history. The converse does not hold.
    fn has_smaller_violation(&mut self) -> bool {
        let suspect = self.search.suspect();
        let started = self.spans[suspect].started;

        // Require the suspect alone, and then also the calls that finished before it started.
        [0, started].into_iter().any(|cutoff| {
            let mut spans = self.spans.clone();
            for span in &mut spans {
                span.finished = span.finished.filter(|step| *step < cutoff);
                span.is_required = span.finished.is_some();
            }
            spans[suspect] = self.spans[suspect];
            search(spans, &mut *self.model) == Verdict::Violation
        })
    }
}

fn decide(mut keys: Vec<KeyCheck<'_>>) -> Verdict {
    for moves_per_call in MOVES_PER_CALL {
        for mut key in std::mem::take(&mut keys) {
            match key
                .search
                .run(&mut *key.model, moves_per_call * key.spans.len())
            {
                Verdict::Linearizable => {}
                Verdict::Violation => return Verdict::Violation,
                Verdict::Undecided => keys.push(key),
            }
        }
    }
    if keys.is_empty() {
        Verdict::Linearizable
    } else if keys.iter_mut().any(KeyCheck::has_smaller_violation) {
        Verdict::Violation
    } else {
        Verdict::Undecided
    }
}

/// Makes one search with the highest limit.
fn search(spans: Vec<Span>, model: &mut dyn Transitions) -> Verdict {
    let [.., moves_per_call] = MOVES_PER_CALL;
    let max_moves = moves_per_call * spans.len();
    Search::new(spans).run(model, max_moves)
}
