//! Raft beside Paxos.

// given
/// How Raft and Paxos differ.
pub struct RaftVsPaxos;

// given
impl RaftVsPaxos {
    /// Lists the differences, each as a topic, Raft's approach and Paxos's approach.
    pub fn differences() -> Vec<(&'static str, &'static str, &'static str)> {
        vec![
            (
                "Understandability",
                "designed for it: separate rules for elections, replication and safety",
                "one value at a time; the log is left to the reader",
            ),
            (
                "Leader",
                "required; only a member with all committed entries can win",
                "an optimisation; a new one collects missing values first",
            ),
            (
                "Membership",
                "joint consensus, through the log",
                "the log decides who accepts later slots",
            ),
            ("Log gaps", "none", "slots are decided in any order"),
            (
                "Compaction",
                "snapshots, which the leader sends to those far behind",
                "up to the implementation",
            ),
        ]
    }

    /// Which of them to use when.
    pub fn recommendations() -> Vec<&'static str> {
        vec![
            "Raft for a new replicated log: its paper covers restarts, snapshots and membership",
            "Paxos where no leader should be needed, or where an existing system has it",
        ]
    }
}
