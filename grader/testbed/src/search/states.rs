//! A breadth-first search over the states that a system can reach.
//!
//! [`Cluster::exhaust`](crate::Cluster::exhaust) cannot copy its processes, so it must run every
//! *order* of events from the start. If the state is plain data, it is enough to visit each *state*
//! once, which is far less work.

mod report;
mod seen;

use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use spacetime::failure::Kind;

use crate::panics::panic_message;
use crate::rerun::{self, Search, Task};

pub use report::{Counterexample, Covered};
use seen::Seen;

/// Collects the successors of a state.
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

    /// Adds `state` as a successor. `what` describes the step, and is called only for a report.
    pub fn add(&mut self, state: S, what: impl FnOnce() -> L) {
        if self.wanted == Some(self.reached.len()) {
            self.label = Some(what());
        }
        self.reached.push(state);
    }
}

/// Visits each state that is reachable from `start` once, breadth first. `visit` adds the
/// successors of a state, or returns an error if it breaks a rule. The search stops after
/// `max_states` states, and the result says whether it was complete.
///
/// States with the same hash count as equal, so the hash must cover everything that affects later
/// steps. Keep states small, for instance with an [`Interner`](crate::Interner), because two levels
/// of the search are held in memory. Each older state takes about 16 bytes. With a million states,
/// a hash collision hides one of them in one search out of 37 million.
///
/// # Panics
///
/// If a rule is broken. The message shows the [`Counterexample`].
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
    // A panic inside a closure would not be attributed to the caller.
    match try_every_state(start, max_states, visit) {
        Ok(covered) => covered,
        Err(path) => panic!("{path}"),
    }
}

/// Like [`every_state`], but returns a counterexample instead of panicking.
///
/// # Errors
///
/// Returns a shortest path to a state that breaks a rule.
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

/// Like [`try_every_state`], but steps can have labels of any type, such as the data for a
/// [`Recording`](crate::Recording).
///
/// # Errors
///
/// Returns a shortest path to a state that breaks a rule.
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

/// Hashes with fixed keys, so that searches are reproducible.
fn hash(state: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    state.hash(&mut hasher);
    hasher.finish()
}

/// Follows a `path` of successor indices from `start`. Returns the labels and the final state.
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
