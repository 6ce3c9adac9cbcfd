// Adapts the manager of the crate `api` to `Subject`, which uses the reference's message types.
// `nodes.rs` includes this file once for the submission and once for the reference.

use std::sync::Arc;

use tokio::time::Instant;

use super::super::reference::{self, LogEntry};
use super::{ASYNCHRONOUS, Known, Peers, SYNCHRONOUS, Settings, Shown, Subject};

mod outgoing {
    use super::super::super::reference as to;
    use super::api as from;
    include!("messages_side.rs");
}

mod incoming {
    use super::super::super::reference as from;
    use super::api as to;
    include!("messages_side.rs");
}

/// Carries the messages of the node to its peers.
struct Client(Arc<Peers>);

impl Client {
    async fn reach(
        &self,
        node: api::NodeId,
    ) -> Result<Arc<reference::ReplicationManager>, api::ReplicationError> {
        let peer = self.0.reach(node.0).await;
        peer.ok_or(api::ReplicationError::NodeUnreachable(node))
    }

    fn deliver_answer<T>(&self, node: api::NodeId, answer: T) -> Result<T, api::ReplicationError> {
        if self.0.is_heard(node.0) {
            Ok(answer)
        } else {
            Err(api::ReplicationError::NodeUnreachable(node))
        }
    }
}

#[async_trait::async_trait]
impl api::ReplicationClient for Client {
    async fn send_record(
        &self,
        node: api::NodeId,
        record: &api::WalRecord,
    ) -> Result<(), api::ReplicationError> {
        self.0.block_if_records_are_held().await;
        let peer = self.reach(node).await?;
        let applied = peer.apply(outgoing::record(record.clone())).await;
        let applied = applied.map_err(|error| api::ReplicationError::Wal(error.to_string()));
        self.deliver_answer(node, applied)?
    }

    async fn send_heartbeat(
        &self,
        node: api::NodeId,
    ) -> Result<api::HeartbeatResponse, api::ReplicationError> {
        let peer = self.reach(node).await?;
        let reply = peer.on_heartbeat(self.0.plain_heartbeat()).await;
        self.deliver_answer(node, incoming::heartbeat_reply(reply).response)
    }

    async fn request_vote(
        &self,
        node: api::NodeId,
        candidate: api::NodeId,
        lsn: api::Lsn,
    ) -> Result<bool, api::ReplicationError> {
        let peer = self.reach(node).await?;
        let candidate = reference::NodeId(candidate.0);
        let granted = peer.vote(candidate, reference::Lsn(lsn.0)).await;
        self.deliver_answer(node, granted)
    }

    async fn append(
        &self,
        node: api::NodeId,
        request: api::AppendRequest,
    ) -> Result<api::AppendReply, api::ReplicationError> {
        self.0.block_if_records_are_held().await;
        let peer = self.reach(node).await?;
        let reply = peer.on_append(outgoing::append(request)).await;
        self.deliver_answer(node, incoming::append_reply(reply))
    }

    async fn heartbeat(
        &self,
        node: api::NodeId,
        request: api::HeartbeatRequest,
    ) -> Result<api::HeartbeatReply, api::ReplicationError> {
        let peer = self.reach(node).await?;
        let reply = peer.on_heartbeat(outgoing::heartbeat(request)).await;
        self.deliver_answer(node, incoming::heartbeat_reply(reply))
    }

    async fn ballot(
        &self,
        node: api::NodeId,
        request: api::BallotRequest,
    ) -> Result<api::BallotReply, api::ReplicationError> {
        let peer = self.reach(node).await?;
        let reply = peer.on_ballot(outgoing::ballot(request)).await;
        self.deliver_answer(node, incoming::ballot_reply(reply))
    }

    async fn nominate(
        &self,
        node: api::NodeId,
    ) -> Result<Option<api::NodeId>, api::ReplicationError> {
        self.reach(node).await?;
        self.0.note_nomination(node.0);
        self.deliver_answer(node, Some(node))
    }
}

/// The name of the error, without its text.
fn variant_name(error: api::ReplicationError) -> String {
    let text = format!("{error:?}");
    let name = text.split('(').next().unwrap_or_default();
    name.to_owned()
}

