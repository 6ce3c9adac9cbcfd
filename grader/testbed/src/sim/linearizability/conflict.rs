//! Explains a violation by the few calls that conflict, and by the responses that would not.

use super::{Apply, Call, Model, Verdict, search, spans};

/// A model can have countless responses, so only this many are tried.
const MAX_CANDIDATES: usize = 50;

/// Why a history has no order.
pub(crate) struct Conflict<R> {
    /// The indices of calls that cannot all have taken effect, whichever of the others did.
    pub(crate) calls: Vec<usize>,
    /// Responses to the culprit with which the history would have an order. There may be others.
    pub(crate) legal_responses: Vec<R>,
}

impl<R: PartialEq> Conflict<R> {
    pub(super) fn find<M: Clone + Ord, Q>(
        model: &Model<M, Q, R>,
        history: &[Call<'_, Q, R>],
        culprit: usize,
        on_progress: &dyn Fn(),
    ) -> Self {
        let (indices, calls): (Vec<usize>, Vec<_>) = history
            .iter()
            .enumerate()
            .filter(|(_, call)| call.key == history[culprit].key)
            .unzip();
        let culprit = indices.partition_point(|index| *index < culprit);

        // The verdict is known. This search only adds states to the graph, for the responses below.
        let mut graph = model.graph(&calls, on_progress);
        let mut relaxed = spans(&calls);
        search(relaxed.clone(), &mut graph);

        // Make one call after the other optional, as long as the violation remains.
        for call in (0..calls.len()).filter(|call| *call != culprit) {
            if relaxed[call].is_required {
                relaxed[call].is_required = false;
                if search(relaxed.clone(), &mut graph) != Verdict::Violation {
                    relaxed[call].is_required = true;
                }
            }
        }

        // Collect what the culprit returns in the states that those searches came across.
        let mut responses = Vec::new();
        if let Apply::Computes(compute) = model.apply {
            for state in graph.states() {
                let response = compute(&mut state.clone(), calls[culprit].request);
                if responses.len() < MAX_CANDIDATES && !responses.contains(&response) {
                    responses.push(response);
                }
            }
        }
        responses.retain(|response| {
            let corrected = Call {
                finished: calls[culprit].finished.map(|(step, _)| (step, response)),
                ..*calls[culprit]
            };
            let mut calls = calls.clone();
            calls[culprit] = &corrected;
            search(spans(&calls), &mut model.graph(&calls, on_progress)) == Verdict::Linearizable
        });

        let required = indices
            .into_iter()
            .zip(relaxed)
            .filter(|(_, span)| span.is_required);
        Self {
            calls: required.map(|(index, _)| index).collect(),
            legal_responses: responses,
        }
    }
}
