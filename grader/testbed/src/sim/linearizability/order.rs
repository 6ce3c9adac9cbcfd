//! The search for an order of the calls that explains every response.
//!
//! Each response is a deadline, by which its call must have taken effect. The search meets the
//! deadlines one after the other, and first tries to apply each call at the last moment. If it
//! gets stuck, it goes back and applies other calls that were in progress.
//!
//! Four rules keep it from trying every permutation:
//!
//! 1. A call that gets the right response without changing the state, such as a read, is
//!    *explained* at once. It may still be applied later, so this rules out no order.
//! 2. A call is also explained if the next call would overwrite its effect. Two calls might each
//!    be overwritten alone but not together, so a finished order is [confirmed](Search::confirm).
//! 3. A partial order is dropped if another one [is at least as good](Prefix::is_as_good_as).
//! 4. Of several unanswered calls that [have the same effect](super::twins), only the earliest
//!    unused one is tried.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::ops::RangeInclusive;

use super::call_set::CallSet;
use super::model::{INITIAL_STATE, StateId, Transitions};
use super::twins::{Pair, Twins};

/// Limits the memory that one search can use, however long its history is.
const MAX_MOVES: usize = 300_000;
/// The search divides its time among at most this many deadlines. Earlier ones have to wait.
const MAX_OPEN_DEADLINES: u64 = 64;

/// The steps in which a call started and, if it has a response, finished.
#[derive(Debug, Clone, Copy)]
pub(super) struct Span {
    pub(super) started: u64,
    pub(super) finished: Option<u64>,
    /// Whether the order must contain the call. Any other call may or may not have taken effect.
    pub(super) is_required: bool,
}

/// The result of checking a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// An order exists.
    Linearizable,
    /// No order exists.
    Violation,
    /// The checker gave up.
    Undecided,
}

/// A way in which the calls before a deadline can end. The sets are those of a [`Prefix`].
#[derive(Clone)]
pub(super) struct Start<State> {
    pub(super) state: State,
    pub(super) explained: CallSet,
    pub(super) applied: CallSet,
}

impl<State> Start<State> {
    pub(super) fn new(state: State) -> Self {
        Self {
            state,
            explained: CallSet::default(),
            applied: CallSet::default(),
        }
    }
}

/// The moment at which a call gets its response.
struct Deadline {
    call: usize,
    /// The calls that are in progress, in the order of their own deadlines.
    in_progress: Vec<usize>,
    /// The prefixes that have reached this deadline, by their state.
    reached: BTreeMap<StateId, Vec<PrefixId>>,
    /// The prefixes that have moves left to try, the most promising first.
    open: BinaryHeap<(i64, Reverse<PrefixId>)>,
    /// How many prefixes have been taken from `open`.
    expanded: u64,
}

type PrefixId = usize;

/// The beginning of an order. Its sets contain only calls that are in progress.
#[derive(Clone)]
struct Prefix {
    /// The index of the next deadline to meet.
    deadline: usize,
    state: StateId,
    /// The calls that need not be applied, because they already have a place in the order.
    explained: CallSet,
    /// The calls that have changed the state, and so cannot be applied again.
    applied: CallSet,
    /// The prefix that this one extends, and how.
    origin: Option<(PrefixId, Move)>,
    /// Whether a better prefix has been found since.
    is_superseded: bool,
}

impl Prefix {
    /// Rates how promising the prefix is. The best ones explain many calls and use up few.
    fn rating(&self) -> i64 {
        i64::from(self.explained.len()) - i64::from(self.applied.len())
    }

    /// Whether this prefix can be completed whenever `other` can. Both must have the same deadline
    /// and the same state.
    fn is_as_good_as(&self, other: &Self) -> bool {
        other.explained.is_subset(&self.explained) && self.applied.is_subset(&other.applied)
    }
}

#[derive(Clone, Copy)]
enum Move {
    /// Applies a call that changes the state.
    Apply(usize),
    /// Goes on to the next deadline.
    Pass,
}

/// A search that can be interrupted and continued.
pub(super) struct Search {
    spans: Vec<Span>,
    starts: Vec<Start<StateId>>,
    deadlines: Vec<Deadline>,
    /// The indices of the deadlines that have open prefixes.
    open_deadlines: BTreeSet<usize>,
    prefixes: Vec<Prefix>,
    /// Prefixes whose other moves are tried last, because the next deadline offers them too.
    postponed: Vec<PrefixId>,
    /// The latest deadline that any prefix has reached.
    furthest: usize,
    /// A prefix that has met every deadline.
    complete: Option<PrefixId>,
    /// Whether rule 2 is in use.
    skips_overwritten: bool,
    twins: Twins,
    moves: usize,
}

