//! The primary goes silent, and a replica takes over.

use tokio::time::sleep;

use super::basics::record;
use super::logs::append;
use super::network::{ELECTION_TIMEOUT, Network, in_time};
use crate::{Lsn, NodeId, ReplicationMode};

/// Section 1.8, hint 1.
#[test_kit::test(start_paused = true)]
async fn the_acknowledged_record_outranks_the_priority() {
    let network = Network::start(&[100, 90, 80], ReplicationMode::SemiSync).await;
    network.cut_off(&[2]);
    let outcome = in_time(network.node(1).replicate(record(1))).await;
    outcome.expect("the write should succeed without node 2: node 3 answers");
    network.cut_off(&[1]);
    sleep(10 * ELECTION_TIMEOUT).await;
    assert!(
        network.node(3).is_confirmed().await,
        "node 3 should be elected within ten election timeouts: node 1 never answers, and node 2 \
         lacks the record"
    );
    let outcome = in_time(network.node(3).replicate(record(2))).await;
    outcome.expect("the new primary should continue the log at LSN 2");
    assert_eq!(
        network.node(2).current_lsn().await,
        Lsn(2),
        "node 2 should have caught up on both records"
    );

    let epoch = network.node(3).epoch().await;
    sleep(20 * ELECTION_TIMEOUT).await;
    let primary = network.node(3);
    assert_eq!(
        (primary.is_confirmed().await, primary.epoch().await),
        (true, epoch),
        "node 3 should still lead the same epoch: with node 2, it has a majority (1.9)"
    );
}

/// Section 1.8, hint 8.
#[test_kit::test(start_paused = true)]
async fn the_acknowledged_record_outranks_the_priority_in_a_nomination() {
    let network = Network::new(&[100, 90, 80], ReplicationMode::SemiSync).await;
    network.node(2).on_append(append(1, (0, 0), "a")).await;
    network.node(3).on_append(append(1, (0, 0), "ab")).await;
    network.cut_off(&[1]);
    sleep(2 * ELECTION_TIMEOUT).await;
    let outcome = in_time(network.node(2).auto_failover()).await;
    assert!(
        matches!(outcome, Ok(NodeId(3))),
        "auto_failover() on node 2: got {outcome:?}, expected Ok(NodeId(3)): node 2 is behind, so \
         it should nominate node 3, which stands and wins"
    );
}