pub(crate) type Node = api::ReplicationManager;

impl Subject for Node {
    async fn open(settings: &Settings, peers: Arc<Peers>) -> Result<Self, String> {
        let node = |&(id, priority): &(u64, u32)| api::NodeConfig {
            id: api::NodeId(id),
            address: format!("127.0.0.1:{}", 5000 + id % 100),
            priority,
        };
        let config = api::ReplicationConfig {
            node_id: api::NodeId(settings.id),
            nodes: settings.nodes.iter().map(node).collect(),
            mode: match settings.voters_to_wait_for {
                SYNCHRONOUS => api::ReplicationMode::Synchronous,
                ASYNCHRONOUS => api::ReplicationMode::Asynchronous,
                Some(_) => api::ReplicationMode::SemiSync,
            },
            heartbeat_interval: settings.heartbeat,
            election_timeout: settings.election,
            max_lag_bytes: settings.max_lag_bytes,
            sync_timeout: settings.sync,
        };
        let node = api::ReplicationManager::with_client(config, Arc::new(Client(peers))).await;
        node.map_err(variant_name)
    }

    async fn start_node(&self) -> Result<(), String> {
        self.start().await.map_err(variant_name)
    }

    async fn append(&self, request: reference::AppendRequest) -> reference::AppendReply {
        outgoing::append_reply(self.on_append(incoming::append(request)).await)
    }

    async fn heartbeat(&self, request: reference::HeartbeatRequest) -> reference::HeartbeatReply {
        outgoing::heartbeat_reply(self.on_heartbeat(incoming::heartbeat(request)).await)
    }

    async fn ballot(&self, request: reference::BallotRequest) -> reference::BallotReply {
        outgoing::ballot_reply(self.on_ballot(incoming::ballot(request)).await)
    }

    async fn vote_for(&self, candidate: u64, lsn: u64) -> bool {
        self.vote(api::NodeId(candidate), api::Lsn(lsn)).await
    }

    async fn write(&self, entry: LogEntry, waits: bool) -> Result<(), String> {
        let record = incoming::record(entry.record);
        let written = if waits {
            self.replicate_sync(record).await
        } else {
            self.replicate(record).await
        };
        written.map_err(variant_name)
    }

    async fn wait_for(&self, lsn: u64) -> Result<(), String> {
        self.wait_for_sync(api::Lsn(lsn))
            .await
            .map_err(variant_name)
    }

    async fn elect(&self) -> Result<u64, String> {
        self.start_election()
            .await
            .map(|id| id.0)
            .map_err(variant_name)
    }

    async fn fail_over(&self) -> Result<u64, String> {
        self.auto_failover()
            .await
            .map(|id| id.0)
            .map_err(variant_name)
    }

    async fn make_primary(&self) -> Result<(), String> {
        self.promote().await.map_err(variant_name)
    }

    async fn make_replica(&self) -> Result<(), String> {
        self.demote().await.map_err(variant_name)
    }

    async fn shows(&self) -> Shown {
        let records = self.records_from(api::Lsn(1)).await;
        Shown {
            role: format!("{:?}", self.role().await),
            is_elected: self.is_confirmed().await,
            epoch: self.epoch().await.0,
            log: records
                .into_iter()
                .map(|record| String::from_utf8_lossy(&record.data).into_owned())
                .collect(),
        }
    }

    async fn knows(&self) -> Vec<Known> {
        let now = Instant::now().into_std();
        let states = self.replica_states().await.into_iter();
        let known = states.map(|state| Known {
            id: state.node_id.0,
            role: format!("{:?}", state.role),
            is_healthy: state.health == api::NodeHealth::Healthy,
            has_failed: state.health == api::NodeHealth::Failed,
            applied: state.applied_lsn.0,
            lag_bytes: state.lag_bytes,
            lag_time: state.lag_time,
            silence: now.saturating_duration_since(state.last_heartbeat),
        });
        known.collect()
    }

    async fn highest_lag(&self) -> u64 {
        self.max_lag().await
    }

    async fn election_count(&self) -> u64 {
        self.stats().await.elections
    }
}
