//! For which replicas a write waits.

use super::basics::record;
use super::network::{ELECTION_TIMEOUT, Network, in_time};
use crate::Lsn;
use crate::ReplicationError::{LagTooHigh, NotPrimary, SyncTimeout};
use crate::ReplicationMode::{Asynchronous, SemiSync, Synchronous};

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn semi_sync_needs_one_replica() {
    let network = Network::start(&[100, 90, 80], SemiSync).await;
    network.cut_off(&[2]);
    let outcome = in_time(network.node(1).replicate(record(1))).await;
    outcome.expect("the write should succeed without node 2: node 3 answers");
    assert_eq!(
        network.node(3).current_lsn().await,
        Lsn(1),
        "node 3 should hold the record by the time the write returns"
    );
    let outcome = in_time(network.node(1).wait_for_sync(Lsn(1))).await;
    assert!(
        matches!(outcome, Err(SyncTimeout)),
        "expected Err(SyncTimeout): `wait_for_sync` needs node 2 as well; got {outcome:?}"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn synchronous_needs_every_replica() {
    let network = Network::start(&[100, 90, 80, 70, 60], Synchronous).await;
    let outcome = in_time(network.node(1).replicate(record(1))).await;
    outcome.expect("the write should succeed while all replicas answer");
    network.cut_off(&[5]);
    let outcome = in_time(network.node(1).replicate(record(2))).await;
    assert!(
        matches!(outcome, Err(SyncTimeout)),
        "expected Err(SyncTimeout): only three of four replicas hold the record; got {outcome:?}"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_copy_on_an_observer_is_not_enough() {
    let network = Network::start(&[100, 90, 80, 0], SemiSync).await;
    network.cut_off(&[1, 4]);
    let outcome = in_time(network.node(1).replicate(record(1))).await;
    assert!(
        outcome.is_err(),
        "the write should fail: the primary reaches only node 4, which can never take over"
    );
}

/// Section 1.6, hint 9.
#[test_kit::test(start_paused = true)]
async fn only_the_primary_takes_writes() {
    let network = Network::start(&[100, 90, 80], Asynchronous).await;
    let outcome = in_time(network.node(2).replicate(record(1))).await;
    assert!(
        matches!(outcome, Err(NotPrimary(_))),
        "expected Err(NotPrimary) for a write at a replica; got {outcome:?}"
    );
}

/// Section 1.11.
#[test_kit::test(start_paused = true)]
async fn asynchronous_writes_stop_at_the_lag_limit() {
    let network = Network::start(&[100, 90, 80], Asynchronous).await;
    network.cut_off(&[3]);
    for lsn in 1..=4 {
        let outcome = in_time(network.node(1).replicate(record(lsn))).await;
        outcome.expect("the write should succeed: only node 3 lags, and the best replica counts");
        tokio::time::sleep(ELECTION_TIMEOUT).await;
    }

    network.cut_off(&[1]);
    for lsn in 5..=7 {
        let outcome = in_time(network.node(1).replicate(record(lsn))).await;
        outcome.expect("the write should succeed: the lag before it is at most 20 bytes, of 25");
    }
    let outcome = in_time(network.node(1).replicate(record(8))).await;
    assert!(
        matches!(outcome, Err(LagTooHigh(_))),
        "expected Err(LagTooHigh): even node 2 lacks 30 bytes, and 25 are allowed; got {outcome:?}"
    );
}
