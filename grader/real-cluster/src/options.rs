//! The command line.

use std::ffi::OsString;
use std::net::{Ipv4Addr, SocketAddr, ToSocketAddrs};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use lexopt::prelude::*;
use testbed::sim::{NodeId, RequestId};

pub(crate) const HELP: &str = "\
These commands run the protocol as real processes:

  cluster                 Start all nodes, and restart any that is killed
  node ID                 Start one node
  request REQUEST         Send a request, and print the response
    --to ID               The node to ask first [default: 1]
    --id N                The id of an earlier request, in order to retry it
  cut ID[,ID...]          Cut these nodes off from the others; clients still reach them
  heal                    End the cut
  crash-test              Kill and cut off the nodes of temporary clusters under load, as
                          far as the `Sim` allows, and check the responses

  --port N                The port of node 1, which the others follow [default: 7101]
  --addresses LIST        Every node's HOST:PORT, separated by commas [default: loopback].
                          There is no authentication or encryption.
  --data FOLDER           Where the nodes keep their files [default: .data in the package]
  --sync-delay TIME       Slow down each sync, as in `--sync-delay 5s`
  --accept-loss           Boot a node whose file is lost, without its records. That can
                          lose anything that the node has acknowledged.

Exit codes: 0 success; 1 no response, or a failed test; 2 the arguments are wrong;
3 a node cannot run, or the test cannot decide.";

pub(crate) enum Action {
    Cluster,
    Node(NodeId),
    Request(String),
    /// Cuts these nodes off from the others. Without any, it heals the network.
    Cut(Vec<NodeId>),
    CrashTest,
}

#[derive(Clone)]
pub(crate) struct Options {
    /// The addresses of the nodes 1, 2, 3 and so on.
    pub addresses: Vec<SocketAddr>,
    pub data: PathBuf,
    pub sync_delay: Option<Duration>,
    /// Whether a node with a new file replaces its earlier one.
    pub accepts_loss: bool,
    pub to: NodeId,
    pub request_id: Option<RequestId>,
    /// Whether `cluster` or `crash-test` has started this node, and holds its standard input open.
    pub is_supervised: bool,
}

impl Options {
    /// Returns `None` if the arguments do not begin with one of this package's commands.
    pub(crate) fn parse(arguments: Vec<OsString>, nodes: u64) -> Result<Option<(Action, Self)>> {
        let node_id = |value: OsString| {
            let id = value.parse().ok().filter(|id| (1..=nodes).contains(id));
            id.with_context(|| format!("there is no node {value:?}; the ids are 1 to {nodes}"))
        };
        let mut parser = lexopt::Parser::from_args(arguments);
        let command = parser.value().unwrap_or_default();
        let Some(command @ ("cluster" | "node" | "request" | "cut" | "heal" | "crash-test")) =
            command.to_str()
        else {
            return Ok(None);
        };

        // `cargo run` sets this variable. `cargo xtask watch` ignores hidden folders.
        let package = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default();
        let mut options = Self {
            addresses: loopback(7101, nodes)?,
            data: PathBuf::from(package).join(".data"),
            sync_delay: None,
            accepts_loss: false,
            to: 1,
            request_id: None,
            is_supervised: false,
        };
        let mut operand = None;
        while let Some(argument) = parser.next()? {
            match (&argument, command) {
                (Value(value), "node" | "request" | "cut") if operand.is_none() => {
                    operand = Some(value.clone());
                }
                (Long("to"), "request") => options.to = node_id(parser.value()?)?,
                (Long("id"), "request") => {
                    options.request_id = Some(parser.value()?.parse()?);
                }
                (Long("accept-loss"), "node" | "cluster") => options.accepts_loss = true,
                (Long("supervised"), "node") => options.is_supervised = true,
                (Long("port" | "addresses" | "data"), "crash-test") => {
                    bail!("`crash-test` chooses its own ports and folder");
                }
                (Long("port"), _) => options.addresses = loopback(parser.value()?.parse()?, nodes)?,
                (Long("addresses"), _) => {
                    options.addresses = resolve(&parser.value()?.string()?, nodes)?;
                }
                (Long("data"), _) => options.data = parser.value()?.into(),
                (Long("sync-delay"), _) => {
                    let delay = parser.value()?.parse_with(humantime::parse_duration)?;
                    options.sync_delay = Some(delay);
                }
                _ => bail!(argument.unexpected()),
            }
        }

        let action = match command {
            "cluster" => Action::Cluster,
            "node" => Action::Node(node_id(operand.context("`node` needs an id")?)?),
            "request" => Action::Request(operand.context("`request` needs a request")?.string()?),
            "cut" => {
                let list = operand.context("`cut` needs an id")?.string()?;
                let ids = list.split(',').map(|id| node_id(id.into()));
                let side = ids.collect::<Result<Vec<_>>>()?;
                ensure!(
                    (1..=nodes).any(|id| !side.contains(&id)),
                    "`cut` must leave at least one node on the other side"
                );
                Action::Cut(side)
            }
            "heal" => Action::Cut(Vec::new()),
            _ => Action::CrashTest,
        };
        Ok(Some((action, options)))
    }

    pub(crate) fn address(&self, id: NodeId) -> SocketAddr {
        self.addresses[id as usize - 1]
    }

    /// Returns the file in which `crash-test` keeps what a node prints.
    pub(crate) fn output_file(&self, id: NodeId) -> PathBuf {
        self.data.join(format!("node-{id}.out"))
    }
}

/// Returns addresses on loopback, with consecutive ports.
pub(crate) fn loopback(first_port: u16, nodes: u64) -> Result<Vec<SocketAddr>> {
    let highest = 65_536 - nodes;
    ensure!(
        (1..=highest).contains(&first_port.into()),
        "the first port must be between 1 and {highest}"
    );
    let ports = (first_port..=u16::MAX).take(nodes as usize);
    Ok(ports
        .map(|port| (Ipv4Addr::LOCALHOST, port).into())
        .collect())
}

fn resolve(list: &str, nodes: u64) -> Result<Vec<SocketAddr>> {
    let mut addresses = Vec::new();
    for name in list.split(',').map(str::trim) {
        let address = name.to_socket_addrs().ok().and_then(|mut all| all.next());
        let address =
            address.with_context(|| format!("cannot resolve `{name}`; expected HOST:PORT"))?;
        ensure!(
            !addresses.contains(&address),
            "two nodes have the address {address}"
        );
        addresses.push(address);
    }
    let count = addresses.len();
    ensure!(
        count as u64 == nodes,
        "expected {nodes} addresses, one for each node, but got {count}"
    );
    Ok(addresses)
}
