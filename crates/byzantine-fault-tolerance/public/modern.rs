//! The first votes of HotStuff and Tendermint.

use crate::{HotStuffMessage, HotStuffPhase, HotStuffReplica, TendermintReplica};

/// Section 1.6. The second half checks the first prevote of Tendermint (1.7).
#[test_kit::test]
fn a_replica_without_a_lock_votes_for_the_proposal() {
    let mut hotstuff = HotStuffReplica::new(1);
    let proposal = HotStuffMessage {
        phase: HotStuffPhase::Prepare,
        view: 1,
        node: [7; 32],
        justify: None,
    };
    let vote = hotstuff
        .process(proposal)
        .expect("a replica without a lock should vote for the first proposal of a view");
    assert_eq!(
        (vote.view, vote.node),
        (1, [7; 32]),
        "a HotStuff vote should have the view and the block of the proposal"
    );

    let vote = TendermintReplica::new(1).on_proposal(b"x".to_vec(), None);
    assert_eq!(
        vote.and_then(|vote| vote.value),
        Some(b"x".to_vec()),
        "a Tendermint replica without a lock should prevote the proposed value"
    );
}
