//! The search for a linearization of one key: the backtracking algorithm of Wing and Gong (1993),
//! with the memoisation of Lowe (2017).

use std::collections::{BTreeSet, HashMap};

use crate::Model;
use crate::history::{Event, Operation, Outcome};

/// Bounds the memory of a search. A forgotten configuration may be explored again, which costs
/// budget.
const MAX_VISITED: usize = 500_000;

/// Why the search has found no linearization.
#[derive(Debug, PartialEq)]
pub(crate) enum Stop {
    OutOfBudget,
    /// No order explains the history up to the return of this operation.
    Stuck(usize),
}

/// A point of the search: which operations have been placed in the order, and the model's state
/// after them. The placed operations are not listed, so that the size does not grow with the
/// history.
#[derive(Clone)]
struct Configuration<S> {
    /// The index of the first return whose operation has not been placed, or the number of events
    /// if there is none. Only an operation that was invoked before this event may be placed next.
    next_event: usize,
    /// The operations that were invoked before `next_event`, do return, and have not been placed.
    pending: Vec<usize>,
    /// The open operations that have been placed.
    placed_open: BTreeSet<usize>,
    state: S,
}

/// `next_event`, `pending` and `state` of a configuration.
type MemoKey<S> = (usize, Vec<usize>, S);

/// Which operations to try after a configuration.
#[derive(PartialEq)]
enum Candidates {
    Pending,
    Open,
}

pub(crate) struct Search<'a, M: Model> {
    model: &'a M,
    operations: &'a [Operation<M::Op, M::Ret>],
    /// The events of this key, without those of failed operations.
    events: &'a [Event],
    /// The open operations as (index of the invocation, id), with equal operations in one group.
    open: Vec<Vec<(usize, usize)>>,
    /// How many calls of `Model::apply` are left.
    budget: u64,
    /// For each key, the `placed_open` of all configurations that were reached with it.
    visited: HashMap<MemoKey<M::State>, Vec<BTreeSet<usize>>>,
    visited_count: usize,
}

impl<'a, M: Model> Search<'a, M> {
    pub(crate) fn new(
        model: &'a M,
        operations: &'a [Operation<M::Op, M::Ret>],
        events: &'a [Event],
        budget: u64,
    ) -> Self {
        let mut open: Vec<Vec<(usize, usize)>> = Vec::new();
        for (index, &event) in events.iter().enumerate() {
            if let Event::Invoke(id) = event
                && matches!(operations[id].outcome, Outcome::Open)
            {
                let is_equal = |other: usize| operations[other].op == operations[id].op;
                match open.iter_mut().find(|group| is_equal(group[0].1)) {
                    Some(group) => group.push((index, id)),
                    None => open.push(vec![(index, id)]),
                }
            }
        }
        Search {
            model,
            operations,
            events,
            open,
            budget,
            visited: HashMap::new(),
            visited_count: 0,
        }
    }

    /// Searches depth first, until every operation that returned has been placed. The stack is
    /// explicit because the search is as deep as the history is long.
    pub(crate) fn run(&mut self) -> Result<(), Stop> {
        let mut start = Configuration {
            next_event: 0,
            pending: Vec::new(),
            placed_open: BTreeSet::new(),
            state: self.model.init(),
        };
        self.advance(&mut start);
        let mut stack = vec![(start, Candidates::Pending)];
        // The latest return that any order has reached, as (index of the event, id).
        let mut furthest = (0, 0);
        while let Some((config, candidates)) = stack.pop() {
            let Some(&Event::Return(due)) = self.events.get(config.next_event) else {
                return Ok(());
            };
            furthest = furthest.max((config.next_event, due));
            let ids = match candidates {
                Candidates::Pending => config.pending.clone(),
                Candidates::Open => self.open_candidates(&config),
            };
            let mut successors = Vec::new();
            for id in ids {
                if let Some(next) = self.place(&config, id)?
                    && self.visit(&next)
                {
                    successors.push((id, next));
                }
            }
            // Try reads first, while their result still fits, and then the operation that returns
            // next.
            successors.sort_by_key(|(id, next)| (next.state != config.state, *id != due));
            if candidates == Candidates::Pending {
                // Open operations are tried only if all these successors fail.
                stack.push((config, Candidates::Open));
            }
            for (_, next) in successors.into_iter().rev() {
                stack.push((next, Candidates::Pending));
            }
        }
        Err(Stop::Stuck(furthest.1))
    }

