//! The hidden tests compare single replicas with the reference, send them forged messages, and
//! search the states of a group with a faulty leader for a disagreement.
//!
//! The criteria are in `counts`, `normal_case`, `view_changes` (with `agreement` and `forgeries`),
//! `hotstuff` and `tendermint`. The other modules are helpers:
//!
//! - `replica_calls`, `hotstuff_calls` and `tendermint_calls` generate the calls of the
//!   comparisons. The files that are not modules make those calls, and are included once for each
//!   side.
//! - `pbft_states`, `hotstuff_states` and `tendermint_states` are the searches, and `cast` numbers
//!   their states. The first is built on `pbft_steps`, `pbft_tally` and `pbft_new_views`, and
//!   `diagram` draws its failures.
//! - `pbft_runs` runs a group of PBFT `node`s under random faults.
//! - `drafts` and `faulty` build the messages of PBFT.

// generated: modules
mod agreement;
mod cast;
mod counts;
mod diagram;
mod drafts;
mod faulty;
mod forgeries;
mod hotstuff;
mod hotstuff_calls;
mod hotstuff_states;
mod node;
mod normal_case;
mod pbft_new_views;
mod pbft_runs;
mod pbft_states;
mod pbft_steps;
mod pbft_tally;
mod replica_calls;
mod tendermint;
mod tendermint_calls;
mod tendermint_states;
mod view_changes;
// end generated

use ::byzantine_fault_tolerance as reference;

/// Fails if correct replicas have decided more than one value. `done` holds indices of `names`.
fn one_of(done: &[usize], names: &[&str], what: &str) -> Result<(), String> {
    match done {
        [] | [_] => Ok(()),
        [first, second, ..] => Err(format!(
            "{what}: got {} and {}, expected at most one of them",
            names[*first], names[*second]
        )),
    }
}

/// Checks which steps a replica takes. If it only leaves out a step that is due, it breaks no
/// guarantee.
#[track_caller]
fn check_steps<const N: usize>(action: &str, taken: [bool; N], due: [bool; N], rule: &str) {
    let only_leaves_out = (0..N).all(|at| due[at] || !taken[at]);
    let action = testbed::no_progress_if(only_leaves_out, action);
    testbed::check_eq(&action, taken, due, rule);
}
