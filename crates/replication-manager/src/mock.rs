//! A client with predefined answers.

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::client::ReplicationClient;
use crate::error::ReplicationError;
use crate::member::{NodeId, NodeRole};
use crate::message::HeartbeatResponse;
use crate::record::{Lsn, WalRecord};

/// A client for tests. A node is reachable once it has a response, and answers with the one that
/// was set last.
///
/// A reachable node accepts every record, and votes for a candidate whose LSN is not below the
/// applied LSN of its response, unless that response is a primary's.
///
/// ```
/// use replication_manager::{
///     HeartbeatResponse, Lsn, MockReplicationClient, NodeId, NodeRole, ReplicationClient,
/// };
///
/// # #[tokio::main(flavor = "current_thread")] async fn main() {
/// let client = MockReplicationClient::new();
/// let node_id = NodeId(2);
/// assert!(client.send_heartbeat(node_id).await.is_err());
///
/// let role = NodeRole::Replica;
/// let response = HeartbeatResponse { node_id, role, applied_lsn: Lsn(7), timestamp: 0 };
/// client.set_response(node_id, response);
/// assert!(client.request_vote(node_id, NodeId(1), Lsn(7)).await.unwrap());
/// assert!(!client.request_vote(node_id, NodeId(1), Lsn(6)).await.unwrap());
/// # }
/// ```
// given
#[derive(Debug, Default)]
pub struct MockReplicationClient {
    /// The setters are synchronous, so they cannot use one of tokio's locks.
    responses: Mutex<HashMap<NodeId, HeartbeatResponse>>,
}

impl MockReplicationClient {
    /// Creates a client that reaches no node yet.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the response of `node`, which is reachable from now on.
    pub fn set_response(&self, node: NodeId, response: HeartbeatResponse) {
        self.responses().insert(node, response);
    }

    /// Removes the response of `node`: every call to it fails from now on.
    pub fn set_unreachable(&self, node: NodeId) {
        self.responses().remove(&node);
    }

    fn responses(&self) -> MutexGuard<'_, HashMap<NodeId, HeartbeatResponse>> {
        self.responses
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn response(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let response = self.responses().get(&node).cloned();
        response.ok_or(ReplicationError::NodeUnreachable(node))
    }
}

#[async_trait::async_trait]
impl ReplicationClient for MockReplicationClient {
    async fn send_record(&self, node: NodeId, _record: &WalRecord) -> Result<(), ReplicationError> {
        self.response(node).map(|_| ())
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        self.response(node)
    }

    async fn request_vote(
        &self,
        node: NodeId,
        _candidate: NodeId,
        lsn: Lsn,
    ) -> Result<bool, ReplicationError> {
        let voter = self.response(node)?;
        Ok(voter.role != NodeRole::Primary && lsn >= voter.applied_lsn)
    }
}
