//! One node of a cluster that keeps a product catalogue.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use node_kit::{Store, StoreError, Writes};
use raft_node::{RaftConfig, RaftNode, ReadConsistency};

use crate::folder::{Folder, Owner};
use crate::identity::Identity;
use crate::membership::Membership;
use crate::{addresses, program, storage};

const EXAMPLE: &str = r#"Example, with each command in its own terminal:
  raft_node --node-id 1 --port 8080 --peers 127.0.0.1:8081,127.0.0.1:8082 --data-dir data/1
  raft_node --node-id 2 --port 8081 --peers 127.0.0.1:8080,127.0.0.1:8082 --data-dir data/2
  raft_node --node-id 3 --port 8082 --peers 127.0.0.1:8080,127.0.0.1:8081 --data-dir data/3
  curl 127.0.0.1:8080/api/products -H 'Content-Type: application/json' \
    -d '{"name": "tea", "price": 4.5}'

There is a guide in crates/nodes/README.md."#;

/// The restarts discard this node's votes and acknowledgements, which the others hold only in
/// memory. The read then proves that a majority without it has every committed entry, and a newer
/// term than any leader that it helped to elect. From there on, it is as if it had never run.
///
/// In the last resort, a bare majority runs. A leader then needs every vote, so it is the intact
/// node with the newest log.
const RECOVERY: &str = "\
If the intact nodes are not a majority, save GET /api/products from each before you restart any,
because a restarted node answers no reads without a majority.
Do not restore a backup, which can lose acknowledged writes. To recover:
  1. Leave all damaged nodes stopped, and restart every other node, including the leader.
  2. If those are not a majority, the last resort loses the writes that only damaged nodes had:
     start just enough damaged nodes with empty folders to make a majority, and no more.
  3. Wait until a node answers GET /api/products?consistency=strong with 200.
  4. Only then start this node with an empty folder, and any other, unless step 2 has done so.";

/// The last resort of [`RECOVERY`], as seen from an intact node.
const REBUILD_PEERS: &str = "\
Start every intact node, and just enough of those peers with empty folders to make a majority.
Start the others only once a node answers GET /api/products?consistency=strong with 200.";

/// One node of a cluster that keeps a product catalogue.
#[derive(Parser)]
#[command(name = "raft_node", after_help = EXAMPLE)]
struct Arguments {
    /// This node's id, counting from 1.
    #[arg(long)]
    node_id: u32,
    /// The port to listen on, at 127.0.0.1.
    #[arg(long)]
    port: u16,
    /// All other nodes as HOST:PORT, separated by commas, in the order of their ids. Their number
    /// cannot change later.
    #[arg(long, value_delimiter = ',', required = true)]
    peers: Vec<String>,
    /// The folder for this node's data, which is created if necessary.
    #[arg(long)]
    data_dir: PathBuf,
    /// Make reads linearizable, unless they ask for ?consistency=eventually.
    #[arg(long)]
    strong_reads: bool,
    /// Take a snapshot after this many events.
    #[arg(long, default_value_t = RaftConfig::default().snapshot_threshold)]
    snapshot_threshold: u64,
}

/// Runs the server with these command-line arguments, the first of which is the program's name.
pub async fn main(args: impl IntoIterator<Item = String>) -> ExitCode {
    program::finish(run(Arguments::parse_from(args)).await)
}

async fn run(arguments: Arguments) -> Result<(), String> {
    let Arguments {
        node_id,
        port,
        peers,
        data_dir,
        ..
    } = arguments;
    let nodes = u32::try_from(peers.len() + 1).unwrap_or(u32::MAX);
    if !(1..=nodes).contains(&node_id) {
        return Err(format!(
            "--node-id {node_id} and {} peers: the ids are 1 to {nodes}",
            peers.len()
        ));
    }
    addresses::check("--peers", &peers, port)?;

    let mut cluster_nodes = peers.clone();
    cluster_nodes.insert(node_id as usize - 1, format!("127.0.0.1:{port}"));
    let config = RaftConfig {
        node_id,
        cluster_nodes,
        data_dir: data_dir.display().to_string(),
        snapshot_threshold: arguments.snapshot_threshold,
        read_consistency: if arguments.strong_reads {
            ReadConsistency::Strong
        } else {
            ReadConsistency::Eventually
        },
        ..RaftConfig::default()
    };
    let identity = |id| Identity::Raft { id, nodes };
    let folder = Folder::check(&data_dir, Owner::Raft { id: node_id, nodes }, RECOVERY)?;
    if folder.has_unclaimed_data() {
        identity(node_id).confirm_size(&peers).await?;
    }
    let membership = Membership::read(&folder, node_id as usize, nodes as usize)?;

    let listener = program::listen(port).await?;
    let explain = |error| storage::explain(folder.data_file(), &error, RECOVERY);
    let (store, _) = storage::open_with_disk(folder.data_file()).map_err(explain)?;
    claim_store(&*store, node_id).map_err(explain)?;
    let node = RaftNode::open(config, store, Arc::new(membership.clone())).map_err(explain)?;
    membership.save();
    folder.claim()?;
    println!(
        "node {node_id} of {nodes} answers at http://127.0.0.1:{port}, data in {}",
        data_dir.display()
    );

    let peer_ids = (1..=nodes).filter(|&id| id != node_id);
    for (id, address) in peer_ids.zip(peers) {
        identity(id).expect_at(address);
    }
    // A leftover node must not recruit the empty nodes of a new cluster merely by asking for their
    // votes. They could still elect one of their own, and overwrite its log.
    let has_leader = {
        let node = node.clone();
        move || node.metrics().current_leader.is_some()
    };
    let router = identity(node_id).publish(membership.guard(node.router(), has_leader));
    let server = program::serve(listener, router, move || async move { node.run().await });
    membership.stop_if_outnumbered(REBUILD_PEERS, server).await
}

/// Records the node's id in the store itself, which may have been copied without its folder. With
/// another node's store, this one would forget its own votes and entries.
fn claim_store(store: &dyn Store, node_id: u32) -> Result<(), StoreError> {
    const TABLE: &str = "splitbrain/owner";
    const KEY: &[u8] = b"id";
    let id = node_id.to_string();
    match store.get(TABLE, KEY)? {
        Some(owner) if owner == id.as_bytes() => Ok(()),
        Some(owner) => Err(StoreError::Damaged(format!(
            "the file belongs to node {}, but this is node {id}",
            String::from_utf8_lossy(&owner)
        ))),
        None => {
            let mut writes = Writes::new();
            writes.put(TABLE, KEY, id);
            store.commit(writes)
        }
    }
}
