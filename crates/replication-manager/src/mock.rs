//! A client with predefined answers.

use std::collections::HashMap;
// The setters are synchronous, and tokio's `blocking_write` panics inside a runtime.
use std::sync::{PoisonError, RwLock};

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
/// use replication_manager::{MockReplicationClient, NodeId, ReplicationClient};
///
/// # #[tokio::main(flavor = "current_thread")] async fn main() {
/// let client = MockReplicationClient::new();
/// assert!(client.send_heartbeat(NodeId(2)).await.is_err());
/// # }
/// ```
#[derive(Default)]
pub struct MockReplicationClient {
    responses: RwLock<HashMap<NodeId, HeartbeatResponse>>,
}

impl MockReplicationClient {
    /// Creates a client that reaches no node yet.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the response of `node`, which is reachable from now on.
    pub fn set_response(&self, node: NodeId, response: HeartbeatResponse) {
        let mut responses = self
            .responses
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        responses.insert(node, response);
    }

    /// Removes the response of `node`: every call to it fails from now on.
    pub fn set_unreachable(&self, node: NodeId) {
        let mut responses = self
            .responses
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        responses.remove(&node);
    }

    fn response(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let responses = self
            .responses
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let response = responses.get(&node).cloned();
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
