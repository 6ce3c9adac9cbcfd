//! Recognises unanswered calls that can stand in for each other.
//!
//! If ten increments got no response, it matters only how many of them took effect, and not which.
//! Requests cannot be compared, so two calls count as *twins* once they have made the same change
//! to a state, and for as long as they agree in every state that the search reaches.
//!
//! The search skips a call if it can apply an earlier twin instead. That loses no order, because
//! the two can trade places. If they turn out to differ, it makes up for the moves that it skipped.

use std::collections::{BTreeMap, BTreeSet};

use super::model::{StateId, Transitions};

/// Two unanswered calls, as indices into a history.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Pair {
    pub(super) earlier: usize,
    pub(super) later: usize,
}

impl Pair {
    fn agrees_in(self, state: StateId, model: &mut dyn Transitions) -> bool {
        model.next_state(state, self.earlier) == model.next_state(state, self.later)
    }
}

/// What a search has found out about its pairs of calls.
#[derive(Default)]
pub(super) struct Twins {
    /// The twins, each with the ids of the prefixes that have skipped the later call.
    skipped: BTreeMap<Pair, Vec<usize>>,
    /// The pairs that are known to differ.
    different: BTreeSet<Pair>,
}

impl Twins {
    /// Decides whether a prefix may skip the later call of a pair, and notes it if so. `states`
    /// are those that the search has reached while both calls were in progress.
    pub(super) fn try_skip(
        &mut self,
        prefix: usize,
        pair: Pair,
        mut states: impl Iterator<Item = StateId>,
        model: &mut dyn Transitions,
    ) -> bool {
        let are_twins = self.skipped.contains_key(&pair)
            || (!self.different.contains(&pair)
                && states.all(|state| pair.agrees_in(state, model)));
        if are_twins {
            self.skipped.entry(pair).or_default().push(prefix);
        } else {
            self.different.insert(pair);
        }
        are_twins
    }

    /// Separates the twins that disagree in `state`, among the calls that have started. Returns
    /// the prefixes that relied on them.
    pub(super) fn separate(
        &mut self,
        state: StateId,
        has_started: impl Fn(usize) -> bool,
        model: &mut dyn Transitions,
    ) -> Vec<usize> {
        let mut prefixes = Vec::new();
        self.skipped.retain(|pair, skipped| {
            let differs = has_started(pair.later) && !pair.agrees_in(state, model);
            if differs {
                self.different.insert(*pair);
                prefixes.append(skipped);
            }
            !differs
        });
        prefixes
    }
}
