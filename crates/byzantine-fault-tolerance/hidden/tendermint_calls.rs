//! Random proposals and votes for one replica of Tendermint.

use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};

/// The id of the replica under test, in a group of four.
pub(super) const OWN_ID: u64 = 3;

/// What a vote is for. `None` is nil.
pub(super) type Value = Option<u8>;

#[derive(Clone)]
pub(super) enum Call {
    /// The proposal of the replica's round, with the earlier round in which a quorum has prevoted
    /// the value.
    Proposal(u8, Option<u32>),
    /// Other replicas vote in the replica's round minus `rounds_ago`, which may be negative.
    Votes {
        rounds_ago: i32,
        is_precommit: bool,
        value: Value,
        from: Vec<u64>,
    },
    AdvanceRound,
    /// Commits the decided value, or an empty one if there is none.
    Commit,
}

pub(super) fn text(value: Value) -> String {
    value.map_or("nil".to_owned(), |value| format!("[{value}]"))
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Proposal(value, valid_round) => {
                write!(f, "on_proposal([{value}], {valid_round:?})")
            }
            Self::Votes {
                rounds_ago,
                is_precommit,
                value,
                from,
            } => {
                let kind = if *is_precommit {
                    "precommit"
                } else {
                    "prevote"
                };
                write!(f, "the replicas {from:?} {kind} {} in ", text(*value))?;
                match rounds_ago {
                    0 => f.write_str("this round"),
                    _ => write!(f, "this round {:+}", -rounds_ago),
                }
            }
            Self::AdvanceRound => f.write_str("advance_round()"),
            Self::Commit => f.write_str("commit()"),
        }
    }
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let valid_round = select(vec![
        None,
        None,
        Some(0),
        Some(0),
        Some(1),
        Some(1),
        Some(2),
        Some(3),
    ]);
    // Replica 4 does not exist.
    let others: Vec<u64> = (0..5).filter(|id| *id != OWN_ID).collect();
    let from = prop_oneof![3 => Just(others.clone()), 2 => subsequence(others, 1..=4)];
    let rounds_ago = select(vec![0, 0, 0, 0, 1, 1, 2, -1]);
    let is_precommit = select(vec![false, false, false, true]);
    let value = select(vec![Some(1), Some(1), Some(2), None]);
    let votes = (rounds_ago, is_precommit, value, from);

    let call = prop_oneof![
        5 => (1_u8..3, valid_round).prop_map(|(value, round)| Call::Proposal(value, round)),
        6 => votes.prop_map(|(rounds_ago, is_precommit, value, from)| Call::Votes {
            rounds_ago,
            is_precommit,
            // No two values have a quorum of precommits at one height.
            value: value.filter(|value| *value == 1 || !is_precommit),
            from,
        }),
        4 => Just(Call::AdvanceRound),
        1 => any::<bool>().prop_map(|_| Call::Commit),
    ];
    vec(call, 1..24)
}
