//! What a server's step means: elections, writes to its disk, snapshots, and changes of the
//! members.

use std::collections::{BTreeSet, HashSet};

use raft_consensus_deep::{Message, RaftState};
use stories::{Step, and_list};

use super::server::{Power, Server};
use super::show_snapshot;
use super::wire::Wire;

pub(super) const BACKGROUND: &str = "Raft keeps the same list of commands, the log, on the disk of \
    every member. Time is divided into numbered terms, and each term has at most one leader, which \
    copies its log to the other members. Each member applies the committed commands to its state \
    machine. A snapshot replaces the beginning of a log.";

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "a term has at most one leader",
        "One term had two leaders, which could have given conflicting orders.",
    ),
    (
        "all state machines get the same commands in the same order",
        "The members disagree about which commands were carried out.",
    ),
];

pub(super) fn of(server: &Server, step: &mut Step<'_, Server>) {
    if step.before("role") == "Leader" && has_role(server, RaftState::Follower) {
        step.announce("steps down as leader");
    }
    election(server, step);
    disk(server, step);
    answers(server, step);
    configuration(server, step);
    commands(server, step);
    if matches!(server.power, Power::Off) && step.changed("role").is_some() {
        step.announce("loses power");
    }
}

fn answers(server: &Server, step: &mut Step<'_, Server>) {
    let term = server.member.current_term();
    let to = step
        .received
        .map(|(id, _)| step.title(id))
        .unwrap_or_default();
    let stored = last_index(server);
    for (_, Wire(message)) in step.sent {
        match message {
            Message::RequestVoteResponse(it) if it.vote_granted => {
                step.say(format!("votes for {to} in term {term}"))
            }
            Message::RequestVoteResponse(_) => step.say(format!("refuses to vote for {to}")),
            Message::AppendEntriesResponse(it) => match it.match_index {
                _ if !it.success => step.say(format!("refuses the message of {to}")),
                Some(index) if index > stored => {
                    step.say(format!(
                        "confirms index {index} although its disk ends at index {stored}"
                    ));
                }
                _ if step.changed("log").is_none() => {
                    step.say(format!("answers the heartbeat of {to}"))
                }
                _ => {}
            },
            _ => {}
        }
    }
}

fn configuration(server: &Server, step: &mut Step<'_, Server>) {
    if step.changed("members").is_some() {
        let members = server.member.members();
        let names = |set: &HashSet<u64>| and_list(set.iter().collect::<BTreeSet<_>>());
        let current = names(&members.current_config);
        step.announce(match &members.pending_config {
            Some(pending) => format!(
                "begins to require a majority both of the members {current} and of the members {}",
                names(pending)
            ),
            None => format!("switches to the members {current}"),
        });
    }
}

fn commands(server: &Server, step: &mut Step<'_, Server>) {
    let applied = and_list(step.added("applied"));
    if !applied.is_empty() && server.member.state() == RaftState::Leader {
        step.announce(format!("commits {applied}"));
    } else if !applied.is_empty() {
        step.say(format!("applies {applied} to its state machine"));
    }
}

fn has_role(server: &Server, role: RaftState) -> bool {
    !matches!(server.power, Power::Off) && server.member.state() == role
}

fn election(server: &Server, step: &mut Step<'_, Server>) {
    let term = server.member.current_term();
    if has_role(server, RaftState::Candidate) && step.changed("term").is_some() {
        let last = term.saturating_sub(1);
        let in_last_term = |state| -> Vec<_> {
            step.nodes()
                .filter(|(_, it)| it.member.state() == state && it.member.current_term() == last)
                .map(|(id, _)| id)
                .collect()
        };
        let mut losers = in_last_term(RaftState::Candidate);
        if step.before("role") == "Candidate" {
            losers.push(step.id);
        }
        losers.sort_unstable();
        if losers.len() > 1 && in_last_term(RaftState::Leader).is_empty() {
            let losers = step.titles(losers);
            step.announce(format!(
                "gives up on term {last}, in which {losers} split the vote so that none won"
            ));
        }
        step.announce(format!("starts an election for term {term}"));
    }

    if has_role(server, RaftState::Leader) && step.changed("role").is_some() {
        let granted = server.votes.iter().filter(|(_, latest)| **latest == term);
        let mut voters = vec!["itself".to_owned()];
        voters.extend(granted.map(|(id, _)| step.title(*id)));
        step.announce(format!(
            "wins the election for term {term} with votes from {}",
            and_list(voters)
        ));
    }
}

fn disk(server: &Server, step: &mut Step<'_, Server>) {
    let snapshot = server.disk.snapshot.as_ref();
    let is_new = |index: &u64| step.added("log").contains(&show_snapshot(*index).as_str());
    match snapshot.map(|it| it.last_included_index).filter(is_new) {
        Some(index) if step.received.is_some() => {
            step.announce(format!("installs a snapshot up to index {index}"))
        }
        Some(index) => step.announce(format!(
            "replaces its log up to index {index} with a snapshot"
        )),
        None if step.changed("log").is_some() => {
            if !step.removed("log").is_empty() {
                step.say("deletes entries that conflict with the leader's");
            }
            step.say(format!(
                "writes its log to disk up to index {}",
                last_index(server)
            ));
        }
        None => {}
    }
}

fn last_index(Server { disk, .. }: &Server) -> u64 {
    let snapshot = disk
        .snapshot
        .as_ref()
        .map_or(0, |it| it.last_included_index);
    disk.entries.last().map_or(snapshot, |entry| entry.index)
}
