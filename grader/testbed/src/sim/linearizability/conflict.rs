//! Explains a violation by the few calls that conflict, and by the responses that would not.
//!
//! This takes four steps, each of which has a budget of moves. If a step runs out of them, the
//! explanation says less, or marks more calls than it has to, but what it says is still true.

use std::rc::Rc;

use super::excerpt::Excerpt;
use super::model::StateGraph;
use super::order::Start;
use super::{Apply, Call, Checker, KeyCheck, Model, Response, Verdict, calls_as_of};

/// A history with at most this many calls is examined as a whole, and without a budget.
const MAX_SHORT_LEN: usize = 100;
/// Each step may make a third as many moves as the search for the violation did, or else this many.
const MIN_BUDGET: usize = 5_000;
/// A model can have countless responses, so only this many are tried.
const MAX_CANDIDATES: usize = 50;

/// The first response of a history that no order of the requests explains.
pub(crate) struct Violation<R> {
    pub(crate) step: u64,
    /// The index of the call that got the response.
    pub(crate) culprit: usize,
    /// The indices of the calls that have the culprit's key, and had started by then.
    pub(crate) same_key: Vec<usize>,
    /// The indices of calls that cannot all have taken effect, whichever of the others did.
    pub(crate) conflict: Vec<usize>,
    /// How many of the key's first responses the conflict takes for granted.
    pub(crate) earlier_responses: usize,
    /// Responses to the culprit with which the history would have an order. There may be others.
    pub(crate) legal_responses: Vec<R>,
}

pub(super) struct Explainer<'a, M, Q, R> {
    model: &'a Model<M, Q, R>,
    on_progress: &'a dyn Fn(),
    is_short: bool,
    /// The number of moves for each step.
    budget: usize,
}

/// An excerpt that ends with the response that makes it a violation.
struct Finding<'a, M, Q, R> {
    excerpt: Excerpt<'a, M, Q, R>,
    last: Response,
    /// The position in the excerpt of the call that got this response.
    culprit: usize,
    /// A state of the earlier history in which that response would have been right.
    stale_state: Option<Rc<M>>,
}

impl<'a, M: Clone + Ord, Q, R: PartialEq> Explainer<'a, M, Q, R> {
    /// Prepares to explain a history of `len` calls, whose violation took this many `moves` to find.
    pub(super) fn new(
        model: &'a Model<M, Q, R>,
        len: usize,
        moves: usize,
        on_progress: &'a dyn Fn(),
    ) -> Self {
        let is_short = len <= MAX_SHORT_LEN;
        Self {
            model,
            on_progress,
            is_short,
            budget: if is_short {
                usize::MAX
            } else {
                MIN_BUDGET.max(moves / 3)
            },
        }
    }

