//! What a leader keeps of each other member.

/// What a leader knows of the log of another member.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Progress {
    /// The paper's `nextIndex`: the next entry to send. It is a guess, which a refusal lowers.
    pub(crate) next: u64,
    /// The paper's `matchIndex`: the last entry that the member has confirmed. It never falls within a term.
    pub(crate) matched: u64,
    /// Whether the logs are known to agree before `next`. Only then is an entry taken for received once it is sent.
    pub(crate) is_in_step: bool,
}
