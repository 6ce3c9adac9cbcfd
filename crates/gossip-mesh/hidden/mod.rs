//! The hidden tests. Most of them drive a single member, m1, and play all other members by hand.
//!
//! Each criterion has one file: `joining`, `probes`, `indirect_probes`, `suspicion`, `precedence`,
//! `refutation`, `dissemination`, `leaving`, `anti_entropy` and `in_a_cluster`. The last one runs
//! whole clusters in `simulation`. The other files are helpers:
//!
//! - `one_member` creates and drives m1, and `sent_actions` reads what it returns.
//! - `members` compares m1 with the reference. It draws random `calls`, which `lockstep` makes on
//!   both implementations through `members_side`, in the shared types of `observed`. The `step`
//!   files check each step, given what `past` remembers, and `transcript` prints a failed run.
//! - `model` checks the essential rules in random runs and in a small cluster, without the
//!   reference. It is shared with the public tests, in `public/model`.
//! - `driver` plays the syllabus version's random histories of a cluster, with the settings in
//!   `version`. Each rule's histories run in a test that already needs all that they call.
//! - `history` checks the exact timing of suspicions and removals in one long run.
//!
//! In all messages `m3` is member 3, which listens at port 3, and `m3 Suspect@5` is the claim that
//! m3 is `Suspect` at incarnation 5.

// generated: modules
mod anti_entropy;
mod calls;
mod dissemination;
mod history;
mod in_a_cluster;
mod indirect_probes;
mod joining;
mod leaving;
mod lockstep;
mod members;
mod observed;
mod one_member;
mod past;
mod precedence;
mod probes;
mod refutation;
mod sent_actions;
mod step;
mod step_lists;
mod step_news;
mod step_probes;
mod step_records;
mod suspicion;
mod transcript;
mod version;
// end generated

#[allow(
    clippy::duplicate_mod,
    dead_code,
    unused_imports,
    reason = "the syllabus version uses this driver too, and more of it"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;
#[allow(
    clippy::duplicate_mod,
    reason = "each suite must also compile without the other"
)]
#[path = "../public/model/mod.rs"]
mod model;
#[path = "../simulation/mod.rs"]
mod simulation;

use ::gossip_mesh as reference;

/// Fails if a cluster of `model::recovery` is still waiting for something.
#[track_caller]
fn check_progress<T>(result: Result<T, String>) {
    if let Err(message) = result {
        panic!("{}", testbed::no_progress(message));
    }
}

/// Checks that the gossip ends. A cluster that never settles should lose at least 10 points, so
/// six criteria make this check, each after an event of its own.
#[track_caller]
fn check_rest(recovery: model::recovery::Recovery) {
    check_progress(model::recovery::comes_to_rest(recovery));
}
