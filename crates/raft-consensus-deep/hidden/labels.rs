//! Describes messages and effects for failure reports and their diagrams.

use std::fmt;

use super::disk::number;
use crate::{Effect, Message, Write};

/// A message whose `Debug` text is its short label.
#[derive(Clone)]
pub(super) struct Wire(pub(super) Message);

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&label(&self.0))
    }
}

/// Returns a short note on an effect, if it is worth showing in a diagram.
pub(super) fn news(effect: &Effect) -> Option<String> {
    Some(match effect {
        Effect::Send {
            to,
            message: Message::RequestVoteResponse(vote),
        } if vote.vote_granted => format!("votes for {to}"),
        Effect::Apply { command, index } => format!("applies #{} at {index}", number(command)),
        Effect::Load(_) => "loads a snapshot".to_owned(),
        Effect::Write(Write::Entries(entries)) => {
            format!("writes log to {}", entries.last()?.index)
        }
        Effect::Write(Write::Snapshot { snapshot, .. }) => {
            format!("writes snapshot to {}", snapshot.last_included_index)
        }
        _ => return None,
    })
}

/// Describes an effect so that it completes the sentence "the server crashes before it …".
pub(super) fn describe(effect: &Effect) -> String {
    match effect {
        Effect::Write(Write::Vote { current_term, .. }) => {
            format!("writes term {current_term} and its vote")
        }
        Effect::Write(Write::Entries(entries)) => {
            let indexes: Vec<u64> = entries.iter().map(|entry| entry.index).collect();
            format!("writes the entries {indexes:?}")
        }
        Effect::Write(Write::Snapshot { .. }) => "writes a snapshot".to_owned(),
        Effect::Send { to, message } => format!("sends {} to server {to}", label(message)),
        Effect::Apply { index, .. } => format!("applies the entry {index}"),
        Effect::Load(_) => "loads a snapshot".to_owned(),
    }
}

pub(super) fn label(message: &Message) -> String {
    match message {
        Message::RequestVote(request) => format!(
            "RequestVote(term {}, last entry {} of term {})",
            request.term, request.last_log_index, request.last_log_term
        ),
        Message::RequestVoteResponse(vote) => {
            let answer = if vote.vote_granted {
                "granted"
            } else {
                "refused"
            };
            format!("vote {answer}(term {})", vote.term)
        }
        Message::AppendEntries(append) => format!(
            "Append({} after index {}, term {}, commit {})",
            append.entries.len(),
            append.prev_log_index,
            append.term,
            append.leader_commit
        ),
        Message::AppendEntriesResponse(answer) => match answer.match_index {
            Some(index) if answer.success => {
                format!("accepted(to index {index}, term {})", answer.term)
            }
            _ => format!("refused(term {})", answer.term),
        },
        Message::InstallSnapshot(install) => format!(
            "snapshot(to index {}, term {})",
            install.snapshot.last_included_index, install.term
        ),
    }
}
