//! One node of a system that keeps orders in three regions.

mod refill;
mod seal;

use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use node_kit::Disk;
use node_kit::real::FileDisk;
use order_store::{Member, OrderConfig, ResilientOrderSystem};

use self::seal::SealedDisk;
use crate::folder::{Folder, Owner};
use crate::membership::{Membership, Peer, Recovery, Server};
use crate::space::WatchedDisk;
use crate::storage::KEEP_FOLDER;
use crate::{addresses, program};

const EXAMPLE: &str = r#"Example, with each command in its own terminal:
  order_node --node-id 0 --region eu --port 8280 --peers us=127.0.0.1:8281 --data-dir data/eu
  order_node --node-id 1 --region us --port 8281 --peers eu=127.0.0.1:8280 --data-dir data/us
  curl 127.0.0.1:8280/orders -d '{"symbol": "BTC/USD", "price": 42000, "quantity": 1}'

There is a guide in crates/nodes/README.md."#;

const RECOVERY: &str = "\
If no other node is intact, stop all nodes, and copy their folders to a safe place. In each folder,
delete orders.cluster, orders.owner and orders.seal. Then start the nodes again. Each one keeps the
orders that are left in its log, unless that is unreadable.
If another node is intact, start this one with --rejoin and an empty folder to get its orders back.
That loses nothing unless another node is damaged too, in which case the node waits, and says what
going on would lose. Do not restore a backup, because the node could then give out an id again.";

/// One node of a system that keeps orders in three regions.
#[derive(Parser)]
#[command(name = "order_node", after_help = EXAMPLE)]
struct Arguments {
    /// This node's id, counting from 0.
    #[arg(long)]
    node_id: usize,
    /// This node's region, such as eu.
    #[arg(long)]
    region: String,
    /// The port to listen on, at 127.0.0.1.
    #[arg(long)]
    port: u16,
    /// All other nodes as REGION=HOST:PORT, separated by commas, in the order of their ids. Their
    /// number cannot change later.
    #[arg(long, value_delimiter = ',', required = true, value_parser = member)]
    peers: Vec<Member>,
    /// The folder for this node's data, which is created if necessary.
    #[arg(long)]
    data_dir: PathBuf,
    #[command(flatten)]
    recovery: Recovery,
}

fn member(text: &str) -> Result<Member, String> {
    let (region, address) = text
        .split_once('=')
        .ok_or("write it as region=address, such as eu=127.0.0.1:8081")?;
    Ok(Member {
        region: region.to_owned(),
        address: address.to_owned(),
    })
}

/// Runs the server with these command-line arguments, the first of which is the program's name.
pub async fn main(args: impl IntoIterator<Item = String>) -> ExitCode {
    program::finish(run(Arguments::parse_from(args)).await)
}

async fn run(arguments: Arguments) -> Result<(), String> {
    let Arguments {
        node_id,
        region,
        port,
        peers: mut nodes,
        data_dir,
        recovery,
    } = arguments;
    if node_id > nodes.len() {
        return Err(format!(
            "--node-id {node_id} and {} peers: the ids are 0 to {0}",
            nodes.len()
        ));
    }
    addresses::check("--peers", nodes.iter().map(|peer| &peer.address), port)?;

    let address = format!("127.0.0.1:{port}");
    let place = format!("node {node_id} in {region} answers at http://{address}");
    nodes.insert(node_id, Member { region, address });
    let config = OrderConfig {
        node_id,
        nodes: nodes.clone(),
        ..OrderConfig::default()
    };
    let owner = Owner::Orders {
        id: node_id,
        nodes: nodes.len(),
    };
    let folder = Folder::check(&data_dir, owner, RECOVERY)?;

    let listener = program::listen(port).await?;
    let described = nodes.iter().enumerate().map(|(id, node)| {
        let address = node.address.clone();
        let name = format!("order_node {id} of {} in {}", nodes.len(), node.region);
        (id, Peer { address, name })
    });
    let described = described.collect();
    let membership = Membership::open(Server::Orders, &folder, node_id, described, recovery)?;
    let path = folder.data_file().display();
    let system = open(&folder, &config, &membership).map_err(|error| match error.kind() {
        ErrorKind::InvalidData => format!("{path}: {error}\n{KEEP_FOLDER}\n{RECOVERY}"),
        _ => format!("{path}: {error}"),
    })?;
    folder.claim()?;
    println!("{place}, data in {}", data_dir.display());

    let router = refill::guard(system.router(), membership.clone());
    let refill = refill::run(system.clone(), config, membership.clone());
    let run = move || async move {
        tokio::join!(system.run(), refill);
    };
    membership.serve(listener, router, run).await
}

/// Checks the log in `folder` against its seal, and opens the node on it.
fn open(
    folder: &Folder,
    config: &OrderConfig,
    membership: &Membership,
) -> io::Result<ResilientOrderSystem> {
    let path = folder.data_file();
    let log = FileDisk::open(path)?;
    let seal = FileDisk::open(&path.with_extension("seal"))?;
    let node = config.node_id as u32;
    let log = SealedDisk::open(log, seal, node, folder.has_owner(), membership.writes())?;
    let log = Arc::new(log);
    if log.is_unverified() {
        membership.require_refill().map_err(io::Error::other)?;
    }
    membership.begin_run();
    let len = log.len()?;
    let disk = Arc::new(WatchedDisk::new(log.clone(), path));
    let system = ResilientOrderSystem::open(config.clone(), disk, Arc::new(membership.clone()))?;
    let rest = log.len()?;
    if rest < len {
        eprintln!("warning: the log ends in a torn record, and is cut from {len} to {rest} bytes");
    }
    log.finish_opening()?;
    Ok(system)
}
