//! The commands `cut` and `heal`. The nodes themselves drop the messages that cross a cut, so it
//! needs no firewall.

use std::net::SocketAddr;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Result;
use testbed::sim::NodeId;

use crate::client::{Client, Outcome};
use crate::network::Packet;
use crate::options::Options;
use crate::text;

const PATIENCE: Duration = Duration::from_secs(2);

/// Tells the node at `address` that the nodes of `side` are cut off from the others. An empty `side`
/// heals the network. Returns the number of messages that the node has sent since the previous
/// announcement, or `None` if it does not respond.
pub(crate) fn announce(side: &[NodeId], address: SocketAddr) -> Result<Option<u64>> {
    let client = Client {
        addresses: vec![address],
        retry_after: None,
        patience: PATIENCE,
    };
    let line = Packet::<(), (), ()>::Cut(side.to_vec()).to_line()?;
    Ok(match client.call(1, &line) {
        Outcome::Answered(count) => text::decode(&count).ok(),
        Outcome::Unanswered | Outcome::Unreachable => None,
    })
}

pub(crate) fn run(side: &[NodeId], options: &Options) -> Result<ExitCode> {
    let mut silent = Vec::new();
    for (id, address) in (1..).zip(&options.addresses) {
        if announce(side, *address)?.is_none() {
            silent.push(id);
        }
    }
    if silent.len() == options.addresses.len() {
        eprintln!(
            "error: no node has responded at {:?}; start the nodes with `cluster`",
            options.addresses
        );
        return Ok(ExitCode::FAILURE);
    }
    if !silent.is_empty() {
        eprintln!("warning: {} did not respond", name_nodes(&silent));
    }
    match side {
        [] => println!("Healed the network."),
        _ => println!("Cut off {}. To undo that, run `heal`.", name_nodes(side)),
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns a phrase such as "node 1" or "nodes 2 and 3".
pub(crate) fn name_nodes(ids: &[NodeId]) -> String {
    let plural = if ids.len() == 1 { "" } else { "s" };
    format!("node{plural} {}", stories::and_list(ids))
}
