//! Random calls of a `MembershipManager`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Formatter};

use proptest::collection::btree_set;
use testbed::strategy::{
    BoxedStrategy, Just, Strategy, edge, from_proptest, prop_oneof, select, vec,
};

testbed::sides!("membership_side.rs");

pub(super) type Ids = BTreeSet<u64>;

#[derive(Clone)]
pub(super) enum MembershipCall {
    Add(u64),
    Remove(u64),
    Replace(Ids),
    Commit,
    /// Calls `has_quorum` with `votes`, and `committed_index` with the `(server, index)` pairs.
    Count {
        votes: Ids,
        matched: Vec<(u64, u64)>,
    },
}

impl Debug for MembershipCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(id) => write!(f, "start_change(AddServer({id}))"),
            Self::Remove(id) => write!(f, "start_change(RemoveServer({id}))"),
            Self::Replace(members) => write!(f, "change_to({members:?})"),
            Self::Commit => f.write_str("commit_change()"),
            Self::Count { votes, matched } => {
                let matched: BTreeMap<_, _> = matched.iter().copied().collect();
                write!(f, "has_quorum({votes:?}), committed_index({matched:?})")
            }
        }
    }
}

pub(super) fn membership_calls() -> BoxedStrategy<Vec<MembershipCall>> {
    let matched = vec((id(), edge::number(0..120_u64, 1 << 40)), 0..9);
    let call = prop_oneof![
        1 => id().prop_map(MembershipCall::Add),
        1 => id().prop_map(MembershipCall::Remove),
        2 => ids().prop_map(MembershipCall::Replace),
        2 => Just(MembershipCall::Commit),
        8 => (ids(), matched).prop_map(|(votes, matched)| MembershipCall::Count { votes, matched }),
    ];
    vec(call, 1..14)
}

/// Generates ids, some of which collide if they are truncated or used as bit positions.
pub(super) fn id() -> BoxedStrategy<u64> {
    prop_oneof![2 => 1..5_u64, 1 => select(vec![65, (1 << 32) + 2])]
}

pub(super) fn ids() -> BoxedStrategy<Ids> {
    from_proptest(btree_set(id(), 0..6))
}
