//! Appends that arrive at node 2. Each record holds one letter.

use std::sync::Arc;

use super::basics::manager;
use crate::{
    AppendRequest, Epoch, LogEntry, Lsn, MockReplicationClient, NodeId, ReplicationManager,
    WalRecord,
};

/// Records that follow the entry `prev`, given as (epoch, LSN). Node 1 leads epoch 1, and node 3
/// the later ones.
pub(super) fn append(epoch: u64, prev: (u64, u64), letters: &str) -> AppendRequest {
    let entry = |(lsn, letter)| LogEntry {
        epoch: Epoch(epoch),
        record: WalRecord {
            lsn: Lsn(lsn),
            data: vec![letter],
            timestamp: 0,
        },
    };
    AppendRequest {
        primary: NodeId(if epoch == 1 { 1 } else { 3 }),
        epoch: Epoch(epoch),
        prev_epoch: Epoch(prev.0),
        prev_lsn: Lsn(prev.1),
        entries: (prev.1 + 1..).zip(letters.bytes()).map(entry).collect(),
    }
}

/// Node 2, with the records a, b and c of epoch 1.
pub(super) async fn replica() -> ReplicationManager {
    let replica = manager(2, &Arc::new(MockReplicationClient::new())).await;
    let reply = replica.on_append(append(1, (0, 0), "abc")).await;
    assert!(reply.accepted, "an empty log should accept LSNs 1 to 3");
    replica
}

async fn letters(node: &ReplicationManager) -> String {
    let records = node.records_from(Lsn(1)).await;
    records
        .iter()
        .map(|record| char::from(record.data[0]))
        .collect()
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_new_primary_replaces_the_conflicting_tail() {
    let replica = replica().await;
    replica.on_append(append(2, (1, 1), "x")).await;
    assert_eq!(
        letters(&replica).await,
        "ax",
        "x of epoch 2 conflicts with b at LSN 2, so b and all after it should go"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_long_enough_log_may_still_not_match() {
    for entries in ["z", ""] {
        let reply = replica().await.on_append(append(2, (2, 3), entries)).await;
        assert!(
            !reply.accepted,
            "the append of {entries:?} should be refused: it expects epoch 2 at LSN 3, where the \
             log has epoch 1"
        );
    }
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_late_duplicate_deletes_nothing() {
    let replica = replica().await;
    let reply = replica.on_append(append(1, (0, 0), "a")).await;
    assert_eq!(
        letters(&replica).await,
        "abc",
        "a is already there with the same epoch, so b and c should stay"
    );
    assert_eq!(
        (reply.accepted, reply.lsn),
        (true, Lsn(1)),
        "the reply should acknowledge what this append covered, and no more"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_replaced_primary_cannot_append() {
    let replica = replica().await;
    replica.on_append(append(2, (1, 3), "x")).await;
    let reply = replica.on_append(append(1, (1, 3), "d")).await;
    assert_eq!(
        (reply.accepted, reply.epoch),
        (false, Epoch(2)),
        "an append of epoch 1 should be refused, with a reply that names epoch 2"
    );
    assert_eq!(
        letters(&replica).await,
        "abcx",
        "the old primary's d should not replace x"
    );
}
