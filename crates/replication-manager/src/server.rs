//! The TCP server, which passes incoming calls to the node's handlers.

use std::sync::Arc;

use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::error::ReplicationError;
use crate::member::NodeId;
use crate::node::Node;
use crate::wire::{Answer, Call, network, read_frame, write_frame};

/// The limit on open connections. Further ones wait in the listen backlog.
const MAX_CONNECTIONS: usize = 256;

impl Node {
    /// Listens at this node's address.
    pub(crate) async fn listen(&self) -> Result<TcpListener, ReplicationError> {
        let own: NodeId = self.config.node_id;
        let node = self.config.nodes.iter().find(|node| node.id == own);
        let node = node.ok_or(ReplicationError::NodeUnreachable(own))?;
        TcpListener::bind(&node.address).await.map_err(network)
    }

    /// Accepts connections, and serves each in its own task. Dropping the future closes them all.
    pub(crate) async fn serve(self: Arc<Self>, listener: TcpListener) {
        let mut connections = JoinSet::new();
        loop {
            // Wait for a free slot, and collect the tasks of connections that have ended.
            while connections.len() >= MAX_CONNECTIONS {
                connections.join_next().await;
            }
            while connections.try_join_next().is_some() {}

            match listener.accept().await {
                Ok((stream, _)) => {
                    let node = Arc::clone(&self);
                    // An error closes only this connection.
                    connections.spawn(async move { node.serve_connection(stream).await });
                }
                // The process has probably run out of file descriptors, so back off.
                Err(_) => tokio::time::sleep(self.config.heartbeat_interval).await,
            }
        }
    }

    /// Answers calls until the peer disconnects, stays idle or sends an invalid frame.
    async fn serve_connection(
        self: Arc<Self>,
        mut stream: TcpStream,
    ) -> Result<(), ReplicationError> {
        stream.set_nodelay(true).map_err(network)?;
        loop {
            // Close idle connections, so that dead peers cannot use up the limit.
            let call = timeout(self.config.election_timeout * 20, read_frame(&mut stream)).await;
            let Some(call) = call.map_err(network)?? else {
                return Ok(());
            };
            let answer = self.answer(call).await;
            write_frame(&mut stream, &answer).await?;
        }
    }

    async fn answer(self: &Arc<Self>, call: Call) -> Answer {
        match call {
            Call::Append(request) => Answer::Append(self.on_append(request).await),
            Call::Heartbeat(request) => Answer::Heartbeat(self.on_heartbeat(request).await),
            Call::Ballot(request) => Answer::Ballot(self.on_ballot(request).await),
            Call::Nominate => Answer::Nominate(self.on_nominate().await),
        }
    }
}
