//! The hidden tests.

// generated: modules
mod agreement;
mod cast;
mod counts;
mod diagram;
mod drafts;
mod faulty;
mod forgeries;
mod hotstuff;
mod hotstuff_states;
mod node;
mod normal_case;
mod pbft_states;
mod pbft_steps;
mod replica_calls;
mod storm;
mod tendermint;
mod tendermint_states;
mod view_changes;
// end generated

use ::byzantine_fault_tolerance as reference;

/// Fails if correct replicas have done two things of which at most one may happen. `done` has their places in `names`.
fn one_of(done: &[usize], names: &[&str], what: &str) -> Result<(), String> {
    match done {
        [] | [_] => Ok(()),
        [first, second, ..] => Err(format!(
            "{what}: got {} and {}, expected at most one of them",
            names[*first], names[*second]
        )),
    }
}

/// Checks which steps a replica takes. If it only leaves out a step that is due, it breaks no guarantee.
#[track_caller]
fn check_steps<const N: usize>(action: &str, taken: [bool; N], due: [bool; N], rule: &str) {
    let only_leaves_out = (0..N).all(|at| due[at] || !taken[at]);
    let action = testbed::no_progress_if(only_leaves_out, action);
    testbed::check_eq(&action, taken, due, rule);
}
