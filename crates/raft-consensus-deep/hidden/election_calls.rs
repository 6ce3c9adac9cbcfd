//! Random calls of a `RaftElection`.

use std::fmt::{self, Debug, Formatter};

use proptest::collection::btree_set;
use testbed::strategy::{
    BoxedStrategy, Just, Strategy, edge, from_proptest, option, prop_oneof, select, vec,
};

use super::membership_calls::{Ids, id, ids};

testbed::sides!("election_side.rs");

/// The value of `newer` for a message from the previous term.
const PREVIOUS_TERM: u64 = 3;

/// A call of server 1. The term of a message is `newer` terms after the member's own, unless
/// `newer` is [`PREVIOUS_TERM`].
#[derive(Clone)]
pub(super) enum ElectionCall {
    /// The first call: server 1 in a cluster of this size.
    New(usize),
    /// The log ends at this index, with an entry of this term.
    LastLog { index: u64, term: u64 },
    /// An election starts.
    Start,
    /// A candidate asks for a vote. `last` is the index and the term of its last entry.
    Request {
        candidate: u64,
        newer: u64,
        last: (u64, u64),
    },
    /// A server answers a request for its vote.
    Response {
        from: u64,
        newer: u64,
        granted: bool,
    },
    /// From now on the votes of these members count; with new ones, a majority of both.
    Members { current: Ids, new: Option<Ids> },
}

impl Debug for ElectionCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let term = |newer: &u64| match *newer {
            0 => "current_term".to_owned(),
            PREVIOUS_TERM => "current_term - 1".to_owned(),
            newer => format!("current_term + {newer}"),
        };
        match self {
            Self::New(size) => write!(f, "RaftElection::new(1, {size})"),
            Self::LastLog { index, term } => write!(f, "set_last_log({index}, {term})"),
            Self::Start => f.write_str("start_election()"),
            Self::Request {
                candidate,
                newer,
                last: (last_index, last_term),
            } => write!(
                f,
                "handle_request_vote(term: {}, candidate_id: {candidate}, last_log_index: \
                 {last_index}, last_log_term: {last_term})",
                term(newer)
            ),
            Self::Response {
                from,
                newer,
                granted,
            } => {
                write!(
                    f,
                    "handle_vote_response({from}, term: {}, vote_granted: {granted})",
                    term(newer)
                )
            }
            Self::Members { current, new: None } => {
                write!(f, "set_members({current:?}), unless it is a candidate")
            }
            Self::Members {
                current,
                new: Some(new),
            } => {
                write!(
                    f,
                    "set_members({current:?} changing to {new:?}), unless it is a candidate"
                )
            }
        }
    }
}

/// Returns the term of a message to a member that is in `term`.
fn term_of(term: u64, newer: u64) -> u64 {
    match newer {
        PREVIOUS_TERM => term.saturating_sub(1),
        _ => term + newer,
    }
}

fn newer() -> BoxedStrategy<u64> {
    prop_oneof![6 => Just(0_u64), 1 => Just(1), 1 => Just(2), 1 => Just(PREVIOUS_TERM)]
}

/// Generates calls, which include `set_members` only if `has_members` is true.
pub(super) fn election_calls(has_members: bool) -> BoxedStrategy<Vec<ElectionCall>> {
    let position = || {
        (
            edge::number(0..4_u64, 1 << 40),
            edge::or(1..4_u64, vec![1 << 32]),
        )
            .prop_map(|(index, term)| if index == 0 { (0, 0) } else { (index, term) })
    };
    // Server 1 gets no messages from itself.
    let other = prop_oneof![3 => 2..5_u64, 2 => select(vec![65, (1 << 32) + 2])];
    let members = (ids(), option::of(from_proptest(btree_set(id(), 1..6))));
    let call = prop_oneof![
        2 => position().prop_map(|(index, term)| ElectionCall::LastLog { index, term }),
        3 => Just(ElectionCall::Start),
        4 => (select(vec![2, 3, 0]), newer(), position())
            .prop_map(|(candidate, newer, last)| ElectionCall::Request { candidate, newer, last }),
        8 => (other, newer(), select(vec![true, true, true, false]))
            .prop_map(|(from, newer, granted)| ElectionCall::Response { from, newer, granted }),
        u32::from(has_members) * 3 =>
            members.prop_map(|(current, new)| ElectionCall::Members { current, new }),
    ];
    let size = if has_members { 3..4_usize } else { 1..6 };
    (size, vec(call, 1..16))
        .prop_map(|(size, calls)| [vec![ElectionCall::New(size)], calls].concat())
}
