//! Requests to other nodes.

use std::collections::HashMap;
use std::error::Error;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft::error::{
    InstallSnapshotError, NetworkError, PayloadTooLarge, RPCError, RaftError, RemoteError,
    Unreachable,
};
use openraft::network::{Backoff, RPCOption};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{RaftNetwork, RaftNetworkFactory};
use serde::de::DeserializeOwned;
// solution
use tokio::io::AsyncWriteExt;
// end solution

use crate::wire::{Envelope, PeerRequest, Tcp, encode, receive};
use crate::{Connection, Connector, NodeInfo, TypeConfig};

/// How long the library waits before it retries an unreachable node. This is shorter than an
/// election timeout, so a restarted follower hears from its leader in time.
const RETRY_AFTER: Duration = Duration::from_millis(50);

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

    async fn call<T, E>(
        &self,
        message: &[u8],
    ) -> Result<T, RPCError<u64, NodeInfo, RaftError<u64, E>>>
    where
        T: DeserializeOwned,
        E: Error + DeserializeOwned,
    {
        let answer = self.exchange(message).await;
        let answer: Result<T, RaftError<u64, E>> =
            answer.map_err(|error| Unreachable::new(&error))?;
        Ok(answer.map_err(|error| RemoteError::new(self.id, error))?)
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

    /// Returns the connection to the pool only after the answer has been read. If the library drops
    /// this future at a timeout, the connection is closed, so no other request gets the late
    /// answer.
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
impl RaftNetwork<TypeConfig> for Peer {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, RPCError<u64, NodeInfo, RaftError<u64>>> {
        // solution
        let fewer = rpc.entries.len() as u64 / 2;
        let message = self.encode(PeerRequest::AppendEntries(rpc));
        // The library then sends fewer entries. A single one always fits.
        let message = message.map_err(|_| PayloadTooLarge::new_entries_hint(fewer.max(1)))?;
        self.call(&message).await
        // end solution
        // starter: todo!()
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<u64>,
        _option: RPCOption,
    ) -> Result<VoteResponse<u64>, RPCError<u64, NodeInfo, RaftError<u64>>> {
        // solution
        let message = self.encode(PeerRequest::Vote(rpc));
        let message = message.map_err(|error| NetworkError::new(&error))?;
        self.call(&message).await
        // end solution
        // starter: todo!()
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<
        InstallSnapshotResponse<u64>,
        RPCError<u64, NodeInfo, RaftError<u64, InstallSnapshotError>>,
    > {
        // solution
        let message = self.encode(PeerRequest::InstallSnapshot(rpc));
        let message = message.map_err(|error| NetworkError::new(&error))?;
        self.call(&message).await
        // end solution
        // starter: todo!()
    }

    // solution
    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(RETRY_AFTER))
    }
    // end solution
}
