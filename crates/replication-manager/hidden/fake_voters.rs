//! Peers that answer heartbeats as replicas without a primary, and decide on ballots by a script.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::Mutex;

use testbed::lock;
use tokio::time::sleep;

use super::{LATENCY, response};
use crate::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, Epoch, HeartbeatReply,
    HeartbeatRequest, HeartbeatResponse, Lsn, NodeId, NodeRole, ReplicationClient,
    ReplicationError, WalRecord,
};

pub(super) enum FakeVoters {
    /// They refuse each ballot after a while, in the ballot's epoch plus `epochs_ahead`.
    Refusing { epochs_ahead: u64 },
    /// Only node 1 votes in the first election, only node 2 in the second, and so on. The map holds
    /// the voter of each epoch so far.
    OneVotePerEpoch(Mutex<BTreeMap<Epoch, u64>>),
    /// They answer neither ballots nor nominations. Node 3 reports the longest log, so a failover
    /// nominates it.
    Silent,
    /// They grant every ballot, and then refuse the winner's appends in epoch 9.
    Deposing,
}

#[async_trait::async_trait]
impl ReplicationClient for FakeVoters {
    async fn send_record(&self, _: NodeId, _: &WalRecord) -> Result<(), ReplicationError> {
        Ok(())
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let applied_lsn = match (self, node) {
            (Self::Silent, NodeId(3)) => 10,
            _ => 0,
        };
        Ok(response(node.0, NodeRole::Replica, applied_lsn))
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Result<bool, ReplicationError> {
        match self {
            Self::Silent => pending().await,
            _ => Ok(false),
        }
    }

    async fn append(&self, _: NodeId, _: AppendRequest) -> Result<AppendReply, ReplicationError> {
        Ok(AppendReply {
            epoch: Epoch(9),
            accepted: false,
            lsn: Lsn(0),
        })
    }

    async fn heartbeat(
        &self,
        node: NodeId,
        request: HeartbeatRequest,
    ) -> Result<HeartbeatReply, ReplicationError> {
        Ok(HeartbeatReply {
            response: self.send_heartbeat(node).await?,
            epoch: request.epoch,
            last_epoch: request.last_epoch,
            primary: None,
        })
    }

    async fn ballot(
        &self,
        node: NodeId,
        request: BallotRequest,
    ) -> Result<BallotReply, ReplicationError> {
        match self {
            Self::Refusing { epochs_ahead } => {
                sleep(LATENCY * 10).await;
                Ok(BallotReply {
                    epoch: Epoch(request.epoch.0 + epochs_ahead),
                    granted: false,
                })
            }
            Self::OneVotePerEpoch(voters) => {
                let mut voters = lock(voters);
                let next = voters.len() as u64 + 1;
                let voter = *voters.entry(request.epoch).or_insert(next);
                Ok(BallotReply {
                    epoch: request.epoch,
                    granted: voter == node.0,
                })
            }
            Self::Silent => pending().await,
            Self::Deposing => Ok(BallotReply {
                epoch: request.epoch,
                granted: true,
            }),
        }
    }

    async fn nominate(&self, _: NodeId) -> Result<Option<NodeId>, ReplicationError> {
        match self {
            Self::Silent => pending().await,
            _ => Ok(None),
        }
    }
}
