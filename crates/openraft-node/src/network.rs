//! Requests to other nodes.

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft::errors::{RPCError, RaftError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, RPCOption};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, StreamAppendResult, VoteRequest,
    VoteResponse,
};
use openraft::{OptionalSend, RaftNetworkFactory, RaftNetworkV2};
use serde::de::DeserializeOwned;
// solution
use tokio::io::AsyncWriteExt;
// end solution
use tokio::time::timeout;

use crate::wire::{Envelope, PeerRequest, Tcp, encode, receive};
use crate::{Connection, Connector, NodeInfo, Snapshot, TypeConfig, Vote};

/// How long the library waits before it retries an unreachable node. Its default grows to a second,
/// during which a restarted follower would get no entries.
const RETRY_AFTER: Duration = Duration::from_millis(50);
/// The extra time that a request gets for its size, which is enough for a link of 8 Mbit/s.
const MICROS_PER_BYTE: u64 = 1;

/// Connections without a request in flight, by address.
type Idle = HashMap<String, Vec<Box<dyn Connection>>>;

/// The connections of a node to the others. Clones share them.
#[derive(Clone)]
pub struct NetworkImpl {
    // solution
    // starter: // The connector, and the connections that can be used again.
    connector: Arc<dyn Connector>,
    idle: Arc<Mutex<Idle>>,
    // end solution
}

impl NetworkImpl {
    /// Connects over TCP.
    #[must_use]
    pub fn new() -> Self {
        Self::with_connector(Arc::new(Tcp))
    }

    /// Connects with `connector`.
    pub fn with_connector(connector: Arc<dyn Connector>) -> Self {
        Self {
            connector,
            idle: Arc::default(),
        }
    }

    fn idle(&self) -> MutexGuard<'_, Idle> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Default for NetworkImpl {
    fn default() -> Self {
        Self::new()
    }
}

impl RaftNetworkFactory<TypeConfig> for NetworkImpl {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> Peer {
        Peer {
            network: self.clone(),
            id: target,
            addr: node.addr.clone(),
        }
    }
}

/// Another node, as the library sees it.
// given
pub struct Peer {
    // solution
    // starter: // The network, and the id and the address of that node.
    network: NetworkImpl,
    id: u64,
    addr: String,
    // end solution
}

impl Peer {
    fn encode(&self, request: PeerRequest) -> io::Result<Vec<u8>> {
        let to = self.id;
        encode(&Envelope { to, request })
    }

    /// Encodes the first entries of `rpc`, halving their number until they fit in a message. The
    /// answer names the last one that was accepted, and the library continues from there.
    fn encode_entries(&self, mut rpc: AppendEntriesRequest<TypeConfig>) -> io::Result<Vec<u8>> {
        loop {
            let message = self.encode(PeerRequest::AppendEntries(rpc.clone()));
            if message.is_ok() || rpc.entries.len() <= 1 {
                return message;
            }
            rpc.entries.truncate(rpc.entries.len() / 2);
        }
    }

    /// Returns the other node's answer. The library enforces no time limit, and would send this
    /// node nothing more while it waits.
    async fn call<T: DeserializeOwned>(
        &self,
        message: &[u8],
        option: &RPCOption,
    ) -> Result<T, Unreachable<TypeConfig>> {
        let transmission = Duration::from_micros(message.len() as u64 * MICROS_PER_BYTE);
        let limit = option.soft_ttl() + transmission;
        let in_time = timeout(limit, self.exchange(message)).await;
        let received = in_time.map_err(Unreachable::from_string)?;
        let answer: Result<T, RaftError<TypeConfig>> =
            received.map_err(Unreachable::from_string)?;
        answer.map_err(Unreachable::from_string)
    }

    /// Sends a request and reads its answer. If an idle connection turns out to be closed, the
    /// request is sent again on another one, which is safe because Raft tolerates duplicates.
    async fn exchange<T: DeserializeOwned>(&self, message: &[u8]) -> io::Result<T> {
        loop {
            let idle = self.network.idle().get_mut(&self.addr).and_then(Vec::pop);
            let Some(connection) = idle else { break };
            if let Ok(answer) = self.exchange_over(connection, message).await {
                return Ok(answer);
            }
        }
        let connection = self.network.connector.connect(&self.addr).await?;
        self.exchange_over(connection, message).await
    }

    /// Returns the connection to the pool only after the answer has been read. If this future is
    /// dropped at a timeout, the connection is closed, so no other request gets the late answer.
    async fn exchange_over<T: DeserializeOwned>(
        &self,
        mut connection: Box<dyn Connection>,
        message: &[u8],
    ) -> io::Result<T> {
        connection.write_all(message).await?;
        connection.flush().await?;
        let answer = receive(&mut connection).await?;
        let mut idle = self.network.idle();
        idle.entry(self.addr.clone()).or_default().push(connection);
        Ok(answer)
    }
}

// given
impl RaftNetworkV2<TypeConfig> for Peer {
    type SnapshotData = Vec<u8>;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RPCError<TypeConfig>> {
        // solution
        let message = self.encode_entries(rpc).map_err(Unreachable::from_string)?;
        let answer: StreamAppendResult<TypeConfig> = self.call(&message, &option).await?;
        Ok(answer.map_err(Into::into))
        // end solution
        // starter: todo!()
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        // solution
        let message = self.encode(PeerRequest::Vote(rpc));
        let message = message.map_err(Unreachable::from_string)?;
        Ok(self.call(&message, &option).await?)
        // end solution
        // starter: todo!()
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        // solution
        let Snapshot { meta, snapshot } = snapshot;
        let len = snapshot.len();
        let message = self.encode(PeerRequest::InstallSnapshot { vote, meta, len });
        let mut message = message.map_err(Unreachable::from_string)?;
        message.extend(snapshot);
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            answer = self.call(&message, &option) => Ok(answer?),
        }
        // end solution
        // starter: todo!()
    }

    // solution
    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(RETRY_AFTER)))
    }
    // end solution
}
