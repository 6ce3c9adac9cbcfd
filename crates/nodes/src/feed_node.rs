//! A leader that accepts orders, or a follower that replicates them.

mod follower;
mod history;
mod leader;
mod order;
mod snapshot;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use change_feed::{PrkDb, ReplicaNode, ReplicationConfig, ReplicationManager, ReplicationTiming};
use clap::Parser;
use node_kit::real::HttpPeers;
use tokio::sync::Notify;

use self::follower::CheckedLeader;
pub use self::order::Order;
use crate::folder::{Folder, Owner};
use crate::{addresses, program, storage};

const EXAMPLE: &str = r#"Example, with each command in its own terminal:
  feed_node --id leader-1 --port 8180 --data-dir data/leader
  feed_node --id follower-1 --port 8181 --leader 127.0.0.1:8180 --data-dir data/follower
  curl 127.0.0.1:8180/collections/orders -d '{"id": 1, "item": "tea", "amount": 9.5}'

There is a guide in crates/nodes/README.md."#;

const FOLLOWER_RECOVERY: &str = "\
If the leader has lost its data too, first follow \"Recover a damaged node\" in crates/nodes/README.md.
Then start this follower with an empty folder, and it will copy everything from the leader.";

const EMPTIED: &str = "\
is empty, but a follower of this address already has data, so this leader has stopped
Check --data-dir, and the directory from which you have started the node. For a new cluster, stop
the old followers first. The following steps are for a leader whose data is really lost.";

const LEADER_RECOVERY: &str = "\
Promote a follower, which loses only the writes that it had not yet fetched:
  1. Start any stopped follower as before, and read every follower's position at /health.
     It has the form FEED-NUMBER. If the feeds differ, the one with the highest joined_ms counts.
  2. Restart the follower with the highest position in that feed, without --leader.
  3. Restart the other followers with --leader set to its address.
  4. Start this node as another follower, with an empty folder.
If no follower is intact, the last resort is the newest backup, which loses all later writes.";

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
    let recovery = match leader {
        Some(_) => FOLLOWER_RECOVERY,
        None => LEADER_RECOVERY,
    };

    let listener = program::listen(port).await?;
    let owner = Owner::Feed {
        id: id.clone(),
        port,
    };
    let folder = Folder::check(&data_dir, owner, recovery)?;
    let path = folder.data_file();
    let (store, disk) =
        storage::open_with_disk(path).map_err(|error| storage::explain(path, &error, recovery))?;
    let db = PrkDb::builder()
        .with_storage(store.clone())
        .register_collection::<Order>()
        .build()
        .map_err(|error| format!("{}: {error}", data_dir.display()))?;
    folder.claim()?;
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
    let peers = CheckedLeader {
        peers: HttpPeers::new(),
        config: config.clone(),
        folder: data_dir.clone(),
        store: store.clone(),
        disk,
        verdict: Arc::default(),
    };
    let manager = ReplicationManager::new(Arc::new(db), config);
    let manager = Arc::new(manager.with_peers(Arc::new(peers)));
    let emptied = Arc::new(Notify::new());
    let router = if manager.is_leader() {
        leader::start(manager.clone(), &*store, emptied.clone()).await
    } else {
        follower::start(manager.clone(), store).await
    };
    let router = router.map_err(|error| format!("{}: {error}", data_dir.display()))?;

    if let Some(port) = metrics_port {
        let listener = program::listen(port).await?;
        let router = router.clone();
        tokio::spawn(async move { axum::serve(listener, router).await });
    }
    tokio::select! {
        served = axum::serve(listener, router) => served.map_err(|error| error.to_string()),
        () = emptied.notified() => Err(format!("{} {EMPTIED}\n{LEADER_RECOVERY}", data_dir.display())),
    }
}
