//! One node of a cluster that keeps a product catalogue.

mod store;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use raft_node::{RaftConfig, RaftNode, ReadConsistency};

use self::store::OwnedStore;
use crate::folder::{Folder, Owner};
use crate::membership::{Membership, Peer, Recovery, Server};
use crate::{addresses, program, storage};

const EXAMPLE: &str = r#"Example, with each command in its own terminal:
  raft_node --node-id 1 --port 8080 --peers 127.0.0.1:8081,127.0.0.1:8082 --data-dir data/1
  raft_node --node-id 2 --port 8081 --peers 127.0.0.1:8080,127.0.0.1:8082 --data-dir data/2
  raft_node --node-id 3 --port 8082 --peers 127.0.0.1:8080,127.0.0.1:8081 --data-dir data/3
  curl 127.0.0.1:8080/api/products -H 'Content-Type: application/json' \
    -d '{"name": "tea", "price": 4.5}'

There is a guide in crates/nodes/README.md."#;

const RECOVERY: &str = "\
Do not restore a backup, which can lose acknowledged writes. Start this node with --rejoin and
an empty folder, and it will say what else it needs. That loses nothing unless a majority of the
nodes are damaged, in which case the node waits, and says what going on would lose.";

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
    #[command(flatten)]
    recovery: Recovery,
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
        recovery,
        ..
    } = arguments;
    let nodes = peers.len() + 1;
    let id = node_id as usize;
    if !(1..=nodes).contains(&id) {
        return Err(format!(
            "--node-id {node_id} and {} peers: the ids are 1 to {nodes}",
            peers.len()
        ));
    }
    addresses::check("--peers", &peers, port)?;

    let mut cluster_nodes = peers;
    cluster_nodes.insert(id - 1, format!("127.0.0.1:{port}"));
    let described = (1..).zip(&cluster_nodes).map(|(id, address)| {
        let address = address.clone();
        let name = format!("raft_node {id} of {nodes}");
        (id, Peer { address, name })
    });
    let described = described.collect();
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
    let folder = Folder::check(&data_dir, Owner::Raft { id, nodes }, RECOVERY)?;

    let listener = program::listen(port).await?;
    let membership = Membership::open(Server::Raft, &folder, id, described, recovery)?;
    let explain = |error| storage::explain(folder.data_file(), &error, RECOVERY);
    let (store, _) = storage::open_with_disk(folder.data_file()).map_err(explain)?;
    let store = OwnedStore::open(store, node_id, membership.writes()).map_err(explain)?;
    membership.begin_run();
    let node = RaftNode::open(config, Arc::new(store), Arc::new(membership.clone()));
    let node = node.map_err(explain)?;
    folder.claim()?;
    println!(
        "node {node_id} of {nodes} answers at http://127.0.0.1:{port}, data in {}",
        data_dir.display()
    );

    let router = node.router();
    let run = move || async move { node.run().await };
    membership.serve(listener, router, run).await
}