    /// Explains the first violation among the calls of all `keys`, one of which has `failed`.
    pub(super) fn explain(
        &self,
        keys: &[&[Call<'a, Q, R>]],
        failed: KeyCheck<'_, 'a, M, Q, R>,
    ) -> Violation<R> {
        let failed_key = failed.calls[0].key;
        let mut same_key = failed.calls;
        let mut finding = self.locate(failed, &mut self.budget.clone());

        // Another key may have gone wrong earlier.
        let mut budget = self.budget;
        for calls in keys.iter().filter(|calls| calls[0].key != failed_key) {
            if budget == 0 {
                break;
            }
            let earlier = calls_as_of(calls, finding.last);
            let mut check = KeyCheck::new(self.model, &earlier, self.on_progress);
            let verdict = check.finish(budget);
            budget = budget.saturating_sub(earlier.len() + check.search.moves());
            if verdict == Verdict::Violation {
                finding = self.locate(check, &mut budget);
                same_key = calls;
            }
        }

        let Response { step, call } = finding.last;
        let started = same_key.iter().take_while(|call| call.started <= step);
        let mut graph = self.model.graph(&finding.excerpt.calls, self.on_progress);
        Violation {
            step,
            culprit: call,
            same_key: started.map(|call| call.index).collect(),
            conflict: self.minimise(&finding, &mut graph),
            earlier_responses: finding.excerpt.earlier_responses,
            legal_responses: self.legal_responses(&finding, &graph),
        }
    }

    /// Finds the response that made the calls of a `failed` check a violation. The check may have
    /// got stuck a little earlier, because it knew the responses of the calls that were in progress.
    fn locate<'call>(
        &self,
        failed: KeyCheck<'_, 'call, M, Q, R>,
        budget: &mut usize,
    ) -> Finding<'call, M, Q, R> {
        let stuck = failed.stuck_response();
        let around = Excerpt::around_violation(&failed);
        let mut responses = around.responses();
        let excerpt = if self.is_short {
            let whole = Excerpt::whole(failed.calls, &self.model.initial);
            responses = whole.responses();
            whole
        } else {
            responses.retain(|response| *response >= stuck);
            around.clone()
        };
        let first = first_true(&responses, |last| {
            let excerpt = excerpt.as_of(*last);
            let verdict = if self.is_short {
                self.model.check(&excerpt.calls, self.on_progress)
            } else {
                excerpt.search(
                    &mut self.model.graph(&excerpt.calls, self.on_progress),
                    budget,
                )
            };
            verdict == Verdict::Violation
        });
        let (excerpt, last) = match first {
            Some(last) => (excerpt.as_of(*last), *last),
            None => (around.until(stuck), stuck),
        };

        let position = |calls: &[Call<'_, Q, R>]| calls.partition_point(|it| it.index < last.call);
        let stale_state = match excerpt.earlier_responses {
            0 => None,
            _ => failed.graph.last_state_for(position(failed.calls)),
        };
        Finding {
            culprit: position(&excerpt.calls),
            excerpt,
            last,
            stale_state,
        }
    }

    /// Makes as many calls optional as the violation allows, and returns the indices of the others.
    fn minimise(
        &self,
        finding: &Finding<'_, M, Q, R>,
        graph: &mut StateGraph<'_, M>,
    ) -> Vec<usize> {
        let mut budget = self.budget;
        let mut relaxed = finding.excerpt.clone();

        // A stale read contradicts the calls before the excerpt all by itself. If they could also
        // end in the stale state, the conflict has to include a call that rules that state out.
        relaxed
            .starts
            .extend(finding.stale_state.clone().map(Start::new));
        if relaxed.search(graph, &mut budget) != Verdict::Violation {
            relaxed.starts.clone_from(&finding.excerpt.starts);
        }

        // Few calls are needed, so try more of them at once after each success.
        let mut untried: Vec<usize> = (0..relaxed.calls.len()).collect();
        untried.retain(|call| relaxed.spans[*call].is_required && *call != finding.culprit);
        let mut untried = &untried[..];
        let mut stride = 1;
        while !untried.is_empty() {
            let (tried, rest) = untried.split_at(stride.min(untried.len()));
            for call in tried {
                relaxed.spans[*call].is_required = false;
            }
            if relaxed.search(graph, &mut budget) == Verdict::Violation {
                untried = rest;
                stride *= 2;
                continue;
            }
            for call in tried {
                relaxed.spans[*call].is_required = true;
            }
            if tried.len() == 1 {
                untried = rest;
            }
            stride = 1;
        }

        let calls = relaxed.calls.iter().zip(&relaxed.spans);
        let required = calls.filter(|(_, span)| span.is_required);
        required.map(|(call, _)| call.index).collect()
    }

    /// Tries the responses that the culprit gets in the states of the `graph`.
    fn legal_responses(&self, finding: &Finding<'_, M, Q, R>, graph: &StateGraph<'_, M>) -> Vec<R> {
        let Apply::Computes(compute) = self.model.apply else {
            return Vec::new();
        };
        let culprit = finding.culprit;
        let mut responses = Vec::new();
        for state in graph.states() {
            let response = compute(&mut state.clone(), finding.excerpt.calls[culprit].request);
            if responses.len() < MAX_CANDIDATES && !responses.contains(&response) {
                responses.push(response);
            }
        }

        let mut budget = self.budget;
        responses.retain(|response| {
            let mut corrected = finding.excerpt.clone();
            corrected.calls[culprit].finished = Some((finding.last.step, response));
            // A start in which the call has a place relies on its actual response.
            corrected
                .starts
                .retain(|start| !start.applied.contains(culprit));
            for start in &mut corrected.starts {
                start.explained.remove(culprit);
            }
            let mut graph = self.model.graph(&corrected.calls, self.on_progress);
            corrected.search(&mut graph, &mut budget) == Verdict::Linearizable
        });
        responses
    }
}

/// Returns the first item that passes a test, given that all later ones pass it too. That item is
/// usually near the beginning.
fn first_true<T>(items: &[T], mut test: impl FnMut(&T) -> bool) -> Option<&T> {
    let mut rest = items;
    let mut stride = 1;
    while !rest.is_empty() {
        let (tried, later) = rest.split_at(stride.min(rest.len()));
        let (last, earlier) = tried.split_last()?;
        if test(last) {
            return tried.get(earlier.partition_point(|item| !test(item)));
        }
        rest = later;
        stride *= 2;
    }
    None
}
