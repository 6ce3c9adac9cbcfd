//! Every state that a system can reach, the nearest first.
//!
//! [`Cluster::exhaust`](crate::Cluster::exhaust) runs processes that cannot be copied, so it runs every *order* of
//! events from the start. Where a state is plain data it need not be reached twice: then the *states* are what is
//! counted, which are far fewer than the ways that lead to them.

mod report;
mod seen;

use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use spacetime::failure::Kind;

use crate::panics::panic_message;
use crate::rerun::{self, Search, Task};

pub use report::{Counterexample, Covered};
use seen::Seen;

/// Takes what may happen next in a state.
pub struct Steps<S, L = String> {
    reached: Vec<S>,
    /// The step whose label is wanted.
    wanted: Option<usize>,
    label: Option<L>,
}

impl<S, L> Steps<S, L> {
    fn new(wanted: Option<usize>) -> Self {
        Self {
            reached: Vec::new(),
            wanted,
            label: None,
        }
    }

    /// `state` may come next. `what` says in a few words what happens then; it is called only for a report.
    pub fn add(&mut self, state: S, what: impl FnOnce() -> L) {
        if self.wanted == Some(self.reached.len()) {
            self.label = Some(what());
        }
        self.reached.push(state);
    }
}

/// Visits every state that can be reached from `start`, each once and the nearest first. `visit` adds all that may
/// happen in a state, and returns an error if the state breaks a rule. The search ends after `max_states` states, and says
/// so in what it returns.
///
/// A state has to hold all that the future depends on, and nothing else: what is not hashed is taken for equal. Keep
/// it small, for instance with an [`Interner`](crate::Interner): the states of one distance from the start, and of the
/// next, are in memory. Of all others 8 bytes of their hash are, and 8 that lead back. (In one of 37 million searches
/// two of a million states have the same hash; then the second is not visited.)
///
/// # Panics
///
/// At the caller's line, with the [`Counterexample`], if a rule is broken.
///
/// ```
/// // Jugs of 5 and 3 litres, and a well.
/// let pour = |&(five, three): &(u8, u8), steps: &mut testbed::Steps<(u8, u8)>| {
///     steps.add((5, three), || "fill the large one".into());
///     steps.add((five, 3), || "fill the small one".into());
///     steps.add((0, three), || "empty the large one".into());
///     steps.add((five, 0), || "empty the small one".into());
///     let (there, back) = (five.min(3 - three), three.min(5 - five));
///     steps.add((five - there, three + there), || "large into small".into());
///     steps.add((five + back, three - back), || "small into large".into());
///     Ok(())
/// };
/// let covered = testbed::every_state((0, 0), 100, pour);
/// assert_eq!(covered.to_string(), "all 16 states, the farthest 7 steps away");
///
/// let never_4 = |state: &(u8, u8), steps: &mut testbed::Steps<(u8, u8)>| {
///     if state.0 == 4 { Err("4 litres".into()) } else { pour(state, steps) }
/// };
/// let way = testbed::try_every_state((0, 0), 100, never_4).expect_err("there is a way");
/// assert_eq!(way.steps.len(), 6);
/// assert_eq!(way.steps[1], "large into small");
/// ```
#[track_caller]
pub fn every_state<S: Clone + Hash>(
    start: S,
    max_states: usize,
    visit: impl FnMut(&S, &mut Steps<S>) -> Result<(), String>,
) -> Covered {
    // Not inside a closure: its panic would be located here, not at the caller.
    match try_every_state(start, max_states, visit) {
        Ok(covered) => covered,
        Err(path) => panic!("{path}"),
    }
}

/// The same, for a caller that wants the counterexample.
///
/// # Errors
///
/// A shortest way to a state that breaks a rule.
pub fn try_every_state<S: Clone + Hash>(
    start: S,
    max_states: usize,
    visit: impl FnMut(&S, &mut Steps<S>) -> Result<(), String>,
) -> Result<Covered, Box<Counterexample>> {
    try_every_state_with_labels(start, max_states, visit).map_err(|mut path| {
        if !path.is_repeatable {
            path.steps
                .push("(from here on, a second run behaved differently)".to_owned());
        }
        path
    })
}

