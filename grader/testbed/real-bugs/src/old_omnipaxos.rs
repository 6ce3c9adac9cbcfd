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
        .and_then(|json| serde_json::from_str(&json).ok())
        .expect("this program is started by `cargo run --release` in the parent folder");

    let sim = omnipaxos::sim();
    let outcome = if cfg!(feature = "omnipaxos-0-2-0") {
        // Version 0.2.0 also has bug 1, which would end most runs before the logs can disagree.
        search(sim, plan, shows_misplaced_suffix)
    } else {
        search(omnipaxos::with_final_decisions(sim), plan, shows_late_sync)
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
        && last_message.is_some_and(|message| message.starts_with("AcceptSync"))
}

/// Recognises bug 2: the logs disagree after a node has got an `AcceptSync` that starts beyond the
/// end of its log.
fn shows_misplaced_suffix(failure: &Failure) -> bool {
    if failure.rule != omnipaxos::AGREEMENT {
        return false;
    }

    let mut log_lengths = BTreeMap::new();
    for event in &failure.schedule {
        match &event.what {
            What::Noted { text } => {
                log_lengths.insert(event.node, number_after("entries ", text));
            }
            What::Received { message, .. } => {
                // A message without this field gives `None`, which never exceeds a length.
                let sync_index = number_after("sync_idx: ", message);
                if sync_index > log_lengths[&event.node] {
                    return true;
                }
            }
            _ => {}
        }
    }
    false
}
