//! Decides whether a single server could have produced a history of requests and responses.
//!
//! The checker knows nothing about the simulator. [`order`] has the search, and this file runs it
//! on each key of a history. A verdict is always exact: if the search takes too long, the history
//! is [undecided](Verdict::Undecided). [`conflict`] explains a violation.

mod call_set;
mod conflict;
mod excerpt;
mod model;
mod order;
#[cfg(test)]
mod tests;
mod twins;

use conflict::Explainer;
pub(crate) use conflict::Violation;
use model::StateGraph;
pub(crate) use order::Verdict;
use order::{Search, Span};

/// The limits on a search's moves, for each call in the history. All keys get one limit before any
/// gets the next, so that a hard key does not delay an easy violation in another.
const MOVES_PER_CALL: [usize; 3] = [10, 100, MAX_MOVES_PER_CALL];
const MAX_MOVES_PER_CALL: usize = 1_000;

/// A request in a history. Calls are sorted by their start.
pub(crate) struct Call<'a, Q, R> {
    /// The position of the call in its history.
    pub(crate) index: usize,
    pub(crate) request: &'a Q,
    /// Calls with different keys are checked separately. Keys count from 0.
    pub(crate) key: usize,
    /// The step in which the request first reached a node.
    pub(crate) started: u64,
    /// The step in which the client got a response, and that response.
    pub(crate) finished: Option<(u64, &'a R)>,
}

impl<Q, R> Clone for Call<'_, Q, R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Q, R> Copy for Call<'_, Q, R> {}

impl<Q, R> Call<'_, Q, R> {
    fn response(&self) -> Option<Response> {
        self.finished.map(|(step, _)| Response {
            step,
            call: self.index,
        })
    }

    fn span(&self) -> Span {
        Span {
            started: self.started,
            finished: self.finished.map(|(step, _)| step),
            is_required: self.finished.is_some(),
        }
    }
}

/// The arrival of a response. Those of one step arrive in the order of their calls.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Response {
    step: u64,
    call: usize,
}

/// Returns the calls as they were when the response `last` arrived.
fn calls_as_of<'a, Q, R>(calls: &[Call<'a, Q, R>], last: Response) -> Vec<Call<'a, Q, R>> {
    let mut calls = calls[..calls.partition_point(|call| call.started <= last.step)].to_vec();
    for call in &mut calls {
        if call.response() > Some(last) {
            call.finished = None;
        }
    }
    calls
}

/// The checker gave up.
#[derive(Debug)]
pub(crate) struct Undecided;

/// A [`Model`] with the type of its state hidden. A check can take seconds, so it keeps calling
/// `on_progress` to show that it is not stuck.
pub(crate) trait Checker<Q, R> {
    /// Checks a whole history. If it is linearizable, then it was so at every earlier step too.
    fn check(&self, history: &[Call<'_, Q, R>], on_progress: &dyn Fn()) -> Verdict;

    /// Checks a whole history, and explains its first violation, if it has one.
    fn explain(
        &self,
        history: &[Call<'_, Q, R>],
        on_progress: &dyn Fn(),
    ) -> Result<Option<Violation<R>>, Undecided>;

    /// Whether `request` changes the state, if it comes before or after any of the `others`.
    fn may_write(&self, request: &Q, others: &[&Q]) -> bool;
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
        &'a self,
        calls: &'a [Call<'_, Q, R>],
        on_progress: &'a dyn Fn(),
    ) -> StateGraph<'a, M> {
        let apply = |state: &mut M, index: usize| {
            let call = &calls[index];
            let actual = call.finished.map(|(_, response)| response);
            match self.apply {
                Apply::Computes(compute) => {
                    let expected = compute(state, call.request);
                    actual.is_none_or(|actual| *actual == expected)
                }
                Apply::Accepts(accepts) => accepts(state, call.request, actual),
            }
        };
        StateGraph::new(self.initial.clone(), on_progress, Box::new(apply))
    }

    /// Checks the calls of each key, and returns a check that has found a violation, if any does.
    /// It adds the moves that this takes to `moves`.
    fn find_violation<'a, 'call>(
        &'a self,
        keys: &[&'a [Call<'call, Q, R>]],
        moves: &mut usize,
        on_progress: &'a dyn Fn(),
    ) -> Result<Option<KeyCheck<'a, 'call, M, Q, R>>, Undecided> {
        let checks = keys
            .iter()
            .map(|calls| KeyCheck::new(self, calls, on_progress));
        let mut undecided: Vec<_> = checks.collect();
        for moves_per_call in MOVES_PER_CALL {
            for mut check in std::mem::take(&mut undecided) {
                let before = check.search.moves();
                let verdict = check.run(moves_per_call * check.calls.len());
                *moves += check.search.moves().saturating_sub(before);
                match verdict {
                    Verdict::Linearizable => {}
                    Verdict::Violation => return Ok(Some(check)),
                    Verdict::Undecided => undecided.push(check),
                }
            }
        }
        if undecided.is_empty() {
            return Ok(None);
        }
        let failed = undecided
            .iter_mut()
            .position(KeyCheck::has_smaller_violation);
        Ok(Some(undecided.swap_remove(failed.ok_or(Undecided)?)))
    }
}