/// The same, with any data in place of the text of a step: what a [`Recording`](crate::Recording) needs of it.
///
/// # Errors
///
/// A shortest way to a state that breaks a rule.
pub fn try_every_state_with_labels<S: Clone + Hash, L>(
    start: S,
    max_states: usize,
    mut visit: impl FnMut(&S, &mut Steps<S, L>) -> Result<(), String>,
) -> Result<Covered, Box<Counterexample<L>>> {
    let mut visit = |state: &S, steps: &mut Steps<S, L>| {
        catch_unwind(AssertUnwindSafe(|| visit(state, steps)))
            .unwrap_or_else(|panic| Err(Kind::Panic.mark(panic_message(&*panic))))
    };
    let search = Search::begin();
    let outcome = match search.task() {
        Task::Search => breadth_first(start, max_states, &mut visit),
        Task::Skip => Ok(Covered::default()),
        Task::Only(run) => {
            let path: Vec<_> = run.split_whitespace().flat_map(str::parse).collect();
            let (steps, state) = follow(start, &path, &mut visit);
            rerun::before_call(
                "the last state",
                "is checked, and each step from it is tried",
            );
            let outcome = visit(&state, &mut Steps::new(None));
            outcome.map(|()| Covered::default()).map_err(|message| {
                Box::new(Counterexample {
                    is_repeatable: true,
                    steps,
                    message,
                    covered: Covered::default(),
                })
            })
        }
    };
    search.end(outcome.is_err());
    outcome
}

fn breadth_first<S: Clone + Hash, L>(
    start: S,
    max_states: usize,
    visit: &mut impl FnMut(&S, &mut Steps<S, L>) -> Result<(), String>,
) -> Result<Covered, Box<Counterexample<L>>> {
    let mut steps = Steps::new(None);
    let mut seen = Seen::new(max_states);
    let mut covered = Covered::default();
    seen.add(hash(&start), (0, 0));
    let mut frontier = vec![start.clone()];
    while !frontier.is_empty() {
        let mut next_frontier = Vec::new();
        for state in frontier {
            if let Err(message) = visit(&state, &mut steps) {
                let path = seen.path_to(covered.states);
                rerun::start_run(&|| path.iter().map(|nth| format!("{nth} ")).collect());
                let (steps, _) = follow(start, &path, visit);
                return Err(Box::new(Counterexample {
                    is_repeatable: steps.len() == path.len(),
                    steps,
                    message,
                    covered,
                }));
            }
            for (nth, state) in steps.reached.drain(..).enumerate() {
                covered.steps += 1;
                if seen.add(hash(&state), (covered.states, nth)) {
                    next_frontier.push(state);
                }
            }
            covered.states += 1;
        }
        covered.farthest += usize::from(!next_frontier.is_empty());
        frontier = next_frontier;
    }
    covered.complete = !seen.has_overflowed();
    Ok(covered)
}

/// The same in every run: what a report says must come again.
fn hash(state: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    state.hash(&mut hasher);
    hasher.finish()
}

/// The labels of the steps with these numbers, each taken from where the one before it leads, and the state after them.
fn follow<S, L>(
    start: S,
    path: &[usize],
    visit: &mut impl FnMut(&S, &mut Steps<S, L>) -> Result<(), String>,
) -> (Vec<L>, S) {
    let mut state = start;
    let mut labels = Vec::new();
    for &nth in path {
        rerun::before_call(
            format_args!("state {}", labels.len()),
            "each step from it is tried",
        );
        let mut steps = Steps::new(Some(nth));
        if visit(&state, &mut steps).is_err() || nth >= steps.reached.len() {
            break;
        }
        state = steps.reached.swap_remove(nth);
        labels.extend(steps.label);
    }
    (labels, state)
}
