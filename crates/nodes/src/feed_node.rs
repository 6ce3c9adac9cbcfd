//! A leader that accepts orders, or a follower that replicates them.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use change_feed::{
    Collection, PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming,
};
use clap::Parser;
use node_kit::real::HttpPeers;
use serde::{Deserialize, Serialize};

use crate::identity::Identity;
use crate::{addresses, program, storage};

const EXAMPLE: &str = r#"Example, with each command in its own terminal:
  feed_node --id leader-1 --port 8180 --data-dir data/leader
  feed_node --id follower-1 --port 8181 --leader 127.0.0.1:8180 --data-dir data/follower
  curl 127.0.0.1:8180/collections/orders -d '{"id": 1, "item": "tea", "amount": 9.5}'

There is a guide in crates/nodes/README.md."#;

const FOLLOWER_RECOVERY: &str =
    "Start this follower with an empty folder, and it will copy everything from the leader.";

const LEADER_RECOVERY: &str = "\
Do not start a leader on an empty folder or a backup, since its followers would lose data too.
Promote a follower instead, which loses only the writes that it had not yet fetched:
  1. Restart the follower with the smallest lag_seconds at /health, without --leader.
  2. Restart the other followers with --leader set to its address.
  3. Start this node as another follower, with an empty folder.";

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

/// A leader that accepts orders, or a follower that replicates them.
#[derive(Parser)]
#[command(name = "feed_node", after_help = EXAMPLE)]
struct Arguments {
    /// This node's name, such as follower-1.
    #[arg(long)]
    id: String,
    /// The port to listen on, at 127.0.0.1.
    #[arg(long)]
    port: u16,
    /// The leader's address, as HOST:PORT. Without it, this node is the leader.
    #[arg(long)]
    leader: Option<String>,
    /// The names of the followers that a leader expects.
    #[arg(long, value_delimiter = ',')]
    followers: Vec<String>,
    /// Another port for the metrics.
    #[arg(long)]
    metrics_port: Option<u16>,
    /// The folder for this node's data, which is created if necessary.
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
    addresses::check("--leader", &leader, port)?;
    let (identity, recovery) = match leader {
        Some(_) => (Identity::FeedFollower, FOLLOWER_RECOVERY),
        None => (Identity::FeedLeader, LEADER_RECOVERY),
    };

    let listener = program::listen(port).await?;
    storage::make_folder(&data_dir)?;
    let path = data_dir.join("feed.redb");
    let store = storage::open_unless_truncated(&path)
        .map_err(|error| storage::explain(&path, &error, recovery))?;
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

    if let Some(address) = &leader {
        Identity::FeedLeader.expect_at(address.clone());
    }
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
    let router = identity.publish(manager.router());
    program::serve(listener, router, move || async move {
        match manager.start().await {
            Ok(()) => std::future::pending().await,
            Err(error) => eprintln!("error: {error}"),
        }
    })
    .await
}
