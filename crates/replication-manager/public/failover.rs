//! The primary goes silent, and a replica takes over.

use tokio::time::sleep;

use super::basics::record;
use super::network::{ELECTION_TIMEOUT, Network, in_time};
use crate::{Lsn, ReplicationMode};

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
}
