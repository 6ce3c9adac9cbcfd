//! The network of a cluster in memory. Any node can be cut off.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::io;
use std::sync::{Arc, Mutex};

use testbed::lock;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, ReadHalf, WriteHalf, duplex, split};
use tokio::sync::watch;
use tokio::time::{Duration, sleep};

use crate::{Connecting, Connection, Connector, RaftNode};

const BUFFER_BYTES: usize = 64 << 10;
/// Even a refusal takes this long, or a submission that retries at once would stop the clock.
const CONNECT_TIME: Duration = Duration::from_millis(1);

#[derive(Clone, Default)]
pub(crate) struct Links {
    /// The node that answers at each address.
    nodes: Arc<Mutex<BTreeMap<String, RaftNode>>>,
    /// The addresses that are cut off.
    cut: watch::Sender<BTreeSet<String>>,
    latency: watch::Sender<Duration>,
}

impl Links {
    /// Returns the connector for the node at this address.
    pub(crate) fn connector(&self, addr: &str) -> Arc<dyn Connector> {
        let from = addr.to_owned();
        let links = self.clone();
        Arc::new(NodeConnector { links, from })
    }

    /// From now on `node` answers at this address, or nothing does.
    pub(crate) fn listen(&self, addr: &str, node: Option<RaftNode>) {
        let mut nodes = lock(&self.nodes);
        match node {
            Some(node) => nodes.insert(addr.to_owned(), node),
            None => nodes.remove(addr),
        };
    }

    /// Closes the connections from and to this address. Attempts to connect then hang, unless they
    /// begin after `restore` or `heal`.
    pub(crate) fn cut(&self, addr: &str) {
        self.cut.send_modify(|cut| {
            cut.insert(addr.to_owned());
        });
    }

    /// Reconnects one address.
    pub(crate) fn restore(&self, addr: &str) {
        self.cut.send_modify(|cut| {
            cut.remove(addr);
        });
    }

    /// Sets how long each message takes from now on.
    pub(crate) fn delay(&self, latency: Duration) {
        self.latency.send_replace(latency);
    }

    /// Reconnects all addresses.
    pub(crate) fn heal(&self) {
        self.cut.send_modify(BTreeSet::clear);
    }
}

/// The addresses at the two ends of a connection.
struct Route {
    from: String,
    to: String,
}

impl Route {
    fn touches(&self, addrs: &BTreeSet<String>) -> bool {
        addrs.contains(&self.from) || addrs.contains(&self.to)
    }
}

struct NodeConnector {
    links: Links,
    from: String,
}

impl Connector for NodeConnector {
    fn connect(&self, addr: &str) -> Connecting {
        let links = self.links.clone();
        let route = Route {
            from: self.from.clone(),
            to: addr.to_owned(),
        };
        Box::pin(async move {
            if route.touches(&links.cut.borrow()) {
                pending::<()>().await;
            }
            sleep(CONNECT_TIME).await;
            let node = lock(&links.nodes).get(&route.to).cloned();
            let node = node.ok_or(io::ErrorKind::ConnectionRefused)?;

            let (client, client_relay) = duplex(BUFFER_BYTES);
            let (server_relay, server) = duplex(BUFFER_BYTES);
            tokio::spawn(async move { node.answer(server).await });
            tokio::spawn(relay(links, route, client_relay, server_relay));
            Ok(Box::new(client) as Box<dyn Connection>)
        })
    }
}

/// Forwards bytes in both directions, until one end closes the connection or the route is cut.
async fn relay(links: Links, route: Route, client: DuplexStream, server: DuplexStream) {
    let (from_client, to_client) = split(client);
    let (from_server, to_server) = split(server);
    let mut cut = links.cut.subscribe();
    tokio::select! {
        () = pump(&links, from_client, to_server) => {}
        () = pump(&links, from_server, to_client) => {}
        _ = cut.wait_for(|cut| route.touches(cut)) => {}
    }
}

async fn pump(links: &Links, mut from: ReadHalf<DuplexStream>, mut to: WriteHalf<DuplexStream>) {
    let mut bytes = vec![0; BUFFER_BYTES];
    while let Ok(read @ 1..) = from.read(&mut bytes).await {
        let latency = *links.latency.borrow();
        if !latency.is_zero() {
            sleep(latency).await;
        }
        if to.write_all(&bytes[..read]).await.is_err() {
            return;
        }
    }
}
