//! Starts etcd, Consul and dnsmasq on free loopback ports.

use std::io::Result;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::Command;

use real_peers::{Server, free_port};
use serde_json::json;

use crate::support::http_get;

/// The ACL token that Consul is configured to accept.
pub const TOKEN: &str = "3f1c2a9e-5b7d-4e86-9c40-d1a2b3c4e5f6";

/// A running server, and the address that clients connect to.
pub struct Backend {
    pub server: Server,
    pub address: SocketAddr,
    is_ready: fn(SocketAddr) -> bool,
}

impl Backend {
    fn start(
        address: SocketAddr,
        is_ready: fn(SocketAddr) -> bool,
        command: impl FnOnce(&Path) -> Command,
    ) -> Result<Self> {
        let server = Server::start(command, || is_ready(address))?;
        Ok(Self {
            server,
            address,
            is_ready,
        })
    }

    pub fn restart(&mut self) -> Result<()> {
        self.server.restart(|| (self.is_ready)(self.address))
    }
}

fn free_address() -> Result<SocketAddr> {
    Ok(([127, 0, 0, 1], free_port()?).into())
}

fn accepts(address: SocketAddr) -> bool {
    TcpStream::connect(address).is_ok()
}

fn etcd_is_healthy(address: SocketAddr) -> bool {
    http_get(&format!("http://{address}/health")).is_some_and(|body| body.contains("true"))
}

/// Starts a cluster and waits for a leader. Each member keeps its data in the subfolder `data`.
pub fn etcd<const N: usize>() -> Result<[Backend; N]> {
    let peers: Vec<SocketAddr> = (0..N).map(|_| free_address()).collect::<Result<_>>()?;
    let cluster: Vec<String> = peers
        .iter()
        .map(|peer| format!("m{}=http://{peer}", peer.port()))
        .collect();
    let mut members = Vec::new();
    for (index, peer) in peers.iter().enumerate() {
        let address = free_address()?;
        // A member is healthy only when a majority runs.
        let is_ready = if index + 1 == N {
            etcd_is_healthy
        } else {
            accepts
        };
        members.push(Backend::start(address, is_ready, |folder| {
            let mut command = Command::new("etcd");
            command.arg("--data-dir").arg(folder.join("data")).args([
                format!("--name=m{}", peer.port()),
                format!("--listen-client-urls=http://{address}"),
                format!("--advertise-client-urls=http://{address}"),
                format!("--listen-peer-urls=http://{peer}"),
                format!("--initial-advertise-peer-urls=http://{peer}"),
                format!("--initial-cluster={}", cluster.join(",")),
            ]);
            command
        })?);
    }
    Ok(members
        .try_into()
        .unwrap_or_else(|_| unreachable!("one member for each peer")))
}

/// Starts a persistent Consul server that refuses unknown tokens. Also returns its DNS address.
pub fn consul() -> Result<(Backend, SocketAddr)> {
    consul_with_policy("allow")
}

/// Starts Consul with `policy`, either `allow` or `deny`, for requests without a token.
pub fn consul_with_policy(policy: &str) -> Result<(Backend, SocketAddr)> {
    let address = free_address()?;
    let dns = free_address()?;
    let config = json!({
        "server": true,
        "bootstrap": true,
        "node_name": "test",
        "bind_addr": "127.0.0.1",
        "client_addr": "127.0.0.1",
        "disable_update_check": true,
        "performance": {"raft_multiplier": 1},
        "acl": {"enabled": true, "default_policy": policy, "tokens": {"master": TOKEN}},
        "ports": {
            "http": address.port(),
            "dns": dns.port(),
            "server": free_port()?,
            "serf_lan": free_port()?,
            "serf_wan": -1,
            "grpc": -1,
        },
    });

    let knows_token = |address| {
        let url = format!("http://{address}/v1/catalog/nodes?token={TOKEN}");
        http_get(&url).is_some_and(|body| body.contains("test"))
    };
    let backend = Backend::start(address, knows_token, |folder| {
        let file = folder.join("consul.json");
        std::fs::write(&file, config.to_string()).expect("a new folder can be written");
        let mut command = Command::new("consul");
        command
            .args(["agent", "-config-file"])
            .arg(file)
            .arg("-data-dir")
            .arg(folder.join("data"));
        command
    })?;
    Ok((backend, dns))
}

/// Starts a name server for `shop.test` that serves `records` with TTL 0, and forwards no queries.
pub fn dnsmasq(records: &[String]) -> Result<Backend> {
    let address = free_address()?;
    Backend::start(address, accepts, |_| {
        let mut command = Command::new("dnsmasq");
        command.args([
            "--keep-in-foreground",
            "--conf-file=/dev/null",
            "--pid-file=",
            "--log-facility=-",
        ]);
        command.args(["--no-resolv", "--no-hosts", "--local=/shop.test/"]);
        command.args(["--bind-interfaces", "--listen-address=127.0.0.1"]);
        command
            .arg(format!("--port={}", address.port()))
            .args(records);
        command
    })
}