impl Search {
    /// Prepares a search. The `spans` must be sorted by their start.
    pub(super) fn new(spans: Vec<Span>) -> Self {
        Self::resume(spans, vec![Start::new(INITIAL_STATE)])
    }

    /// Prepares a search of the rest of a history, which may begin with any of the `starts`.
    pub(super) fn resume(spans: Vec<Span>, starts: Vec<Start<StateId>>) -> Self {
        Self {
            deadlines: deadlines(&spans),
            open_deadlines: BTreeSet::new(),
            spans,
            starts,
            prefixes: Vec::new(),
            postponed: Vec::new(),
            furthest: 0,
            complete: None,
            skips_overwritten: true,
            twins: Twins::default(),
            moves: 0,
        }
    }

    /// Continues until there is a verdict, or until the search has made `max_moves` in total.
    pub(super) fn run(&mut self, model: &mut dyn Transitions, max_moves: usize) -> Verdict {
        loop {
            if self.prefixes.is_empty() {
                self.start(model);
            } else if let Some(complete) = self.complete {
                if !self.skips_overwritten || self.confirm(complete, model) {
                    return Verdict::Linearizable;
                }
                // Rule 2 does not suit this model, so start again without it.
                *self = Self::resume(self.spans.clone(), self.starts.clone());
                self.skips_overwritten = false;
            } else if self.moves >= max_moves.min(MAX_MOVES) || !model.may_continue() {
                return Verdict::Undecided;
            } else if let Some(id) = self.pop_open() {
                self.expand(id, model);
            } else {
                return Verdict::Violation;
            }
        }
    }

    /// Returns the call that is most likely to have a wrong response, once the search is stuck.
    pub(super) fn suspect(&self) -> usize {
        let deadline = &self.deadlines[self.furthest];
        let is_unexplained = |call: &&usize| {
            self.prefixes
                .iter()
                .all(|prefix| self.lacks(prefix, **call))
        };
        *deadline
            .in_progress
            .iter()
            .find(is_unexplained)
            .unwrap_or(&deadline.call)
    }

    pub(super) fn moves(&self) -> usize {
        self.moves
    }

    pub(super) fn span(&self, call: usize) -> Span {
        self.spans[call]
    }

    /// Returns the index of the latest deadline that the search has reached.
    pub(super) fn furthest(&self) -> usize {
        self.furthest
    }

    /// Returns the call whose deadline the search has reached, but not met.
    pub(super) fn stuck_call(&self) -> usize {
        self.deadlines[self.furthest].call
    }

    /// Lists the calls that are in progress at any of these deadlines, in the order of their start.
    pub(super) fn calls_during(&self, deadlines: RangeInclusive<usize>) -> Vec<usize> {
        let during = self
            .deadlines
            .iter()
            .take(deadlines.end() + 1)
            .skip(*deadlines.start());
        let calls: BTreeSet<&usize> = during.flat_map(|it| &it.in_progress).collect();
        calls.into_iter().copied().collect()
    }

    /// Returns the ways in which the search has reached a deadline. After a violation, there are no
    /// better ones.
    pub(super) fn starts_at(&self, deadline: usize) -> impl Iterator<Item = Start<StateId>> {
        let reached = self.deadlines[deadline].reached.values().flatten();
        reached.map(|id| &self.prefixes[*id]).map(|prefix| Start {
            state: prefix.state,
            explained: prefix.explained.clone(),
            applied: prefix.applied.clone(),
        })
    }

    fn start(&mut self, model: &mut dyn Transitions) {
        for start in self.starts.clone() {
            let first = Prefix {
                deadline: 0,
                state: start.state,
                explained: start.explained,
                applied: start.applied,
                origin: None,
                is_superseded: false,
            };
            if self.complete.is_none()
                && let Some(id) = self.add(first, model)
            {
                self.follow_responses(id, model);
            }
        }
    }

    /// Notes that a prefix has moves left to try.
    fn push_open(&mut self, id: PrefixId) {
        let prefix = &self.prefixes[id];
        let open = &mut self.deadlines[prefix.deadline].open;
        if open.is_empty() {
            self.open_deadlines.insert(prefix.deadline);
        }
        open.push((prefix.rating(), Reverse(id)));
    }

