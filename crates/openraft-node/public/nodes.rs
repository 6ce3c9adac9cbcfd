//! A network in memory, for tests on paused time.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use openraft::Config;
use tokio::io::duplex;
use tokio::time::{sleep, timeout};

use crate::{
    Connecting, Connection, Connector, MemStorage, MemoryDisk, NetworkImpl, NodeInfo, RaftNode,
    Request,
};

/// A node whose address is its id.
pub(super) fn member(id: u64) -> NodeInfo {
    let addr = id.to_string();
    NodeInfo { id, addr }
}

pub(super) fn set(key: &str, value: &[u8]) -> Request {
    Request::Set {
        key: key.to_owned(),
        value: value.to_vec(),
    }
}

/// Awaits a call, and fails the test if it hangs.
pub(super) async fn in_time<T>(name: &str, call: impl Future<Output = T>) -> T {
    let result = timeout(Duration::from_secs(5), call).await;
    result.unwrap_or_else(|_| panic!("`{name}` has not returned after 5 s of simulated time"))
}

/// The running nodes, by address.
#[derive(Clone, Default)]
pub(super) struct Nodes(Arc<Mutex<BTreeMap<String, RaftNode>>>);

impl Connector for Nodes {
    fn connect(&self, addr: &str) -> Connecting {
        let node = self.0.lock().unwrap().get(addr).cloned();
        Box::pin(async move {
            sleep(Duration::from_millis(1)).await;
            let node = node.ok_or(io::ErrorKind::ConnectionRefused)?;
            let (near, far) = duplex(1 << 16);
            tokio::spawn(async move { node.answer(far).await });
            Ok(Box::new(near) as Box<dyn Connection>)
        })
    }
}

impl Nodes {
    /// Starts a node on this disk, in place of any earlier node with the same id.
    pub(super) async fn start(&self, id: u64, disk: Arc<MemoryDisk>) -> RaftNode {
        // With one entry per message, a short log takes as many round trips as a long one does with
        // the default of 300.
        let config = Config {
            max_payload_entries: 1,
            ..Config::default()
        };
        let storage = MemStorage::open(disk).expect("`open` should read the node's disk");
        let network = NetworkImpl::with_connector(Arc::new(self.clone()));
        let node = RaftNode::open(id, config, storage, network)
            .await
            .expect("`open` should continue from the storage");
        self.0.lock().unwrap().insert(id.to_string(), node.clone());
        node
    }

    /// Waits for a leader.
    pub(super) async fn leader(&self) -> RaftNode {
        for _ in 0..500 {
            sleep(Duration::from_millis(20)).await;
            let nodes = self.0.lock().unwrap();
            if let Some(leader) = nodes.values().find(|node| node.is_leader()) {
                return leader.clone();
            }
        }
        panic!("no node leads after 10 s");
    }
}
