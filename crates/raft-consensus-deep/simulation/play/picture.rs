//! A server with its role and its votes, the snapshot and the log on its disk, and the commands
//! that it has applied.

use std::collections::{BTreeSet, HashSet};

use raft_consensus_deep::{LogEntry, RaftState};
use stories::picture::{Item, Part, Picture, Shape, Viewpoint};
use stories::{list, with_letters};

use super::server::{Power, Server};

/// Draws an entry. The format of an entry is the solution's choice, so this finds a client's number
/// only if the entry ends with it.
fn entry(entry: &LogEntry, is_committed: bool) -> Item {
    let bytes = entry.command.iter().rev();
    let digits = bytes.take_while(|byte| byte.is_ascii_digit()).count();
    match &entry.command[entry.command.len() - digits..] {
        [] => Item::entry(format!("t{}", entry.term), entry.term, is_committed).note(""),
        number => Item::entry(
            with_letters(number.escape_ascii()),
            entry.term,
            is_committed,
        ),
    }
}

fn set(members: &HashSet<u64>) -> String {
    format!("{{{}}}", list(BTreeSet::from_iter(members)))
}

pub(super) fn of(server: &Server, at: Viewpoint<'_>) -> Picture {
    let Server { member, disk, .. } = server;
    let term = member.current_term();
    let has_power = server.power != Power::Off;
    let current = &member.members().current_config;
    let pending = member.members().pending_config.as_ref();
    let electorate: BTreeSet<_> = current
        .iter()
        .chain(pending.into_iter().flatten())
        .collect();
    let granted = server.votes.iter().filter(|(_, latest)| **latest == term);
    let voters = [at.id].into_iter().chain(granted.map(|(voter, _)| *voter));

    // The members are worth a mention only if they are not simply all nodes.
    let members = match pending {
        Some(pending) => format!(" in {}+{}", set(current), set(pending)),
        None if current.len() == at.names.len() => String::new(),
        None => format!(" in {}", set(current)),
    };
    let picture = match member.state() {
        _ if !has_power => Picture::new(Shape::Server, "no power"),
        RaftState::Leader => {
            Picture::new(Shape::Leader, format!("leader{members}")).votes(voters, electorate.len())
        }
        RaftState::Candidate => Picture::new(Shape::Candidate, format!("candidate{members}"))
            .timer("election")
            .votes(voters, electorate.len()),
        _ if electorate.contains(&at.id) => {
            Picture::new(Shape::Server, format!("follower{members}")).timer("election")
        }
        _ => Picture::new(Shape::Server, "not a member"),
    };

    // After a power cut, the member's memory may be ahead of its disk.
    let committed = if has_power { member.commit_index() } else { 0 };
    let snapshot = disk.snapshot.as_ref();
    let snapshot = snapshot.map_or(0, |snapshot| snapshot.last_included_index);
    let log = Part::log("Raft log on disk", snapshot, &disk.entries, |index, it| {
        entry(it, index <= committed)
    });
    picture
        .term("term", term)
        .with(log.complete_if(has_power && member.state() == RaftState::Leader))
        .with(Part::items(
            "Applied to the state machine",
            server.applied.iter().map(with_letters).map(Item::new),
        ))
}
