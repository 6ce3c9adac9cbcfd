//! What a leader keeps of each other member.

/// A leader steps down when no quorum has answered for this long: 300 ms, the longest election
/// timeout.
pub(crate) const CHECK_QUORUM_TICKS: u32 = 30;

/// What a leader knows of the log of another member.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Progress {
    /// The paper's `nextIndex`: the next entry to send. It is a guess, which a refusal lowers.
    pub(crate) next_index: u64,
    /// The paper's `matchIndex`: the last entry that the member has confirmed. It never falls
    /// within a term.
    pub(crate) match_index: u64,
    /// Whether the logs are known to agree before `next_index`. Only then does the leader advance
    /// `next_index` as it sends, without waiting for the answer.
    pub(crate) is_in_step: bool,
    /// For how many more ticks its last answer counts towards the leader's quorum.
    pub(crate) active_ticks: u32,
}
