//! The seven bugs: which version has each, how its reports are recognised, and what its control is.

use std::path::Path;
use std::process::{Command, Stdio};

use real_bugs::raft_rs::{self, Features};
use real_bugs::search::{Outcome, Plan, number_after, search};
use testbed::What;
use testbed::sim::Failure;

use crate::{buggy, fixed, omnipaxos};

pub struct Bug {
    pub number: usize,
    pub title: &'static str,
    pub search: fn(Plan) -> Outcome,
    /// Searches the fixed version, or a configuration that avoids the bug. Any failure counts as a
    /// finding.
    pub control: fn(Plan) -> Outcome,
}

pub const BUGS: [Bug; 7] = [
    Bug {
        number: 1,
        title: "omnipaxos 0.2.3 undoes a decision",
        search: |plan| search_in_package("omnipaxos-0.2.3", plan),
        control: fixed_omnipaxos,
    },
    Bug {
        number: 2,
        title: "omnipaxos 0.2.0 logs disagree",
        search: |plan| search_in_package("omnipaxos-0.2.0", plan),
        control: fixed_omnipaxos,
    },
    Bug {
        number: 3,
        title: "raft 0.7.0 lease outlives a transfer",
        search: |plan| {
            search(
                raft_rs::sim(transfers(true)),
                plan,
                shows_lease_after_transfer,
            )
        },
        control: |plan| search(raft_rs::sim(transfers(false)), plan, |_| true),
    },
    Bug {
        number: 4,
        title: "foca 0.11.0 never stops replying",
        search: |plan| {
            search(buggy::foca::sim(), plan, |failure| {
                failure.message.starts_with("TurnUndead")
            })
        },
        control: |plan| search(fixed::foca::sim(), plan, |_| true),
    },
    Bug {
        number: 5,
        title: "yrs 0.27.1 shows deleted text",
        search: |plan| {
            search(buggy::yrs::sim(), plan, |failure| {
                failure.rule == "deleted text stays deleted"
            })
        },
        control: |plan| search(fixed::yrs::sim(), plan, |_| true),
    },
    Bug {
        number: 6,
        title: "raft 0.7.0 has etcd's stale read",
        search: |plan| {
            search(
                raft_rs::sim(follower_reads(false)),
                plan,
                shows_repeated_read,
            )
        },
        control: |plan| search(raft_rs::sim(follower_reads(true)), plan, |_| true),
    },
    Bug {
        number: 7,
        title: "raft 0.7.0 panics on a pre-vote",
        search: |plan| {
            search(raft_rs::sim(priorities(false)), plan, |failure| {
                failure.message.contains("term should be set")
            })
        },
        control: |plan| search(raft_rs::sim(priorities(true)), plan, |_| true),
    },
];

fn fixed_omnipaxos(plan: Plan) -> Outcome {
    search(
        omnipaxos::with_final_decisions(omnipaxos::sim()),
        plan,
        |_| true,
    )
}

fn transfers(lease_reads: bool) -> Features {
    Features {
        transfers: true,
        lease_reads,
        ..Features::default()
    }
}

fn follower_reads(ignore_repeated_reads: bool) -> Features {
    Features {
        follower_reads: true,
        ignore_repeated_reads,
        ..Features::default()
    }
}

fn priorities(start_in_term_1: bool) -> Features {
    Features {
        pre_vote: true,
        priorities: true,
        start_in_term_1,
        ..Features::default()
    }
}

/// Recognises bug 3: a leader serves a stale read in a term in which its own `MsgTimeoutNow` has
/// started an election. Leases also give stale reads for other reasons, and these do not count.
fn shows_lease_after_transfer(failure: &Failure) -> bool {
    if failure.rule != "linearizable" {
        return false;
    }

    // A note records the state of a node. Treat the last one as the state at the stale read.
    let mut notes = failure
        .schedule
        .iter()
        .filter_map(|event| match &event.what {
            What::Noted { text } => Some((event, text)),
            _ => None,
        });
    let Some((read, reader_state)) = notes.next_back() else {
        return false;
    };
    let read_term = number_after("term ", reader_state);

    // Look for a `MsgTimeoutNow` from that node and term that made its receiver a candidate.
    failure.schedule.iter().any(|event| {
        let What::Received { from, message, .. } = &event.what else {
            return false;
        };
        *from == read.node
            && message.starts_with("MsgTimeoutNow")
            && number_after("term ", message) == read_term
            && notes
                .clone()
                .any(|(note, state)| note.step == event.step && state.contains("Candidate"))
    })
}

/// Recognises bug 6: a stale read in a run in which the network repeats a `MsgReadIndex`.
fn shows_repeated_read(failure: &Failure) -> bool {
    failure.rule == "linearizable"
        && failure.schedule.iter().any(|event| match &event.what {
            What::Duplicated { message, .. }
            | What::Late {
                message,
                is_copy: true,
                ..
            } => message.starts_with("MsgReadIndex "),
            _ => false,
        })
}

/// Runs the search in the separate package in `folder`, which shares this program's target folder
/// and measures its own time.
fn search_in_package(folder: &str, plan: Plan) -> Outcome {
    let program = std::env::current_exe().expect("the program has a path");
    let target_dir = program
        .ancestors()
        .nth(2)
        .expect("the program is in a target folder");
    let output = Command::new(env!("CARGO"))
        .current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder))
        .args(["run", "--quiet", "--release", "--target-dir"])
        .arg(target_dir)
        .arg(serde_json::to_string(&plan).unwrap())
        .stderr(Stdio::inherit())
        .output();

    let outcome = output
        .ok()
        .and_then(|output| serde_json::from_slice(&output.stdout).ok());
    outcome.unwrap_or_else(|| {
        eprintln!(
            "error: the search in {folder} gave no result. Run `cargo build --release` \
             in that folder to see why."
        );
        std::process::exit(3)
    })
}
