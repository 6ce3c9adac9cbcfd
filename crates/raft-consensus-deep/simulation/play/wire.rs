//! Messages in the short form that the player reads.

use std::fmt;

use raft_consensus_deep::Message;

#[derive(Clone)]
pub(crate) struct Wire(pub(super) Message);

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Message::RequestVote(request) => write!(
                f,
                "RequestVote(term {}, last entry {} of term {})",
                request.term, request.last_log_index, request.last_log_term
            ),
            Message::RequestVoteResponse(response) => {
                let answer = if response.vote_granted {
                    "granted"
                } else {
                    "refused"
                };
                write!(f, "vote {answer}(term {})", response.term)
            }
            Message::AppendEntries(request) => {
                let terms: Vec<_> = request.entries.iter().map(|entry| entry.term).collect();
                write!(
                    f,
                    "AppendEntries(term {}, {terms:?} after entry {}, commit {})",
                    request.term, request.prev_log_index, request.leader_commit
                )
            }
            Message::AppendEntriesResponse(response) => {
                let answer = if response.success {
                    "success"
                } else {
                    "refusal"
                };
                match response.match_index {
                    Some(index) => {
                        write!(f, "{answer}(term {}, match_index {index})", response.term)
                    }
                    None => write!(f, "{answer}(term {})", response.term),
                }
            }
            Message::InstallSnapshot(request) => write!(
                f,
                "InstallSnapshot(term {}, up to entry {})",
                request.term, request.snapshot.last_included_index
            ),
        }
    }
}
