//! The three roles, each with the state that a member keeps only while it has that role.

use crate::{LogIndex, NodeId};

/// A change of role drops the old role's state, so votes and progress never leak into a later term.
#[derive(Debug)]
pub(crate) enum Role {
    Follower,
    Candidate {
        /// The peers that have granted their vote in the current term, each once. The candidate is not listed.
        votes: Vec<NodeId>,
    },
    Leader {
        /// One for each peer, in the order of `RaftCore::peers`.
        progress: Vec<Progress>,
    },
}

/// What the leader knows of one peer's log (Figure 2, "Volatile state on leaders").
///
/// Invariant: `match_index < next_index <= last index of the leader's log + 1`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Progress {
    /// The first entry of the next AppendEntries. It is a guess: it starts behind the leader's last entry, a refusal
    /// lowers it, and a success raises it.
    pub(crate) next_index: LogIndex,
    /// The peer has confirmed that its log equals the leader's up to this index. It starts at 0 and never falls within
    /// a term. Only this field counts towards a commit.
    pub(crate) match_index: LogIndex,
}
