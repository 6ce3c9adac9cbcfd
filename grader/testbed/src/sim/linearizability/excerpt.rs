//! The part of a history in which a violation is examined.
//!
//! An explanation takes dozens of searches, which is too slow on the whole of a long history. But
//! the search that has found the violation knows every way in which the early calls can end. So the
//! other searches start from those ways, shortly before the first one got stuck.

use std::rc::Rc;

use super::call_set::CallSet;
use super::model::StateGraph;
use super::order::{Search, Span, Start, Verdict};
use super::{Call, KeyCheck, MAX_MOVES_PER_CALL, Response};

/// An excerpt has this many responses on either side of the one at which the search got stuck.
const MARGIN: usize = 16;

/// Some consecutive calls of one key.
pub(super) struct Excerpt<'a, M, Q, R> {
    pub(super) calls: Vec<Call<'a, Q, R>>,
    pub(super) spans: Vec<Span>,
    /// The ways in which the calls before the excerpt can end.
    pub(super) starts: Vec<Start<Rc<M>>>,
    /// The number of responses before the excerpt.
    pub(super) earlier_responses: usize,
}

impl<M, Q, R> Clone for Excerpt<'_, M, Q, R> {
    fn clone(&self) -> Self {
        Self {
            calls: self.calls.clone(),
            spans: self.spans.clone(),
            starts: self.starts.clone(),
            earlier_responses: self.earlier_responses,
        }
    }
}

impl<'a, M: Clone + Ord, Q, R: PartialEq> Excerpt<'a, M, Q, R> {
    pub(super) fn whole(calls: &[Call<'a, Q, R>], initial: &M) -> Self {
        Self {
            calls: calls.to_vec(),
            spans: calls.iter().map(Call::span).collect(),
            starts: vec![Start::new(Rc::new(initial.clone()))],
            earlier_responses: 0,
        }
    }

    /// Takes the calls around the response at which a check has got stuck for good.
    pub(super) fn around_violation(check: &KeyCheck<'_, 'a, M, Q, R>) -> Self {
        let search = &check.search;
        let first = search.furthest().saturating_sub(MARGIN);
        let included = search.calls_during(first..=search.furthest() + MARGIN);
        let renumber = |set: &CallSet| {
            let mut renumbered = CallSet::default();
            for (new, old) in included.iter().enumerate() {
                if set.contains(*old) {
                    renumbered.insert(new);
                }
            }
            renumbered
        };
        let starts = search.starts_at(first).map(|start| Start {
            state: check.graph.state(start.state),
            explained: renumber(&start.explained),
            applied: renumber(&start.applied),
        });
        Self {
            calls: included.iter().map(|call| check.calls[*call]).collect(),
            spans: included.iter().map(|call| search.span(*call)).collect(),
            starts: starts.collect(),
            earlier_responses: first,
        }
    }

    /// Lists the responses that an order has to explain, in the order of their arrival.
    pub(super) fn responses(&self) -> Vec<Response> {
        let required = self.calls.iter().zip(&self.spans);
        let required = required.filter(|(_, span)| span.is_required);
        let mut responses: Vec<_> = required.filter_map(|(call, _)| call.response()).collect();
        responses.sort_unstable();
        responses
    }

    /// Returns the excerpt as it was when the response `last` arrived.
    pub(super) fn as_of(&self, last: Response) -> Self {
        let mut excerpt = self.until(last);
        excerpt.calls = super::calls_as_of(&excerpt.calls, last);
        excerpt
    }

    /// Ends the excerpt at the response `last`. A call that is still in progress need not have
    /// taken effect. But if it has, it must have got the response that arrived later.
    pub(super) fn until(&self, last: Response) -> Self {
        let mut excerpt = self.clone();
        let len = self.calls.partition_point(|call| call.started <= last.step);
        excerpt.calls.truncate(len);
        excerpt.spans.truncate(len);
        for (call, span) in excerpt.calls.iter().zip(&mut excerpt.spans) {
            if call.response() > Some(last) {
                span.finished = None;
                span.is_required = false;
            }
        }
        excerpt
    }

    /// Looks for an order in a `graph` of the excerpt's calls. This takes its moves from `budget`,
    /// and gives up if those run out.
    pub(super) fn search(&self, graph: &mut StateGraph<'_, M>, budget: &mut usize) -> Verdict {
        let setup = self.spans.len() + self.starts.len();
        if *budget <= setup || self.starts.is_empty() {
            return Verdict::Undecided;
        }
        let starts = self.starts.iter().map(|start| Start {
            state: graph.id_of(start.state.clone()),
            explained: start.explained.clone(),
            applied: start.applied.clone(),
        });
        let mut search = Search::resume(self.spans.clone(), starts.collect());
        let verdict = search.run(graph, (MAX_MOVES_PER_CALL * self.spans.len()).min(*budget));
        *budget = budget.saturating_sub(setup + search.moves());
        verdict
    }
}
