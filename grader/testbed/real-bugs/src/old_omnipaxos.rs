//! The program that searches a buggy version of omnipaxos. Its argument is a `Plan`, and it prints
//! an `Outcome`, both as JSON.

mod omnipaxos;
mod search;

use std::collections::BTreeMap;

use testbed::What;
use testbed::sim::Failure;

use search::{number_after, search};

fn main() {
    let plan = std::env::args()
        .nth(1)
        .and_then(|json| serde_json::from_str(&json).ok());
    let plan = plan.expect("this program is started by `cargo run --release` in the parent folder");
    let sim = omnipaxos::sim();
    let outcome = match cfg!(feature = "omnipaxos-0-2-0") {
        // Version 0.2.0 also has bug 1, which would end most runs before the logs can disagree.
        true => search(sim, plan, shows_misplaced_suffix),
        false => search(omnipaxos::with_final_decisions(sim), plan, shows_late_sync),
    };
    println!("{}", serde_json::to_string(&outcome).unwrap());
}

/// Recognises bug 1: an `AcceptSync` lowers a node's decided index.
fn shows_late_sync(failure: &Failure) -> bool {
    let last_message = failure
        .schedule
        .iter()
        .rev()
        .find_map(|event| match &event.what {
            What::Received { message, .. } => Some(message),
            _ => None,
        });
    failure.rule == omnipaxos::FINAL_DECISIONS
        && last_message.is_some_and(|it| it.starts_with("AcceptSync"))
}

/// Recognises bug 2: the logs disagree after a node has got an `AcceptSync` that starts beyond the
/// end of its log.
fn shows_misplaced_suffix(failure: &Failure) -> bool {
    let mut lengths = BTreeMap::new();
    let mut events = failure.schedule.iter();
    failure.rule == omnipaxos::AGREEMENT
        && events.any(|event| match &event.what {
            What::Noted { text } => {
                lengths.insert(event.node, number_after("entries ", text));
                false
            }
            What::Received { message, .. } => {
                number_after("sync_idx: ", message) > lengths[&event.node]
            }
            _ => false,
        })
}
