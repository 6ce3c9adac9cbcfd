//! Random messages of a HotStuff leader, about a small tree of blocks.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

/// An index of [`PARENTS`].
pub(super) type Block = usize;

/// Block 0 is the first one; 1 and 2 extend it, and 3 and 4 extend 1.
pub(super) const PARENTS: [Block; 5] = [0, 0, 0, 1, 1];

// The phases, as numbers that both sides of a comparison can use.
pub(super) const PREPARE: usize = 0;
pub(super) const PRE_COMMIT: usize = 1;
pub(super) const COMMIT: usize = 2;
pub(super) const DECIDE: usize = 3;

/// What a vote is for: a phase, a view and a block.
pub(super) type Ballot = (usize, u64, Block);

/// A message of a leader.
#[derive(Clone)]
pub(super) struct Call {
    /// The ballot that the message asks replicas to vote for.
    pub(super) opens: Ballot,
    pub(super) certificate: Option<Ballot>,
    /// The replicas that have signed the certificate.
    pub(super) signers: Vec<u64>,
}

impl Call {
    /// A message with a valid certificate of the previous phase, if there is such a phase.
    pub(super) fn valid(phase: usize, view: u64, block: Block) -> Self {
        Self {
            opens: (phase, view, block),
            certificate: phase.checked_sub(1).map(|previous| (previous, view, block)),
            signers: vec![0, 1, 2],
        }
    }
}

pub(super) fn extends(block: Block, ancestor: Block) -> bool {
    block == ancestor || (block != PARENTS[block] && extends(PARENTS[block], ancestor))
}

pub(super) fn text((phase, view, block): Ballot) -> String {
    let phase = ["Prepare", "PreCommit", "Commit", "Decide"][phase];
    format!("{phase} of block {block} in view {view}")
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (_, _, block) = self.opens;
        write!(f, "{} (its parent is {})", text(self.opens), PARENTS[block])?;
        match self.certificate {
            Some(ballot) => write!(
                f,
                ", justified by {}, signed by {:?}",
                text(ballot),
                self.signers
            ),
            None => f.write_str(", justified by None"),
        }
    }
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let ballot = || {
        (
            select(vec![
                PREPARE, PREPARE, PRE_COMMIT, PRE_COMMIT, COMMIT, COMMIT, DECIDE,
            ]),
            1_u64..5,
            1..PARENTS.len(),
        )
    };
    // A quorum, too few, a repeated signer, or one that does not exist.
    let signers = prop_oneof![
        8 => Just(vec![0, 1, 2]),
        1 => Just(vec![0, 1]),
        1 => Just(vec![0, 1, 1]),
        1 => Just(vec![0, 1, 4]),
    ];
    let call =
        (ballot(), ballot(), 0..8, signers).prop_map(|(opens, random, roll, signers)| Call {
            opens,
            certificate: certificate_for(opens, random, roll),
            signers,
        });
    vec(call, 1..16).prop_map(without_conflicting_certificates)
}

/// Chooses a message's certificate by a `roll` from 0 to 7. Most rolls give one that fits.
fn certificate_for((phase, view, block): Ballot, random: Ballot, roll: i32) -> Option<Ballot> {
    let (_, random_view, _) = random;
    match (phase, roll) {
        (_, 0) => Some(random),
        // `None` is the certificate of block 0, and no other has view 0.
        (PREPARE, _) if PARENTS[block] == 0 && (roll < 3 || view == 1) => None,
        // A block extends itself, but the view may be too late.
        (PREPARE, 3) => Some((PREPARE, random_view, block)),
        (PREPARE, _) => Some((PREPARE, random_view.min(view - 1).max(1), PARENTS[block])),
        _ => Some((phase - 1, view, block)),
    }
}

/// Invalidates each certificate for a second block in one phase of a view, which would take more
/// than f faulty replicas.
fn without_conflicting_certificates(mut calls: Vec<Call>) -> Vec<Call> {
    let mut certified = BTreeMap::new();
    for call in &mut calls {
        if let Some((phase, view, block)) = call.certificate {
            let first = *certified.entry((phase, view)).or_insert(block);
            if first != block {
                call.signers.truncate(1);
            }
        }
    }
    calls
}
