//! The facts that prove a history wrong. A grade's report and a story put them in different words.
//! Transactions are identified by their index in the history.

use crate::{Key, Version};

#[derive(Debug, Clone)]
#[allow(dead_code, reason = "only stories read these fields")]
pub(crate) enum Evidence {
    /// Each of these transactions must come before the next, and the last before the first.
    Cycle {
        anomaly: &'static str,
        edges: Vec<Edge>,
        /// Each unanswered transaction in the cycle, paired with one that has read its write.
        witnesses: Vec<(usize, usize)>,
    },
    /// A transaction has found a value that cannot be this version of the key.
    BadRead {
        reader: usize,
        key: Key,
        version: Version,
        value: String,
        source: Source,
    },
    /// A key has reached a version that is greater than the number of writes to it.
    TooManyVersions {
        reader: usize,
        key: Key,
        version: Version,
    },
    /// No order of the transactions explains the answer to this one.
    Unexplained(usize),
    /// The answer to this request has the wrong form.
    BadAnswer { request: usize, expected: String },
}

/// Where a wrongly read value comes from.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Source {
    Invented,
    OwnWrite,
    Refused { writer: usize },
    OtherVersion { writer: usize, written: Version },
}

/// Says that transaction `from` must come before transaction `to`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Edge {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) reason: Reason,
}

/// Why one transaction must come before another. The version is the one that the first of them
/// wrote or read.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Reason {
    WriteWrite(Key, Version),
    WriteRead(Key, Version),
    ReadWrite(Key, Version),
    RealTime,
}
