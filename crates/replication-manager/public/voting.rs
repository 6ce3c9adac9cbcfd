//! Who gets a vote, and how many votes it takes.

use std::sync::Arc;

use super::basics::{answer, manager};
use super::logs::{append, replica};
use super::network::{ELECTION_TIMEOUT, config, in_time};
use crate::{
    BallotRequest, Epoch, Lsn, MockReplicationClient, NodeId, NodeRole, ReplicationError,
    ReplicationManager, ReplicationMode,
};

/// Whether the voter grants a ballot of a candidate whose log ends at `last`, given as (epoch,
/// LSN).
async fn grants(voter: &ReplicationManager, candidate: u64, epoch: u64, last: (u64, u64)) -> bool {
    let request = BallotRequest {
        candidate: NodeId(candidate),
        epoch: Epoch(epoch),
        last_epoch: Epoch(last.0),
        last_lsn: Lsn(last.1),
    };
    voter.on_ballot(request).await.granted
}

/// Section 1.7, hint 1.
#[test_kit::test(start_paused = true)]
async fn the_second_candidate_of_an_epoch_is_refused() {
    let voter = manager(2, &Arc::new(MockReplicationClient::new())).await;
    assert!(
        grants(&voter, 1, 1, (0, 0)).await,
        "node 1 asks first, and should get the vote of epoch 1"
    );
    assert!(
        !grants(&voter, 3, 1, (0, 0)).await,
        "node 3 should be refused: the vote of epoch 1 went to node 1"
    );
}

/// Section 1.7, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_newer_log_beats_a_longer_one() {
    let voter = replica().await;
    voter.on_append(append(2, (1, 1), "x")).await;
    assert!(
        !grants(&voter, 1, 3, (2, 2)).await,
        "a voter that has just heard from its primary should refuse every ballot"
    );

    tokio::time::sleep(2 * ELECTION_TIMEOUT).await;
    assert!(
        !grants(&voter, 1, 3, (1, 3)).await,
        "a log that ends at (epoch 1, LSN 3) is behind the voter's (2, 2), and should get no vote"
    );
    assert!(
        grants(&voter, 3, 4, (2, 2)).await,
        "a candidate with the voter's own log should get the vote of the new epoch 4"
    );
}

/// Section 1.7.
#[test_kit::test(start_paused = true)]
async fn a_candidate_has_only_its_own_vote_and_has_spent_it() {
    let mock = Arc::new(MockReplicationClient::new());
    answer(&mock, 3, NodeRole::Replica, 7);
    let candidate = manager(2, &mock).await;
    let outcome = in_time(candidate.start_election()).await;
    assert!(
        matches!(outcome, Err(ReplicationError::NoQuorum)),
        "expected Err(NoQuorum): node 1 is dead, and node 3 is ahead and refuses; got {outcome:?}"
    );
    assert!(
        !grants(&candidate, 3, 1, (0, 7)).await,
        "node 3 should be refused in epoch 1, in which node 2 has voted for itself"
    );
}

/// Section 1.9, hint 1.
#[test_kit::test(start_paused = true)]
async fn four_voters_and_two_observers_need_three_votes() {
    let config = config(1, &[100, 90, 80, 70, 0, 0], ReplicationMode::SemiSync);
    let node = ReplicationManager::with_client(config, Arc::new(MockReplicationClient::new()));
    let node = node.await.expect("the configuration is valid");
    assert_eq!(
        [2, 3].map(|votes| node.has_quorum(votes)),
        [false, true],
        "has_quorum(2) and has_quorum(3): half of the voters is too few, and observers do not count"
    );
}
