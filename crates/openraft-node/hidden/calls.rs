//! The calls of each comparison.

/// The keys in the tests of the state machine. The first one is invalid.
pub(crate) const KEYS: [&str; 6] = ["", "a", "A", " ", "vote", "é/\n\0"];
pub(crate) const VALID_KEYS: &[&str] = KEYS.split_at(1).1;

/// With this many voters, `Op::Members` is a joint configuration of them and of node 1 alone.
pub(crate) const JOINT_VOTERS: u64 = 3;

/// A call on a `MemStorage`.
#[derive(Debug, Clone)]
pub(crate) enum LogCall {
    Append {
        entries: u64,
        in_next_term: bool,
        /// Whether to call `append` instead of `append_to_log`.
        with_callback: bool,
    },
    /// Removes `last` entries from the end of the log.
    Truncate {
        last: u64,
        /// Whether to call `delete_conflict_logs` instead of `truncate_after`.
        by_old_name: bool,
    },
    /// Removes the first entry and this many after it. The log may end earlier.
    Purge(u64),
    /// Saves a vote, unless it is lower than the last one, which the library never does.
    Vote {
        terms_later: u64,
        node: u64,
        is_committed: bool,
    },
    Restart,
}

/// The payload of a log entry.
#[derive(Debug, Clone)]
pub(crate) enum Op {
    Set(&'static str, Vec<u8>),
    Delete(&'static str),
    Blank,
    /// The nodes from 1 to this one become the voters, and the next one a learner.
    Members(u64),
}

/// A call on a `KvStateMachine`.
#[derive(Debug, Clone)]
pub(crate) enum StateCall {
    Apply(Vec<Op>),
    /// Builds a snapshot. These entries are applied after the library has asked for its builder.
    Snapshot(Vec<Op>),
    /// Builds a snapshot, sends it to another node, and continues there.
    Send,
    Restart,
}