    /// Chooses where to go back to. The wrong choice was probably made shortly before the furthest
    /// deadline, so a deadline gets fewer turns the earlier it is.
    fn pop_open(&mut self) -> Option<PrefixId> {
        // No deadline can win once the square of its rank exceeds the best score.
        let mut best = None;
        for (&index, rank) in self.open_deadlines.iter().rev().zip(1..=MAX_OPEN_DEADLINES) {
            let score = (self.deadlines[index].expanded + 1) * rank * rank;
            match best {
                Some((_, lowest)) if lowest <= rank * rank => break,
                Some((_, lowest)) if lowest <= score => {}
                _ => best = Some((index, score)),
            }
        }
        let Some((index, _)) = best else {
            return self.postponed.pop();
        };

        let deadline = &mut self.deadlines[index];
        deadline.expanded += 1;
        if deadline.open.len() == 1 {
            self.open_deadlines.remove(&index);
        }
        deadline.open.pop().map(|(_, Reverse(id))| id)
    }

    /// Tries every move from a prefix.
    fn expand(&mut self, id: PrefixId, model: &mut dyn Transitions) {
        let prefix = &self.prefixes[id];
        if prefix.is_superseded {
            return;
        }
        self.separate_twins(id, model);
        let calls = self.calls_to_try(id, model);
        for next in std::iter::once(Move::Pass).chain(calls.into_iter().map(Move::Apply)) {
            if self.complete.is_none()
                && let Some(longer) = self.extend(id, next, model)
            {
                self.follow_responses(longer, model);
            }
        }
    }

    /// Compares the twins in the state of a prefix, and goes back to where any that differ were
    /// skipped.
    fn separate_twins(&mut self, id: PrefixId, model: &mut dyn Transitions) {
        let prefix = &self.prefixes[id];
        let now = self.spans[self.deadlines[prefix.deadline].call].finished;
        let has_started = |call: usize| Some(self.spans[call].started) <= now;
        for id in self.twins.separate(prefix.state, has_started, model) {
            self.push_open(id);
        }
    }

    /// Lists the calls that can change the state of a prefix, except for those that rule 4 skips.
    fn calls_to_try(&mut self, id: PrefixId, model: &mut dyn Transitions) -> Vec<usize> {
        let prefix = &self.prefixes[id];
        let mut calls = Vec::new();
        let mut unanswered: Vec<(usize, StateId)> = Vec::new();
        for &call in &self.deadlines[prefix.deadline].in_progress {
            if prefix.applied.contains(call) {
                continue;
            }
            let Some(next) = model.changed_state(prefix.state, call) else {
                continue;
            };
            let span = self.spans[call];
            if span.finished.is_some() {
                calls.push(call);
                continue;
            }

            let mut alike = unanswered.iter().rev().filter(|(_, state)| *state == next);
            let is_skipped = alike.any(|&(earlier, _)| {
                let states = self
                    .deadlines
                    .iter()
                    .filter(|deadline| Some(span.started) <= self.spans[deadline.call].finished)
                    .flat_map(|deadline| deadline.reached.keys().copied());
                let pair = Pair {
                    earlier,
                    later: call,
                };
                self.twins.try_skip(id, pair, states, model)
            });
            if !is_skipped {
                calls.push(call);
            }
            unanswered.push((call, next));
        }
        calls
    }

    /// Applies the calls in the order of their responses for as long as that works, and leaves
    /// the other moves along the way for later.
    fn follow_responses(&mut self, mut id: PrefixId, model: &mut dyn Transitions) {
        while let Some(deadline) = self.deadlines.get(self.prefixes[id].deadline) {
            let prefix = &self.prefixes[id];
            let call = deadline.call;
            let next = if prefix.applied.contains(call) {
                Move::Pass
            } else if self.lacks(prefix, call) || model.changed_state(prefix.state, call).is_some()
            {
                self.push_open(id);
                Move::Apply(call)
            } else {
                self.postponed.push(id);
                Move::Pass
            };
            match self.extend(id, next, model) {
                Some(longer) => id = longer,
                None => return,
            }
        }
        self.complete = Some(id);
    }

    /// Whether the prefix still has to find a place for this call.
    fn lacks(&self, prefix: &Prefix, call: usize) -> bool {
        self.spans[call].is_required && !prefix.explained.contains(call)
    }

    /// Makes a move. Returns `None` if it is impossible, or if it leads to nothing new.
    fn extend(
        &mut self,
        id: PrefixId,
        next: Move,
        model: &mut dyn Transitions,
    ) -> Option<PrefixId> {
        let mut longer = match next {
            Move::Pass => self.pass(&self.prefixes[id])?,
            Move::Apply(call) => self.apply(&self.prefixes[id], call, model)?,
        };
        longer.origin = Some((id, next));
        self.add(longer, model)
    }

