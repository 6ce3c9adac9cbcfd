//! A server's disk, and the encoding of the tests' commands and snapshots.

use crate::{Disk, Message, Write};

/// Explains what the disk lacks, if the message reports something that is not stored yet.
pub(super) fn not_on_disk(disk: &Disk, to: u64, message: &Message) -> Option<String> {
    let (term, vote) = match message {
        Message::RequestVote(request) => (request.term, Some(request.candidate_id)),
        Message::RequestVoteResponse(response) => {
            (response.term, response.vote_granted.then_some(to))
        }
        Message::AppendEntriesResponse(response) => {
            let (_, held) = log_end(disk);
            if response.success && response.match_index > Some(held) {
                return Some(format!("the log on its disk ends at index {held}"));
            }
            (response.term, None)
        }
        _ => return None,
    };

    if disk.current_term < term {
        return Some(format!("the term on its disk is {}", disk.current_term));
    }
    let is_missing = vote.is_some() && disk.current_term == term && disk.voted_for != vote;
    is_missing.then(|| format!("the vote on its disk is {:?}", disk.voted_for))
}

pub(super) fn save(disk: &mut Disk, write: Write) {
    match write {
        Write::Vote {
            current_term,
            voted_for,
        } => {
            disk.current_term = current_term;
            disk.voted_for = voted_for;
        }
        Write::Entries(entries) => {
            if let Some(first) = entries.first() {
                disk.entries.retain(|entry| entry.index < first.index);
            }
            disk.entries.extend(entries);
        }
        Write::Snapshot {
            snapshot,
            members,
            entries,
        } => {
            disk.snapshot = Some(snapshot);
            disk.members = members;
            disk.entries = entries;
        }
    }
}

/// Decodes a command. A malformed one becomes `u32::MAX`, which no test proposes.
pub(super) fn number(command: &[u8]) -> u32 {
    command.try_into().map_or(u32::MAX, u32::from_le_bytes)
}

/// Decodes a snapshot's data, which lists all applied commands.
pub(super) fn machine(data: &[u8]) -> Vec<u32> {
    data.chunks(4).map(number).collect()
}

/// The term and the index of the last entry: the order in which logs are compared.
pub(super) fn log_end(disk: &Disk) -> (u64, u64) {
    match (disk.entries.last(), &disk.snapshot) {
        (Some(entry), _) => (entry.term, entry.index),
        (None, Some(snapshot)) => (snapshot.last_included_term, snapshot.last_included_index),
        (None, None) => (0, 0),
    }
}

/// Whether the entry is in the log, or covered by the snapshot.
pub(super) fn has_entry(disk: &Disk, (term, index): (u64, u64)) -> bool {
    let snapshot_end = disk
        .snapshot
        .as_ref()
        .map_or(0, |it| it.last_included_index);
    let mut entries = disk.entries.iter().rev();
    index <= snapshot_end || entries.any(|entry| entry.index == index && entry.term == term)
}
