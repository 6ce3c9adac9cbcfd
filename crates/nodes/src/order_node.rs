//! One node of a system that keeps orders in three regions.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use node_kit::real::{FileDisk, HttpPeers};
use order_store::{Member, OrderConfig, ResilientOrderSystem};

use crate::program;

/// One node of a system that keeps orders in three regions.
///
/// Start some, then try: curl -X POST http://127.0.0.1:8080/orders -d '{"symbol": "BTC/USD", "price": 42000,
/// "quantity": 1}'
#[derive(Parser)]
#[command(name = "order_node")]
struct Arguments {
    /// This node's number, from 0 on.
    #[arg(long)]
    node_id: usize,
    /// Where in the world it is.
    #[arg(long)]
    region: String,
    /// Where it listens, on this machine.
    #[arg(long)]
    port: u16,
    /// Region and address of all other nodes, in the order of their numbers: eu=127.0.0.1:8081,...
    #[arg(long, value_delimiter = ',', required = true, value_parser = member)]
    peers: Vec<Member>,
    /// Where it keeps its data.
    #[arg(long)]
    data_dir: PathBuf,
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
    } = arguments;
    if node_id > nodes.len() {
        return Err(format!(
            "--node-id {node_id} and {} peers: the ids are 0 to {0}",
            nodes.len()
        ));
    }
    let address = format!("127.0.0.1:{port}");
    let place = format!("node {node_id} in {region} answers at http://{address}");
    nodes.insert(node_id, Member { region, address });
    let config = OrderConfig {
        node_id,
        nodes,
        ..OrderConfig::default()
    };
    let listener = program::listen(port).await?;
    program::make_folder(&data_dir)?;
    let path = data_dir.join("orders.wal");
    let told = |error| format!("{}: {error}", path.display());
    let disk = Arc::new(FileDisk::open(&path).map_err(told)?);
    let system = ResilientOrderSystem::open(config, disk, Arc::new(HttpPeers::new())).map_err(|error| {
        format!(
            "{}; restore the file from a copy, or start with an empty folder while all other nodes run: \
             they have its orders",
            told(error)
        )
    })?;
    println!("{place}, data in {}", data_dir.display());
    program::serve(listener, system.router(), move || async move {
        system.run().await
    })
    .await
}
