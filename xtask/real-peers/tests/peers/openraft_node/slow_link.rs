//! Checks that large messages get enough time on a link of 100 Mbit/s, with the default settings.
//! The links are simulated in memory, with the clock paused.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libtest_mimic::Failed;
use openraft::SnapshotPolicy;
use openraft_node::{
    Config, Connecting, Connection, Connector, MAX_REQUEST_BYTES, MemStorage, NetworkImpl,
    NodeInfo, RaftError, RaftNode, Request, Response,
};
use testbed::{lock, paused_runtime};
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex, split};
use tokio::time::sleep;

/// The bytes that a link of 100 Mbit/s carries in one [`TICK`].
const BYTES_PER_TICK: usize = 62_500;
const TICK: Duration = Duration::from_millis(5);

/// The nodes, keyed by address. Only requests are throttled, because answers are short.
#[derive(Clone, Default)]
struct Nodes(Arc<Mutex<BTreeMap<String, RaftNode>>>);

impl Connector for Nodes {
    fn connect(&self, addr: &str) -> Connecting {
        let node = lock(&self.0).get(addr).cloned();
        Box::pin(async move {
            let node = node.ok_or(io::ErrorKind::ConnectionRefused)?;

            // A relay between the caller and the node forwards the bytes in both directions.
            let (caller_end, relay_to_caller) = duplex(BYTES_PER_TICK);
            let (relay_to_node, node_end) = duplex(BYTES_PER_TICK);
            let (mut requests, mut to_caller) = split(relay_to_caller);
            let (mut answers, mut to_node) = split(relay_to_node);

            tokio::spawn(async move { node.answer(node_end).await });
            tokio::spawn(async move { tokio::io::copy(&mut answers, &mut to_caller).await });
            tokio::spawn(async move {
                let mut bytes = vec![0; BYTES_PER_TICK];
                while let read @ 1.. = requests.read(&mut bytes).await? {
                    sleep(TICK).await;
                    to_node.write_all(&bytes[..read]).await?;
                }
                to_node.shutdown().await
            });
            Ok(Box::new(caller_end) as Box<dyn Connection>)
        })
    }
}

fn info(id: u64) -> NodeInfo {
    let addr = id.to_string();
    NodeInfo { id, addr }
}

/// Starts node 1 as the leader of a one-node cluster, and node 2 with no state.
async fn leader_and_empty_node(config: Config) -> Result<[RaftNode; 2], Failed> {
    let nodes = Nodes::default();
    let start = async |id: u64| {
        let network = NetworkImpl::with_connector(Arc::new(nodes.clone()));
        let node = RaftNode::open(id, config.clone(), MemStorage::new(), network).await?;
        lock(&nodes.0).insert(id.to_string(), node.clone());
        Ok::<_, RaftError>(node)
    };
    let leader = start(1).await?;
    let empty = start(2).await?;
    leader.initialize(vec![info(1)]).await?;
    sleep(Duration::from_millis(500)).await;
    Ok([leader, empty])
}

/// Writes a one-digit key and a value, which together are `bytes` long.
async fn write(node: &RaftNode, key: u8, bytes: usize) -> Result<Response, RaftError> {
    let key = key.to_string();
    let value = vec![b'x'; bytes - 1];
    node.client_write(Request::Set { key, value }).await
}

pub fn large_writes() -> Result<(), Failed> {
    paused_runtime!().block_on(async {
        let [leader, _] = leader_and_empty_node(Config::default()).await?;
        // Together, these writes make the longest message that `encode` allows.
        for key in 0..4 {
            write(&leader, key, MAX_REQUEST_BYTES - 1_000).await?;
        }
        assert_eq!(
            leader.add_learner(info(2)).await,
            Ok(()),
            "4 MiB of entries should arrive, although they take longer than a heartbeat interval"
        );
        leader.change_membership(vec![1, 2]).await?;
        let written = write(&leader, 4, MAX_REQUEST_BYTES).await;
        assert_eq!(written, Ok(Response::Ok), "a write of 1 MiB");
        Ok(())
    })
}

pub fn large_snapshot() -> Result<(), Failed> {
    paused_runtime!().block_on(async {
        let config = Config {
            snapshot_policy: SnapshotPolicy::LogsSinceLast(8),
            max_in_snapshot_log_to_keep: 0,
            ..Config::default()
        };
        let [leader, _] = leader_and_empty_node(config).await?;
        for key in 0..10 {
            let bytes = if key < 3 { MAX_REQUEST_BYTES } else { 10 };
            write(&leader, key, bytes).await?;
        }
        // The snapshot is built and the log purged before the paused clock moves.
        sleep(TICK).await;
        assert_eq!(
            leader.add_learner(info(2)).await,
            Ok(()),
            "a snapshot of 3 MiB should arrive with the library's default timeouts"
        );
        Ok(())
    })
}
