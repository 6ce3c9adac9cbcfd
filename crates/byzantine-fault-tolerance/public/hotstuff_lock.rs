//! What a replica of HotStuff refuses to vote for. Neither of the blocks X and Y extends the other.

use crate::HotStuffPhase::{Commit, PreCommit, Prepare};
use crate::{Authenticator, HotStuffMessage, HotStuffPhase, HotStuffReplica, QuorumCertificate};

const X: [u8; 32] = [1; 32];
const Y: [u8; 32] = [2; 32];

fn certificate(phase: HotStuffPhase, view: u64, node: [u8; 32]) -> QuorumCertificate {
    let sign = |id| (id, Authenticator::new(id).sign(&(phase, view, node)));
    QuorumCertificate {
        phase,
        view,
        node,
        signatures: (0..3).map(sign).collect(),
    }
}

fn message(
    phase: HotStuffPhase,
    view: u64,
    node: [u8; 32],
    justify: Option<QuorumCertificate>,
) -> HotStuffMessage {
    HotStuffMessage {
        phase,
        view,
        node,
        justify,
    }
}

/// Section 1.6, no hint.
#[test_kit::test]
fn a_second_proposal_in_a_view_gets_no_vote() {
    let mut replica = HotStuffReplica::new(3);
    assert_eq!(
        [X, Y].map(|block| replica.process(message(Prepare, 1, block, None)).is_some()),
        [true, false],
        "of two proposals in view 1, only the first should get a vote"
    );
}

/// Section 1.6.
#[test_kit::test]
fn another_branch_needs_a_later_certificate() {
    let mut replica = HotStuffReplica::new(3);
    replica.process(message(Prepare, 2, X, None));
    replica.process(message(PreCommit, 2, X, Some(certificate(Prepare, 2, X))));
    replica.process(message(Commit, 2, X, Some(certificate(PreCommit, 2, X))));
    for (certified_in, votes) in [(None, false), (Some(1), false), (Some(3), true)] {
        let justify = certified_in.map(|view| certificate(Prepare, view, Y));
        assert_eq!(
            replica.process(message(Prepare, 4, Y, justify)).is_some(),
            votes,
            "a replica that locked X in view 2 should vote for Y exactly if Y's certificate is \
             later; its view is {certified_in:?}"
        );
    }
}
