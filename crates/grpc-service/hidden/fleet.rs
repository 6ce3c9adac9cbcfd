//! Plain tonic servers with in-memory connections, for testing the submission's client.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex};

use hyper_util::rt::TokioIo;
use tokio::io::DuplexStream;
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::transport::{Channel, Endpoint, Server};

use super::service::{TestService, get_request};
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::proto::taskservice::task_service_server::TaskServiceServer;
use crate::{GrpcClient, GrpcClientConfig, LoadBalancingStrategy, PooledChannel, RetryPolicy};

/// Servers with names such as "a", reached as `http://a`.
#[derive(Clone, Default)]
pub(super) struct Fleet {
    servers: Arc<BTreeMap<String, mpsc::UnboundedSender<io::Result<DuplexStream>>>>,
    down: Arc<Mutex<BTreeSet<String>>>,
    /// For each connection ever opened, the task that carries its bytes.
    opened: Arc<Mutex<Vec<AbortHandle>>>,
}

impl Fleet {
    pub(super) fn start(names: &[&str], service: &TestService) -> Self {
        let servers = names.iter().map(|name| {
            let (connections, incoming) = mpsc::unbounded_channel();
            let server = Server::builder().add_service(TaskServiceServer::new(service.clone()));
            tokio::spawn(server.serve_with_incoming(UnboundedReceiverStream::new(incoming)));
            ((*name).to_string(), connections)
        });
        Self {
            servers: Arc::new(servers.collect()),
            ..Self::default()
        }
    }

    /// Makes a server refuse new connections, or accept them again.
    pub(super) fn set_down(&self, name: &str, is_down: bool) {
        let mut down = self.down.lock().unwrap();
        if is_down {
            down.insert(name.to_string());
        } else {
            down.remove(name);
        }
    }

    /// How many connections were opened.
    pub(super) fn opened(&self) -> usize {
        self.opened.lock().unwrap().len()
    }

    /// Breaks all open connections.
    pub(super) fn cut(&self) {
        for connection in self.opened.lock().unwrap().iter() {
            connection.abort();
        }
    }

    /// Creates a channel that connects on first use.
    pub(super) fn open(&self, endpoint: &Endpoint) -> Channel {
        let fleet = self.clone();
        endpoint.connect_with_connector_lazy(tower::service_fn(move |uri: http::Uri| {
            let connection = fleet.accept(uri.host().unwrap_or_default());
            async { connection.map(TokioIo::new) }
        }))
    }

    fn accept(&self, name: &str) -> io::Result<DuplexStream> {
        let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
        if self.down.lock().unwrap().contains(name) {
            return Err(refused());
        }

        // A task relays the bytes between two pipes, so that `cut` can break the connection.
        let (client, mut from_client) = tokio::io::duplex(64 * 1024);
        let (mut to_server, server) = tokio::io::duplex(64 * 1024);
        let connections = self.servers.get(name).ok_or_else(refused)?;
        connections.send(Ok(server)).map_err(|_| refused())?;
        let wire = tokio::spawn(async move {
            let _ = tokio::io::copy_bidirectional(&mut from_client, &mut to_server).await;
        });
        self.opened.lock().unwrap().push(wire.abort_handle());
        Ok(client)
    }

    /// Creates a client for all servers of the fleet.
    pub(super) fn client(&self, load_balancing: LoadBalancingStrategy) -> GrpcClient<()> {
        let settings = GrpcClientConfig {
            load_balancing,
            ..settings(self.servers.keys().map(String::as_str))
        };
        self.client_with(settings)
    }

    pub(super) fn client_with(&self, settings: GrpcClientConfig) -> GrpcClient<()> {
        let client = GrpcClient::with_channels(settings, |endpoint| self.open(endpoint));
        client.unwrap_or_else(|error| panic!("the settings are valid: {error}"))
    }
}

/// Returns a client's settings for these servers, without relying on the submission's defaults.
pub(super) fn settings<'a>(names: impl Iterator<Item = &'a str>) -> GrpcClientConfig {
    GrpcClientConfig {
        endpoints: names.map(|name| format!("http://{name}")).collect(),
        load_balancing: LoadBalancingStrategy::RoundRobin,
        connection_pool_size: 1,
        connect_timeout_ms: 1_000,
        request_timeout_ms: 30_000,
        retry_policy: RetryPolicy {
            max_retries: 3,
            initial_backoff_ms: 100,
            max_backoff_ms: 5_000,
            backoff_multiplier: 2.0,
            retryable_codes: vec![tonic::Code::Unavailable, tonic::Code::DeadlineExceeded],
        },
    }
}

/// Calls `GetTask` once.
pub(super) async fn call(channel: PooledChannel, id: &str) -> Result<(), tonic::Status> {
    let request = get_request(id);
    let answer = TaskServiceClient::new(channel).get_task(request).await;
    answer.map(drop)
}
