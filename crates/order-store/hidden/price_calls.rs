//! Random calls of `QuorumCluster` and `PriceUpdate`, which need no running nodes.

use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

const MAX_NODES: usize = 100;

/// The arguments of `QuorumCluster::new`: N, W and R.
type Quorums = (usize, usize, usize);
/// For each node, the time slot in which it replies, and whether it succeeds. See [`replies`].
type Answers = Vec<(u64, bool)>;

/// A call of a pure function.
#[derive(Clone)]
pub(super) enum Pure {
    Write {
        quorums: Quorums,
        answers: Answers,
    },
    Read {
        quorums: Quorums,
        answers: Answers,
    },
    /// Resolves the updates at the indices in `order`, which wrap around. Each update's price is
    /// its index.
    Resolve {
        updates: Vec<Update>,
        order: Vec<usize>,
    },
}

/// When and how a node's future completes.
#[derive(Debug, Clone)]
pub(super) struct Reply {
    pub(super) delay_ms: u64,
    pub(super) succeeds: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Update {
    pub(super) writer: &'static str,
    pub(super) written_at: u64,
    /// A bit for each earlier update that the writer has seen.
    seen: u8,
}

impl Update {
    /// Whether its writer has seen the update with this index. A writer has seen its own.
    pub(super) fn has_seen(&self, index: usize, earlier: &Self) -> bool {
        self.seen & (1 << index) != 0 || earlier.writer == self.writer
    }
}

/// Gives each node its own millisecond in its time slot, so that no two reply at the same moment.
pub(super) fn replies(answers: &Answers) -> Vec<Reply> {
    let replies = (0..).zip(answers).map(|(node, &(slot, succeeds))| Reply {
        delay_ms: slot * MAX_NODES as u64 + node,
        succeeds,
    });
    replies.collect()
}

impl Debug for Pure {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write { quorums, answers } => {
                write!(f, "QuorumCluster::new{quorums:?}.write, where")?;
                write_replies(f, &replies(answers))
            }
            Self::Read { quorums, answers } => {
                write!(f, "QuorumCluster::new{quorums:?}.read, where")?;
                write_replies(f, &replies(answers))
            }
            Self::Resolve { updates, order } => {
                let listed: Vec<_> = order.iter().map(|index| index % updates.len()).collect();
                write!(f, "resolve of the prices {listed:?}, of these updates:")?;
                write_updates(f, updates)
            }
        }
    }
}

fn write_replies(f: &mut Formatter<'_>, replies: &[Reply]) -> fmt::Result {
    for (node, reply) in replies.iter().enumerate() {
        let result = if reply.succeeds { "answers" } else { "fails" };
        write!(f, " node {node} {result} after {} ms;", reply.delay_ms)?;
    }
    Ok(())
}

fn write_updates(f: &mut Formatter<'_>, updates: &[Update]) -> fmt::Result {
    for (price, update) in updates.iter().enumerate() {
        let Update {
            writer, written_at, ..
        } = update;
        let seen = (0..price).filter(|&earlier| update.has_seen(earlier, &updates[earlier]));
        let seen: Vec<_> = seen.collect();
        write!(
            f,
            " price {price} by {writer:?}, written_at {written_at}, who has seen {seen:?};"
        )?;
    }
    Ok(())
}

fn quorum_arguments() -> BoxedStrategy<(Quorums, Answers)> {
    prop_oneof![9 => 1..6_usize, 1 => Just(MAX_NODES)]
        .prop_flat_map(|nodes| (Just(nodes), 1..=nodes, 1..=nodes))
        .prop_flat_map(|(nodes, write, read)| {
            let answers = vec((0..90_u64, any::<bool>()), nodes);
            (Just((nodes, write, read)), answers)
        })
}

pub(super) fn function_calls() -> BoxedStrategy<Vec<Pure>> {
    let update = (
        // As text, "9" is greater than "10".
        select(vec!["0", "1", "10", "9"]),
        select(vec![0, 1, 2, u64::MAX]),
        any::<u8>(),
    );
    let update = update.prop_map(|(writer, written_at, seen)| Update {
        writer,
        written_at,
        seen,
    });
    let resolve = (vec(update, 1..7), vec(0..7_usize, 0..9))
        .prop_map(|(updates, order)| Pure::Resolve { updates, order });

    let call = prop_oneof![
        1 => quorum_arguments().prop_map(|(quorums, answers)| Pure::Write { quorums, answers }),
        1 => quorum_arguments().prop_map(|(quorums, answers)| Pure::Read { quorums, answers }),
        2 => resolve,
    ];
    vec(call, 1)
}
