//! A leader that takes orders, or a follower that has them too.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use change_feed::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming,
};
use clap::Parser;
use node_kit::real::HttpPeers;
use serde::{Deserialize, Serialize};

use crate::program;

/// The record that the nodes store and replicate.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The order's key. Writing the same id again replaces the order.
    pub id: u64,
    /// The item that was ordered.
    pub item: String,
    /// The amount to pay.
    pub amount: f64,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}

/// A leader that takes orders, or a follower that has them too.
///
/// Start a leader, then try: curl -X POST http://127.0.0.1:8080/collections/orders -d '{"id": 1, "item":
/// "tea", "amount": 9.5}'
#[derive(Parser)]
#[command(name = "feed_node")]
struct Arguments {
    /// Its name, such as follower-1.
    #[arg(long)]
    id: String,
    /// Where it listens, on this machine.
    #[arg(long)]
    port: u16,
    /// The leader's address. Without it this node leads.
    #[arg(long)]
    leader: Option<String>,
    /// The names of the followers that a leader expects.
    #[arg(long, value_delimiter = ',')]
    followers: Vec<String>,
    /// Another port for the metrics.
    #[arg(long)]
    metrics_port: Option<u16>,
    /// Where it keeps its data.
    #[arg(long)]
    data_dir: PathBuf,
}

/// Runs the server with these command-line arguments, the first of which is the program's name.
pub async fn main(args: impl IntoIterator<Item = String>) -> ExitCode {
    program::finish(run(Arguments::parse_from(args)).await)
}

async fn run(arguments: Arguments) -> Result<(), String> {
    let Arguments {
        id,
        port,
        leader,
        followers,
        metrics_port,
        data_dir,
    } = arguments;
    let listener = program::listen(port).await?;
    let store = program::open_store(&data_dir, "feed.redb")?;
    let db = PrkDb::builder()
        .with_storage(store)
        .register_collection::<Order>()
        .build()
        .map_err(|error| format!("{}: {error}", data_dir.display()))?;
    let role = match &leader {
        Some(leader) => format!("follows {leader}"),
        None => "leads".to_owned(),
    };
    println!(
        "{id} {role}, answers at http://127.0.0.1:{port}, data in {}",
        data_dir.display()
    );
    let expected = followers.into_iter().map(|id| ReplicaNode {
        id,
        address: String::new(),
    });
    let config = ReplicationConfig {
        self_node: ReplicaNode {
            id,
            address: format!("127.0.0.1:{port}"),
        },
        leader_address: leader,
        followers: expected.collect(),
        timing: ReplicationTiming::default(),
    };
    let manager = ReplicationManager::new(Arc::new(db), config);
    let manager = Arc::new(manager.with_peers(Arc::new(HttpPeers::new())));
    if let Some(port) = metrics_port {
        let listener = program::listen(port).await?;
        let router = manager.router();
        tokio::spawn(async move { axum::serve(listener, router).await });
    }
    let router = manager.router();
    program::serve(listener, router, move || async move {
        match manager.start().await {
            Ok(()) => std::future::pending().await,
            Err(error) => eprintln!("error: {error}"),
        }
    })
    .await
}