    /// The open operations that may be placed next, the latest first. Equal operations are
    /// interchangeable, so one of each group is enough.
    fn open_candidates(&self, config: &Configuration<M::State>) -> Vec<usize> {
        let is_available = |&&(invoked, id): &&(usize, usize)| {
            invoked < config.next_event && !config.placed_open.contains(&id)
        };
        let groups = self.open.iter().rev();
        let available = groups.filter_map(|group| group.iter().find(is_available));
        available.map(|&(_, id)| id).collect()
    }

    /// The configuration after operation `id`, or `None` if the model gives it another result than
    /// the history. An open operation may have any result.
    fn place(
        &mut self,
        config: &Configuration<M::State>,
        id: usize,
    ) -> Result<Option<Configuration<M::State>>, Stop> {
        self.budget = self.budget.checked_sub(1).ok_or(Stop::OutOfBudget)?;
        let operation = &self.operations[id];
        let (state, result) = self.model.apply(&config.state, &operation.op);
        if matches!(&operation.outcome, Outcome::Returned(recorded) if *recorded != result) {
            return Ok(None);
        }
        let mut next = config.clone();
        next.state = state;
        if matches!(operation.outcome, Outcome::Open) {
            next.placed_open.insert(id);
        } else {
            next.pending.retain(|&other| other != id);
            self.advance(&mut next);
        }
        Ok(Some(next))
    }

    /// Moves `next_event` to the return of a pending operation, and collects the invocations on the
    /// way.
    fn advance(&self, config: &mut Configuration<M::State>) {
        while let Some(&event) = self.events.get(config.next_event) {
            match event {
                Event::Invoke(id) if matches!(self.operations[id].outcome, Outcome::Open) => {}
                Event::Invoke(id) => config.pending.push(id),
                Event::Return(id) if config.pending.contains(&id) => return,
                Event::Return(_) => {}
            }
            config.next_event += 1;
        }
    }

    /// Remembers a configuration, and returns whether it is worth exploring. It is not if the
    /// search has reached the same key with a subset of its open operations: open operations may be
    /// left out, so that configuration can continue in every way that this one can.
    fn visit(&mut self, config: &Configuration<M::State>) -> bool {
        if self.visited_count == MAX_VISITED {
            self.visited.clear();
            self.visited_count = 0;
        }
        let key = (
            config.next_event,
            config.pending.clone(),
            config.state.clone(),
        );
        let earlier = self.visited.entry(key).or_default();
        if earlier
            .iter()
            .any(|open| open.is_subset(&config.placed_open))
        {
            return false;
        }
        earlier.push(config.placed_open.clone());
        self.visited_count += 1;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::{MAX_VISITED, Search, Stop};
    use crate::sync::lock;
    use crate::{History, RegisterModel, RegisterOp, RegisterRet};

    #[test]
    fn a_search_that_forgets_comes_to_the_same_verdict() {
        for (read, expected) in [(1, Ok(())), (0, Err(Stop::Stuck(5)))] {
            let history = History::new();
            let key = String::new;
            let write = |value| history.invoke(value, RegisterOp::Write { key: key(), value });
            for id in [1, 2, 3, 4, 5].map(write) {
                history.ok(id, RegisterRet::Written);
            }
            let id = history.invoke(6, RegisterOp::Read { key: key() });
            history.ok(id, RegisterRet::Value(read));

            let model = RegisterModel { initial: 0 };
            let entries = lock(&history.entries);
            let mut search = Search::new(&model, &entries.operations, &entries.events, 10_000);
            search.visited_count = MAX_VISITED - 20;
            assert_eq!(search.run(), expected, "five writes, then a read of {read}");
            assert!(
                search.visited_count < MAX_VISITED - 20,
                "nothing was forgotten"
            );
        }
    }
}
