//! How a replica of Tendermint locks and decides.

use crate::TendermintPhase::{Precommit, Prevote};
use crate::{TendermintPhase, TendermintReplica, TendermintVote};

fn deliver_votes(
    replica: &mut TendermintReplica,
    phase: TendermintPhase,
    round: u32,
    value: &str,
    voters: &[u64],
) {
    for &replica_id in voters {
        replica.on_vote(&TendermintVote {
            height: 0,
            round,
            phase,
            value: Some(value.into()),
            replica_id,
        });
    }
}

/// Section 1.7.
#[test_kit::test]
fn another_value_needs_recent_prevotes() {
    for (valid_round, expected) in [(None, None), (Some(0), None), (Some(2), Some("y"))] {
        let mut replica = TendermintReplica::new(3);
        replica.advance_round();
        replica.on_proposal("x".into(), None);
        deliver_votes(&mut replica, Prevote, 1, "x", &[3, 0, 1]);
        replica.advance_round();
        replica.advance_round();
        if let Some(round) = valid_round {
            deliver_votes(&mut replica, Prevote, round, "y", &[0, 1, 2]);
        }
        assert_eq!(
            replica
                .on_proposal("y".into(), valid_round)
                .map(|vote| vote.value),
            Some(expected.map(Vec::from)),
            "a replica that locked x in round 1 should prevote {expected:?} when y is proposed \
             with valid_round {valid_round:?}"
        );
    }
}

/// Section 1.7, no hint.
#[test_kit::test]
fn three_precommits_in_one_round_decide() {
    let mut replica = TendermintReplica::new(3);
    deliver_votes(&mut replica, Precommit, 0, "x", &[0]);
    replica.advance_round();
    deliver_votes(&mut replica, Precommit, 1, "x", &[1, 2]);
    assert_eq!(
        replica.decided(),
        None,
        "one precommit in round 0 and two in round 1 should decide nothing"
    );
    deliver_votes(&mut replica, Precommit, 1, "x", &[0]);
    assert_eq!(
        replica.decided(),
        Some("x".into()),
        "three precommits in round 1 should decide x"
    );
}
