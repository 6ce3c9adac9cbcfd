//! Looks for bug 5 with the model checker Stateright, using the same replicas and the same
//! invariant as the benchmark.
//!
//! Stateright clones and hashes states, which a document of yrs does not allow. So a state lists
//! the updates that each replica has applied, and a replica is rebuilt from its list whenever it is
//! needed.

use std::time::{Duration, Instant};

use stateright::{Checker, Model, Property, UniformChooser};
use yrs_buggy as yrs_crate;

#[allow(dead_code, reason = "the model does not use the simulator")]
#[path = "../src/yrs.rs"]
mod yrs;

use yrs::{Edit, Replica, Update};

const NODES: usize = 3;
const RULE: &str = "deleted text stays deleted";
/// The simulator's default limit on the requests in a run.
const MAX_EDITS: usize = 40;

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    /// All updates so far. The network may deliver any of them next.
    sent: Vec<Update>,
    /// For each replica, the indices of the updates that it has applied, in order.
    applied: [Vec<usize>; NODES],
}

impl State {
    fn replica(&self, node: usize) -> Replica {
        let mut replica = Replica::new(node as u64 + 1);
        for index in &self.applied[node] {
            replica.apply(&self.sent[*index]);
        }
        replica
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Action {
    Edit { node: usize, edit: Edit },
    Deliver { node: usize, update: usize },
}

struct SharedText;

impl Model for SharedText {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for node in 0..NODES {
            // The node may receive any update that it has not applied yet.
            let missing =
                (0..state.sent.len()).filter(|update| !state.applied[node].contains(update));
            actions.extend(missing.map(|update| Action::Deliver { node, update }));

            // Until the limit is reached, it may also insert a letter, or delete up to three, at
            // any position.
            if state.sent.len() == MAX_EDITS {
                continue;
            }
            let end = state.replica(node).text().len();
            for at in 0..=end {
                let deletions = (1..=3.min(end - at)).map(|len| Edit::Delete { at, len });
                let edits = deletions.chain([Edit::Insert { at }]);
                actions.extend(edits.map(|edit| Action::Edit { node, edit }));
            }
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        match action {
            Action::Deliver { node, update } => next.applied[node].push(update),
            Action::Edit { node, edit } => {
                let index = state.sent.len();
                let update = state.replica(node).edit(index as u64 + 1, &edit)?;
                next.sent.push(update);
                next.applied[node].push(index);
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(RULE, |_, state: &State| {
            (0..NODES).all(|node| state.replica(node).check_deletions().is_ok())
        })]
    }
}

/// Waits for the checker that `start` starts, and prints its result. Returns the actions that lead
/// to the bug.
fn measure<C: Checker<SharedText>>(name: &str, start: impl FnOnce() -> C) -> Vec<Action> {
    let began = Instant::now();
    let checker = start().join();
    let states = checker.state_count();
    let seconds = began.elapsed().as_secs_f64();

    let actions = checker.discovery(RULE).map(|path| path.into_actions());
    let result = match &actions {
        Some(actions) => format!("found a run of {} steps", actions.len()),
        None => "found nothing".to_owned(),
    };
    println!("{name}: {result} after {states} states and {seconds:.2} s");
    actions.unwrap_or_default()
}

fn main() {
    let checker = || SharedText.checker().timeout(Duration::from_secs(60));
    for action in measure("breadth-first search", || checker().spawn_bfs()) {
        println!("  {action:?}");
    }
    for seed in 0..10 {
        measure(&format!("random simulation, seed {seed}"), || {
            checker().spawn_simulation(seed, UniformChooser)
        });
    }
}
