//! Acknowledgements through a client that has only the three required methods.

use std::sync::Arc;

use super::basics::manager;
use super::logs::append;
use super::network::Reply;
use super::seeded::for_seeds;
use crate::{
    HeartbeatResponse, Lsn, MockReplicationClient, NodeId, NodeRole, ReplicationClient,
    ReplicationManager, WalRecord,
};

struct PlainClient {
    replica: ReplicationManager,
}

#[async_trait::async_trait]
impl ReplicationClient for PlainClient {
    async fn send_record(&self, _: NodeId, record: &WalRecord) -> Reply<()> {
        self.replica.apply(record.clone()).await
    }

    async fn send_heartbeat(&self, node_id: NodeId) -> Reply<HeartbeatResponse> {
        let applied_lsn = self.replica.current_lsn().await;
        Ok(HeartbeatResponse {
            node_id,
            role: NodeRole::Replica,
            applied_lsn,
            timestamp: 0,
        })
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Reply<bool> {
        Ok(false)
    }
}

/// Section 1.12, hint 5.
#[test_kit::test]
fn the_default_append_acknowledges_what_the_replica_has_applied() {
    for_seeds(30, async |run| {
        let replica = manager(2, &Arc::new(MockReplicationClient::new())).await;
        let client = PlainClient { replica };
        for _ in 0..4 {
            let before = client.replica.current_lsn().await.0;
            let prev = run.draw(0..=before + 1);
            let count = run.draw(0..=3);
            run.step(format!(
                "append of {count} entries after LSN {prev}, to a log of {before}"
            ));
            let prev_epoch = if prev == 0 { 0 } else { 1 };
            let request = append(1, (prev_epoch, prev), &"a".repeat(count as usize));
            let reply = client.append(NodeId(2), request).await;

            let acknowledged = reply
                .ok()
                .filter(|reply| reply.accepted)
                .map(|reply| reply.lsn);
            assert_eq!(
                acknowledged.is_some(),
                prev <= before,
                "the append should be accepted exactly if it leaves no gap (1.6, 1.12){run}"
            );
            let limit = client.replica.current_lsn().await.min(Lsn(prev + count));
            assert!(
                acknowledged.is_none_or(|lsn| lsn <= limit),
                "the reply should acknowledge at most {limit:?}; got {acknowledged:?} (1.5){run}"
            );
        }
    });
}