    fn pass(&self, prefix: &Prefix) -> Option<Prefix> {
        let call = self.deadlines[prefix.deadline].call;
        if self.lacks(prefix, call) {
            return None;
        }
        let mut longer = prefix.clone();
        longer.deadline += 1;
        longer.explained.remove(call);
        longer.applied.remove(call);
        Some(longer)
    }

    fn apply(&self, prefix: &Prefix, call: usize, model: &mut dyn Transitions) -> Option<Prefix> {
        if prefix.applied.contains(call) {
            return None;
        }
        let mut longer = Prefix {
            state: model.changed_state(prefix.state, call)?,
            ..prefix.clone()
        };
        longer.applied.insert(call);
        if self.spans[call].is_required {
            longer.explained.insert(call);
        }

        // Rule 2.
        for &other in &self.deadlines[prefix.deadline].in_progress {
            if self.skips_overwritten
                && self.lacks(&longer, other)
                && model.overwritten_state(prefix.state, other, call).is_some()
            {
                longer.explained.insert(other);
            }
        }
        Some(longer)
    }

    /// Stores a new prefix, unless a known one is at least as good.
    fn add(&mut self, mut prefix: Prefix, model: &mut dyn Transitions) -> Option<PrefixId> {
        self.moves += 1;
        let id = self.prefixes.len();
        if let Some(deadline) = self.deadlines.get(prefix.deadline) {
            // Rule 1.
            for &call in &deadline.in_progress {
                if self.lacks(&prefix, call) && model.keeps_state(prefix.state, call) {
                    prefix.explained.insert(call);
                }
            }

            // Rule 3.
            let reached = &mut self.deadlines[prefix.deadline].reached;
            let rivals = reached.entry(prefix.state).or_default();
            if rivals
                .iter()
                .any(|rival| self.prefixes[*rival].is_as_good_as(&prefix))
            {
                return None;
            }
            rivals.retain(|rival| {
                let rival = &mut self.prefixes[*rival];
                rival.is_superseded = prefix.is_as_good_as(rival);
                !rival.is_superseded
            });
            rivals.push(id);
            self.furthest = self.furthest.max(prefix.deadline);
        }
        self.prefixes.push(prefix);
        Some(id)
    }

    /// Checks that the calls that were only explained really fit between those that were applied.
    fn confirm(&self, complete: PrefixId, model: &mut dyn Transitions) -> bool {
        let origin = |id: PrefixId| self.prefixes[id].origin;
        let moves = std::iter::successors(origin(complete), |(id, _)| origin(*id));

        let first = &self.prefixes[moves.clone().last().map_or(complete, |(id, _)| id)];
        let calls = 0..self.spans.len();
        let mut is_missing: Vec<bool> = calls.map(|call| self.lacks(first, call)).collect();
        for (_, next) in moves.clone() {
            if let Move::Apply(call) = next {
                is_missing[call] = false;
            }
        }

        for (id, next) in moves {
            let prefix = &self.prefixes[id];
            // The state after the overwritten calls that go directly before this move.
            let mut state = prefix.state;
            for &other in &self.deadlines[prefix.deadline].in_progress {
                if !is_missing[other] || model.keeps_state(prefix.state, other) {
                    is_missing[other] = false;
                } else if let Move::Apply(call) = next
                    && let Some(between) = model.overwritten_state(state, other, call)
                {
                    state = between;
                    is_missing[other] = false;
                }
            }
        }
        !is_missing.contains(&true)
    }
}

/// Lists the responses in order, each with the calls that are in progress when it arrives.
fn deadlines(spans: &[Span]) -> Vec<Deadline> {
    let deadline_of = |call: &usize| (spans[*call].finished.unwrap_or(u64::MAX), *call);
    let mut answered: Vec<usize> = (0..spans.len())
        .filter(|call| spans[*call].finished.is_some())
        .collect();
    answered.sort_by_key(deadline_of);

    let mut not_started = (0..spans.len()).peekable();
    let mut in_progress = Vec::new();
    let mut deadlines = Vec::new();
    for call in answered {
        while let Some(next) =
            not_started.next_if(|next| Some(spans[*next].started) <= spans[call].finished)
        {
            in_progress.push(next);
        }
        in_progress.sort_by_key(deadline_of);
        deadlines.push(Deadline {
            call,
            in_progress: in_progress.clone(),
            reached: BTreeMap::new(),
            open: BinaryHeap::new(),
            expanded: 0,
        });
        in_progress.retain(|other| *other != call);
    }
    deadlines
}
