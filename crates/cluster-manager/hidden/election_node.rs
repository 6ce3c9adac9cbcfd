//! One interface to the `LeaderElection` of both the submission and the reference.

use std::fmt;

testbed::sides!(pub(super) "elections_side.rs");

/// An `ElectionMessage` of either side.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Message {
    Election { from: u64 },
    Ok { from: u64 },
    Coordinator { leader: u64 },
    Token { candidates: Vec<u64> },
    Elected { leader: u64 },
}

/// A call of one of the node's methods.
#[derive(Debug, Clone)]
pub(super) enum Input {
    Peers(Vec<u64>),
    Start,
    Timeout,
    Message { from: u64, message: Message },
}

impl Input {
    pub(super) fn message(&self) -> Option<&Message> {
        match self {
            Input::Message { message, .. } => Some(message),
            _ => None,
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Peers(peers) => write!(f, "with_peers({peers:?})"),
            Input::Start => f.write_str("start_election()"),
            Input::Timeout => f.write_str("on_timeout()"),
            Input::Message { from, message } => write!(f, "handle_message({from}, {message:?})"),
        }
    }
}

/// The messages that a call returns, each with its receiver, or the `None` of `handle_message`.
/// They are sorted and deduplicated, since neither order nor repetition is graded.
pub(super) type Answer = Option<Vec<(u64, Message)>>;

pub(super) trait Node {
    fn new(id: u64, is_ring: bool) -> Self;

    fn handle(&mut self, input: &Input) -> Answer;

    /// The results of `leader` and `is_leader`.
    fn leader(&self) -> (Option<u64>, bool);

    /// Whether the input must be withheld, because the handout does not say what it means now.
    fn is_unspecified(&self, _: &Input) -> bool {
        false
    }
}

/// Formats the end of a history for a failure message.
pub(super) fn last_lines(lines: impl ExactSizeIterator<Item = String>) -> String {
    const MAX_LINES: usize = 24;
    let earlier = lines.len().saturating_sub(MAX_LINES);
    lines
        .skip(earlier)
        .map(|line| format!("\n  {line:.200}"))
        .collect()
}
