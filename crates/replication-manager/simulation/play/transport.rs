//! The `ReplicationClient` that hands a manager's calls to the simulation.

use replication_manager::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, HeartbeatReply, HeartbeatRequest,
    HeartbeatResponse, Lsn, NodeId, ReplicationClient, ReplicationError, WalRecord,
};
use stories::Calls;

use super::message::{Request, Response};

type Result<T> = std::result::Result<T, ReplicationError>;

pub(super) struct Transport {
    pub(super) calls: Calls<Request, Response>,
    /// The response is `None` if the other node cannot be reached.
    pub(super) heartbeats: Calls<HeartbeatRequest, Option<HeartbeatReply>>,
}

#[async_trait::async_trait]
impl ReplicationClient for Transport {
    async fn heartbeat(&self, node: NodeId, request: HeartbeatRequest) -> Result<HeartbeatReply> {
        let reply = self.heartbeats.call(node.0, request).await;
        reply.ok_or(ReplicationError::NodeUnreachable(node))
    }

    async fn append(&self, node: NodeId, request: AppendRequest) -> Result<AppendReply> {
        match self.calls.call(node.0, Request::Append(request)).await {
            Response::Append(reply) => Ok(reply),
            other => unreachable!("`{other}` does not answer an append"),
        }
    }

    async fn ballot(&self, node: NodeId, request: BallotRequest) -> Result<BallotReply> {
        match self.calls.call(node.0, Request::Ballot(request)).await {
            Response::Ballot(reply) => Ok(reply),
            other => unreachable!("`{other}` does not answer a ballot"),
        }
    }

    async fn nominate(&self, node: NodeId) -> Result<Option<NodeId>> {
        match self.calls.call(node.0, Request::Nominate).await {
            Response::Nominate(primary) => Ok(primary),
            other => unreachable!("`{other}` does not answer a nomination"),
        }
    }

    async fn send_record(&self, _: NodeId, _: &WalRecord) -> Result<()> {
        panic!("a manager should call `append`, which carries the epoch")
    }

    async fn send_heartbeat(&self, _: NodeId) -> Result<HeartbeatResponse> {
        panic!("a manager should call `heartbeat`, which carries the epoch")
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Result<bool> {
        panic!("a manager should call `ballot`, which carries the epoch")
    }
}