impl<M: Clone + Ord, Q, R: PartialEq> Checker<Q, R> for Model<M, Q, R> {
    fn check(&self, history: &[Call<'_, Q, R>], on_progress: &dyn Fn()) -> Verdict {
        let calls = sorted_by_key(history);
        match self.find_violation(&split_by_key(&calls), &mut 0, on_progress) {
            Ok(None) => Verdict::Linearizable,
            Ok(Some(_)) => Verdict::Violation,
            Err(Undecided) => Verdict::Undecided,
        }
    }

    fn explain(
        &self,
        history: &[Call<'_, Q, R>],
        on_progress: &dyn Fn(),
    ) -> Result<Option<Violation<R>>, Undecided> {
        let calls = sorted_by_key(history);
        let keys = split_by_key(&calls);
        let mut moves = 0;
        let failed = self.find_violation(&keys, &mut moves, on_progress)?;
        let explainer = Explainer::new(self, history.len(), moves, on_progress);
        Ok(failed.map(|failed| explainer.explain(&keys, failed)))
    }

    fn may_write(&self, request: &Q, others: &[&Q]) -> bool {
        let after = |state: &M, request: &Q| {
            let mut next = state.clone();
            let is_legal = match self.apply {
                Apply::Computes(compute) => {
                    compute(&mut next, request);
                    true
                }
                Apply::Accepts(accepts) => accepts(&mut next, request, None),
            };
            if is_legal { next } else { state.clone() }
        };
        let mut others = others.iter();
        let mut states = std::iter::successors(Some(self.initial.clone()), |state| {
            Some(after(state, others.next()?))
        });
        states.any(|state| after(&state, request) != state)
    }
}

fn sorted_by_key<'a, Q, R>(history: &[Call<'a, Q, R>]) -> Vec<Call<'a, Q, R>> {
    let mut calls = history.to_vec();
    calls.sort_by_key(|call| call.key);
    calls
}

fn split_by_key<'a, 'call, Q, R>(sorted: &'a [Call<'call, Q, R>]) -> Vec<&'a [Call<'call, Q, R>]> {
    sorted.chunk_by(|one, other| one.key == other.key).collect()
}

/// The check of the calls that have the same key.
struct KeyCheck<'a, 'call, M, Q, R> {
    calls: &'a [Call<'call, Q, R>],
    graph: StateGraph<'a, M>,
    /// After a violation, this is the search that has proved it.
    search: Search,
}

impl<'a, 'call, M: Clone + Ord, Q, R: PartialEq> KeyCheck<'a, 'call, M, Q, R> {
    fn new(
        model: &'a Model<M, Q, R>,
        calls: &'a [Call<'call, Q, R>],
        on_progress: &'a dyn Fn(),
    ) -> Self {
        Self {
            calls,
            graph: model.graph(calls, on_progress),
            search: Search::new(calls.iter().map(Call::span).collect()),
        }
    }

    /// Continues the search until it has made `max_moves` in total.
    fn run(&mut self, max_moves: usize) -> Verdict {
        self.search.run(&mut self.graph, max_moves)
    }

    /// Does all that a check does to reach a verdict, unless that takes more than `budget` moves.
    fn finish(&mut self, budget: usize) -> Verdict {
        let max_moves = MAX_MOVES_PER_CALL * self.calls.len();
        match self.run(max_moves.min(budget)) {
            Verdict::Undecided if 3 * max_moves <= budget && self.has_smaller_violation() => {
                Verdict::Violation
            }
            verdict => verdict,
        }
    }

    /// Tries to prove a violation with fewer required calls, after the search has got stuck. If
    /// even those have no order, then neither has the history. The converse does not hold.
    fn has_smaller_violation(&mut self) -> bool {
        let suspect = self.search.suspect();
        let started = self.calls[suspect].started;

        // Require the suspect alone, and then also the calls that finished before it started.
        [0, started].into_iter().any(|cutoff| {
            let mut spans: Vec<Span> = self.calls.iter().map(Call::span).collect();
            for span in &mut spans {
                span.finished = span.finished.filter(|step| *step < cutoff);
                span.is_required = span.finished.is_some();
            }
            spans[suspect] = self.calls[suspect].span();
            self.search = Search::new(spans);
            self.run(MAX_MOVES_PER_CALL * self.calls.len()) == Verdict::Violation
        })
    }

    /// Returns the response that no order could explain, once the search has found a violation.
    fn stuck_response(&self) -> Response {
        let call = &self.calls[self.search.stuck_call()];
        call.response().expect("only a response is a deadline")
    }
}
