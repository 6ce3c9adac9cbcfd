//! One node of a cluster that keeps a product catalogue.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use node_kit::real::HttpPeers;
use raft_node::{RaftConfig, RaftNode, ReadConsistency};

use crate::program;

/// One node of a cluster that keeps a product catalogue.
///
/// Start three of them, then try: curl -X POST http://127.0.0.1:8080/api/products -H "Content-Type:
/// application/json" -d '{"name": "Test Product", "price": 19.99}'
#[derive(Parser)]
#[command(name = "raft_node")]
struct Arguments {
    /// This node's number, from 1 on.
    #[arg(long)]
    node_id: u32,
    /// Where it listens, on this machine.
    #[arg(long)]
    port: u16,
    /// The addresses of all other nodes, in the order of their numbers.
    #[arg(long, value_delimiter = ',', required = true)]
    peers: Vec<String>,
    /// Where it keeps its data.
    #[arg(long)]
    data_dir: PathBuf,
    /// Show everything that was acknowledged, unless a read says otherwise.
    #[arg(long)]
    strong_reads: bool,
    /// Take a snapshot after so many events.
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
    let all = u32::try_from(peers.len() + 1).unwrap_or(u32::MAX);
    if !(1..=all).contains(&node_id) {
        return Err(format!(
            "--node-id {node_id} and {} peers: the ids are 1 to {all}",
            peers.len()
        ));
    }
    let mut cluster_nodes = peers;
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
    let listener = program::listen(port).await?;
    let store = program::open_store(&data_dir, "raft.redb")?;
    let node = RaftNode::open(config, store, Arc::new(HttpPeers::new()))
        .map_err(|error| format!("{}: {error}", data_dir.display()))?;
    println!(
        "node {node_id} of {all} answers at http://127.0.0.1:{port}, data in {}",
        data_dir.display()
    );
    program::serve(
        listener,
        node.router(),
        move || async move { node.run().await },
    )
    .await
}
